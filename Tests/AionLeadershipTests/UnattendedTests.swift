import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import SupervisorSupport
import Testing

@Suite("What a cluster does without being reminded")
struct UnattendedTests {
  private let cluster: HostedCluster

  init() throws { cluster = try HostedCluster() }

  private func zone(_ name: String) -> [NodeAttributeConstraint] {
    [.init(key: "zone", value: name)]
  }

  private func label(_ node: NodeID, with attributes: [NodeAttributeConstraint]) {
    cluster.onRequest = { if $0.node == node { $0.heartbeat.attributes = attributes } }
  }

  private func survey() throws -> RestoreComparison {
    guard case .restore(let report) = try cluster.ask(.surveyRestore) else {
      throw ClusterError.closed
    }
    return report
  }

  @Test("No version has a new node without its labels")
  func atRegistration() throws {
    label("e", with: zone("x"))
    cluster.onEntry = { [unowned cluster] _ in
      #expect((cluster.state.node("e") == nil) == cluster.state.attributes(of: "e").isEmpty)
    }
    try cluster.start("e")
    try cluster.pass(.seconds(1))
    #expect(cluster.state.attributes(of: "e") == zone("x"))
  }

  @Test("What an operator sets lasts through an outage of the node, and until its next process")
  func overruled() throws {
    label("d", with: zone("x"))
    try cluster.start("d")
    try cluster.pass(.seconds(1))
    try cluster.apply(.setNodeAttributes("d", to: zone("y"), removing: []))
    cluster.silent = ["d"]
    try cluster.pass(.seconds(6))
    try #require(!cluster.state.isLive("d"))
    cluster.silent = []
    try cluster.pass(.seconds(2))
    #expect(cluster.state.isLive("d"))
    #expect(cluster.state.attributes(of: "d") == zone("y"))
    try cluster.start("d")
    try cluster.pass(.seconds(1))
    #expect(cluster.state.attributes(of: "d") == zone("x"))
  }

  @Test(
    "A restore gets the labels of a newer node, and of a newer process",
    arguments: ["e", "d"] as [NodeID])
  func afterRestore(node: NodeID) throws {
    let backup = cluster.state
    label(node, with: zone("x"))
    try cluster.start(node)
    try cluster.pass(.seconds(1))
    try cluster.restore(backup)
    #expect(cluster.state.attributes(of: node) == zone("x"))
  }

  @Test("Labels that the catalog would refuse do not keep a node out")
  func tooMany() throws {
    let stored = (0..<Limits.attributes).map { NodeAttributeConstraint(key: "k\($0)", value: "v") }
    try cluster.apply(.setNodeAttributes("a", to: stored, removing: []))
    label("a", with: zone("x"))
    try cluster.start("a")
    try cluster.pass(.seconds(6))
    #expect(cluster.served() != nil)
  }

  @Test("A reserved stop counts against what can be lost, and a refusal names the table")
  func reservedStop() throws {
    func level() -> LossTolerance.Level? {
      var totals = ReplicationTotals(policy: cluster.rules.policy)
      totals.update(to: cluster.state, by: cluster.watch)
      return cluster.survey.count(from: totals).health.tolerance?.level
    }
    let limit = try #require(TimeToLive(.seconds(300)))
    #expect(level() == .node)
    _ = try cluster.ask(.stop(["b"], for: limit, by: nil))
    #expect(level() == .nothing)
    let refusal = #expect(throws: ClusterError.self) {
      try cluster.ask(.stop(["c"], for: limit, by: nil))
    }
    #expect(refusal?.message.contains("default.t/shard-0") == true)
  }

  @Test("A node that the backup has as marked down is to be marked live")
  func markedDown() throws {
    try cluster.apply(.markNode("b", live: false))
    let backup = cluster.state
    try cluster.apply(.markNode("b", live: true))
    try cluster.pass(.seconds(3))
    try cluster.beginRestore(backup)
    #expect(try survey().lines.contains { $0.hasSuffix("if it runs: aionctl nodes mark b live") })
  }

  @Test("Only a node that a shard waits for may have the newest writes")
  func missingNodes() throws {
    let backup = cluster.state
    for node in ["c", "d"] as [NodeID] { cluster.hosts[node] = nil }
    try cluster.beginRestore(backup)
    let lines = try survey().lines.filter { $0.hasPrefix("node ") }
    #expect(lines.map { $0.contains("may have the newest writes") } == [true, false])
  }

  @Test("The policy of adopted tables goes once no table has it, kept ones included")
  func unusedPolicy() throws {
    let backup = cluster.state
    let table = TableKey(database: 1, relation: 16_385)
    try cluster.apply(
      .createTable(
        CreateTableRequest(name: "u", database: 1),
        placements: [HostedCluster.placements(["b", "c", "d"])]))
    try cluster.pass(.seconds(1))
    try cluster.restore(backup)
    func hasPolicy() throws -> Bool {
      try cluster.pass(.seconds(12))
      return cluster.state.policy(named: PlacementPolicy.unknownName) != nil
    }
    #expect(try hasPolicy())
    try cluster.apply(.dropKeeping(.table(table)))
    #expect(try hasPolicy())
    try cluster.apply(.purge(.table(table)))
    #expect(try !hasPolicy())
  }
}
