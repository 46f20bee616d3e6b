/// The fixed times of the elector. Those that depend on the engine or on the distance between nodes
/// are settings, in `ElectorRules`. Safety depends on none of them.
enum ElectorTime {
  // MARK: Elections

  /// A host, before it is asked or passed over. It usually reports within milliseconds.
  static let report = Duration.seconds(1)
  /// A better leader than those that have answered a seal. The shard takes no writes meanwhile.
  static let betterLeader = Duration.seconds(2)
  /// The replicas that can answer, before force passes over them and their writes.
  static let survivors = Duration.seconds(5)
  /// A hand-over, a split or an election by the engine, before it counts as an outage.
  static let pause = Duration.seconds(3)
  /// A hand-over that is quicker shows that its nodes can take more of them at a time.
  static let briefHandOver = Duration.milliseconds(400)
  /// How long hosts report positions that were asked for: enough for a few turns of their engines.
  static let probe = Duration.seconds(3)

  // MARK: Slow work

  /// A replica is busy for so long after its counter has last risen. An engine should report each
  /// second, so this allows for some reports that are late.
  static let progress = Duration.seconds(5)
  /// The least time that a move waits for a learner without progress. Unlike a repair, a move gets
  /// no second attempt with a longer `learner_timeout`.
  static let move = Duration.seconds(900)

  // MARK: Leaders that fail

  /// A shard's failed leaders are forgotten after so long without trouble.
  static let failureMemory = Duration.seconds(600)
  /// The pause before a failed leader is granted again. It doubles, so that a shard whose engines
  /// all fail does not fill the log.
  static let regrantPauses = Duration.seconds(1)...Duration.seconds(30)
  /// A leader that has lasted so long after its pause begins with the shortest pause again.
  static let provenLeader = Duration.seconds(10)
  /// The waits before further failovers, once a majority has stalled as leaders. The cause is then
  /// likely common to all. The last one repeats, in case one node has recovered.
  static let stallBackoffs: [Duration] = [.seconds(15), .seconds(60), .seconds(240)]

  // MARK: Nodes that fail

  /// A process that is heard for less time has not come to work.
  static let shortLife = Duration.seconds(10)
  /// One fault hits many shards, so incidents this close together count as one.
  static let sameIncident = Duration.seconds(2)
  /// How long an unstable node is the last choice. It doubles while incidents go on.
  static let penalties = Duration.seconds(60)...Duration.seconds(1_800)
  /// Incidents are forgotten so long after their penalty.
  static let incidentMemory = Duration.seconds(600)
  /// A node looks slow for so long after the last sign, because load comes in waves.
  static let slowMemory = Duration.seconds(60)

  // MARK: Periodic work

  /// Shards whose limits end within this time share one wake-up, and one log entry.
  static let alarm = Duration.milliseconds(10)
  /// Between two looks at stops and probes, and before a step without effect is proposed again.
  static let review = Duration.milliseconds(100)
  /// Between two looks at a shard with lasting complaints. They count against its nodes' health.
  static let checkUp = Duration.seconds(1)
  /// The time for each such shard between two looks. It bounds the share of the CPU.
  static let checkUpOfShard = Duration.microseconds(100)
  /// Between two looks for purges and timelines to record. No shard waits for those.
  static let upkeep = Duration.milliseconds(250)
  /// Between two entries with the disks' stamps, so that the log of an idle cluster hardly grows.
  static let stamps = Duration.seconds(3_600)
}

/// The fixed times of a host. Its settings are in `ShardHost.Configuration`.
package enum HostTime {
  // MARK: Judging the engine

  /// The default of `stallLimit`. With it, a stalled leader is replaced within 5 s.
  package static let stall = Duration.seconds(3)
  /// A voter without progress, before it is behind. No write waits for it, so there is no haste.
  static let behind = Duration.seconds(10)

  // MARK: Asking the engine

  /// Between two statuses while writes wait for a step.
  static let urgentPauses = Duration.milliseconds(2)...Duration.milliseconds(50)
  /// The first such pause while many replicas are asked, which would otherwise starve the engine.
  static let crowdedPause = Duration.milliseconds(20)
  /// Between two statuses while the control plane watches a shard that serves.
  static let usualPauses = Duration.milliseconds(10)...Duration.milliseconds(250)
  /// Between two calls that fail, or that find a new copy still empty.
  static let slowPauses = Duration.milliseconds(100)...Duration.seconds(5)
  /// The longest pause while a leader's writes are outstanding, so that a stall is seen in time.
  static let outstandingPause = Duration.seconds(1)
  /// The replicas whose positions stand still share one call in this time, which bounds their cost.
  static let share = Duration.microseconds(700)
  /// The calls for replicas at rest share one wake-up in this time.
  static let rotaTick = Duration.milliseconds(250)
  /// A call for many statuses, before each replica is asked singly. One of them may hang.
  package static let statuses = Duration.milliseconds(250)
  /// The time for each waiting replica between two passes. It bounds the share of the CPU.
  static let passOfReplica = Duration.microseconds(10)
  /// Between two lists of the engine's copies, each of which may read the disk.
  package static let listPause = Duration.milliseconds(200)
  /// Between two looks whether a restore still holds back a new copy.
  static let frozenPause = Duration.milliseconds(100)

  // MARK: The control plane and the disk

  /// Between two requests with progress, however often the engine reports.
  static let progressPause = Duration.milliseconds(500)
  /// After the inventory could not be saved. A full disk does not empty at once.
  static let savePause = Duration.milliseconds(500)
  /// Between two measurements of the disk.
  package static let spacePause = Duration.seconds(1)
  /// The least time for the goodbye, which spares the shards the wait for the lease.
  package static let goodbye = Duration.milliseconds(500)

  /// After a failed request. The lease runs out meanwhile, so it is short.
  package static func retryPause(ttl: Duration) -> Duration { min(ttl / 30, .milliseconds(100)) }

  /// How long a request waits for news. Some of them fit into one lease.
  static func longestWait(ttl: Duration) -> Duration { ttl / 4 }

  /// The time for an answer after that wait. A later one would bring a lease that is nearly over.
  package static func answer(ttl: Duration) -> ClosedRange<Duration> { ttl / 3...ttl * 2 / 3 }
}
