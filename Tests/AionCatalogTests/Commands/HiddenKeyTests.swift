import AionCatalog
import AionModel
import Testing

@Suite("Drops that hide keys")
struct HiddenKeyTests {
  /// Of a key of two bytes with a value of one.
  private static let length = 131
  var machine: Machine

  /// Databases 2, 3 and 4, and the cluster, have 3,000 keys each.
  init() throws {
    machine = try .shop(
      with: .raiseFeatureLevel(to: 7), .createDatabase("blog"), .createDatabase("wiki"))
    for id in [.cluster, 2, 3, 4] as [DatabaseID] { try machine.apply(Self.puts(3_000, in: id)) }
  }

  private static func puts(_ count: Int, in id: DatabaseID) -> CommandBatch {
    CommandBatch(
      (0..<count).map { .putMetadata([UInt8($0 >> 8), UInt8($0 & 255)], value: [1], in: id) })
  }

  private func entries(in id: DatabaseID) -> [MetadataEntry] {
    machine.snapshot.metadata(prefix: [], in: id, limit: .max).entries
  }

  /// Decoding computes the digest and all lengths from the records.
  private func expectSameAfterDecoding(at place: SourceLocation = #_sourceLocation) throws {
    let state = machine.snapshot
    var decoder = SnapshotDecoder()
    try decoder.read(state.encoded())
    let decoded = try decoder.finish(appliedThrough: state.applied)
    #expect(decoded.digest == state.digest, sourceLocation: place)
    #expect(decoded.metadataLength == state.metadataLength, sourceLocation: place)
    #expect(decoded.keptKeysLength == state.keptKeysLength, sourceLocation: place)
    for id in [2, 3, 4] as [DatabaseID] {
      #expect(decoded.lengthOfKeys(in: id) == state.lengthOfKeys(in: id), sourceLocation: place)
    }
  }

  @Test("The keys leave reads and the room, and come back as they were")
  mutating func dropAndUndrop() throws {
    let before = entries(in: 3)
    try machine.apply(.dropHidingKeys(3))
    #expect(entries(in: 3).isEmpty)
    #expect(machine.snapshot.metadata([0, 1], in: 3) == nil)
    #expect(machine.snapshot.metadataLength.bytes == 9_000 * Self.length)
    #expect(machine.snapshot.keptKeysLength.bytes == 3_000 * Self.length)
    try expectSameAfterDecoding()
    try machine.apply(.undrop(.database(3)))
    #expect(entries(in: 3) == before)
    #expect(machine.snapshot.keptKeysLength == .zero)
    try expectSameAfterDecoding()
  }

  @Test("A drop and an undrop copy only the leaves at the ends of the database's keys")
  mutating func copiesNothing() throws {
    let before = machine.snapshot
    try machine.apply(.dropHidingKeys(3))
    try machine.apply(.undrop(.database(3)))
    var copied = 0
    machine.snapshot.metadataRecords.compare(with: before.metadataRecords) { _, _, _ in copied += 1
    }
    #expect(copied < 400)
  }

  @Test(
    "Each way to remove many keys leaves a right digest and right lengths",
    arguments: [
      [.dropHidingKeys(3), .purge(.database(3))],
      [.dropKeeping(.database(3)), .purge(.database(3))],
      [.dropIdleDatabase(3)],
      [.dropKeeping(.database(3)), .undrop(.database(3)), .dropDatabase(3)],
    ] as [[Command]])
  mutating func removal(commands: [Command]) throws {
    for command in commands {
      try machine.apply(command)
      try expectSameAfterDecoding()
    }
    #expect(machine.snapshot.metadataRecords.count == 9_000)
    #expect(machine.snapshot.hiddenKeys.isEmpty)
    #expect(machine.snapshot.keptKeysLength == .zero)
  }

  @Test("A batch that is refused after a drop leaves the keys where they were")
  mutating func refusedBatch() throws {
    #expect(machine.refusal(of: .dropHidingKeys(2), .dropDatabase(3), .dropDatabase(9)) != nil)
    try expectSameAfterDecoding()
  }

  @Test("Kept keys are bounded by the room; the refusal names the oldest drops to purge")
  mutating func bound() throws {
    try machine.apply(.dropKeeping(.database(4)))
    try machine.apply(.dropHidingKeys(2))
    try machine.apply(.setMetadataRoom(ByteCount(8_000 * Self.length)))
    #expect(
      machine.words(refusing: .dropHidingKeys(3))
        == "ZA142 the keys of database 3 take 393000 bytes, and dropped databases keep 786000 of "
        + "at most 1048000. First purge database 4 (\"wiki\", 393000 bytes), or drop this one "
        + "without keeping it")
    for works in [.dropIdleDatabase(3), .dropKeeping(.database(3))] as [Command] {
      var copy = machine
      try copy.apply(works, .createDatabase("empty"), .dropHidingKeys(5))
    }
    try machine.apply(.purge(.database(4)))
    try machine.apply(.dropHidingKeys(3))
    #expect(machine.snapshot.keptKeysLength.bytes == 6_000 * Self.length)
  }

  @Test("An undrop is refused if others have taken the room")
  mutating func undropWithoutRoom() throws {
    try machine.apply(.dropHidingKeys(2), .setMetadataRoom(ByteCount(11_999 * Self.length)))
    #expect(machine.words(refusing: .undrop(.database(2))).contains("bytes of all metadata"))
  }

  @Test("Watchers get each key of a small database, and must list a large one", arguments: [3, 5])
  mutating func watchers(database: UInt32) throws {
    let id = DatabaseID(database)
    try machine.apply(.createDatabase("small"), .putMetadata([7], value: [8], in: 5))
    for (command, value) in [
      (Command.dropHidingKeys(id), nil), (.undrop(.database(id)), [UInt8(8)]),
    ] {
      let index = try machine.apply(command).index
      let applied = Applied(
        index: index, catalogVersion: .zero, placementEpoch: .zero, outcomes: [], hasChanges: true)
      let change = machine.state.change(by: CommandBatch(command), at: index, to: .success(applied))
      let topic: ChangeSummary.Topic =
        id == 5 ? .entry(key: [7], value: value, id) : .manyEntries(id)
      #expect(change?.summary.topics.contains(topic) == true)
    }
    #expect((entries(in: id).first?.index == machine.snapshot.applied) == (id == 5))
  }

  @Test("A plane that raises its own level does so only for a large drop", arguments: [10, 9_000])
  func ownLevel(keys: Int) throws {
    var machine = try Machine.shop(with: .raiseFeatureLevel(to: .floor))
    try machine.apply(Self.puts(keys, in: 2))
    let drop = CommandBatch(.dropKeeping(.database(2)))
    #expect(drop.hidingKeys(in: machine.snapshot) == drop)
    let logged = drop.hidingKeys(in: machine.snapshot, mayRaiseLevel: true)
    #expect(logged.commands == (keys > 10 ? [.dropHidingKeys(2)] : drop.commands))
  }

  @Test("A snapshot is refused whose hidden keys belong to no kept database")
  mutating func impossible() throws {
    var state = machine.snapshot
    state.hiddenKeys = state.metadataRecords
    var decoder = SnapshotDecoder()
    try decoder.read(state.encoded())
    #expect((try? decoder.finish(appliedThrough: state.applied)) == nil)
  }

  @Test("A decoded state shares the unchanged large values of the state that it replaces")
  mutating func sharing() throws {
    try machine.apply(.putMetadata([0, 0], value: [UInt8](repeating: 1, count: 193), in: 2))
    let former = machine.snapshot
    try machine.apply(.putMetadata([0, 1], value: [2], in: 2))
    var decoder = SnapshotDecoder()
    decoder.former = former
    try decoder.read(machine.snapshot.encoded())
    let decoded = try decoder.finish(appliedThrough: machine.snapshot.applied)
    func address(of key: [UInt8], in state: ClusterSnapshot) -> Int? {
      state.metadata(key, in: 2)?.value.withUnsafeBytes { Int(bitPattern: $0.baseAddress) }
    }
    #expect(address(of: [0, 0], in: decoded) == address(of: [0, 0], in: former))
    #expect(decoded.metadata([0, 1], in: 2)?.value == [2])
    #expect(decoded.digest == machine.snapshot.digest)
  }
}

extension CommandRow {
  static let hidingDrop = CommandRow(weight: 10) { .dropHidingKeys($0.dropTarget().database) }
    .sample(
      .dropHidingKeys(2, until: .epoch), "drop database 2, and keep it until \(WallTime.epoch)",
      #"{"kind":"dropHidingKeys","database":2,"until":"\#(WallTime.epoch)"}"#)
}
