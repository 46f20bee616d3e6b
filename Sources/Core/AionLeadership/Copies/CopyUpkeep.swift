import AionCatalog
import AionModel

/// The elector's memory for the records about purges, orphans and stamps.
///
/// Invariants: `lastTableID` and the epoch of a late copy only rise. A purge counts as without a
/// lease only once this leader itself has waited for the longest one.
struct CopyUpkeep: Sendable {
  typealias Instant = Elector.Instant
  typealias LateCopy = (node: NodeID, process: Registration, epoch: PlacementEpoch)

  /// The highest id of a listed table that the catalog's counter could reach.
  private(set) var lastTableID = RelationID(0)
  /// For each shard that awaits its first grant after a restore, the newest copy that is no
  /// replica.
  private(set) var lateCopies: [ShardKey: LateCopy] = [:]
  private var next: Instant
  private var nextStamps: Instant
  /// The purges through this index have no lease left at this time.
  private var purges: (through: LogIndex, leaseEnd: Instant)?

  init(from start: Instant) {
    next = start
    nextStamps = start + ElectorTime.stamps
  }

  mutating func takeTurn(at now: Instant) -> Bool {
    guard now >= next else { return false }
    next = now + ElectorTime.upkeep
    return true
  }

  mutating func takeTurnOfStamps(at now: Instant) -> Bool {
    guard now >= nextStamps else { return false }
    nextStamps = now + ElectorTime.stamps
    return true
  }

  /// The index through which purged tables have no lease left. The first call begins the wait.
  mutating func purgesWithoutLease(in state: ClusterSnapshot, at now: Instant) -> LogIndex? {
    if let purges { return now >= purges.leaseEnd ? purges.through : nil }
    let records = state.purgeRecords.elements.map(\.value.record)
    let lease = records.compactMap(\.lease).max()?.duration ?? .zero
    purges = records.map(\.index).max().map { ($0, now + lease) }
    return nil
  }

  mutating func forgetPurges() { purges = nil }

  mutating func note(
    _ copies: [HeldCopy], on node: NodeID, by process: Registration, in state: ClusterSnapshot
  ) {
    noteLateCopies(copies, on: node, by: process, in: state)
    let reach = state.cluster.lastTableID.rawValue + 1 << 32
    var previous: TableKey?
    for place in copies.indices {
      let table = copies[place].shard.table
      guard exchange(&previous, with: table) != table, table.relation.rawValue < reach,
        state.run(of: table).isEmpty
      else { continue }
      lastTableID = max(lastTableID, table.relation)
    }
  }

  /// A node that the backup does not know, or that force has left out, may call after the adoption.
  private mutating func noteLateCopies(
    _ copies: [HeldCopy], on node: NodeID, by process: Registration, in state: ClusterSnapshot
  ) {
    guard !state.awaitsConfirmation else { return }
    for copy in copies where copy.version < state.cluster.restored {
      guard let shard = state.hostedShard(copy.shard), shard.record.guards.foreignLease != nil,
        shard.replica(on: node) == nil, let table = state.table(copy.shard.table),
        copy.isOfTable(created: table.created),
        !copy.isLost, case let range = table.ranges.range(of: copy.shard.shard),
        copy.facts.map({ $0.range.start == range?.start ?? [] && $0.range.end == range?.end })
          != false,
        copy.position.epoch >= lateCopies[copy.shard]?.epoch ?? .zero
      else { continue }
      lateCopies[copy.shard] = (node, process, copy.position.epoch)
    }
  }
}
