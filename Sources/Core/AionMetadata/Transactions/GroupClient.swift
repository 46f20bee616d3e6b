package import AionCatalog
package import AionModel

/// What a transaction needs of a control plane that reaches its group over a network.
package protocol GroupClient: CommandProposer {
  /// The same for all control planes that share their connections.
  var connections: ObjectIdentifier { get }
  /// It changes when the client moves to a restored group.
  var currentCluster: ClusterID? { get }

  /// A local copy with every acknowledged write; nil if the client keeps none.
  nonisolated(nonsending) func synchronizedCopy() async throws(ClusterError) -> ClusterSnapshot?

  /// Never fetches the whole state. The first read of a transaction is linearizable, and each later
  /// one gets a state that includes `checkedAt`.
  nonisolated(nonsending) func send(
    _ read: CheckedRead
  ) async throws(ClusterError) -> CheckedRead.Answer

  /// As `propose`, but the batch is never applied in another cluster than this one.
  ///
  /// - Parameter wrapper: Gets the batch in place of this client, to which it passes it.
  nonisolated(nonsending) func commit(
    _ batch: CommandBatch, in cluster: ClusterID?, through wrapper: (any CommandProposer)?)
    async throws(ClusterError)
}

extension SessionProposer: GroupClient where Base: GroupClient {
  package var connections: ObjectIdentifier { base.connections }
  package var currentCluster: ClusterID? { base.currentCluster }

  nonisolated(nonsending) package func synchronizedCopy() async throws(ClusterError)
    -> ClusterSnapshot?
  {
    try await base.synchronizedCopy()
  }

  nonisolated(nonsending) package func send(
    _ read: CheckedRead
  ) async throws(ClusterError) -> CheckedRead.Answer {
    try await base.send(read)
  }

  /// The client has a session of its own.
  nonisolated(nonsending) package func commit(
    _ batch: CommandBatch, in cluster: ClusterID?, through wrapper: (any CommandProposer)?
  ) async throws(ClusterError) {
    try await base.commit(batch, in: cluster, through: wrapper)
  }
}

extension ClusterError {
  package static func leftCluster(_ cluster: ClusterID) -> ClusterError {
    .other(
      sqlState: "55000",  // object_not_in_prerequisite_state
      message:
        "the transaction has read from cluster \(cluster), and the client has since moved to "
        + "a restored one, which may lack writes; nothing was written, so check and try again")
  }
}
