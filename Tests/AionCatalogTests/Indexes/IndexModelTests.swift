import AionCatalog
import AionModel
import TestSupport
import Testing

@Suite("Indexes against a dictionary that is sorted afresh")
struct IndexModelTests {
  private struct Value {
    let a: Int
    let b: Int?

    var json: String { #"{"a":\#(a)\#(b.map { #","b":\#($0)"# } ?? "")}"# }
  }

  private static let unique = IndexDefinition("i/", by: "a", isUnique: true)
  private static let partial = IndexDefinition("i/", by: "b:optional,a")

  private struct Model {
    var values: [String: Value] = [:]
    var indexes: Set<IndexDefinition> = []

    var hasDuplicate: Bool {
      indexes.contains(unique) && Set(values.values.map(\.a)).count < values.count
    }

    func keys(by index: IndexDefinition) -> [String] {
      values.filter { index == unique || $1.b != nil }
        .map { (index == unique ? 0 : $1.b ?? 0, $1.a, $0) }.sorted(by: <).map(\.2)
    }

    /// Applies the command that it returns.
    mutating func draw(_ random: inout SplitMix64) -> Command {
      func number(_ range: Range<Int>) -> Int { .random(in: range, using: &random) }
      let key = "i/\(number(0..<8))"
      let bytes = Array(key.utf8)
      let index = number(0..<2) == 0 ? unique : partial
      switch number(0..<24) {
      case 0...2:
        indexes.insert(index)
        return .buildIndex(index)
      case 3:
        indexes.remove(index)
        return .dropIndex(index)
      case 4, 5:
        values[key] = nil
        return .deleteMetadata(bytes)
      case 6:
        values = values.filter { $0.key < key || $0.key >= "i/6" }
        return .deleteMetadataRange(from: bytes, before: Array("i/6".utf8))
      case 7:
        values = [:]
        return .deleteMetadataPrefix(Array(bytes.prefix(number(1..<3))))
      default:
        let value = Value(a: number(-6..<12), b: number(0..<3) == 0 ? nil : number(0..<3))
        values[key] = value
        return .put(
          bytes, value: Array(value.json.utf8), in: .cluster,
          number(0..<3) == 0 ? .at(.distant) : nil)
      }
    }

    /// Of a key that has an expiry, if there is one.
    mutating func expiry(on state: ClusterSnapshot) -> Command? {
      guard let (key, stored) = state.expiries.elements.first(where: { _ in true }) else {
        return nil
      }
      values[String(decoding: key.bytes, as: UTF8.self)] = nil
      return .expireMetadata(key.bytes, in: .cluster, since: stored.record.since)
    }
  }

  @Test(
    "Both have the same rows and refusals, and a cache of the previous release follows",
    arguments: 0..<TestRun.count(full: 100, quick: 3 as UInt64))
  func randomRun(seed: UInt64) throws {
    var (random, machine, model) = (SplitMix64(seed: seed), Machine(), Model())
    try machine.apply(.raiseFeatureLevel(to: .newest), .openSession)
    var cache = ClusterState(try machine.snapshot.fetched(at: .oldestCaller))
    var refusals = 0
    for step in 1...500 as ClosedRange<UInt64> {
      var next = model
      let before = machine.snapshot
      let expiry = step % 10 == 0 ? next.expiry(on: before) : nil
      var batch = CommandBatch(
        expiry.map { [$0] }
          ?? (0..<Int.random(in: 1...3, using: &random)).map { _ in next.draw(&random) })
      if step % 2 == 1 {
        let number = SequenceNumber(step)
        batch.stamp = SessionStamp(session: 1, sequence: number, answeredBelow: number)
      }
      let context: Comment = "seed \(seed), step \(step), \(batch): \(TestRun.command())"
      let outcome = machine.state.apply(batch, at: before.applied.next)
      if case .failure(let error) = outcome {
        try #require(next.hasDuplicate && Refusals.duplicate ~= error, context)
        refusals += 1
      } else {
        try #require(!next.hasDuplicate, context)
        model = next
      }
      try compare(machine.snapshot, with: model, context)
      let change = machine.state.change(by: batch, at: before.applied.next, to: outcome)
      if let readable = change?.readable(at: .oldestCaller) {
        try #require(change?.canBeFollowed(knowing: .oldestCaller) == true, context)
        let follows = cache.apply(readable)
        try #require(follows, context)
      }
      let differences = cache.snapshot.differences(of: MetadataRecord.self, since: machine.snapshot)
      try #require(differences.isEmpty, context)
      try #require(
        cache.snapshot.indexEntries.count == machine.snapshot.indexEntries.count, context)
      if step % 100 == 0 { machine.state = ClusterState(try machine.snapshot.fetched(at: .newest)) }
    }
    #expect(refusals > 5, "seed \(seed)")
  }

  private func compare(_ state: ClusterSnapshot, with model: Model, _ context: Comment) throws {
    try #require(state.flawOfIndexes == nil, context)
    try #require(state.metadataRecords.count == model.values.count, context)
    for index in [Self.unique, Self.partial] {
      let page = try? index.entries(equalTo: [], from: nil, before: nil)
        .page(of: state, isReversed: false, limit: .max)
      let keys = page?.entries.map { String(decoding: $0.key, as: UTF8.self) }
      try #require(keys == (model.indexes.contains(index) ? model.keys(by: index) : nil), context)
    }
  }
}
