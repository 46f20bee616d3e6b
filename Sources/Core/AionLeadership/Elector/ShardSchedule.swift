import AionCatalog
import AionModel

/// When each tracked shard is judged next. A shard without news sleeps until the time, or the word
/// of a node, that its last judgement has named.
struct ShardSchedule: Sendable {
  typealias Instant = Elector.Instant

  /// What ends the sleep of a shard, besides its own news.
  struct Wake: Sendable {
    var after: Duration?
    /// The node whose host has yet to take the shard's assignment.
    var node: NodeID?
  }

  private struct Alarm: Comparable, Sendable {
    let slot: Int
    let shard: ShardKey

    static func < (left: Self, right: Self) -> Bool {
      left.slot != right.slot ? left.slot < right.slot : left.shard < right.shard
    }
  }

  /// Shards with news. They are taken in a circle, so that each gets its turn.
  private struct Ring: Sendable {
    var keys = ShardSet()
    var last: ShardKey?

    mutating func take(atMost limit: Int) -> [ShardKey] {
      guard keys.count > limit else { return Array(exchange(&self, with: Ring()).keys.keys) }
      let start = (last.map(keys.rank(after:)) ?? 0) % keys.count
      let taken = keys.elements(fromRank: start).lazy.map(\.key).first(limit)
      guard let first = taken.first, let end = taken.last else { return [] }
      keys.removeAll(in: first...end) { _ in }
      last = end
      return taken
    }
  }

  private let start: Instant
  private var leaderless = Ring()
  private var others = Ring()
  /// The turns in a row in which they got no place.
  private var passedOver = 0
  private var alarms = OrderedTree<Alarm, Void>()
  private var slots = OrderedTree<ShardKey, Int>()
  private var awaiting: [NodeID: ShardSet] = [:]

  init(from start: Instant) { self.start = start }

  var newsCount: Int { leaderless.keys.count + others.keys.count }
  var alarmCount: Int { slots.count }

  /// Nil if all shards sleep until they have news.
  func next(after now: Instant) -> Instant? {
    guard leaderless.keys.isEmpty, others.keys.isEmpty else { return now }
    return alarms.elements.first.map { time(of: $0.key.slot) }
  }

  func isAsleep(_ key: ShardKey, through end: Instant) -> Bool {
    !leaderless.keys.contains(key) && !others.keys.contains(key)
      && slots[key].map { time(of: $0) > end } ?? true
  }

  mutating func noteNews(of key: ShardKey, isLeaderless: Bool = false) {
    if isLeaderless { leaderless.keys.insert(key) } else { others.keys.insert(key) }
  }

  mutating func noteWord(of node: NodeID) {
    guard let keys = awaiting.removeValue(forKey: node) else { return }
    for key in keys.keys { leaderless.keys.insert(key) }
  }

  mutating func sleep(_ key: ShardKey, until wake: Wake, at now: Instant) {
    if let node = wake.node { awaiting[node, default: ShardSet()].insert(key) }
    let slot = wake.after.map { Int(((now - start + $0) / ElectorTime.alarm).rounded(.up)) }
    guard case let old = slots[key], old != slot else { return }
    slots[key] = slot
    if let old { alarms[Alarm(slot: old, shard: key)] = nil }
    if let slot { alarms[Alarm(slot: slot, shard: key)] = () }
  }

  /// The shards to judge now, ascending. Those that take no writes come first, but a flood of them
  /// leaves every eighth turn to the others.
  mutating func take(atMost limit: Int, at now: Instant) -> [ShardKey] {
    let due = alarms.elements.lazy.map(\.key).first(limit).prefix { time(of: $0.slot) <= now }
    for alarm in due {
      sleep(alarm.shard, until: Wake(), at: now)
      noteNews(of: alarm.shard)
    }
    let first = leaderless.take(atMost: passedOver < 7 ? limit : max(limit - others.keys.count, 0))
    passedOver = first.count == limit && !others.keys.isEmpty ? passedOver + 1 : 0
    for key in first { others.keys[key] = nil }
    let rest = others.take(atMost: limit - first.count)
    for key in rest { leaderless.keys[key] = nil }
    return (first + rest).sorted()
  }

  private func time(of slot: Int) -> Instant { start + ElectorTime.alarm * slot }
}
