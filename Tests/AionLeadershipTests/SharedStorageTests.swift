import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import SupervisorSupport
import Testing

@Suite("Engines that list no copies after a start")
struct SharedStorageTests {
  private let key = HostedCluster.key
  private let voters: [NodeID] = ["a", "b", "c"]

  private func restart(_ nodes: [NodeID], of cluster: HostedCluster) throws {
    for node in nodes { try cluster.start(node) }
    try cluster.pass(.seconds(6))
  }

  @Test("A majority serves after a restart, and nothing counts as lost")
  func restarts() throws {
    let cluster = try HostedCluster(hasSharedStorage: true)
    try restart(voters, of: cluster)
    #expect(cluster.served() != nil)
    cluster.hosts["a"] = nil
    try restart(["b", "c"], of: cluster)
    #expect(cluster.served() != nil)
    #expect(cluster.state.hostedShard(key)?.lostVoters == [])
  }

  @Test("A split goes on after all nodes have restarted in the middle of it")
  func split() throws {
    let cluster = try HostedCluster(hasSharedStorage: true)
    try stopDuringSplit(cluster)
    try restart(voters, of: cluster)
    #expect(cluster.served() != nil)
    #expect(cluster.served(ShardKey(table: key.table, shard: 1)) != nil)
  }

  @Test("A new shard waits until its origin is known to be lost, and then does not count")
  func lostOrigin() throws {
    let cluster = try HostedCluster()
    try stopDuringSplit(cluster)
    cluster.copies["b"] = nil
    cluster.inventories["b"]?.entries[key]?.state = .blank
    cluster.hung = ["b"]
    try restart(["b", "c"], of: cluster)
    cluster.hung = []
    try cluster.pass(.seconds(5))
    let sibling = try #require(cluster.state.hostedShard(ShardKey(table: key.table, shard: 1)))
    #expect(sibling.lostVoters.map(\.node) == ["b"])
  }

  private func stopDuringSplit(_ cluster: HostedCluster) throws {
    cluster.onEntry = { [unowned cluster] in if "\($0)".contains("divide") { cluster.hosts = [:] } }
    try cluster.apply(.changeShard(key, to: .split(at: nil)))
    try cluster.pass(.seconds(1))
  }

  @Test(
    "A copy that has lost rows does not vote: neither a blank one, nor by a wrong declaration",
    arguments: [(Inventory.State.blank, true), (.filled, false), (.lost, false)])
  func realLoss(state: Inventory.State, keepsLocalCopies: Bool) throws {
    let cluster = try HostedCluster()
    cluster.lagging = ["c"]
    cluster.write(9, to: key, on: "a")
    cluster.keepsLocalCopies = keepsLocalCopies
    for node in ["a", "b"] as [NodeID] {
      cluster.copies[node] = nil
      cluster.inventories[node]?.entries[key]?.state = state
    }
    try restart(voters, of: cluster)
    #expect(cluster.state.isSealed(key))
    #expect(cluster.state.hostedShard(key)?.lostVoters.map(\.node) == ["a", "b"])
  }

  @Test("A copy that was once seen with an offset is lost, whatever its engine would answer")
  func seenWithRows() throws {
    let cluster = try HostedCluster(hasSharedStorage: true)
    cluster.engine = { _, outcome in
      guard case .done(var status?) = outcome else { return }
      status.position.offset = 9
      status.acknowledged = status.position
      outcome = .done(status)
    }
    for node in voters { cluster.hosts[node]?.refresh(key, at: cluster.now) }
    try cluster.pass(.seconds(1))
    cluster.engine = { _, _ in }
    try restart(voters, of: cluster)
    #expect(cluster.state.isSealed(key))
  }

  @Test(
    "The declaration clears the lost copies and disks that release 0.4.0 has recorded",
    arguments: [false, true])
  func declaration(hasNewDisks: Bool) throws {
    let cluster = try HostedCluster(hasSharedStorage: true)
    for node in voters {
      cluster.inventories[node]?.entries[key]?.state = .filled
      try cluster.start(node, withEmptyDisk: hasNewDisks)
    }
    try cluster.pass(.seconds(6))
    try #require(cluster.state.isSealed(key))
    cluster.keepsLocalCopies = false
    try restart(voters, of: cluster)
    #expect(cluster.served() != nil)
    #expect(cluster.voters == voters)
    #expect(cluster.state.leadershipRecords.isEmpty)
  }
}
