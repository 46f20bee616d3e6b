import AionCatalog
import AionModel
import AionText
import AionWire
import TestSupport
import Testing

@Suite("Kinds of records")
struct RecordKindTests {
  private let kinds = ClusterSnapshot.recordKinds

  @Test("They are the repeated fields of snapshot.proto, in the order of their numbers")
  func schema() throws {
    let schema = try Checkout.text(of: "Docs/schema/aion/v1/snapshot.proto")
    let message = try #require(schema.firstMatch(of: /message SnapshotFile \{[^}]*/)).output
    let fields = message.matches(of: /repeated \w+ (\w+ = \d+);/).map { String($0.1) }
    #expect(fields == kinds.map { "\($0.kind.plural) = \($0.kind.field)" })
    #expect(kinds.map { $0.kind.field } == kinds.map { $0.kind.field }.sorted())
    #expect(kinds.allSatisfy { $0.kind.level <= .newest })
  }

  @Test("Every tree of records in a snapshot is in `recordKinds`")
  func registered() {
    func tree<Record: StateRecord>(_: Record.Type) -> String {
      "\(OrderedTree<Record.Key, Record.Stored>.self)"
    }
    let trees = Mirror(reflecting: ClusterSnapshot()).children.filter {
      $0.value is any TreeOfRecords
    }
    #expect(trees.map { "\(type(of: $0.value))" }.sorted() == kinds.map { tree($0) }.sorted())
  }

  @Test("A client that lacks the level of a kind gets the state without it, and finds its digest")
  func laterKind() throws {
    let state = randomState()
    func check<Record: StateRecord>(_: Record.Type) throws {
      let later: [any StateRecord.Type] = [Later<Record>.self]
      try #require(Record.count(in: state) > 0)
      #expect(state.readable(at: 1, kinds: later).digest == state.readable(at: 1).digest)
      let old = state.readable(at: 0, kinds: later)
      var decoder = SnapshotDecoder()
      try decoder.read(old.encoded())
      let received = try decoder.finish(appliedThrough: old.applied)
      #expect(received.digest == old.digest && received.undecided() == old.undecided())
      for other in kinds where other.kind.level == 0 {
        #expect(other.count(in: received) == (other is Record.Type ? 0 : other.count(in: state)))
      }
      #expect(old.recordCounts(kinds: later).isEmpty)
      #expect(state.recordCounts(kinds: later).isEmpty == (Record.kind.shown != .counted))
    }
    // Replies cannot be without their sessions.
    for records in kinds where !(records is SessionRecord.Type) { try check(records) }
  }

  @Test("JSON has every stored property of a record")
  func properties() {
    let state = randomState()
    func check<Record: StateRecord>(_: Record.Type) {
      let record = state[keyPath: Record.tree].first.map { Record($0.key, $0.value) }
      #expect(
        record.map { $0.properties.count >= Mirror(reflecting: $0).children.count } == true,
        "\(Record.self)")
    }
    for records in kinds where records.kind.shown != .hidden { check(records) }
  }

  /// `CommandFieldsTests` holds those of databases, roles and nodes.
  @Test("The released names of properties stay")
  func names() throws {
    let state = randomState()
    func names<Record: StateRecord>(_: Record.Type) throws -> [String] {
      let (key, stored) = try #require(state[keyPath: Record.tree].first)
      return Record(key, stored).properties.map(\.key)
    }
    #expect(try names(ShardDescriptor.self) == ["shard", "placements", "epoch"])
    #expect(try names(TxnRecord.self) == ["txn", "scope", "status", "participants", "decidedAt"])
    #expect(
      try names(SessionRecord.self) == ["session", "lastUsed", "answeredBelow", "keptLength"])
  }

  private func randomState() -> ClusterSnapshot {
    var generator = CommandGenerator(seed: 5)
    var state = ClusterState()
    for index in 1...600 as ClosedRange<UInt64> {
      state.apply(generator.batch(), at: LogIndex(index))
    }
    state.apply(CommandBatch(.raiseFeatureLevel(to: .newest)), at: 601)
    return state.snapshot
  }
}

private protocol TreeOfRecords {}

extension OrderedTree: TreeOfRecords where Value: StoredRecord {}

/// The records of `Base`, as if feature level 1 had introduced them.
private struct Later<Base: StateRecord>: StateRecord {
  let base: Base

  static var kind: RecordKind {
    var kind = Base.kind
    kind.level = 1
    return kind
  }
  static var tree: TreePath<Base.Key, Base.Stored> { Base.tree }
  static var parent: RecordParent<Self> { .cluster }
  var key: Base.Key { base.key }
  var title: String { base.title }
  var words: String { base.words }
  var properties: JSONFields { base.properties }

  init(_ key: Base.Key, _ stored: Base.Stored) { base = Base(key, stored) }
  init(from reader: inout WireReader, names: inout NodeNames) throws(WireError) {
    base = try Base(from: &reader, names: &names)
  }
  func encode(into writer: inout WireWriter) { base.encode(into: &writer) }
  func stored(with hash: RecordHash) -> Base.Stored { base.stored(with: hash) }
  static func remove(
    _ run: OrderedTree<Base.Key, Base.Stored>.Elements, from state: inout ClusterState
  ) {
    Base.remove(run, from: &state)
  }
}
