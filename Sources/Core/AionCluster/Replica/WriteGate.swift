package import AionCatalog
package import AionModel

/// A `ReplicaDelegate` that supervises hosts, and so can judge a client's batch before the log. A
/// control plane without one has no gate, because nothing could confirm its restore.
package protocol WriteGate: AnyObject, Sendable {
  /// - Throws: The refusal; `notLeader`.
  func vet(_ batch: CommandBatch) async throws(ClusterError)
  /// Whether SQL logins would need no password once no role has one.
  var keepsLastPassword: Bool { get }
}
