import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import SupervisorSupport
import Testing

extension HostedCluster {
  /// The offset at the leader, if that holds the lease.
  func served(_ key: ShardKey = HostedCluster.key) -> UInt64? {
    guard let leader = state.shard(key)?.leader?.node,
      hosts[leader]?.leaseEpoch(of: key, at: now) != nil
    else { return nil }
    return copies[leader]?[key]?.offset
  }

  var voters: [NodeID] { state.shard(Self.key)?.voters.map(\.node) ?? [] }

  func holders(of key: ShardKey = HostedCluster.key) -> [NodeID] {
    copies.filter { $1[key] != nil }.keys.sorted()
  }

  /// The first node leads.
  func place(on nodes: NodeID...) throws {
    try apply(.changeShard(Self.key, to: .placements(Self.placements(nodes))))
    try pass(.seconds(2))
  }

  static func placements(_ nodes: [NodeID]) -> [ShardPlacement] {
    nodes.map { ShardPlacement(shard: 0, node: $0, role: $0 == nodes[0] ? .leader : .follower) }
  }
}

@Suite("Copies that are lost, kept and deleted")
struct CopyTests {
  private let key = HostedCluster.key

  @Test("A copy that was never seen with entries counts only once all voters have answered")
  func doubtful() throws {
    let cluster = try HostedCluster()
    cluster.write(9, to: key, on: "a")
    cluster.hosts["a"] = nil
    for node in ["b", "c"] as [NodeID] {
      cluster.copies[node] = nil
      cluster.inventories[node]?.entries[key]?.state = .new
      try cluster.start(node)
    }
    try cluster.pass(.seconds(20))
    #expect(cluster.served() == nil)
    try cluster.start("a")
    try cluster.pass(.seconds(5))
    #expect(cluster.served() == 11 && cluster.voters == ["a", "b", "c"])
  }

  @Test("A leader that needs doubtful copies for its majority gets them", arguments: [2, 3])
  func doubtfulFollowers(voters: Int) throws {
    let cluster = try HostedCluster()
    if voters == 2 { try cluster.place(on: "a", "b") }
    cluster.write(9, to: key, on: "a")
    let written = try #require(cluster.served())
    for node in cluster.voters.dropFirst() {
      cluster.copies[node] = nil
      cluster.inventories[node]?.entries[key]?.state = .new
      try cluster.start(node)
    }
    try cluster.pass(.seconds(5))
    #expect(cluster.voters.count == voters && cluster.state.leadershipRecords.isEmpty)
    #expect(cluster.copies["b"]?[key]?.offset ?? 0 > written)
  }

  @Test("An empty copy on a host without an inventory waits for the other live voters")
  func formerHost() throws {
    let cluster = try HostedCluster()
    cluster.onRequest = { request in
      request.inventory = nil
      if request.node == "b" { request.reports = [] }
    }
    cluster.lagging = ["a", "c"]
    cluster.write(9, to: key, on: "a")
    cluster.copies["a"] = nil
    cluster.inventories["a"] = nil
    try cluster.start("a")
    try cluster.pass(.milliseconds(4_800))
    #expect(cluster.state.isSealed(key))
    try cluster.pass(.seconds(1))
    #expect(cluster.leader == "c", "the wait is bounded")
  }

  @Test("A leader whose engine finds damage is failed over, and refilled")
  func damage() throws {
    let cluster = try HostedCluster()
    var isDamaged = true
    cluster.onCall = { if case .drop = $1 { isDamaged = false } }
    cluster.engine = { node, outcome in
      guard node == "a", isDamaged, case .done(var status?) = outcome else { return }
      status.damage = "bad checksum"
      outcome = .done(status)
    }
    cluster.hosts["a"]?.refresh(key, at: cluster.now)
    try cluster.pass(.milliseconds(500))
    #expect(
      cluster.leader != "a" && cluster.why.joined().contains("a does not count: bad checksum"))
    try cluster.pass(.seconds(3))
    #expect(!isDamaged && cluster.state.leadershipRecords.isEmpty && cluster.voters.count == 3)
  }

  @Test("A node that has lost the copy from which it should derive a new shard does not count")
  func lostOrigin() throws {
    let cluster = try HostedCluster()
    cluster.onEntry = { [unowned cluster] in if "\($0)".contains("divide") { cluster.hosts = [:] } }
    try cluster.apply(.changeShard(key, to: .split(at: nil)))
    try cluster.pass(.seconds(1))
    cluster.copies["b"] = nil
    for node in ["b", "c"] as [NodeID] { try cluster.start(node) }
    try cluster.pass(.seconds(10))
    let sibling = try #require(cluster.state.hostedShard(ShardKey(table: key.table, shard: 1)))
    #expect(sibling.lostVoters.map(\.node) == ["b"] && sibling.record.seal != nil)
  }

  @Test("With two voters a rebuild needs force")
  func rebuildOfTwo() throws {
    let cluster = try HostedCluster()
    try cluster.place(on: "a", "b")
    #expect(throws: ClusterError.self) { try cluster.apply(.rebuildCopy(key, on: "a")) }
    try cluster.apply(.rebuildCopy(key, on: "a", force: true))
    try cluster.pass(.seconds(4))
    #expect(cluster.leader == "b" && cluster.copies["a"]?[key]?.offset == cluster.served())
  }

  @Test("Two nodes that had started without their volumes need no force when those return")
  func returningDisks() throws {
    let cluster = try HostedCluster()
    cluster.write(9, to: key, on: "a")
    let copies = cluster.copies
    let inventories = cluster.inventories
    for node in ["a", "b"] as [NodeID] { try cluster.start(node, withEmptyDisk: true) }
    try cluster.pass(.seconds(10))
    #expect(cluster.served() == nil)
    cluster.copies = copies
    cluster.inventories = inventories
    cluster.disks = [:]
    for node in ["a", "b"] as [NodeID] { try cluster.start(node) }
    try cluster.pass(.seconds(5))
    #expect(cluster.served() == 11)
  }

  @Test(
    "A removed node that comes back with a table does not count, even if it is marked live",
    arguments: [LeadershipKind.granted, .reported])
  func removedNode(kind: LeadershipKind) throws {
    let cluster = try HostedCluster(kind) { $0.maintenanceOff = "maintenance" }
    try cluster.apply(.dropKeeping(.table(key.table)))
    cluster.hosts["a"] = nil
    try cluster.pass(.seconds(5))
    try cluster.apply(.removeNode("a"), .undrop(.table(key.table)), .markNode("a", live: true))
    try cluster.pass(.seconds(6))
    #expect(cluster.why.joined().contains("2 of 3 voters live"), "\(cluster.why)")
  }

  @Test("A new copy waits for the inventory, and a failover does not")
  func fullDisk() throws {
    let cluster = try HostedCluster()
    cluster.full = ["b", "c", "d"]
    try cluster.place(on: "a", "b", "d")
    #expect(cluster.assignment(on: "d") == nil && cluster.why.joined().contains("the disk is full"))
    cluster.hosts["a"] = nil
    try cluster.pass(.seconds(5))
    #expect(cluster.served() != nil)
  }

  @Test("A node that was away deletes its copy after a move or a purge", arguments: [false, true])
  func evidence(purges: Bool) throws {
    let cluster = try HostedCluster()
    cluster.hosts["c"] = nil
    try cluster.place(on: "a", "b", "d")
    if purges { try cluster.apply(.dropTable(key.table)) }
    try cluster.pass(.seconds(10))
    #expect(cluster.holders().contains("c") && cluster.state.purgeRecords.isEmpty != purges)
    try cluster.start("c")
    try cluster.pass(.seconds(3))
    #expect(!cluster.holders().contains("c") && cluster.state.purgeRecords.isEmpty)
  }

  @Test("A purge is remembered until the inventories have forgotten its copies")
  func unsavedPurge() throws {
    let cluster = try HostedCluster()
    cluster.full = ["c"]
    try cluster.apply(.dropTable(key.table))
    try cluster.pass(.seconds(10))
    cluster.full = []
    try cluster.start("c")
    try cluster.pass(.seconds(5))
    #expect(cluster.watch.elector.orphans().isEmpty && cluster.state.purgeRecords.isEmpty)
  }

  @Test("A copy that the catalog does not know is kept and counted, until it is purged")
  func orphan() throws {
    let cluster = try HostedCluster()
    let unknown = ShardKey(database: 1, relation: 16_385, shard: 0)
    cluster.copies["d"] = [unknown: ReplicaPosition(epoch: 2, offset: 5)]
    try cluster.start("d")
    try cluster.pass(.seconds(10))
    #expect(
      cluster.holders(of: unknown) == ["d"] && cluster.counts().health.conditions?.orphans == 1)
    #expect(cluster.state.cluster.lastTableID == 16_385)
    _ = try cluster.ask(.orphans(of: nil, purge: true, by: nil))
    try cluster.pass(.seconds(3))
    #expect(cluster.holders(of: unknown) == [] && cluster.counts().health.conditions?.orphans == 0)
  }

  @Test("A dropped table stays until its time is over")
  func expiry() throws {
    let cluster = try HostedCluster()
    try cluster.apply(
      .dropKeeping(.table(key.table), until: WallTime.epoch.later(by: .seconds(20))))
    try cluster.start("b")
    try cluster.pass(.seconds(17))
    #expect(cluster.holders() == ["a", "b", "c"] && cluster.assignment(on: "a")?.duty == .follow)
    try cluster.pass(.seconds(4))
    #expect(cluster.holders() == [] && cluster.state.keptRecords.isEmpty)
  }

  @Test(
    "A learner of a reported shard stays until the leader has answered", arguments: [false, true])
  func reportedLearner(wasPromoted: Bool) throws {
    let cluster = try HostedCluster(.reported)
    try cluster.place(on: "a", "b", "c", "d")
    try cluster.place(on: "a", "b", "c")
    #expect(cluster.assignment(on: "d") != nil)
    try cluster.elect("a", voters: ["a", "b", "c"] + (wasPromoted ? ["d"] : []))
    try cluster.pass(.seconds(1))
    #expect((cluster.assignment(on: "d") != nil) == wasPromoted)
  }

  @Test("A follower that refuses a split leaves the shard whole, under the same grant")
  func refusedSplit() throws {
    let cluster = try HostedCluster()
    let before = cluster.state.shard(key)
    cluster.engine = { [unowned cluster] node, outcome in
      guard node == "c", cluster.assignment(on: node)?.plannedSplit != nil,
        case .done(var status?) = outcome
      else { return }
      status.splitRefusal = "no room"
      outcome = .done(status)
    }
    try cluster.apply(.changeShard(key, to: .split(at: nil)))
    try cluster.pass(.seconds(1))
    #expect(
      Array(cluster.state.shards()) == [before]
        && "\(cluster.entries)".contains("refuses the split: no room"))
    cluster.onRequest = { $0.splits = $0.node != "b" }
    try cluster.pass(.seconds(2))
    #expect(throws: Refusals.cannotSplit((key, "the engine on b does not split"))) {
      try cluster.apply(.changeShard(key, to: .split(at: nil)))
    }
  }

  @Test("A node that is kept out stays out when it starts again, until it is added")
  func barred() throws {
    let cluster = try HostedCluster()
    try cluster.apply(.barNode("d"))
    try cluster.start("d")
    try cluster.pass(.seconds(1))
    #expect(cluster.state.node("d") == nil && cluster.hosts["d"]?.lease.standing == .removed)
    try cluster.apply(.upsertNode(NodeDescriptor(id: "d", rpcEndpoint: "d:1")))
    try cluster.start("d")
    try cluster.pass(.seconds(1))
    #expect(cluster.state.hostProcess(of: "d") != nil)
  }
}
