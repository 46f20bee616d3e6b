import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import AionSimulation
import StoreEngine

/// Disks of different sizes, and shards that grow. The sizes are numbers beside the engine's rows.
struct SimulatedSpace {
  /// With the bytes that other files take.
  var disks: [NodeID: (capacity: Int, foreign: Int)] = [:]
  var sizes: [ShardKey: Int] = [:]
  /// Whether the operator has enlarged all disks, so that every shard can heal.
  var isEnlarged = false
}

extension LeadershipWorld {
  private static let unit = ByteCount.gibibytes(1).bytes

  /// Shards grow while the faults last. Hosts measure their disks all the time.
  func beginToFill() {
    every(.milliseconds(500)) { [self] in
      for shard in shards {
        let size = space.sizes[shard.key] ?? Self.unit >> random.number(in: 0...5)
        let grows = phase == .faults && random.happens(.percent(50))
        space.sizes[shard.key] = grows ? size + size / 12 : size
      }
      space.isEnlarged = phase == .healing
      for process in processes { process.host.note(diskSpace(of: process)) }
      return true
    }
  }

  private func diskSpace(of process: StoreProcess) -> DiskSpace {
    if space.disks[process.node] == nil {
      let capacity = Self.unit * random.one(of: [3, 6, 12])
      space.disks[process.node] = (capacity, capacity / 100 * random.one(of: [0, 0, 40, 70, 80]))
    }
    let (own, foreign) = space.disks[process.node] ?? (0, 0)
    let capacity = space.isEnlarged ? own * 16 : own
    let copies = process.store.storedReplicas().filter { $0.position > .zero }
    let used = copies.reduce(foreign) { $0 + (space.sizes[$1.shard] ?? 0) }
    return DiskSpace(capacity: ByteCount(capacity), free: ByteCount(capacity - used))
  }

  /// No plan takes a node above a mark, by what the leader knew when the pass began.
  ///
  /// - Parameter copies: The bytes that earlier plans of the pass have sent to each node.
  func checkMarks(
    of changes: [ShardChange], by watch: ClusterWatch, after copies: inout [NodeID: Int]
  ) {
    for change in changes {
      let mark = change.isForMissingVoter ? rules.marks.repair : rules.marks.fill
      for node in change.added.map(\.node) {
        copies[node, default: 0] += watch.size(of: change.shard)?.bytes ?? 0
        guard let disk = watch.disk(of: node) else { continue }
        note("copy to a known disk", "\(change)")
        if (disk.used.bytes + copies[node, default: 0]) * 100 > disk.capacity.bytes * mark {
          fail("a mark is crossed: \(node) has \(disk.used) of \(disk.capacity), and \(change)")
        }
      }
    }
  }

  /// Once the log is at rest, the leader knows all sizes, and no full node keeps a replica that it
  /// could give away.
  func checkSpaceAtRest() {
    guard let watch = leader?.look(), !state.snapshot.awaitsConfirmation else { return }
    let catalog = state.snapshot
    let avoided = watch.elector.avoidedNodes(at: instant(drift: -4_900))
    let takers = processes.filter {
      catalog.hostProcess(of: $0.node) != nil && catalog.node($0.node)?.isDraining == false
        && !avoided.contains($0.node)
    }.map(\.node)
    let served = ShardSurvey(of: catalog, by: watch).conditions(of: shards).filter {
      $0.condition?.cause == nil
    }
    for shard in served.map(\.shard) {
      let size = space.sizes[shard.key] ?? 0
      guard let known = watch.size(of: shard.key)?.bytes, abs(known - size) <= known / 8 else {
        return fail("an unknown size: \(shard.key) has \(size) bytes")
      }
      let nodes = shard.placements.map(\.node)
      guard scenario.maintains, nodes.allSatisfy(takers.contains),
        let full = nodes.first(where: { mustShedMore($0, by: watch) })
      else { continue }
      note("full node at rest", "\(full)")
      // The learner of a shard without a leader never fills, and keeps its room reserved.
      let learning = shards.flatMap(\.learners).map(\.node)
      for node in takers where !nodes.contains(node) && !learning.contains(node) {
        let disk = watch.disk(of: node) ?? DiskSpace(capacity: 1, free: 0)
        let used = max(disk.used, watch.size(on: node) ?? .zero).bytes
        guard (used + known) * 100 < disk.capacity.bytes * rules.marks.fill else { continue }
        fail("a full node: \(full) keeps \(shard.key), for which \(node) has room")
      }
    }
  }

  /// The moves that a node has begun may be enough. If their learners have failed, they are given
  /// up only after the learners' timeout, which may be longer than a run.
  private func mustShedMore(_ node: NodeID, by watch: ClusterWatch) -> Bool {
    guard let disk = watch.disk(of: node), disk.percentUsed > rules.marks.shed else { return false }
    let catalog = state.snapshot
    let leaving = shards.filter { shard in
      shard.voters.contains { $0.node == node }
        && shard.learners.contains { catalog.hostProcess(of: $0.node) != nil }
    }
    let left = leaving.reduce(disk.used.bytes) { $0 - (watch.size(of: $1.key)?.bytes ?? 0) }
    return left * 100 > disk.capacity.bytes * rules.marks.fill
  }
}
