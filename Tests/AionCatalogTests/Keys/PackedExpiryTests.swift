import AionModel
import AionPlane
import Testing

@Suite("Packed expiries, and the leader's packed queue of them")
struct PackedExpiryTests {
  private static let seeds: Range<UInt64> = 0..<5

  private struct Choices {
    var random: SplitMix64

    mutating func below(_ end: Int) -> Int { Int.random(in: 0..<end, using: &random) }

    mutating func key(in database: DatabaseID = .cluster) -> MetadataKey {
      MetadataKey(database: database, bytes: Array("k/\(below(600))".utf8))
    }

    mutating func expiry() -> KeyExpiry {
      let ttl = Int64(1 + below(1 << below(42)))
      let times = [.min, .max, Int64(truncatingIfNeeded: random.next())]
      let deadline = WallTime(nanosecondsSince1970: times[below(3)])
      guard below(2) == 0 else {
        return KeyExpiry(
          ttlMillis: below(2) == 0 ? nil : ttl, deadline: deadline, needsRenewal: false)
      }
      var renewed = KeyExpiry(ttlMillis: ttl, deadline: nil, needsRenewal: true)
      renewed.isHold = below(2) == 0
      return renewed
    }
  }

  @Test("A tree gives back each expiry, and a comparison finds each change", arguments: seeds)
  func tree(seed: UInt64) throws {
    var choices = Choices(random: SplitMix64(seed: seed))
    var machine = try Machine.shop(with: .raiseFeatureLevel(to: 7))
    var expected: [MetadataKey: KeyExpiry] = [:]
    for _ in 0..<40 {
      let earlier = machine.snapshot.expiries
      var changed: Set<MetadataKey> = []
      for _ in 0..<choices.below(60) {
        let (key, expiry) = (choices.key(), choices.below(4) == 0 ? nil : choices.expiry())
        try machine.apply(.put(key.bytes, value: [], in: .cluster, expiry))
        expected[key] = expiry
        if expiry != nil || earlier.contains(key) {
          changed.insert(key)
        } else {
          changed.remove(key)
        }
      }
      let tree = machine.snapshot.expiries
      let stored = Dictionary(uniqueKeysWithValues: tree.elements.map { ($0, $1.record.expiry) })
      try #require(stored == expected, "seed \(seed)")
      var reported: Set<MetadataKey> = []
      tree.compare(with: earlier) { key, _, _ in reported.insert(key) }
      try #require(reported == changed, "seed \(seed)")
    }
  }

  @Test("The queue gives each key once, as soon as it is due", arguments: seeds)
  func queue(seed: UInt64) throws {
    var choices = Choices(random: SplitMix64(seed: seed))
    var queue = DueQueue(runLength: 7)
    var expected: [DueQueue.Due] = []
    for step in 0..<300 {
      let now = Duration.milliseconds(step - 50)
      for _ in 0..<choices.below(6) {
        let database = DatabaseID(UInt32(choices.below(3)))
        let time = now + .microseconds(choices.below(80_000))
        let since = LogIndex(UInt64(expected.count + 1_000 * step))
        expected.append(DueQueue.Due(time: time, key: choices.key(in: database), since: since))
        queue.insert(expected[expected.count - 1])
      }
      if step % 50 == 0 {
        queue = queue.filter { $0.since.rawValue % 3 > 0 }
        expected = expected.filter { $0.since.rawValue % 3 > 0 }
      }
      var taken: [DueQueue.Due] = []
      queue.removeAll(dueBy: now) { taken.append($0) }
      try #require(taken.sorted() == expected.filter { $0.time <= now }.sorted(), "seed \(seed)")
      expected.removeAll { $0.time <= now }
      try #require(queue.count == expected.count, "seed \(seed)")
    }
  }
}
