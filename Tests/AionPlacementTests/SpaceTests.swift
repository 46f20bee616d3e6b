import AionModel
import AionPlacement
import Testing

/// Nodes with disks of 1,000 GiB unless a test says otherwise. A copy is complete after one pass.
private struct SizedCluster {
  var shards: [ShardDescriptor] = []
  var sizes: [ShardKey: ByteCount] = [:]
  var nodes: [NodeDescriptor]
  var policy = ReplicaPlacementPolicy()
  /// In GiB.
  var capacities: [NodeID: Int] = [:]
  var foreign: [NodeID: Int] = [:]
  var shedding: Set<NodeID> = []
  var unstable: Set<NodeID> = []
  var failedLearners: [ShardKey: [NodeID]] = [:]

  /// - Parameter foreign: The GiB of other files on each node.
  init(_ foreign: KeyValuePairs<NodeID, Int>) {
    nodes = foreign.map { NodeDescriptor(id: $0.key, rpcEndpoint: "") }
    for (node, size) in foreign { self.foreign[node] = size }
  }

  /// The first node leads.
  mutating func add(_ count: Int = 1, of size: Int?, on voters: [NodeID], table: RelationID = 1) {
    for _ in 0..<count {
      let key = ShardKey(database: 1, relation: table, shard: ShardID(UInt32(shards.count)))
      let placements = voters.map {
        ShardPlacement(shard: key.shard, node: $0, role: $0 == voters[0] ? .leader : .follower)
      }
      shards.append(ShardDescriptor(key: key, placements: placements))
      sizes[key] = size.map(ByteCount.gibibytes)
    }
  }

  mutating func change(_ node: NodeID, _ edit: (inout NodeDescriptor) -> Void) {
    if let place = nodes.firstIndex(where: { $0.id == node }) { edit(&nodes[place]) }
  }

  mutating func spread(_ zones: [NodeID: String]) {
    policy.spreadAttributes = ["zone"]
    policy.nodeAttributes = zones.mapValues { [.init(key: "zone", value: $0)] }
  }

  func disk(of node: NodeID) -> DiskSpace {
    let capacity = ByteCount.gibibytes(capacities[node] ?? 1_000)
    let used = shards.filter { $0.placement(on: node)?.role.isVoting == true }
      .reduce(ByteCount.gibibytes(foreign[node] ?? 0)) { $0 + (sizes[$1.key] ?? .zero) }
    return DiskSpace(capacity: capacity, free: capacity - used)
  }

  func percent(_ node: NodeID) -> Double {
    Double(disk(of: node).used.bytes) * 100 / Double(disk(of: node).capacity.bytes)
  }

  var observed: ClusterObservations {
    var observed = ClusterObservations()
    let disks = Dictionary(uniqueKeysWithValues: nodes.map { ($0.id, disk(of: $0.id)) })
    observed.space = ClusterSpace(of: shards, disks: disks, sizes: sizes)
    observed.space.sheddingNodes = shedding
    observed.unstable = unstable
    observed.learners.failed = failedLearners
    return observed
  }

  /// The node that each repair fills.
  var repairs: [NodeID] {
    planReplicaRepairs(of: shards, on: nodes, policy: policy, observed: observed)
      .flatMap { $0.placements.filter { $0.role == .learner }.map(\.node) }
  }

  /// Runs passes until one has no plan, and returns the plans that have begun a copy.
  @discardableResult
  mutating func balance() throws -> [ReplicaRepairPlan] {
    var copies: [ReplicaRepairPlan] = []
    for _ in 0..<1_000 {
      var observed = observed
      observed.space.isBalancing = !copies.isEmpty
      let learners = shards.flatMap { shard in
        shard.learners.map { ReplicaCatchupKey(shard: shard.key, node: $0.node) }
      }
      let plans = planReplicaBalance(
        of: shards, on: nodes, caughtUp: Set(learners), policy: policy, observed: observed)
      guard !plans.isEmpty else { return copies }
      for plan in plans {
        let place = try #require(shards.firstIndex { $0.key == plan.shard })
        shards[place] = ShardDescriptor(key: plan.shard, placements: plan.placements)
      }
      copies += plans.filter { $0.placements.count > $0.expected.count }
    }
    Issue.record("balancing does not come to rest")
    return copies
  }

  func newTable(shards count: UInt32) throws -> [NodeID: ReplicaCounts] {
    let keys = (0..<count).map { ShardKey(database: 1, relation: 99, shard: ShardID($0)) }
    let plans = try planInitialPlacements(
      of: keys, on: nodes, policy: policy, beside: replicaCounts(of: shards), observed: observed)
    return replicaCounts(of: plans.map(\.shard))
  }
}

@Suite("Placement knows space")
struct SpaceTests {
  @Test(
    "A drain fills a node up to 85 %, and a repair up to 95 %",
    arguments: [(750, true, true), (751, false, true), (850, false, true), (851, false, false)])
  func marks(foreign: Int, drains: Bool, repairs: Bool) {
    var cluster = SizedCluster(["a": 0, "b": 0, "c": 0, "d": foreign])
    cluster.add(of: 100, on: ["a", "b", "c"])
    cluster.change("c") { $0.isDraining = true }
    #expect(cluster.repairs == (drains ? ["d"] : []))
    cluster.change("c") { $0.isLive = false }
    #expect(cluster.repairs == (repairs ? ["d"] : []))
  }

  @Test("Copies under way count, whether this pass or an earlier one has begun them")
  func copiesUnderWay() {
    var cluster = SizedCluster(["a": 0, "b": 0, "c": 0, "d": 700])
    cluster.add(4, of: 100, on: ["a", "b", "c"])
    cluster.change("c") { $0.isLive = false }
    #expect(cluster.repairs == ["d", "d"])
    let first = cluster.shards[0]
    let learner = ShardPlacement(shard: first.key.shard, node: "d", role: .learner)
    cluster.shards[0] = ShardDescriptor(key: first.key, placements: first.placements + [learner])
    #expect(cluster.repairs == ["d"])
  }

  @Test("Without sizes the first copy always begins, and the others count as an average replica")
  func unknownSizes() {
    var cluster = SizedCluster(["a": 800, "b": 800, "c": 800, "d": 600])
    cluster.add(10, of: nil, on: ["a", "b", "c"])
    cluster.change("c") { $0.isLive = false }
    // 3,000 GiB for 30 replicas; d has 350 below the mark.
    #expect(cluster.repairs.count == 4)
    cluster.foreign["d"] = 949
    #expect(cluster.repairs.count == 1)
  }

  @Test("A repair goes above 85 % only for the spread, and narrows the spread only above 95 %")
  func spread() {
    var cluster = SizedCluster(["a": 0, "b": 0, "c": 0, "d": 800, "e": 0])
    cluster.add(of: 100, on: ["a", "b", "c"])
    cluster.change("c") { $0.isLive = false }
    #expect(cluster.repairs == ["e"])
    cluster.spread(["a": "1", "b": "2", "c": "3", "d": "3", "e": "1"])
    #expect(cluster.repairs == ["d"])
    cluster.foreign["d"] = 900
    #expect(cluster.repairs == ["e"])
  }

  @Test("A node above 90 % sheds down to 85 %, its leaders too", arguments: [false, true])
  func shedding(leads: Bool) throws {
    var cluster = SizedCluster(["a": 700, "b": 0, "c": 0, "d": 0])
    cluster.capacities = ["b": 100_000, "c": 100_000]
    cluster.add(10, of: 20, on: leads ? ["a", "b", "c"] : ["b", "a", "c"])
    // As loaded as a, so that nothing moves for even load.
    cluster.add(10, of: 20, on: ["d"], table: 2)
    #expect(try cluster.balance().isEmpty)
    var begun = cluster
    begun.shedding = ["a"]
    #expect(try begun.balance().count == 3)
    cluster.foreign["a"] = 701
    let copies = try cluster.balance()
    #expect(copies.count == 3 && copies[0].description.hasSuffix("a is 91 % full"))
    #expect(cluster.percent("a") < 85 && cluster.shards.allSatisfy(\.learners.isEmpty))
  }

  @Test("Shedding never narrows the spread")
  func sheddingKeepsSpread() throws {
    var cluster = SizedCluster(["a": 900, "b": 0, "c": 0, "d": 0])
    cluster.spread(["a": "1", "b": "2", "c": "3", "d": "3"])
    cluster.add(of: 50, on: ["c", "a", "b"])
    #expect(try cluster.balance().isEmpty)
  }

  @Test(
    "A full node tries a node again if the untried one is unstable, or would narrow the spread",
    arguments: [true, false])
  func sheddingTriesAgain(isUnstable: Bool) throws {
    var cluster = SizedCluster(["a": 900, "b": 0, "c": 0, "tried": 0, "untried": 0])
    cluster.spread(["a": "1", "b": "2", "c": "3", "tried": "1", "untried": isUnstable ? "1" : "3"])
    cluster.add(of: 50, on: ["c", "a", "b"])
    cluster.failedLearners = [cluster.shards[0].key: ["tried"]]
    if isUnstable { cluster.unstable = ["untried"] }
    try cluster.balance()
    #expect(cluster.shards[0].voters.map(\.node) == ["b", "c", "tried"])
  }

  @Test("Balancing evens fullness, moves few more bytes than it must, and ignores noise")
  func balancing() throws {
    var cluster = SizedCluster(["a": 0, "b": 0, "c": 0, "d": 0, "e": 0, "f": 0, "g": 0, "h": 0])
    let names = cluster.nodes.map(\.id)
    for (place, node) in names.enumerated() { cluster.capacities[node] = 4_000 << (place % 3) }
    var random = SplitMix64(seed: 60)
    for _ in 0..<300 {
      let voters = Array(names.shuffled(using: &random).prefix(3))
      cluster.add(of: 1 << Int.random(in: 0...6, using: &random), on: voters)
    }
    let total = names.reduce(0) { $0 + cluster.disk(of: $1).used.bytes }
    let mean = Double(total) / names.reduce(0) { $0 + Double(cluster.disk(of: $1).capacity.bytes) }
    let necessary = names.map(cluster.disk).reduce(0) {
      $0 + max(0, Double($1.used.bytes) - mean * Double($1.capacity.bytes))
    }
    let moved = try cluster.balance().reduce(0) { $0 + (cluster.sizes[$1.shard]?.bytes ?? 0) }
    #expect(names.allSatisfy { abs(cluster.percent($0) - mean * 100) < 1 })
    #expect(Double(moved) < necessary * 1.2)
    for key in cluster.shards.map(\.key) {
      cluster.sizes[key]?.bytes += .random(in: -50_000_000...50_000_000, using: &random)
    }
    #expect(try cluster.balance().isEmpty)
  }

  @Test("A new node gets a part of each table, and not all of the first")
  func newNode() throws {
    var cluster = SizedCluster(["a": 0, "b": 0, "c": 0, "d": 0])
    for table in [1, 2, 3] as [RelationID] {
      for voters in [["a", "b", "c"], ["b", "c", "a"], ["c", "a", "b"]] as [[NodeID]] {
        cluster.add(4, of: 10, on: voters, table: table)
      }
    }
    try cluster.balance()
    let own = cluster.shards.filter { $0.placement(on: "d") != nil }
    #expect(Dictionary(grouping: own, by: \.key.table).values.map(\.count) == [9, 9, 9])
  }

  @Test("A new table is spread over all nodes, and the least loaded ones get what is left over")
  func newTable() throws {
    var cluster = SizedCluster(["a": 0, "b": 0, "c": 0, "d": 0, "e": 0, "f": 0])
    cluster.add(50, of: nil, on: ["a", "b", "c"])
    let counts = try cluster.newTable(shards: 12)
    #expect(counts.count == 6 && counts.values.allSatisfy { $0.total == 6 && $0.leaders == 2 })
    #expect(try cluster.newTable(shards: 1).keys.sorted() == ["d", "e", "f"])
  }

  @Test("New nodes are not given all leaders of the one table that they hold")
  func leadersOfNewTable() {
    var cluster = SizedCluster(["a": 0, "b": 0, "c": 0, "d": 0, "e": 0, "f": 0])
    let names = cluster.nodes.map(\.id)
    for node in names.dropLast() { cluster.add(50, of: nil, on: [node]) }
    for node in names.dropLast() { cluster.add(2, of: nil, on: [node, "f"], table: 2) }
    cluster.add(2, of: nil, on: ["f", "a"], table: 2)
    func transfers(_ observed: ClusterObservations) -> [NodeID] {
      planLeadershipBalance(of: cluster.shards, on: cluster.nodes, observed: observed).map(\.to)
    }
    var observed = ClusterObservations()
    #expect(transfers(observed).count == 10, "as released")
    observed.spreadsTables = true
    #expect(transfers(observed) == ["f"], "3 of 12 are one and a half times its share")
  }

  @Test("A new table avoids nodes above 85 %, and never uses one above 95 %")
  func newTableOnFullNodes() throws {
    var cluster = SizedCluster(["a": 0, "b": 0, "c": 850, "d": 851, "e": 951])
    #expect(try cluster.newTable(shards: 8).keys.sorted() == ["a", "b", "c"])
    cluster.foreign["b"] = 951
    #expect(try cluster.newTable(shards: 8).keys.sorted() == ["a", "c", "d"])
    cluster.foreign = ["a": 951, "b": 951, "c": 951, "d": 951, "e": 951]
    #expect(throws: PlacementRefusal.self) { try cluster.newTable(shards: 8) }
  }

  @Test("Where shards have sizes, a new table is spread by capacity")
  func newTableByCapacity() throws {
    var cluster = SizedCluster(["a": 0, "b": 0, "c": 0])
    cluster.policy.replicationFactor = 1
    cluster.capacities = ["a": 1_000, "b": 2_000, "c": 4_000]
    cluster.add(of: 1, on: ["a"])
    #expect(try cluster.newTable(shards: 70).mapValues(\.total) == ["a": 10, "b": 20, "c": 40])
  }

  @Test("The fill mark may not be above the other two")
  func settings() throws {
    func read(_ name: String, _ value: String) throws -> SpaceMarks {
      try ShardingConfiguration(from: [.environment(["AIONDB_SHARDING_\(name)_MARK": value])]).marks
    }
    #expect(try read("FILL", "90") == SpaceMarks(fill: 90))
    for (name, value) in [("FILL", "91"), ("SHED", "84"), ("REPAIR", "84"), ("REPAIR", "101")] {
      #expect(throws: ConfigurationRefusal.self) { try read(name, value) }
    }
  }
}
