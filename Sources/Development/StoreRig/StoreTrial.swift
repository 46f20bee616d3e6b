import AionOutput
package import AionRPC
package import ClusterRig
import Foundation
import StoreEngine
import StoreService
import Synchronization

/// Steps and faults under load.
package struct StoreTrial {
  /// The counts of a trial in which no write was lost and no read was stale.
  package struct Outcome: Encodable, CustomStringConvertible {
    var acknowledgedWrites: Int
    var unknown: Int

    package var description: String {
      "\(acknowledgedWrites) writes acknowledged, 0 lost, no stale read; "
        + "\(unknown) requests without an answer"
    }
  }

  package let store: StoreCluster
  private let load = StoreLoad()

  package init(store: StoreCluster) { self.store = store }

  /// Reads every row at the end, and throws unless all acknowledged writes are there.
  package func underLoad(_ steps: () async throws -> Void) async throws -> Outcome {
    let (client, load) = (try await store.client(), load)
    let clients = (0..<8).map { _ in
      Task {
        while !Task.isCancelled, let key = load.keys.randomElement() {
          await load.ask(key, isWrite: .random(), by: client)
          try? await Task.sleep(for: .milliseconds(5))
        }
      }
    }
    defer { for task in clients { task.cancel() } }
    try await steps()
    for task in clients { task.cancel() }
    for task in clients { await task.value }
    try await readAllRows(by: client)
    let (written, failed, problems) = load.tally.withLock {
      ($0.history.acknowledged, $0.failed, $0.problems)
    }
    guard problems.isEmpty else { throw StoreFailure(problems.prefix(10).joined(separator: "\n")) }
    return Outcome(acknowledgedWrites: written, unknown: failed)
  }

  /// A row without an answer is not known to be lost, so the failure says what the answers showed.
  private func readAllRows(by client: StoreClient) async throws {
    for key in load.keys {
      if await load.ask(key, isWrite: false, by: client) { continue }
      let tally = load.tally.withLock { $0 }
      let findings = tally.problems.isEmpty ? ["no answer before was wrong"] : tally.problems
      throw StoreFailure(
        "\(key) cannot be read: \(tally.lastError)\n" + findings.prefix(10).joined(separator: "\n"))
    }
  }

  /// Prints a line with the longest wait of a client meanwhile.
  package func step(_ title: String, _ body: () async throws -> Void) async throws {
    _ = load.takeLongest()
    let (start, failed) = (ContinuousClock.now, load.tally.withLock(\.failed))
    try await body()
    let time = ContinuousClock.now - start
    try await Task.sleep(for: .milliseconds(300))
    StandardOutput.print(
      "\(title): \(time.inMilliseconds); longest request \(load.takeLongest().inMilliseconds), "
        + "\(load.tally.withLock(\.failed) - failed) without an answer")
  }

  package func demonstrate() async throws {
    let (plane, key, names) = (store.plane, store.shards[0].key, store.names)
    let backup = CatalogBackup(
      try await plane.snapshot(), savedAt: .now, cluster: try await plane.status().cluster)
    try await step("hand \(key.shard) over") { try await handOver(key) }
    if !store.isForeign {
      try await step("split it") {
        try await store.retry { try await plane.complete(.split(at: nil), of: key) }
      }
    }
    for wiping in [false, true] {
      // Leader and epoch come from one state. If the shard moved between two reads, the demo would
      // kill a follower, and wait for a failover that nothing calls for.
      try await store.catalog.synchronize()
      guard let grant = store.shards[0].leader else { return }
      let leader = grant.node
      try await step(
        "kill its leader \(leader), and start it \(wiping ? "with an empty disk" : "again")"
      ) {
        try await store.kill(leader, wiping: wiping)
        try await store.wait("a failover") {
          $0.shard(key)?.leader.map { $0.leaseEpoch > grant.leaseEpoch } == true
        }
        try await store.restart(leader)
      }
    }
    try await step("restart all nodes in turn") {
      for node in names { try await store.restart(node) }
    }
    try await loseCopies()
    try await dropByMistake()
    // Three nodes have no room for the replicas of one of them.
    if names.count > 3 {
      try await step("drain \(names[0])") { try await store.drain(names[0]) }
      try await withoutControlPlane(for: .seconds(store.timeToLive + 1))
    }
    try await restore(backup)
  }

  package func dropByMistake() async throws {
    try await step("drop the table, and bring it back") {
      try await store.plane.dropKeeping(
        .table(store.table), until: WallTime.now.later(by: .seconds(3_600)))
      try await store.plane.undrop(.table(store.table))
      try await store.waitUntilWhole()
    }
  }

  /// One voter lags, one loses its rows, and those two start first.
  package func loseCopies() async throws {
    try await store.waitUntilWhole()
    guard case let voters = store.shards[0].voters.map(\.node), voters.count > 2 else { return }
    try await step("delete the copies of \(voters[0]) while \(voters[2]) lags") {
      try await store.stop(voters[2])
      try await Task.sleep(for: .milliseconds(500))
      for node in voters[...1] { try await store.kill(node) }
      try store.deleteCopies(of: voters[0])
      // Nodes that carry the control plane can register only together.
      try store.start(voters[2])
      try await store.restart(voters[0])
      try await Task.sleep(for: .seconds(store.timeToLive + 1))
      try await store.restart(voters[1])
      try await store.waitUntilWhole()
    }
  }

  private func restore(_ backup: CatalogBackup) async throws {
    guard let rig = store.rig else { return }
    try await store.waitUntilWhole()
    try await step("restore the control plane from the backup of the beginning") {
      try Data(backup.encoded()).write(to: URL(fileURLWithPath: "\(rig.folder)/backup"))
      try rig.restore(from: "\(rig.folder)/backup")
      try await store.wait("the restored group") { $0.awaitsConfirmation }
      _ = try await store.plane.askLeader(RestoreRequest.confirm(force: false))
      try await store.waitUntilWhole()
    }
  }

  package func handOver(_ key: ShardKey) async throws {
    try await store.retry {
      try await store.catalog.synchronize()
      let followers = store.catalog.snapshot().shard(key)?.voters.filter { $0.role == .follower }
      guard let next = followers?.randomElement() else {
        throw StoreFailure("\(key) has no follower")
      }
      try await store.plane.complete(.leader(next.node), of: key)
    }
  }

  package func withoutControlPlane(for time: Duration) async throws {
    guard let rig = store.rig else { return }
    try await step("kill the control plane, and start it after \(time.components.seconds) s") {
      for member in rig.numbers { try rig.kill(member) }
      try await Task.sleep(for: time)
      try rig.startAll()
      _ = try await rig.leader()
    }
  }

  /// One fault at a time, for a random time, but each begins before the store is over the last.
  package func inject(_ count: Int, seed: UInt64) async throws {
    var random = SplitMix64(seed: seed)
    for number in 1...count {
      try await injectOne(alsoInto: store.rig, using: &random)
      guard number.isMultiple(of: 50) else { continue }
      StandardOutput.print(
        "\(number) faults, \(load.tally.withLock(\.history.acknowledged)) writes")
    }
  }

  /// Some last long enough for a failover, and a few for the replacement of replicas.
  private func sicken(_ node: NodeID, using random: inout SplitMix64) async throws {
    let lines = ["cut", "hang", "hang 0", "fail", "slow 1500"]
    store.tell(node, lines[Int(random.next() % UInt64(lines.count))])
    try await Task.sleep(for: .seconds(random.next().isMultiple(of: 16) ? 45 : 5))
    store.tell(node, "heal\njoin")
  }

  /// Kills, pauses, cuts off or sickens a node, or a member of `rig`, and ends that again.
  package func injectOne(
    alsoInto rig: ClusterRig?, killingOnlyTheFirst: Bool = false, using random: inout SplitMix64
  ) async throws {
    let node = store.names[Int(random.next() % UInt64(store.names.count))]
    let member = rig?.numbers[Int(random.next() % 3)] ?? 0
    let share = [5, 5, 20, 150][Int(random.next() % 4)]
    func last() async throws {
      try await Task.sleep(for: .milliseconds(store.timeToLive * 10 * share))
    }
    switch random.next() % (rig == nil ? 6 : 8) {
    case 0, 1:
      let node = killingOnlyTheFirst ? store.names[0] : node
      try await store.kill(node)
      try await last()
      try store.start(node)
    case 2, 3:
      store.signal(node, SIGSTOP)
      try await last()
      store.signal(node, SIGCONT)
    case 4, 5:
      guard store.isForeign || random.next().isMultiple(of: 2) else {
        try await sicken(node, using: &random)
        break
      }
      store.tell(node, "cut")
      try await last()
      store.tell(node, "join")
    case 6: try rig?.restart(killingOnlyTheFirst ? 1 : member)
    default:
      try rig?.pause(member)
      try await last()
      try rig?.resume(member)
    }
    try await Task.sleep(for: .milliseconds(random.next() % 500))
  }
}

extension Duration {
  package var inMilliseconds: String { "\(Int(self / .milliseconds(1))) ms" }
}
