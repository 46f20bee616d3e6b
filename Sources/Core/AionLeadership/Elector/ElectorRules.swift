/// The settings of an elector that depend on the engine, or on the distance between nodes.
package struct ElectorRules: Hashable, Sendable {
  /// A replica is caught up if it has what its leader had so long ago.
  package var catchUpLag = Duration.seconds(1)
  /// How long a change waits for voters to catch up.
  package var catchUpTimeout = Duration.seconds(10)
  /// How long a leader may take to finish its writes in a hand-over.
  package var handOverTimeout = Duration.seconds(5)
  /// How long a replica's engine may fail before the replica is replaced.
  package var replaceFailedAfter = Duration.seconds(30)
  /// How long a shard may take no writes for the sake of a replica that reports progress.
  package var busyTimeout = Duration.seconds(300)
  /// As `MaintenanceRules.replaceAfter`, for replicas that are behind or keep restarting.
  package var replaceAfter = Duration.zero
  /// As `MaintenanceRules.learnerTimeout`.
  package var learnerTimeout = Duration.zero
  /// Whether a failed copy is rebuilt in place if no other node can take it.
  package var rebuildsFailedCopies = false
  /// The most shards that one call looks at, and so the most steps in one log entry. Heartbeats
  /// wait for such a call.
  package var workLimit = 256

  package init() {}

  /// How long a move waits for a learner that makes no progress.
  var moveTimeout: Duration { max(learnerTimeout, ElectorTime.move) }
  /// The time for a replica that is caught up to get the last entries, and to report that.
  var lastEntries: Duration { catchUpLag * 2 }
  /// The time for both majorities to acknowledge an entry while the voters change.
  var bothMajorities: Duration { max(catchUpTimeout / 2, lastEntries) }
}
