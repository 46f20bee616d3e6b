package import AionCatalog
package import AionModel

/// What the calls need of a control plane whose log is in this process.
package protocol LocalStore: AnyObject, Sendable {
  var feed: ChangeFeed { get }
  /// Nil as long as the store has had no key that expires.
  var startedExpirer: Expirer? { get }
  /// Nil unless the store is a member of a cluster.
  var member: (any ClusterHandle)? { get }
  /// Its own settings for placing shards; nil if it has none.
  var placer: (any ShardPlacer)? { get }
  /// Nil outside a `CrashTest`.
  var faults: (any InjectedFaults)? { get }

  /// A text that identifies the directory of an embedded store. It differs for every other
  /// directory, even for a copy of this one. Nil if the file system cannot tell those apart.
  ///
  /// No other process has the directory open. So if a hold was taken under the same mark in an
  /// earlier opening, its holder can no longer write, and a new one need not wait for its TTL.
  var directoryMark: String? { get }

  /// Runs `body` under the state's lock, which saves a copy of the state. So `body` must be short,
  /// and must not call the program's code, which might take the lock again.
  func readInPlace<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) throws(ClusterError) -> Answer
}

extension LocalStore {
  package var member: (any ClusterHandle)? { nil }
  package var placer: (any ShardPlacer)? { nil }
  package var faults: (any InjectedFaults)? { nil }
  package var directoryMark: String? { nil }
}

/// Settings that choose the nodes of shards.
package protocol ShardPlacer: Sendable {
  /// The batch with placements for each `createTable` that has none.
  func placing(
    _ batch: CommandBatch, in state: ClusterSnapshot
  ) throws(ClusterError) -> CommandBatch
  /// The rules that a stored policy overrides, with the attributes that the settings give to nodes.
  var policy: ReplicaPlacementPolicy { get }
}

/// The faults of a `CrashTest` that transactions and holds take part in.
package protocol InjectedFaults: AnyObject, Sendable {
  /// Whether to run a closure again although it had no conflict. Asked once for each transaction,
  /// after the first run of its closure.
  func repeatsClosure(writing batch: @autoclosure () -> CommandBatch) -> Bool

  /// Whether it has taken away the hold that began at this index. The holder then acts like a
  /// process that was frozen: its watch tells it nothing, and its next write is refused. Otherwise
  /// the watch and the write would race, and a run could not be repeated.
  func hasBrokenHold(takenAt index: LogIndex) -> Bool
}
