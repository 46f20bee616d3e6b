public import AionModel

/// Runs one maintenance pass over the shards of a database. The steps are: promote caught-up
/// learners; repair; move replicas for spread or load, if the options ask for it; fail over and
/// balance leaders. Each step reads the state anew, and leaves the shards alone that an earlier
/// step has changed. A plan is carried out only if the shard has not changed since. The load is
/// that of the whole cluster, if the control plane counts it.
///
/// The stored policies and attributes of a control plane with snapshots overrule `policy`. While
/// its maintenance is paused, a pass only fails over.
///
/// Concurrent passes do not undo each other: the plans of the slower one are skipped as stale.
/// After a crash, the next pass plans for the state that it finds.
///
/// Whatever the options, every plan keeps these rules:
/// - No plan changes a shard that lacks a live quorum, or leaves a shard without one.
/// - No plan replaces a voter in one step, unless the voters that stay are a live quorum of the new
///   topology by themselves. So with one or two voters, one pass adds the new voter, and the next
///   removes the old one. The exception is a wider spread, for which a caught-up learner replaces
///   the follower of two voters in one step.
/// - No plan removes a ready voter of a recorded shard, unless the ready voters that stay are a
///   quorum.
/// - No move for load brings the voters of a shard closer together, or takes a leader away from a
///   lease preference.
/// - No plan sends a copy to a node that lacks the disk space for it.
/// - No plan exceeds a limit. Unneeded learners do not count against their node's limit, nor
///   against their shard's limit when its spread is widened.
/// - No plan removes a learner that could still be promoted.
///
/// `maxSpreadMoves` of the options limits the followers that move to widen the spread.
///
/// - Parameters:
///   - caughtUpLearners: The learners that may be promoted; see `caughtUpLearnerKeys`.
///   - observed: The positions and ages of the nodes.
/// - Throws: Refusals by the control plane itself (`closed`, `notLeader`, `busy`, …).
public func maintainReplication(
  of database: DatabaseID, on plane: some ControlPlane,
  caughtUpLearners: Set<ReplicaCatchupKey> = [],
  policy: ReplicaPlacementPolicy = ReplicaPlacementPolicy(),
  options: ReplicationMaintenanceOptions = ReplicationMaintenanceOptions(),
  observed: ClusterObservations = ClusterObservations()
) async throws(ClusterError) -> ReplicationMaintenanceOutcome {
  var pass = MaintenancePass(
    over: .database(database), policy: policy, options: options, observed: observed)
  pass.caughtUp = caughtUpLearners
  return try await pass.run(on: plane)
}

/// The plans of one maintenance pass, with their outcomes.
public struct ReplicationMaintenanceOutcome: Hashable, Sendable, Codable, CustomStringConvertible {
  /// Caught-up learners that became voters.
  public internal(set) var promotions: [ReplicaRepairOutcome] = []
  public internal(set) var repairs: [ReplicaRepairOutcome] = []
  /// Moves for spread and even load; empty unless the options ask for them.
  public internal(set) var replicaMoves: [ReplicaRepairOutcome] = []
  public internal(set) var transfers: [LeadershipTransferOutcome] = []

  package init() {}

  /// Whether nothing was planned.
  public var isEmpty: Bool {
    promotions.isEmpty && repairs.isEmpty && replicaMoves.isEmpty && transfers.isEmpty
  }

  /// A line for each plan, with its reason and outcome.
  public var description: String {
    guard !isEmpty else { return "nothing to do" }
    let lines = (promotions + repairs + replicaMoves).map(\.description)
    return (lines + transfers.map(\.description)).joined(separator: "\n")
  }

  /// The number of plans that were carried out.
  public var applied: Int {
    (promotions + repairs + replicaMoves).count { $0.status.isApplied }
      + transfers.count { $0.status.isApplied }
  }
}
