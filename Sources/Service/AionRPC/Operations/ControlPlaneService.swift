package import AionModel
package import AionPlane

/// The service of a process for its clients: the port between the server and the member that it
/// runs. `OperationServer` calls it for each request.
///
/// Every `async` call runs in a task of its own, which is cancelled when the client stops waiting
/// or its time is over. The call must then end with `cancelled`.
package protocol ControlPlaneService: Sendable {
  /// The same as `CommandProposer.propose`.
  func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied

  /// The state, once it is as fresh as was asked; it waits for that.
  func snapshot(_ freshness: Freshness) async throws(ClusterError) -> ClusterSnapshot

  /// Answers a query from a state that is as fresh as requested.
  ///
  /// For a lease the leader adds the time that is left, which the state does not have.
  func answer(to query: Query, _ freshness: Freshness) async throws(ClusterError) -> ReadAnswer

  /// The same as `propose`, for callers without a task to wait in.
  ///
  /// - Parameter done: Called once, by any thread, perhaps before this returns.
  /// - Returns: false when it must be called in a task; it had no effect then.
  func propose(
    _ batch: CommandBatch, done: @escaping @Sendable (Result<Applied, ClusterError>) -> Void
  ) -> Bool

  /// The same as `snapshot`, to answer a query from, for callers without a task to wait in.
  ///
  /// - Parameter done: Called once, by any thread, perhaps before this returns.
  /// - Returns: false when it must be called in a task, also because the state alone is not enough
  ///   for the answer.
  func snapshot(
    for query: Query, _ freshness: Freshness,
    done: @escaping @Sendable (Result<ClusterSnapshot, ClusterError>) -> Void
  ) -> Bool

  /// Whether linearizable reads of this query may share one call of `snapshot(for:_:done:)` with
  /// other such reads that arrive together. If that call returns false, they are refused with
  /// `closed`. Only for a host that has a single service.
  func sharesSnapshot(for query: Query) -> Bool

  /// Follows the changes from `index` on.
  ///
  /// - Throws: `closed`; `Refusals.tooManyWatchers`.
  func watch(_ interest: Interest, from index: LogIndex) throws(ClusterError) -> ChangeWatch

  /// How current the member's state is; nil while it starts or ends.
  var contact: MemberContact? { get }
  /// The states that it keeps for long reads.
  var pins: PinnedStates { get }
  /// Nil for a service whose keys do not expire.
  var expirer: Expirer? { get }
  /// The supervisor of its nodes and shards.
  var asLeader: any LeaderService { get }

  /// Removes a member although no live majority may stay.
  func forceRemoval(of replica: ReplicaID) async throws(ClusterError)

  /// The status of the member; never waits for the disk.
  func status() async -> ServiceStatus

  /// - Returns: The status afterwards.
  func manage(_ management: Management) async throws(ClusterError) -> ServiceStatus

  /// Handles a heartbeat of a node's agent.
  ///
  /// - Throws: `notLeader` when this member does not lead; the reason when the registration is
  ///   refused.
  func heartbeat(_ heartbeat: Heartbeat) async throws(ClusterError) -> HeartbeatAnswer
}

extension ControlPlaneService {
  package var expirer: Expirer? { nil }

  /// By default every write has a task.
  package func propose(
    _ batch: CommandBatch, done: @escaping @Sendable (Result<Applied, ClusterError>) -> Void
  ) -> Bool { false }

  /// By default every read has a task.
  package func snapshot(
    for query: Query, _ freshness: Freshness,
    done: @escaping @Sendable (Result<ClusterSnapshot, ClusterError>) -> Void
  ) -> Bool { false }

  /// By default each read has a call of its own.
  package func sharesSnapshot(for query: Query) -> Bool { false }

  /// From the state alone.
  package func answer(
    to query: Query, _ freshness: Freshness
  ) async throws(ClusterError) -> ReadAnswer {
    try await snapshot(freshness).answer(to: query)
  }
}
