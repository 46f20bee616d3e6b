/// The settings of an elector that depend on the engine, or on the distance between nodes.
package struct ElectorRules: Hashable, Sendable {
  /// A replica is caught up if it has what its leader had so long ago.
  package var catchUpLag = Duration.seconds(1)
  /// How long a change waits for voters to catch up.
  package var catchUpTimeout = Duration.seconds(10)
  /// How long a leader may take to finish its writes in a hand-over.
  package var handOverTimeout = Duration.seconds(5)
  package var replaceFailedAfter = Duration.seconds(30)
  /// Whether a failed copy is rebuilt in place if no other node can take it.
  package var rebuildsFailedCopies = false
  /// The most shards that one call looks at, and so the most steps in one log entry. Heartbeats
  /// wait for such a call.
  package var workLimit = 256

  package init() {}

  /// The time for a replica that is caught up to get the last entries, and to report that.
  var lastEntries: Duration { catchUpLag * 2 }
  /// The time for both majorities to acknowledge an entry while the voters change.
  var bothMajorities: Duration { max(catchUpTimeout / 2, lastEntries) }
}
