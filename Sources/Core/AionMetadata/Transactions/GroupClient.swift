package import AionCatalog
package import AionModel

/// What a transaction needs of a control plane that reaches its group over a network.
package protocol GroupClient: ServerClient, ConnectionSharer {
  var currentLog: LogOfClient { get }
  var pinTickets: PinTickets { get }

  /// A local copy with every acknowledged write; nil if the client keeps none.
  nonisolated(nonsending) func synchronizedCopy() async throws(ClusterError) -> ClusterSnapshot?

  /// Never fetches the whole state. The first read of a transaction is linearizable, and each later
  /// one gets a state that includes `checkedAt`.
  ///
  /// - Parameter era: The era of the log to which the index `read.checkedAt` belongs.
  nonisolated(nonsending) func send(
    _ read: CheckedRead, in era: Era
  ) async throws(ClusterError) -> CheckedRead.Answer

  /// The catalog version and the placement epoch of a state that has every acknowledged write.
  nonisolated(nonsending) func presentVersions() async throws(ClusterError) -> VersionPair

  /// Proposes the batch. It applies only in `log`, and never in a group that was restored or
  /// bootstrapped again since the transaction has read.
  ///
  /// - Parameter plane: This client, or a wrapper that passes the batch on to it.
  nonisolated(nonsending) func commit(
    _ batch: CommandBatch, in log: LogOfClient?, through plane: any CommandProposer
  )
    async throws(ClusterError) -> Applied
}

/// Identifies the log that a client uses at one time. After a restore, the group has another
/// `cluster`. After a new bootstrap or a rollback it has the same `cluster`, and the client counts
/// a new `era`.
package struct LogOfClient: Hashable, Sendable {
  /// Nil until the client has met a server.
  package let cluster: ClusterID?
  package let era: Era

  package init(cluster: ClusterID?, era: Era) {
    self.cluster = cluster
    self.era = era
  }

  /// The error that ends a transaction which has read from this log, if the client has since moved
  /// to another; nil if `present` is still this log.
  package func refusal(after present: LogOfClient) -> ClusterError? {
    if let cluster, cluster != present.cluster { return .leftCluster(cluster) }
    return era == present.era ? nil : .leftEra
  }
}

extension ClusterError {
  package static let leftEra = ClusterError.other(
    sqlState: "55000",  // object_not_in_prerequisite_state
    message: "the transaction has read from a cluster that has since been bootstrapped again or "
      + "rolled back; nothing was written, so check and try again")

  package static func leftCluster(_ cluster: ClusterID) -> ClusterError {
    .other(
      sqlState: "55000",  // object_not_in_prerequisite_state
      message:
        "the transaction has read from cluster \(cluster), and the client has since moved to "
        + "a restored one, which may lack writes; nothing was written, so check and try again")
  }
}
