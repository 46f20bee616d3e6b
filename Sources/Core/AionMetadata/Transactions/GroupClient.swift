package import AionCatalog
package import AionModel

/// What a transaction needs of a control plane that reaches its group over a network.
package protocol GroupClient: ServerClient {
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

  /// Proposes the batch, which is never applied in another cluster than this one.
  ///
  /// - Parameter plane: This client, or a wrapper that passes the batch on to it.
  nonisolated(nonsending) func commit(
    _ batch: CommandBatch, in cluster: ClusterID?, through plane: any CommandProposer)
    async throws(ClusterError)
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
