public import AionModel

/// Plans the placements of new shards: balanced leaders and replicas, spread as the policy asks.
///
/// Nodes that are down, are being drained or lack a required attribute get no replica. With fewer
/// candidates than the policy's replication factor, a shard gets a voter on each of them. The
/// leader goes to the candidates of the first lease preference that any of them satisfies.
///
/// This overload fills the emptiest nodes first, and so does `planNewTable`. The overload with
/// `observed` spreads each table over all nodes.
///
/// - Parameters:
///   - keys: In any order; a repeated key is planned once.
///   - existing: The load of each node by existing shards, of any database.
/// - Returns: One plan a shard, in the order of their keys.
/// - Throws: `noCandidates` when there is no node for a first replica, unless there is no key.
public func planInitialPlacements(
  of keys: [ShardKey], on nodes: [NodeDescriptor], policy: ReplicaPlacementPolicy,
  beside existing: [NodeID: ReplicaCounts] = [:]
) throws(PlacementRefusal) -> [InitialPlacementPlan] {
  guard !keys.isEmpty else { return [] }
  var placer = try InitialPlacer(nodes, policy: policy, beside: existing)
  let sorted = keys.isSorted ? keys : keys.sorted()
  var plans: [InitialPlacementPlan] = []
  plans.reserveCapacity(sorted.count)
  for key in sorted where plans.last?.shard.key != key {
    plans.append(placer.place(key))
  }
  return plans
}

/// Plans the placements of new tables, as a server does: each table is spread over all nodes, in
/// proportion to their capacities if shards have sizes. The load by older shards only decides which
/// nodes get one replica more.
///
/// A node above the fill mark gets a replica only where the spread or the number of voters needs
/// it, and a node above the repair mark gets none.
///
/// The spread of a shard's voters counts for more than the nodes' shares. An unstable node is
/// treated like one above the fill watermark.
///
/// - Parameters:
///   - keys: In any order; a repeated key is planned once.
///   - nodes: All registered nodes.
///   - policy: The number of voters, and where they may be.
///   - existing: The load of each node by existing shards, of any database.
///   - observed: Its `space` has the disks and the sizes; it may be empty.
/// - Returns: One plan a shard, in the order of their keys.
/// - Throws: `noCandidates` when there is no node for a first replica, unless there is no key.
public func planInitialPlacements(
  of keys: [ShardKey], on nodes: [NodeDescriptor], policy: ReplicaPlacementPolicy,
  beside existing: [NodeID: ReplicaCounts] = [:], observed: ClusterObservations
) throws(PlacementRefusal) -> [InitialPlacementPlan] {
  guard !keys.isEmpty else { return [] }
  var placer = try InitialPlacer(nodes, policy: policy, beside: existing, observed: observed)
  var rest = (keys.isSorted ? keys : keys.sorted())[...]
  var plans: [InitialPlacementPlan] = []
  while let table = rest.first?.table {
    let own = rest.prefix { $0.table == table }
    rest = rest.dropFirst(own.count)
    placer.beginTable(table, shards: own.count)
    for key in own where plans.last?.shard.key != key { plans.append(placer.place(key)) }
  }
  return plans
}

/// Plans the placements of new shards on a cluster without node attributes: balanced leaders and
/// replicas.
///
/// - Throws: `noCandidates` when no registered node is live, unless there is no key.
public func planInitialPlacements(
  of keys: [ShardKey], on nodes: [NodeDescriptor],
  options: ReplicaPlacementOptions = ReplicaPlacementOptions(),
  beside existing: [NodeID: ReplicaCounts] = [:]
) throws(PlacementRefusal) -> [InitialPlacementPlan] {
  try planInitialPlacements(
    of: keys, on: nodes,
    policy: ReplicaPlacementPolicy(replicationFactor: options.replicationFactor), beside: existing)
}

/// Options for new shards on a cluster whose nodes have no attributes.
public struct ReplicaPlacementOptions: Hashable, Sendable {
  /// The number of voters of a shard, the leader included.
  public var replicationFactor: Int

  public init(replicationFactor: Int = ReplicaPlacementPolicy().replicationFactor) {
    self.replicationFactor = replicationFactor
  }
}

/// The placements of a new shard; `shard` can be passed to `upsertShard` as it is.
public struct InitialPlacementPlan: Hashable, Sendable, Codable, CustomStringConvertible {
  public var shard: ShardDescriptor
  public var reason: InitialPlacementReason

  package init(shard: ShardDescriptor, reason: InitialPlacementReason) {
    self.shard = shard
    self.reason = reason
  }

  public var description: String {
    "\(shard.key): place on \(rendered(shard.placements)): \(reason)"
  }

  /// `[node-a leader, node-b follower]`
  private func rendered(_ placements: [ShardPlacement]) -> String {
    "[" + placements.map { "\($0.node) \($0.role)" }.joined(separator: ", ") + "]"
  }
}

/// Why a new shard gets these voters.
public enum InitialPlacementReason: Hashable, Sendable, Codable, CustomStringConvertible {
  /// As many voters as the policy asks for; `spread` is that of the voter closest to another one.
  case full(voters: Int, leader: LeaderChoice, spread: SpreadReach)
  /// There are fewer candidates than voters asked for.
  case capped(voters: Int, asked: Int, leader: LeaderChoice, spread: SpreadReach)

  public var description: String {
    switch self {
    case .full(let voters, let leader, let spread):
      "\(voters) voters; leader \(leader); \(spread)"
    case .capped(let voters, let asked, let leader, let spread):
      "\(voters) of \(asked) voters, no more candidates; leader \(leader); \(spread)"
    }
  }
}

/// Why no new shard can be placed.
public enum PlacementRefusal: Error, Hashable, Sendable, CustomStringConvertible {
  /// No registered node is live, has the required attributes and is not being drained.
  case noCandidates(registered: Int, live: Int, satisfyingRequired: Int)

  public var description: String {
    switch self {
    case .noCandidates(let registered, let live, let satisfying):
      "no node can take a replica: \(registered) registered, \(live) of them live, "
        + "\(satisfying) of those with the required attributes, all of those draining or full; "
        + "register nodes, bring them back or relax the policy"
    }
  }
}

extension Array where Element: Comparable {
  fileprivate var isSorted: Bool {
    var previous: Element?
    for element in self {
      if let previous, element < previous { return false }
      previous = element
    }
    return true
  }
}
