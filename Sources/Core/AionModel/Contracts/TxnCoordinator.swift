/// The records of distributed transactions: their scopes and decisions.
public protocol TxnCoordinator: Sendable {
  /// - Throws: `invalidScope`.
  func begin(_ scope: TxnScope) async throws(ClusterError) -> TxnID
  /// Returns a read-only scope. Its snapshot is the log index of this call.
  ///
  /// - Throws: `invalidScope` when `shards` is empty or names one twice.
  func allocateReadSnapshot(_ shards: [ShardKey]) async throws(ClusterError) -> TxnScope
  /// Records the participants. It may be repeated with the same participants.
  ///
  /// - Throws: `unknownTransaction`, `transactionNotActive`, `participantsOutsideScope`,
  ///   `participantWithoutLeader`, `staleLeader`.
  func prepare(
    _ txn: TxnID, participants: [TxnParticipant]
  ) async throws(ClusterError)
  /// Records the decision. It may be repeated with the same decision.
  ///
  /// - Returns: The timestamp of the decision; of the first one if it is repeated.
  /// - Throws: `unknownTransaction`, `alreadyDecided`, `notPrepared`.
  @discardableResult
  func decide(
    _ txn: TxnID, _ decision: TxnDecision
  ) async throws(ClusterError) -> SnapshotTimestamp
  /// `decide(txn, .abort)`
  @discardableResult
  func abort(_ txn: TxnID) async throws(ClusterError) -> SnapshotTimestamp
  /// Removes a decided transaction's record, so that the state stays bounded.
  ///
  /// - Throws: `unknownTransaction`, `notDecided`.
  func forget(_ txn: TxnID) async throws(ClusterError)
  /// The record of a transaction; nil if it is unknown or forgotten.
  func record(_ txn: TxnID) async throws(ClusterError) -> TxnRecord?
  /// The transactions that a coordinator must decide after a restart, in the order of their ids.
  func undecided() async throws(ClusterError) -> [TxnRecord]
}

extension TxnCoordinator {
  /// `decide(txn, .abort)`
  @discardableResult
  public func abort(_ txn: TxnID) async throws(ClusterError) -> SnapshotTimestamp {
    try await decide(txn, .abort)
  }
}
