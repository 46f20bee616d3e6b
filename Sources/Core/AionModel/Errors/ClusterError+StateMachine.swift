// Refusals of the state machine for which `ClusterError` has no case. It is a released public enum
// and gains none, so they consist of an SQLSTATE and a message.
//
// NEVER CHANGE A TEXT IN THIS FILE, nor how it shows a value. If a write with a session is refused,
// the session stores both texts in the replicated state, and they go into its digest. Members of
// two releases that word a refusal differently would no longer have the same state. For better
// words, add another refusal, and use it only from a new feature level on.

extension ClusterError {
  /// The group has not reached the feature level that a command needs.
  public static func needsFeatureLevel(
    _ needed: FeatureLevel, current: FeatureLevel
  ) -> ClusterError {
    .other(
      sqlState: "0A000",  // feature_not_supported
      message: "this needs feature level \(needed), the group is at \(current); once every member "
        + "runs this release, raise it with aionctl upgrade --apply")
  }

  /// The ids 0 and 1 have the same meaning in every cluster.
  package static func reservedDatabase(_ id: DatabaseID) -> ClusterError {
    .other(
      sqlState: "42939",  // reserved_name
      message: "database \(id) is another one in each cluster; restore it under a new id")
  }
}
