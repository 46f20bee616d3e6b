import AionModel
import AionPlane
import TestSupport
import Testing

@Suite("Conditions, and the deletion of a prefix")
struct ConditionTests {
  var machine: Machine

  /// Database 2 has the keys [1, 1] at index 3, and [1, 2] at index 4.
  init() throws {
    machine = try .shop(with: .raiseFeatureLevel(to: 5))
    try machine.apply(.putMetadata([1, 1], value: [], in: 2))
    try machine.apply(.putMetadata([1, 2], value: [], in: 2))
  }

  private static let listing = Command.check(
    .metadata(prefix: [1], in: 2, hasCount: 2, highestIndex: 4))

  @Test("A condition that holds writes nothing")
  mutating func holding() throws {
    try machine.apply(.putMetadata([2], value: [], in: 2), .putMetadata([1, 3], value: []))
    #expect(try machine.bumps(of: Self.listing) == .nothing)
    #expect(try machine.bumps(of: .check(.metadata([1, 1], in: 2, hasIndex: 3))) == .nothing)
    #expect(try machine.bumps(of: .check(.metadata([1], in: 2, hasIndex: 0))) == .nothing)
  }

  @Test(
    "Every change under a prefix fails its condition",
    arguments: [
      [.putMetadata([1, 1], value: [], in: 2)], [.putMetadata([1], value: [], in: 2)],
      [.deleteMetadata([1, 1], in: 2)],
      [.deleteMetadata([1, 1], in: 2), .putMetadata([1, 0xFF], value: [], in: 2)],
      [.dropKeeping(.database(2)), .undrop(.database(2))],
    ] as [[Command]])
  mutating func prefix(change: [Command]) throws {
    try machine.apply(CommandBatch(change))
    #expect(machine.words(refusing: .putMetadata([9], value: []), Self.listing).hasPrefix("ZA026"))
    #expect(machine.snapshot.metadata([9]) == nil)
  }

  @Test(
    "A condition on absent keys fails once their database is gone",
    arguments: [
      StateCondition.metadata([7], in: 2, hasIndex: 0),
      .metadata(prefix: [7], in: 2, hasCount: 0, highestIndex: 0),
    ])
  mutating func dropped(condition: StateCondition) throws {
    try machine.apply(.check(condition), .dropDatabase(2))
    #expect(machine.words(refusing: .check(condition)).hasPrefix("ZA026"))
  }

  @Test("A prefix is deleted with its longest keys, and without its neighbours")
  mutating func deletion() throws {
    let longest = [1] + [UInt8](repeating: 0xFF, count: 1_023)
    for key in [[0, 0xFF], [1], longest, [2]] {
      try machine.apply(.putMetadata(key, value: [], in: 2), .putMetadata(key, value: []))
    }
    #expect(try machine.bumps(of: .deleteMetadataPrefix([1], in: 2)) == .state)
    #expect(machine.snapshot.metadata(prefix: [], in: 2).entries.map(\.key) == [[0, 0xFF], [2]])
    #expect(machine.snapshot.metadata(prefix: []).entries.count == 4)
    #expect(try machine.bumps(of: .deleteMetadataPrefix([1], in: 2)) == .nothing)
  }

  @Test(
    "An empty prefix is refused",
    arguments: [
      Command.deleteMetadataPrefix([]), .check(.metadata(prefix: [], hasCount: 0, highestIndex: 0)),
    ])
  mutating func empty(command: Command) {
    #expect(machine.refusal(of: command) == Refusals.invalidArgument("the prefix is empty"))
  }

  @Test("One batch cannot make the members go through a prefix without end", .sweep)
  mutating func work() throws {
    try machine.apply(CommandBatch(Self.puts(2_048)))
    let check = Command.check(.metadata(prefix: [1], hasCount: 2_048, highestIndex: 5))
    #expect(throws: Refusals.overLimit(("entries under checked prefixes", 2_049 << 11, 1 << 22))) {
      try machine.apply(CommandBatch(Array(repeating: check, count: 60_000)))
    }
  }

  @Test("A large deletion makes only the watchers of its keys list again", arguments: [3, 1_100])
  func watchers(count: Int) async throws {
    let plane = InMemoryControlPlane(log: InMemoryLog(machine.snapshot))
    let start = try plane.propose(CommandBatch(Self.puts(count))).index.next
    _ = try plane.propose(CommandBatch([.deleteMetadataPrefix([1]), .putMetadata([2], value: [])]))
    var other = plane.metadataChanges(prefix: [2], from: start).makeAsyncIterator()
    #expect(try await other.next()?.edits.map(\.key) == [[2]])
    var own = plane.metadataChanges(prefix: [1, 0], from: start).makeAsyncIterator()
    #expect((try? await own.next())?.edits.count == (count == 3 ? 3 : nil))
  }

  private static func puts(_ count: Int) -> [Command] {
    (0..<UInt64(count)).map { .putMetadata([1] + [UInt8](bigEndian: $0), value: []) }
  }
}

extension CommandRow {
  static let conditions: [CommandRow] = [
    CommandRow(weight: 40) { .check($0.condition()) }
      .sample(
        .check(.metadata([0x6B], in: 2, hasIndex: 9)),
        #"check that metadata "k" of database 2 has index 9"#,
        #"{"kind":"check","database":2,"key":"k","expecting":9}"#
      )
      .sample(
        .check(.metadata(prefix: [0x6B], in: 2, hasCount: 3, highestIndex: 9)),
        #"check that metadata under "k" of database 2 has count 3 and highest index 9"#,
        #"{"kind":"check","database":2,"prefix":"k","count":3,"highestIndex":9}"#
      )
      .sample(
        .check(.metadataRange(prefix: [0x6B], in: 2, hasCount: 3, highestIndex: 9)),
        #"check that metadata from "k" up to "l" of database 2 has count 3 and highest index 9"#,
        #"{"kind":"check","database":2,"from":"k","before":"l","count":3,"highestIndex":9}"#
      )
      .sample(
        .check(StateCondition(.database(.id(2), is: nil))), "check that database 2 does not exist",
        #"{"kind":"check","database":2}"#
      )
      .sample(
        .check(StateCondition(.database(.name("a"), is: .init(id: 2, name: "a", owner: "o")))),
        #"check that database "a" has id 2 and is unchanged"#,
        #"{"kind":"check","name":"a","id":2}"#
      )
      .sample(
        .check(StateCondition(.table(.init("t", in: 2, schema: "s"), is: 7))),
        #"check that table "s.t" of database 2 has id 7"#,
        #"{"kind":"check","database":2,"schema":"s","name":"t","id":7}"#
      )
      .sample(
        .check(
          StateCondition(
            .rows(
              IndexRange(MetadataRange(in: .cluster, from: [0x40], before: [0x41]), of: .sample),
              count: 2, highest: 9))),
        #"check that the unique index of "i/" by a,b:date:optional from 40 up to 41 has count 2 "#
          + "and highest index 9",
        #"{"kind":"check","prefix":"i/","by":"a,b:date:optional","from":"@","before":"A","#
          + #""count":2,"highestIndex":9}"#),
    CommandRow(weight: 12) {
      let (key, database, _) = $0.metadataTarget()
      return .deleteMetadataPrefix(Array(key.prefix(1)), in: database)
    }
    .sample(
      .deleteMetadataPrefix([0x6B], in: 2), #"delete all metadata under "k" of database 2"#,
      #"{"kind":"deleteMetadataPrefix","database":2,"prefix":"k"}"#),
  ]
}

extension CommandGenerator {
  /// About every second one holds.
  mutating func condition() -> StateCondition {
    let (key, database, expected) = metadataTarget()
    let known = state.snapshot
    if oneIn(4), let table = one(of: known.tables()) {
      let name = StateCondition.TableName(table.name, in: table.key.database, schema: table.schema)
      return StateCondition(.table(name, is: oneIn(2) ? nil : table.key.relation))
    }
    if oneIn(4) {
      return StateCondition(.database(.id(database), is: oneIn(2) ? nil : known.database(database)))
    }
    if known.featureLevel >= 6, oneIn(3) {
      let entries = known.metadata(prefix: [], in: database, after: key, limit: 2).entries
      return .metadataRange(
        from: key + [0], before: oneIn(2) ? nil : entries.last.map { $0.key + [0] }, in: database,
        hasCount: entries.count, highestIndex: oneIn(2) ? nil : entries.map(\.index).max() ?? 0)
    }
    if let expected { return .metadata(key, in: database, hasIndex: expected) }
    let entries = known.metadata(prefix: Array(key.prefix(1)), in: database).entries
    return .metadata(
      prefix: Array(key.prefix(1)), in: database, hasCount: entries.count + (oneIn(4) ? 1 : 0),
      highestIndex: oneIn(4) ? 1 : entries.map(\.index).max() ?? 0)
  }
}
