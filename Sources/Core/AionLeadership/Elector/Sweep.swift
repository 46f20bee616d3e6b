import AionCatalog
import AionModel

/// The round through all tracked shards, by which the time limits of those without news take
/// effect.
struct Sweep: Sendable {
  typealias Instant = Elector.Instant

  private(set) var isUnderWay = false
  /// Whether it includes the shards that rest, and the health of the nodes; once a second at most.
  private(set) var isThorough = false
  private var last: ShardKey?
  private var next: Instant
  private var nextThorough: Instant

  init(from start: Instant) {
    next = start
    nextThorough = start
  }

  /// - Returns: Whether a thorough one has begun.
  mutating func beginIfDue(over count: Int, at now: Instant) -> Bool {
    guard !isUnderWay, now >= next else { return false }
    isUnderWay = true
    isThorough = now >= nextThorough
    last = nil
    next = now + ElectorTime.reviewOfShard * count
    if isThorough { nextThorough = now + ElectorTime.thoroughReview }
    return isThorough
  }

  /// The next shards to judge.
  mutating func take(
    atMost limit: Int, of shards: OrderedTree<ShardKey, TrackedShard>
  ) -> [ShardKey] {
    guard isUnderWay else { return [] }
    var keys: [ShardKey] = []
    var skipped = 0
    for (key, tracked) in shards.elements(fromRank: last.map(shards.rank(after:)) ?? 0) {
      guard keys.count + skipped / 16 < limit else { return keys }
      last = key
      if isThorough || !tracked.isResting { keys.append(key) } else { skipped += 1 }
    }
    isUnderWay = false
    return keys
  }
}
