import AionModel
import AionSimulation
import ShardWorlds
import TestSupport
import Testing

@Suite("A sharded store under faults")
struct LeadershipWorldTests {
  private static let wide = [
    "dropTable", "attachPolicy", "removeNode", "upsertNode", "answer of a deposed leader",
    "long outage", "listed: noQuorum", "listed: failedEngine", "listed: maintenanceOff",
  ]

  private static let copies =
    [
      "undrop", "rebuildCopy", "put back", "force", "forced adoption", "hasty force",
      "restoreDatabase", "loss while others lag", "loss during a split", "listed: stalledLeader",
      "listed: voterBehind", "listed: unstableNode", "clone", "seen rollback", "stranger",
      "excused writes: force", "opening copy", "twin", "refused clone", "unseen rollback",
      "gate: ZA018", "gate: ZA023",
    ]
    + [
      "suspect", "renew", "regroup", "settle", "adoptTable", "adoptShard", "listOrphans",
      "forgetPurges", "feed", "noteFork", "noteStamps", "disown", "route",
    ].map { "step \($0)" }

  @Test("With granted leadership no write is lost, and the runs take every step")
  func granted() {
    var counts: [String: Int] = [:]
    for seed in 1...UInt64(TestRun.count(full: 400, quick: 15)) {
      let report = LeadershipWorld(LeadershipScenario(seed: seed)).run()
      #expect(report.violation == nil, "tools/aionsim shards --seed \(seed)")
      counts.merge(report.counts, uniquingKeysWith: +)
    }
    let steps = [
      "seal", "grant", "revoke", "beginVoters", "commitVoters", "divide", "finishSplit", "cancel",
    ]
    for kind in Self.wide + ["table refused", "listed: sealed", "listed: lostDisk"] + Self.copies
    where TestRun.isFull {
      #expect(counts[kind, default: 0] > 0, "\(kind)")
    }
    for kind in steps.map({ "step \($0)" }) + ["write", "read", "drop", "reserveStop"] {
      #expect(counts[kind, default: 0] > 0, "\(kind)")
    }
  }

  @Test(
    "A learner is not removed and staged again at each restart of its node, or of the sick voter",
    .sweep, arguments: [9_000_522, 9_003_138] as [UInt64])
  func restartsDuringRepair(seed: UInt64) {
    let report = LeadershipWorld(LeadershipScenario(seed: seed)).run()
    #expect(report.violation == nil, "tools/aionsim shards --seed \(seed)")
    #expect(report.counts["ailment: restartLoop"] != nil)
  }

  @Test("A leader in a restart loop is the furthest voter, and does not keep its shard", .sweep)
  func furthestInRestartLoop() {
    let report = LeadershipWorld(LeadershipScenario(seed: 2_442)).run()
    #expect(report.violation == nil, "tools/aionsim shards --seed 2442")
    #expect(report.counts["ailment: restartLoop"] != nil)
  }

  @Test(
    "A restore adopts a split whose new copy a basic host creates before the confirmation",
    arguments: [2_249, 2_285] as [UInt64])
  func splitAfterRestore(seed: UInt64) {
    let report = LeadershipWorld(LeadershipScenario(seed: seed)).run()
    #expect(report.violation == nil, "tools/aionsim shards --seed \(seed)")
    #expect(report.counts["step adoptTable"] != nil)
  }

  @Test("A node is removed while a table is dropped, and force follows the undone drop")
  func removedWhileDropped() {
    let report = LeadershipWorld(LeadershipScenario(seed: 85_000_970)).run()
    #expect(report.violation == nil, "tools/aionsim shards --seed 85000970")
    #expect(["removeNode", "undrop", "force"].allSatisfy { report.counts[$0] != nil })
  }

  @Test(
    "A full node that has begun enough moves may wait for them, and their failure is listed",
    arguments: [(85_000_088, "listed: failedEngine"), (12_005_456, "copy to a known disk")])
  func sheddingToBrokenNode(seed: UInt64, event: String) {
    let report = LeadershipWorld(LeadershipScenario(seed: seed)).run()
    #expect(report.violation == nil, "tools/aionsim shards --seed \(seed)")
    #expect(["copy to a known disk", event].allSatisfy { report.counts[$0] != nil })
  }

  @Test("With a Raft group for each shard, the catalog and the status follow the groups")
  func reported() {
    var counts: [String: Int] = [:]
    for seed in 1...UInt64(TestRun.count(full: 60, quick: 3)) {
      let report = LeadershipWorld(LeadershipScenario(seed: seed, leadership: .reported)).run()
      #expect(report.violation == nil, "tools/aionsim shards --reported --seed \(seed)")
      counts.merge(report.counts, uniquingKeysWith: +)
    }
    for kind in ["step elected", "write"] + (TestRun.isFull ? Self.wide : []) {
      #expect(counts[kind, default: 0] > 0, "\(kind)")
    }
  }

  @Test("The same engine loses writes if it obeys recorded leadership")
  func recorded() {
    let isLost = (1...100 as ClosedRange<UInt64>).contains { seed in
      LeadershipWorld(LeadershipScenario(seed: seed, leadership: .recorded)).run().violation?
        .hasPrefix("a lost write") == true
    }
    #expect(isLost)
  }

  @Test("A seed gives the same run again", arguments: [LeadershipKind.granted, .reported])
  func repeatable(_ kind: LeadershipKind) {
    func lines() -> [String] {
      var lines: [String] = []
      _ = LeadershipWorld(LeadershipScenario(seed: 8, leadership: kind)) { lines.append($0) }.run()
      return lines
    }
    #expect(lines() == lines())
  }
}
