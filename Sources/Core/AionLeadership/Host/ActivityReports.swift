import AionModel

/// The progress that the engine has reported, until it is sent. A report that is lost is not sent
/// again, because the next one says more.
struct ActivityReports: Sendable {
  typealias Instant = HostCore.Instant

  /// The highest counter under each name. Work that fails and begins again makes no progress until
  /// it has come further, or it would be awaited for ever.
  private var highest: [ShardKey: [String: UInt64]] = [:]
  private var unsent: [ShardKey: ShardActivity] = [:]
  private var pauseEnd: Instant?

  /// Bounds the memory if an engine puts a file's name into each activity.
  private static let namesOfShard = 16

  /// When `take` will have something.
  var next: Instant? { unsent.isEmpty ? nil : pauseEnd }

  func isDue(at now: Instant) -> Bool { !unsent.isEmpty && pauseEnd ?? now <= now }

  mutating func note(_ activity: ShardActivity, of shard: ShardKey) {
    guard activity.done > highest[shard]?[activity.name] ?? 0 else { return }
    if highest[shard]?.count ?? 0 > Self.namesOfShard { highest[shard] = nil }
    highest[shard, default: [:]][activity.name] = activity.done
    unsent[shard] = activity
  }

  /// The replica has another epoch, duty or placing, or none.
  mutating func beginAgain(_ shard: ShardKey) { highest[shard] = nil }

  mutating func take(at now: Instant) -> [ShardKey: ShardActivity] {
    guard isDue(at: now) else { return [:] }
    pauseEnd = now + HostTime.progressPause
    return unsent.keys.sorted().prefix(HostRequest.reportLimit).reduce(into: [:]) {
      $0[$1] = unsent.removeValue(forKey: $1)
    }
  }
}
