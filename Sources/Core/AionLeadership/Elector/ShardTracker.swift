import AionCatalog
import AionModel

/// The shards that are not at rest, or were not a moment ago, and when each is judged next.
///
/// Invariant: a tracked shard that has a step to take is due, or has an alarm or a node that wakes
/// it (`Elector.oversleepingShards`).
struct ShardTracker: Sendable {
  typealias Instant = Elector.Instant

  private(set) var shards = OrderedTree<ShardKey, TrackedShard>()
  private(set) var schedule: ShardSchedule
  /// As of their last judgements.
  private(set) var withheld = ShardSet()
  /// The shards that were looked at, and the judgements.
  private(set) var work = (read: 0, judged: 0)

  init(from start: Instant) { schedule = ShardSchedule(from: start) }

  /// Changes what is known about a shard, in place, and has the shard judged.
  ///
  /// - Parameter leader: The process on the leader's node, if the shard is reported.
  mutating func track(
    _ shard: HostedShard, ledBy leader: Registration?, at now: Instant,
    _ change: (inout TrackedShard) -> Void
  ) {
    let key = shard.key
    var awaitsReports = false
    func update(_ tracked: inout TrackedShard) {
      change(&tracked)
      awaitsReports = tracked.hasJustBeenSealed(as: shard)
      tracked.follow(shard, ledBy: leader, at: now)
    }
    if !shards.changeValue(forKey: key, update) {
      var tracked = TrackedShard(revision: shard.record.revision, at: now)
      update(&tracked)
      shards[key] = tracked
    }
    guard !awaitsReports else {
      return schedule.sleep(key, until: .init(after: ElectorTime.report), at: now)
    }
    schedule.noteNews(of: key, isLeaderless: shard.record.isWithoutGrant)
  }

  /// For what cannot give the shard a step. It does nothing to a shard that is not tracked.
  mutating func amend(_ key: ShardKey, _ change: (inout TrackedShard) -> Void) {
    shards.changeValue(forKey: key, change)
  }

  mutating func countRead() { work.read += 1 }
  mutating func noteWord(of node: NodeID) { schedule.noteWord(of: node) }

  /// - Parameter admitted: The shards that may begin their hand-overs now.
  mutating func takeDue(with admitted: [ShardKey], atMost limit: Int, at now: Instant) -> [ShardKey]
  {
    for key in admitted { schedule.noteNews(of: key) }
    return schedule.take(atMost: limit, at: now)
  }

  mutating func follow(_ ruling: ShardRuling, at now: Instant) {
    work.judged += 1
    if case .forget = ruling.course { return forget(ruling.key, at: now) }
    shards.changeValue(forKey: ruling.key) { $0.note(ruling, at: now) }
    schedule.sleep(ruling.key, until: ruling.wake, at: now)
    withheld[ruling.key] = ruling.isWithheld ? () : nil
  }

  mutating func forget(_ key: ShardKey, at now: Instant) {
    shards[key] = nil
    withheld[key] = nil
    schedule.sleep(key, until: ShardSchedule.Wake(), at: now)
  }

  /// A census must follow.
  mutating func forgetAll() { shards = OrderedTree() }
}
