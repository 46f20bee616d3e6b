import AionCatalog
package import AionModel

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

  /// The only log in which the writes of this task may apply.
  @TaskLocal package static var required: LogOfClient?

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
