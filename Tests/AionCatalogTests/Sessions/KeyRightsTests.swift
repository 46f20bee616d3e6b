import AionCatalog
import AionModel
import Testing

@Suite("The rights of the role keys")
struct KeyRightsTests {
  private let billing = rights(write: "billing/", read: "plans/").held(by: "billing")
  private var generator = SplitMix64(seed: 1)
  private var machine = Machine()

  init() throws { try machine.apply(.raiseFeatureLevel(to: .newest)) }

  private static func rights(write: String..., read: String? = nil) -> KeyRights {
    KeyRights(readable: read.map { [bytes($0)] } ?? [], writable: write.map(bytes))
  }

  private mutating func allows(_ commands: Command..., by rights: KeyRights? = nil) -> Bool {
    (try? (rights ?? billing).confined(CommandBatch(commands), using: &generator)) != nil
  }

  private mutating func openSession(of rights: KeyRights) throws -> SessionID {
    let batch = try rights.confined(CommandBatch(.openSession), using: &generator)
    guard case .opened(let id) = try machine.apply(batch).outcomes[0] else { return 0 }
    return id
  }

  @Test("Of all commands it may propose those on keys, and no other")
  mutating func everyCommand() {
    #expect(Set(CommandRow.commands.map(\.kind)) == Set(Command.kinds.map(\.name)))
    let all = KeyRights(readable: [], writable: (UInt8.min...UInt8.max).map { [$0] })
    let own: [Command] = [
      .putMetadata([1], value: []), .deleteMetadata([1]), .deleteMetadataPrefix([1]),
      .check(.metadata([1], hasIndex: 0)), .deleteMetadataRange(from: [1], before: [1, 1]),
    ]
    let allowed = (CommandRow.commands + own).filter { allows($0, by: all) }
    #expect(
      Set(allowed.map(\.kind)) == [
        "putMetadata", "deleteMetadata", "deleteMetadataPrefix", "check", "openSession",
        "applyOnce", "putExpiring", "renewMetadata", "addToMetadata", "deleteMetadataRange",
        "reserveNumbers", "buildIndex", "dropIndex", "dropUnfinishedIndex",
      ])
  }

  @Test(
    "A key is read and written by its prefix, and a database's keys never",
    arguments: [
      ("billing/", true, true), ("billing/a", true, true), ("billing", false, false),
      ("billing0", false, false), ("plans/gold", true, false), ("", false, false),
    ])
  mutating func keys(text: String, isRead: Bool, isWritten: Bool) {
    let key = bytes(text)
    let writes: [(DatabaseID) -> Command] = [
      { .putMetadata(key, value: [], in: $0) }, { .deleteMetadata(key, in: $0) },
      { .deleteMetadataPrefix(key, in: $0) },
    ]
    let reads: [(DatabaseID) -> Command] = [
      { .check(.metadata(key, in: $0, hasIndex: 0)) },
      { .check(.metadata(prefix: key, in: $0, hasCount: 0, highestIndex: 0)) },
      { .check(.metadataRange(prefix: key, in: $0, hasCount: 0)) },
    ]
    for (commands, expected) in [(writes, isWritten), (reads, isRead)] {
      for command in commands {
        let found = [allows(command(.cluster)), allows(command(7))]
        #expect(found == [expected, false], "\(command(.cluster))")
      }
    }
  }

  @Test(
    "A prefix that ends in a letter or digit covers only whole words",
    arguments: [
      ("tenant1", true, false), ("tenant1/", true, true), ("tenant1:a", true, true),
      ("tenant10/", false, false), ("tenant1é", false, false),
    ])
  mutating func words(text: String, isKeyOwn: Bool, isPrefixOwn: Bool) {
    let (key, tenant) = (bytes(text), Self.rights(write: "tenant1"))
    let count = Command.check(.metadataRange(prefix: key, hasCount: 0))
    let found = [.putMetadata(key, value: []), .deleteMetadataPrefix(key), count].map {
      allows($0, by: tenant)
    }
    #expect(found == [isKeyOwn, isPrefixOwn, isPrefixOwn])
  }

  @Test("A conditional put outside the prefixes is refused as a write")
  mutating func conditionalPut() {
    let batch = CommandBatch([.check(.metadata([1], hasIndex: 0)), .putMetadata([1], value: [])])
    let rights = billing
    let error = #expect(throws: ClusterError.self) { try rights.confined(batch, using: &generator) }
    #expect(error?.message.contains("may not write") == true)
  }

  @Test("A range is allowed if and only if each key in it is")
  func ranges() {
    let letters: [UInt8] = [0, 1, 2, 254, 255]
    let bounds = letters.map { [$0] } + letters.flatMap { first in letters.map { [first, $0] } }
    let keys =
      (UInt8.min...UInt8.max).flatMap { [[$0], [$0, 0], [$0, 3], [$0, 255, 255]] } + bounds
    let rights = KeyRights(readable: [[1], [2, 1]], writable: [[0, 255], [2, 0], [255]])
    for start in bounds {
      for end in bounds.map(Optional.some) + [nil] {
        let range = MetadataRange(in: .cluster, from: start, before: end)
        let isOwn = keys.map { MetadataKey(database: .cluster, bytes: $0) }.filter(range.contains)
          .allSatisfy { (try? rights.check(reading: $0)) != nil }
        #expect(((try? rights.check(reading: range)) != nil) == isOwn, "\(range)")
      }
    }
  }

  @Test("A batch with one foreign key is refused whole, with that key and the prefixes")
  mutating func refusal() {
    let batch = CommandBatch(["billing/a", "shop/a"].map { .putMetadata(bytes($0), value: []) })
    let error = #expect(throws: ClusterError.self) {
      try billing.confined(batch, using: &generator)
    }
    #expect(
      error?.message == #"the role keys may not write metadata "shop/a"; this credential may only "#
        + #"write under "billing/", and read under "plans/""#)
  }

  @Test("One that only reads writes no entry at all, and an empty prefix gives no right")
  mutating func readOnly() {
    for rights in [Self.rights(read: "plans/"), Self.rights(write: "")] {
      let found = [allows(.openSession, by: rights), allows(by: rights)]
      #expect(found == [false, false])
    }
  }

  @Test("Of all queries it may ask those on keys, and each part of a transaction is checked")
  func queries() {
    let names = KnownQueries.all.map { $0.name }
    #expect(names.count == 21, "decide whether the role keys may ask the new query")
    let own = MetadataKey(database: .cluster, bytes: bytes("plans/"))
    let foreign = MetadataKey(database: .cluster, bytes: bytes("p"))
    func rows(under key: MetadataKey) -> IndexRange {
      IndexRange(MetadataRange(under: own), of: IndexDefinition(prefix: key.bytes, fields: []))
    }
    let parts: [(inout CheckedRead, MetadataKey) -> Void] = [
      { $0.conditions = [StateCondition(.key($1, index: 0))] },
      { $0.subject = .key($1) },
      { $0.subject = .prefix($1, after: nil) },
      { $0.subject = .listing(RangeQuery(MetadataRange(under: $1))) },
      { $0.subject = .counts([MetadataRange(under: own), MetadataRange(under: $1)]) },
      { $0.subject = .rows(rows(under: $1), isReversed: false, limit: 1) },
      { $0.subject = .rowCount(rows(under: $1)) },
      { $0.conditions = [StateCondition(.rows(rows(under: $1), count: 0, highest: nil))] },
    ]
    func queries(of key: MetadataKey) -> [any StateQuery] {
      let range = MetadataRange(under: key)
      let reads: [any StateQuery] = parts.map { part in
        var read = CheckedRead()
        part(&read, key)
        return read
      }
      return reads + [
        MetadataQuery(key: key), MetadataQuery(prefix: key), RangeQuery(range),
        CountQuery(of: range), IndexesQuery(under: key.bytes), IndexUsageQuery(under: key.bytes),
        IndexCheck(of: IndexDefinition(prefix: key.bytes, fields: [])),
      ]
    }
    for query in queries(of: own) { #expect(throws: Never.self) { try billing.check(query) } }
    var rehearsal = CheckedRead()
    rehearsal.steps = [.createDatabase("a")]
    let others: [any StateQuery] = [
      rehearsal, MetadataUsageQuery(prefix: own), RoleListing(), DatabaseListing(),
    ]
    for query in queries(of: foreign) + others {
      #expect(throws: ClusterError.self, "\(query)") { try billing.check(query) }
    }
  }

  @Test("It can neither use nor close the session of another")
  mutating func foreignSessions() throws {
    try machine.apply(CommandBatch([.openSession, .openRandomSession(SessionID(drawn: .max))]))
    let shop = try openSession(of: billing.held(by: "shop"))
    for session in [1, SessionID(drawn: .max), shop] {
      let stamp = SessionStamp(session: session, sequence: 1, answeredBelow: 1)
      #expect(throws: ClusterError.sessionExpired(session)) {
        try billing.confined(CommandBatch([], stamp: stamp), using: &generator)
      }
      let found = [allows(.closeSession(session)), allows(.openRandomSession(session))]
      #expect(found == [false, false])
    }
    let own = try openSession(of: billing)
    let mayClose = allows(.closeSession(own), by: Self.rights(write: "new/").held(by: "billing"))
    #expect(mayClose)
  }

  @Test("Its sessions evict only each other, and those of no other holder count against it")
  mutating func eviction() throws {
    try machine.apply(CommandBatch([Command](repeating: .openSession, count: Limits.sessions)))
    let shop = try openSession(of: billing.held(by: "shop"))
    let first = try openSession(of: billing)
    let flood = CommandBatch([Command](repeating: .openSession, count: Limits.sessionsPerOwner))
    try machine.apply(billing.confined(flood, using: &generator))
    #expect(machine.snapshot.session(first) == nil)
    #expect(machine.snapshot.session(shop) != nil)
    #expect(machine.snapshot.session(1) != nil)
    try machine.apply(.openSession)
    #expect(machine.snapshot.session(1) == nil)
    #expect(machine.snapshot.sessionCount == Limits.sessions + Limits.sessionsPerOwner + 1)
  }

  @Test("Each holder has its own idempotency keys", arguments: [1, 255])
  mutating func idempotencyKeys(length: Int) throws {
    let batch = CommandBatch([
      .applyOnce(key: [UInt8](repeating: 97, count: length), fingerprint: 1),
      .putMetadata(bytes("billing/a"), value: []),
    ])
    let holders = [billing, billing.held(by: "shop"), billing.held(by: nil)]
    let batches = try [batch] + holders.map { try $0.confined(batch, using: &generator) }
    let first = try batches.map { try machine.apply($0).index }
    let again = try batches.map { try machine.apply($0).index }
    #expect(Set(first).count == 4)
    #expect(again == first)
  }

  @Test("The holder's part of a session's id never changes, because members compare it")
  mutating func frozenOwner() throws {
    let owner = try openSession(of: billing).owner
    #expect(owner == 65_152_422)
  }
}

private func bytes(_ text: String) -> [UInt8] { Array(text.utf8) }
