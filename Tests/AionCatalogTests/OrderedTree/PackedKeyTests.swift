import AionCatalog
import AionModel
import Testing

@Suite("Packed keys behave like a plain dictionary")
struct PackedKeyTests {
  private typealias Model = [MetadataKey: (value: [UInt8], index: LogIndex)]

  private var state = ClusterState()
  private var model = Model()
  private var databases = [DatabaseID.cluster]

  init() throws {
    try apply(.raiseFeatureLevel(to: .newest))
    for name in ["a", "b"] {
      try apply(.createDatabase(CreateDatabaseRequest(name: name, owner: "o"), createdAt: .epoch))
      databases.append(try #require(state.snapshot.database(named: name)).id)
    }
  }

  private mutating func apply(_ command: Command) throws {
    _ = try state.apply(CommandBatch(command), at: state.snapshot.applied.next).get()
  }

  /// Keys share prefixes that end before, at and after the bytes of a bound, begin with each other,
  /// and have zeros at their ends.
  private func key(using generator: inout SplitMix64) -> MetadataKey {
    let shared = [0, 3, 32, 34, 36, 1_000].randomElement(using: &generator) ?? 0
    let rest = (0..<Int.random(in: 1...6, using: &generator)).map { _ -> UInt8 in
      [0, 7, 8, 255].randomElement(using: &generator) ?? 0
    }
    return MetadataKey(
      database: databases.randomElement(using: &generator) ?? .cluster,
      bytes: [UInt8](repeating: 7, count: shared) + rest)
  }

  private mutating func change(isGrowing: Bool, using generator: inout SplitMix64) throws {
    let key = key(using: &generator)
    switch Int.random(in: 0..<(isGrowing ? 400 : 40), using: &generator) {
    case 0:
      try apply(.deleteMetadataPrefix(key.bytes, in: key.database))
      model = model.filter { !$0.key.starts(with: key) }
    case 1..<30:
      try apply(.deleteMetadata(key.bytes, in: key.database))
      model[key] = nil
    default:
      let length = [0, 1, 40, 192, 193, 900].randomElement(using: &generator) ?? 0
      let value = [UInt8](repeating: .random(in: 0...255, using: &generator), count: length)
      try apply(.putMetadata(key.bytes, value: value, in: key.database))
      model[key] = (value, state.snapshot.applied)
    }
  }

  private func expect(_ state: ClusterSnapshot, toHave model: Model, _ context: Comment) throws {
    state.metadataRecords.checkInvariants()
    let expected = model.sorted { $0.key < $1.key }.map { key, stored in
      MetadataEntry(
        database: key.database, key: key.bytes, value: stored.value, index: stored.index)
    }
    let found = state.metadataRecords.elements.map { state.entry(of: $0.value.record) }
    try #require(found.elementsEqual(expected), context)
    let length = expected.reduce(0) { $0 + $1.key.count + $1.value.count + 128 }
    #expect(state.metadataLength == ByteCount(length), context)
    var decoder = SnapshotDecoder()
    try decoder.read(state.encoded())
    let decoded = try decoder.finish(appliedThrough: state.applied)
    decoded.metadataRecords.checkInvariants()
    #expect(decoded.digest == state.digest, context)
    #expect(decoded.differences(of: MetadataRecord.self, since: state).isEmpty, context)
  }

  @Test("under random changes, and an earlier state stays as it was", arguments: 0..<4)
  mutating func randomChanges(seed: UInt64) throws {
    var generator = SplitMix64(seed: seed)
    var earlier = (state.snapshot, model)
    for step in 1...2_400 {
      let context: Comment = "seed \(seed), step \(step)"
      try change(isGrowing: step <= 1_600, using: &generator)
      let probe = key(using: &generator)
      let found = state.snapshot.metadata(probe.bytes, in: probe.database)
      try #require(found?.index == model[probe]?.index, context)
      try #require(found?.value == model[probe]?.value, context)
      guard step.isMultiple(of: 400) else { continue }
      let rank = state.snapshot.metadataRecords.rank(of: probe)
      #expect(rank == model.keys.count { $0 < probe }, context)
      try expect(state.snapshot, toHave: model, context)
      try expect(earlier.0, toHave: earlier.1, context)
      earlier = (state.snapshot, model)
    }
  }

  @Test("in pages that cross leaves, forwards and backwards", arguments: [false, true])
  mutating func pages(isReversed: Bool) throws {
    let keys = (100..<400).map { Array("k/\($0)".utf8) }
    for key in keys { try apply(.putMetadata(key, value: key)) }
    let range = MetadataRange(in: .cluster, from: keys[10], before: keys[290])
    let page = try RangeQuery(range, isReversed: isReversed, limit: 200).answer(
      from: state.snapshot)
    let expected = isReversed ? Array(keys[90..<290].reversed()) : Array(keys[10..<210])
    #expect(page.entries.map(\.key) == expected)
    #expect(page.entries.map(\.value) == expected)
    #expect(page.next == expected.last)
  }

  @Test("when a value is overwritten in its place, beside a state that has the old one")
  mutating func overwriting() throws {
    let keys = (100..<300).map { MetadataKey(database: .cluster, bytes: Array("k/\($0)".utf8)) }
    var earlier = (state.snapshot, model)
    for round: UInt8 in 0..<4 {
      for (place, key) in keys.enumerated() {
        // Lengths stay the same, or change only outside the leaf.
        let length = [0, 40, 193 + Int(round), round.isMultiple(of: 2) ? 0 : 500][place % 4]
        let value = [UInt8](repeating: round, count: length)
        try apply(.putMetadata(key.bytes, value: value))
        model[key] = (value, state.snapshot.applied)
      }
      try expect(state.snapshot, toHave: model, "round \(round)")
      try expect(earlier.0, toHave: earlier.1, "before round \(round)")
      earlier = (state.snapshot, model)
    }
  }

  @Test("when thousands are deleted at once, by the sums of their leaves")
  mutating func massDeletion() throws {
    for number in 0..<3_000 {
      let key = MetadataKey(database: .cluster, bytes: Array("\(number % 3)/\(number)".utf8))
      let value = [UInt8](repeating: 1, count: number % 250)
      for _ in 0...number % 2 { try apply(.putMetadata(key.bytes, value: value)) }
      if number % 3 == 0 { model[key] = (value, state.snapshot.applied) }
    }
    try apply(.deleteMetadataRange(from: Array("1".utf8), before: nil, in: .cluster))
    try expect(state.snapshot, toHave: model, "after the deletion")
  }
}
