import AionCatalog
import AionModel
import TestSupport
import Testing

@Suite("Conditions on a range of keys")
struct RangeConditionTests {
  var machine: Machine

  /// Database 2 has the keys [1, 2], [1, 4] and [1, 6], all at index 3.
  init() throws {
    machine = try .shop(with: .raiseFeatureLevel(to: 6))
    try machine.apply(CommandBatch([2, 4, 6].map { .putMetadata([1, $0], value: [], in: 2) }))
  }

  private static let head = Command.check(
    .metadataRange(prefix: [1], before: [1, 4, 0], in: 2, hasCount: 2, highestIndex: 3))
  private static let count = Command.check(.metadataRange(prefix: [1], in: 2, hasCount: 3))

  @Test(
    "Every change inside the range fails it",
    arguments: [
      [.putMetadata([1], value: [], in: 2)], [.putMetadata([1, 4], value: [], in: 2)],
      [.deleteMetadata([1, 4], in: 2)],
      [.deleteMetadata([1, 2], in: 2), .putMetadata([1, 3], value: [], in: 2)],
    ] as [[Command]])
  mutating func inside(change: [Command]) throws {
    try machine.apply(CommandBatch(change))
    #expect(machine.words(refusing: Self.head).hasPrefix("ZA026"))
  }

  @Test("A change outside does not")
  mutating func outside() throws {
    try machine.apply(
      .putMetadata([0, 0xFF], value: [], in: 2), .putMetadata([1, 4, 0], value: [], in: 2),
      .deleteMetadata([1, 6], in: 2), .putMetadata([1, 3], value: []))
    #expect(try machine.bumps(of: Self.head) == .nothing)
  }

  @Test("A count minds only the number, and goes through no entry")
  mutating func counting() throws {
    try machine.apply(.putMetadata([1, 2], value: [7], in: 2))
    #expect(try machine.bumps(of: Self.count) == .nothing)
    #expect(machine.snapshot.checkedEntryTotal == 0)
    try machine.apply(.putMetadata([1, 3], value: [], in: 2))
    #expect(machine.words(refusing: Self.count).hasPrefix("ZA026"))
  }

  @Test("An empty range notices that its database is gone")
  mutating func dropped() throws {
    let empty = Command.check(.metadataRange(prefix: [7], in: 2, hasCount: 0))
    try machine.apply(empty, .dropDatabase(2))
    #expect(machine.words(refusing: empty).hasPrefix("ZA026"))
  }

  @Test("Level 5 refuses it")
  mutating func level() throws {
    machine = try .shop(with: .raiseFeatureLevel(to: 5))
    #expect(machine.refusal(of: Self.count) == .needsFeatureLevel(6, current: 5))
  }

  @Test("A range has exactly the keys between its bounds, also the longest and the highest")
  func bounds() {
    let longest = [UInt8](repeating: 0xFF, count: 1_024)
    let keys: [[UInt8]] = [[0], [1], [1, 0], [1, 0xFF], [1, 0xFF, 0xFF], [2], [0xFF], longest]
    var tree = OrderedTree<MetadataKey, Int>()
    for database in [1, 2, 3] as [DatabaseID] {
      for key in keys { tree[MetadataKey(database: database, bytes: key)] = 0 }
    }
    let bounds = keys + [[], longest + [5, 5]]
    for prefix in bounds {
      for (low, high) in bounds.flatMap({ low in bounds.map { (low, $0) } }) {
        let range = MetadataRange(under: .init(database: 2, bytes: prefix)).after(low).through(high)
        let expected = keys.filter {
          $0.starts(with: prefix) && low.lexicographicallyPrecedes($0)
            && !high.lexicographicallyPrecedes($0)
        }
        #expect(tree.elements(in: range).map(\.key.bytes) == expected)
        #expect(tree.elements.map(\.key).filter(range.contains).map(\.bytes) == expected)
      }
    }
  }

  @Test("The walk through a range meets each of its values once")
  func walk() {
    var tree = OrderedTree<Int, Int>()
    for number in 0..<2_000 { tree[number] = number }
    for (low, high) in [(0, 1_999), (31, 33), (500, 1_600), (1_999, 3_000), (7, 6)] {
      var met: [Int] = []
      tree.elements(from: low, through: high).forEachValue { met.append($0) }
      #expect(met == Array(low..<min(high + 1, 2_000)))
    }
  }
}
