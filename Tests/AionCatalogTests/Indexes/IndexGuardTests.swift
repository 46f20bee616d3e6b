import AionCatalog
import AionModel
import Testing

@Suite("What indexes reject, before the log and at feature level 9")
struct IndexGuardTests {
  private static let otherForms = [
    #""2020-01-31T12:00:00+0000""#, #""2020-01-31T12:00:00""#, #""2020-01-31""#, "1580472000",
    "true",
  ]
  private static let date = #""2020-01-31T12:00:00Z""#

  private let index = IndexDefinition("i/", by: "a,at:date")
  private var machine = Machine()

  init() throws { try machine.apply(.raiseFeatureLevel(to: 8), .buildIndex(index)) }

  private func put(_ key: String, at time: String, a first: String = "1") -> Command {
    .put("i/\(key)", #"{"a":\#(first),"at":\#(time)}"#)
  }

  private func check(_ index: IndexDefinition) -> ClusterError? {
    do { _ = try IndexCheck(of: index).answer(from: machine.snapshot) } catch { return error }
    return nil
  }

  @Test("A time in another form is rejected alike at both levels", arguments: otherForms)
  mutating func otherForm(time: String) throws {
    let batch = CommandBatch(put("x", at: time))
    let early = try #require(machine.snapshot.refusalByIndexes(of: batch))
    #expect(machine.snapshot.refusalByIndexes(of: CommandBatch(put("x", at: Self.date))) == nil)
    try machine.apply(.raiseFeatureLevel(to: 9))
    #expect(machine.refusal(of: batch) == early)
    #expect(
      early.message
        == #"metadata "i/x" does not fit the index of "i/" by a,at:date, because its field at is "#
        + #"no time of RFC 3339, such as "2030-01-31T12:00:00Z" or "#
        + #""2030-01-31T13:00:00.25+01:00"; "#
        + "change the value, or drop the index: give dropIndex the declaration with these very "
        + "fields, or run aionctl metadata index drop i/ --by=a,at:date")
  }

  @Test("A bound in another form is rejected", arguments: otherForms)
  func bound(time: String) {
    let refusal = #expect(throws: ClusterError.self) {
      try index.entries(equalTo: [49], from: nil, before: Array(time.utf8))
    }
    #expect(refusal?.message.contains("RFC 3339") == true)
  }

  @Test(
    "Rows that level 8 has misplaced are named, and can be renewed, replaced and deleted",
    arguments: ["true", "0", "-12.5", "7e3", #""a\u0000\u0001b""#])
  mutating func misplaced(first: String) throws {
    try machine.apply(put("good", at: Self.date, a: first))
    for (key, time) in Self.otherForms.enumerated() {
      try machine.apply(put("\(key)", at: time, a: first))
    }
    let (key, json) = (Array("i/renewed".utf8), Array(#"{"a":1,"at":5}"#.utf8))
    let expiry = KeyExpiry(ttlMillis: 9_000, deadline: nil, needsRenewal: true)
    try machine.apply(.putExpiring(key, value: json, expiry: expiry))
    let since = machine.snapshot.applied
    try machine.apply(.raiseFeatureLevel(to: 9))
    #expect(IndexUsageQuery(under: []).answer(from: machine.snapshot).map(\.misplaced) == [6])
    #expect(machine.snapshot.warningsOfIndexes.first?.contains(#""i/3""#) == true)
    try machine.apply(
      .putExpiring(key, value: json, expecting: since, expiry: expiry), put("0", at: Self.date))
    try machine.apply(.deleteMetadataRange(from: Array("i/1".utf8), before: Array("i/9".utf8)))
    try machine.apply(.deleteMetadata(key))
    #expect(machine.snapshot.flawOfIndexes == nil)
    #expect(machine.snapshot.warningsOfIndexes == [])
  }

  @Test("The refusal of what is no JSON shows the place")
  mutating func offset() throws {
    try machine.apply(.raiseFeatureLevel(to: 9))
    #expect(machine.words(refusing: .put("i/x", #"{"a":NaN}"#)).contains("(see byte 5)"))
    #expect(machine.words(refusing: .put("i/x", "\u{FEFF}{}")).contains("(see byte 0)"))
  }

  @Test("An oversized batch ends at its limit from level 9 on, and at its end before")
  mutating func oversized() throws {
    for list in [
      "a", "b", "a,b", "b,a", "a:optional", "b:optional", "a,b:optional", "b,a:optional",
    ] {
      try machine.apply(.buildIndex(IndexDefinition("j/", by: list)))
    }
    let batch = CommandBatch((0..<8_200).map { .put("j/\($0)", #"{"a":1,"b":2}"#) })
    #expect(machine.refusal(of: batch)?.message.contains(": 65600 is more") == true)
    try machine.apply(.raiseFeatureLevel(to: 9))
    #expect(machine.refusal(of: batch)?.message.contains(": 65544 is more") == true)
  }

  @Test("The check before a build names 100 keys, and counts the others")
  mutating func offenders() throws {
    try machine.apply(CommandBatch((100..<203).map { .put("j/\($0)", "{}") }))
    try machine.apply(.put("j/x", #"{"a":1}"#), .put("j/y", #"{"a":1.0}"#))
    let refusal = try #require(check(IndexDefinition("j/", by: "a", isUnique: true)))
    #expect(Refusals.notIndexable ~= refusal)
    #expect(refusal.message.contains(#""j/199" (it lacks the field a); and 3 more"#))
    #expect(refusal.message.contains(#""j/x" and "j/y""#))
    #expect(check(IndexDefinition("j/", by: "a:optional", isUnique: true))?.sqlState == "ZA147")
    #expect(check(IndexDefinition("j/", by: "a:optional")) == nil)
  }

  @Test("The check passes exactly if the index fits into the quota, as its usage shows")
  mutating func quota() throws {
    try machine.apply(CommandBatch((0..<2_100).map { .put("j/\($0)", #"{"a":\#($0)}"#) }))
    let (other, before) = (IndexDefinition("j/", by: "a"), machine.snapshot.metadataLength.bytes)
    try machine.apply(.buildIndex(other), .buildIndex(other))
    let after = machine.snapshot.metadataLength.bytes
    let usage = IndexUsageQuery(under: other.prefix.bytes).answer(from: machine.snapshot)
    #expect(usage.map(\.bytes) == [after - before])
    #expect(usage.map(\.rows) == [2_100])
    try machine.apply(.dropIndex(other), .buildIndex(other), .setMetadataRoom(ByteCount(after)))
    #expect(check(other) == nil)
    try machine.apply(.setMetadataRoom(ByteCount(after - 1)))
    #expect(check(other)?.message.contains("needs \(ByteCount(after - before))") == true)
  }

  @Test("Only an unfinished index is dropped as one, also in a cache of the previous release")
  mutating func unfinished() throws {
    let other = IndexDefinition("j/", by: "a")
    try machine.apply(CommandBatch((0..<2_001).map { .put("j/\($0)", #"{"a":1}"#) }))
    try machine.apply(.raiseFeatureLevel(to: 9), .buildIndex(other), .openSession)
    let session = try #require(machine.snapshot.sessions().first).id
    var cache = ClusterState(try machine.snapshot.fetched(at: .oldestCaller))
    let commands = [.dropUnfinishedIndex(index), .dropUnfinishedIndex(other), put("x", at: "1")]
    for (number, command) in zip(UInt64(1)..., commands) {
      let sequence = SequenceNumber(number)
      let stamp = SessionStamp(session: session, sequence: sequence, answeredBelow: sequence)
      let (batch, at) = (CommandBatch([command], stamp: stamp), machine.snapshot.applied.next)
      let outcome = machine.state.apply(batch, at: at)
      let change = try #require(machine.state.change(by: batch, at: at, to: outcome))
      #expect(change.canBeFollowed(knowing: .oldestCaller))
      let follows = cache.apply(change.readable(at: .oldestCaller))
      #expect(follows, "\(command)")
    }
    for state in [machine.snapshot, cache.snapshot] {
      #expect(IndexesQuery(under: []).answer(from: state).map(\.definition) == [index])
      #expect(state.indexEntries.isEmpty)
    }
  }

  @Test("A later optional field must be fixed or bounded, unless the caller skips missing ones")
  func sparse() throws {
    func fails(_ list: String, _ fixed: String, bound: Bool = false, skips: Bool = false) -> Bool {
      let rows = try? IndexDefinition("i/", by: list).entries(
        equalTo: Array(fixed.utf8), from: bound ? [49] : nil, before: nil, skipsMissing: skips)
      return rows == nil
    }
    #expect(fails("a,b:optional", ""))
    #expect(fails("a,b:optional", "", bound: true))
    #expect(fails("a,b:optional", "1"))
    #expect(!fails("a,b:optional", "1", bound: true))
    #expect(!fails("a,b:optional", "1,2"))
    #expect(!fails("a,b:optional", "1", skips: true))
    #expect(!fails("a:optional,b", ""))
  }

  @Test("The listed fields name their index, whatever marks they have")
  func arguments() throws {
    let names = ["dc:title", "a,b", "address.mail", "x:date"].map { Array($0.utf8) }
    let index = IndexDefinition(prefix: [1], fields: names.map { .init(name: $0, kind: .uuid) })
    #expect(try IndexDefinition(prefix: [1], by: index.fieldArgument) == index)
    for list in ["address.mail", String(repeating: "x:", count: 100_000)] {
      let refusal = #expect(throws: ClusterError.self) {
        try IndexDefinition(prefix: [1], by: list)
      }
      #expect(refusal?.message.utf8.count ?? .max < 600)
    }
  }
}
