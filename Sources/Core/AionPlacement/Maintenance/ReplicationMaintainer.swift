public import AionModel
import AionText

/// Runs maintenance passes over the shards of a control plane, with the policy and limits of a
/// configuration. Repairs add learners first.
///
/// It holds no state of the cluster, so several maintainers may run on one control plane.
public struct ReplicationMaintainer<Plane: ControlPlane>: Sendable {
  public let plane: Plane
  public let configuration: ShardingConfiguration

  public init(plane: Plane, configuration: ShardingConfiguration) {
    self.plane = plane
    self.configuration = configuration
  }

  /// Runs one pass over a database, whether or not sharding is enabled.
  ///
  /// - Parameter observed: The positions and ages of the nodes. The configuration's `replaceAfter`
  ///   and `settlingTime` apply only to these nodes.
  /// - Throws: As `maintainReplication`.
  @discardableResult
  public func maintain(
    _ database: DatabaseID, caughtUpLearners: Set<ReplicaCatchupKey> = [],
    observed: [NodeID: NodeObservation] = [:]
  ) async throws(ClusterError) -> ReplicationMaintenanceOutcome {
    try configuration.check()
    return try await maintainReplication(
      of: database, on: plane, caughtUpLearners: caughtUpLearners,
      policy: configuration.policy, options: configuration.maintenance,
      observed: ClusterObservations(
        nodes: observed, replaceAfter: configuration.replaceAfter,
        settlingTime: configuration.settlingTime))
  }

  /// Runs one pass in which the learners on these nodes count as caught up. Unknown nodes and nodes
  /// that are down are ignored.
  @discardableResult
  public func maintain(
    _ database: DatabaseID, caughtUpNodes: Set<NodeID>
  ) async throws(ClusterError) -> ReplicationMaintenanceOutcome {
    let now = try await Topology(of: database, on: plane)
    let keys = caughtUpLearnerKeys(of: now.shards, on: now.nodes, forLiveNodes: caughtUpNodes)
    return try await maintain(database, caughtUpLearners: keys)
  }

  /// Runs one pass in which a node counts as caught up if its replica has applied `target`. With a
  /// target of zero no node does: the primary has written nothing yet, or reports no position.
  @discardableResult
  public func maintain(
    _ database: DatabaseID, replicas: [ReplicaProgress], target: ApplyPosition
  ) async throws(ClusterError) -> ReplicationMaintenanceOutcome {
    var caughtUp: Set<NodeID> = []
    for replica in replicas where target.rawValue > 0 {
      guard let applied = replica.applied, applied >= target, let name = replica.nodeName,
        let node = nodeID(name)
      else { continue }
      caughtUp.insert(node)
    }
    return try await maintain(database, caughtUpNodes: caughtUp)
  }

  /// Marks a node as live or down, and runs a pass if sharding and auto-rebalance are on.
  ///
  /// - Throws: `unknownNode`; else as `maintainReplication`, after the node was marked.
  @discardableResult
  public func markNode(
    _ node: NodeID, live: Bool, maintaining database: DatabaseID
  ) async throws(ClusterError) -> NodeLivenessOutcome {
    let epoch = try await plane.markNode(node, live: live)
    guard maintainsByItself else {
      return NodeLivenessOutcome(epoch: epoch, maintenance: nil)
    }
    return NodeLivenessOutcome(epoch: epoch, maintenance: try await maintain(database))
  }

  /// Runs a pass if this primary should. To be called at regular intervals.
  ///
  /// - Returns: nil if no pass was run: this is not the leader, or high availability, sharding or
  ///   auto-rebalance is off.
  @discardableResult
  public func tick(
    _ database: DatabaseID, _ primary: PrimaryState
  ) async throws(ClusterError) -> ReplicationMaintenanceOutcome? {
    guard primary.isLeader, primary.isHighAvailabilityEnabled, maintainsByItself else { return nil }
    return try await maintain(database, replicas: primary.replicas, target: primary.target)
  }

  /// Runs a pass if this leader should, with the learners that are caught up
  /// (`LivenessTable.caughtUpLearners`). For databases whose nodes report to the control plane, and
  /// whose shards have their own leaders.
  @discardableResult
  public func tick(
    _ database: DatabaseID, isLeader: Bool, isHighAvailabilityEnabled: Bool,
    caughtUpLearners: Set<ReplicaCatchupKey>
  ) async throws(ClusterError) -> ReplicationMaintenanceOutcome? {
    guard isLeader, isHighAvailabilityEnabled, maintainsByItself else { return nil }
    return try await maintain(database, caughtUpLearners: caughtUpLearners)
  }

  /// Whether liveness changes and ticks run passes: sharding and auto-rebalance are on.
  public var maintainsByItself: Bool { configuration.isEnabled && configuration.autoRebalance }

  /// nil if the name is invalid.
  private func nodeID(_ name: String) -> NodeID? {
    do throws(ClusterError) { return try NodeID(name) } catch { return nil }
  }
}

/// The outcome of marking a node, and of the maintenance pass after it.
public struct NodeLivenessOutcome: Hashable, Sendable, Codable {
  /// The placement epoch after the node was marked.
  public let epoch: PlacementEpoch
  /// nil if no pass was run.
  public let maintenance: ReplicationMaintenanceOutcome?
}

/// The progress of a replica that streams from the primary.
public struct ReplicaProgress: Hashable, Sendable {
  /// The `application_name` of its session, which is the name of its node; may be empty or nil.
  public var applicationName: String?
  /// The name of its replication slot, which is used if there is no application name.
  public var slotName: String?
  /// The position that it has applied; nil if it has reported none.
  public var applied: ApplyPosition?

  public init(applicationName: String? = nil, slotName: String? = nil, applied: ApplyPosition?) {
    self.applicationName = applicationName
    self.slotName = slotName
    self.applied = applied
  }

  /// The name of its node.
  var nodeName: String? {
    [applicationName, slotName].lazy.compactMap { $0?.trimmed }.first { !$0.isEmpty }
  }
}

/// The state of a primary, for `ReplicationMaintainer.tick`.
public struct PrimaryState: Hashable, Sendable {
  /// Whether this primary leads the database. Others run no passes.
  public var isLeader: Bool
  /// Whether high availability is on. Without it no passes run.
  public var isHighAvailabilityEnabled: Bool
  /// The progress of the replicas that stream from the primary.
  public var replicas: [ReplicaProgress]
  /// The position that a replica must have applied to count as caught up.
  public var target: ApplyPosition

  public init(
    isLeader: Bool, isHighAvailabilityEnabled: Bool, replicas: [ReplicaProgress],
    target: ApplyPosition
  ) {
    self.isLeader = isLeader
    self.isHighAvailabilityEnabled = isHighAvailabilityEnabled
    self.replicas = replicas
    self.target = target
  }
}
