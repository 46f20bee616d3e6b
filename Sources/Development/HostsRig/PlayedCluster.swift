import AionCatalog
import AionLeadership
import AionModel
package import AionPlacement

/// A catalog of granted shards at rest, placed by the shipped planner, and the hosts of its nodes.
package struct PlayedCluster {
  private(set) var state = ClusterState()
  private(set) var hosts: [PlayedHost] = []
  package var rules = ShardingConfiguration().rules

  static let identity = ClusterID(1)

  /// Each shard has one voter in each of three zones. The settings are those of a new installation.
  ///
  /// - Parameter width: The shards of each table.
  package init(hosts count: Int, shards: Int, inTablesOf width: Int = 1_000) throws {
    rules.pacesLeaders = true
    try apply(.raiseFeatureLevel(to: .newest), .bootstrapDefault(owner: "aion"))
    rules.policy.spreadAttributes = ["zone"]
    for number in 0..<count { try addHost("node-\(number)", inZone: number % 3) }
    for number in 0..<shards / width {
      let request = CreateTableRequest(name: "t\(number)", database: .default)
      let placements = request.placements(ofShards: width, in: state.snapshot, by: rules.policy)
      try apply(.createTable(request, placements: placements))
    }
    noteShards()
  }

  /// Adds a table on three hosts of its own, which no event of one node touches. Their disks are
  /// too full for other replicas.
  package mutating func addBystanders(_ shards: Int) throws {
    guard shards > 0 else { return }
    for zone in 0..<3 {
      try addHost("other-\(zone)", inZone: zone)
      hosts[hosts.count - 1].request.space = DiskSpace(
        capacity: .gibibytes(100), free: .gibibytes(15))
    }
    let placements = (0..<UInt32(shards)).map { id in
      hosts.suffix(3).enumerated().map {
        ShardPlacement(shard: ShardID(id), node: $1.node, role: $0 == id % 3 ? .leader : .follower)
      }
    }
    try apply(
      .createTable(CreateTableRequest(name: "other", database: .default), placements: placements))
    noteShards()
  }

  private mutating func addHost(_ name: String, inZone zone: Int) throws {
    let host = try PlayedHost(NodeID(name))
    let heartbeat = host.request.heartbeat
    rules.policy.nodeAttributes[heartbeat.node] = [.init(key: "zone", value: "\(zone)")]
    try apply(
      .registerNode(
        heartbeat.node, rpcEndpoint: heartbeat.rpcEndpoint, agent: heartbeat.agent,
        timeToLive: heartbeat.timeToLive), host.request.introduction(in: state.snapshot))
    hosts.append(host)
  }

  private mutating func noteShards() {
    for place in hosts.indices { (hosts[place].shards, hosts[place].led) = ([], []) }
    let places = Dictionary(uniqueKeysWithValues: hosts.indices.map { (hosts[$0].node, $0) })
    for shard in state.snapshot.shards() {
      for placement in shard.placements {
        guard let place = places[placement.node] else { continue }
        hosts[place].shards.append(shard.key)
        if placement.role == .leader { hosts[place].led.append(shard.key) }
      }
    }
    for place in hosts.indices { hosts[place].request.known = state.snapshot.applied }
  }

  private mutating func apply(_ commands: Command...) throws {
    _ = try state.apply(CommandBatch(commands), at: state.snapshot.applied.next).get()
  }
}

/// A host whose engine does at once what it is told. All its copies are level.
struct PlayedHost {
  var request: HostRequest
  /// The shards that it has at the beginning, and those of them that it leads.
  var shards: [ShardKey] = []
  var led: [ShardKey] = []
  var isDown = false
  var isWaiting = false
  var isReporting = false
  private var unsent: [ReplicaReport] = []
  private var stored: [HeldCopy]?
  private var owesSizes = false

  init(_ node: NodeID) throws {
    guard let timeToLive = TimeToLive(.seconds(10)) else { throw PlayFailure("no such time") }
    let heartbeat = Heartbeat(
      node: node, rpcEndpoint: "\(node):1", agent: 1, timeToLive: timeToLive)
    request = HostRequest(heartbeat, disk: 1, leadership: .granted)
    request.inventory = HostRequest.InventorySummary()
    request.inventory?.mark = ClusterMark(cluster: PlayedCluster.identity, longestLease: timeToLive)
    request.space = DiskSpace(capacity: .gibibytes(16_384), free: .gibibytes(8_192))
  }

  var node: NodeID { request.node }

  /// One request waits for changes, and another beside it carries the reports.
  mutating func takeRequests() -> [HostRequest] {
    var requests: [HostRequest] = []
    if !isDown, !isReporting, !unsent.isEmpty || stored != nil {
      isReporting = true
      request.sequence += 1
      requests.append(request)
      requests[0].reports = Array(unsent.prefix(HostRequest.reportLimit))
      requests[0].stored = stored.take()
      unsent.removeFirst(requests[0].reports.count)
    }
    guard !isDown, !isWaiting else { return requests }
    isWaiting = true
    request.sequence += 1
    var waiting = request
    waiting.waits = true
    waiting.hasSentAllSizes = exchange(&owesSizes, with: false)
    for key in waiting.hasSentAllSizes ? led : [] { waiting.sizes[key] = .gibibytes(1) }
    return requests + [waiting]
  }

  /// - Parameters:
  ///   - state: The catalog now; the host would have its assignments in memory.
  ///   - original: The catalog that its inventory describes.
  mutating func take(
    _ answer: HostAnswer, waited: Bool, in state: ClusterSnapshot, original: ClusterSnapshot
  ) {
    if waited { isWaiting = false } else { isReporting = false }
    if waited { owesSizes = answer.wantsSizes }
    request.heartbeat.registration = answer.heartbeat.registration
    let isNewRound = exchange(&request.round, with: answer.round) != answer.round
    if answer.awaitsConfirmation, isNewRound { stored = shards.compactMap { copy($0, original) } }
    if answer.version > request.known {
      request.known = answer.version
      for assignment in answer.assignments { report(assignment, ifProbed: answer.probed) }
    }
    guard isNewRound, !answer.probed.isEmpty else { return }
    for key in shards
    where state.shard(key)?.placements.contains(where: { answer.probed.contains($0.node) }) == true
    {
      state.assignment(of: key, on: node).map { report($0, ifProbed: answer.probed) }
    }
  }

  private mutating func report(_ assignment: ShardAssignment, ifProbed probed: [NodeID]) {
    guard assignment.isWatched || assignment.voters.contains(where: { probed.contains($0.node) })
    else { return }
    var report = ReplicaReport(
      shard: assignment.shard, revision: assignment.revision,
      placing: Placing(of: assignment.replica))
    report.position = Self.position(under: assignment)
    report.isConfirmed = assignment.duty == .lead
    unsent.append(report)
  }

  private func copy(_ key: ShardKey, _ original: ClusterSnapshot) -> HeldCopy? {
    guard let assignment = original.assignment(of: key, on: node) else { return nil }
    var copy = HeldCopy(
      shard: key, position: Self.position(under: assignment), start: assignment.range.start)
    copy.facts = CopyFacts(assignment)
    copy.version = original.applied
    return copy
  }

  private static func position(under assignment: ShardAssignment) -> ReplicaPosition {
    ReplicaPosition(epoch: PlacementEpoch(assignment.tableCreated), offset: 1)
  }
}

struct PlayFailure: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}
