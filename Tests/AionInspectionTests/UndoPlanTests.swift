import AionCatalog
import AionInspection
import AionModel
import Testing

@Suite("An undo takes back the selected changes, and spares newer work")
struct UndoPlanTests {
  private static let filled = CommandBatch([.set("a", "1"), .set("b", "1"), .set("c", "1")])

  @Test("It puts back what was deleted or changed, and deletes what was created")
  func kinds() throws {
    let log = try KeyLog(
      [Self.filled]
        + [.unset("a"), .set("b", "2"), .set("b", "3"), .set("d", "1")].map(CommandBatch.init))
    let plan = try log.plan(ChangeSelection(3...6))
    #expect(plan.lines == ["a=1 if 0", "b=1 if 5", "d=- if 6"])
    #expect(plan.partial == [])
  }

  @Test("A key that was written since is skipped, also if it was deleted again")
  func writtenSince() throws {
    let later: [Command] = [.set("a", "2"), .set("b", "2"), .unset("b")]
    let log = try KeyLog(
      [Self.filled, CommandBatch(.deleteMetadataRange(from: [0x61], before: nil, in: .cluster))]
        + later.map(CommandBatch.init))
    let plan = try log.plan(ChangeSelection(3...3))
    #expect(plan.lines == ["c=1 if 0", "a: written since", "b: written since"])
    #expect(plan.partial == [], "one command is no transaction")
  }

  @Test("A write that the log does not have yet is spared")
  func laggingLog() throws {
    let log = try KeyLog([Self.filled, CommandBatch(.set("a", "2"))])
    let changes = try SelectedChanges(
      of: KeyLog.range(under: ""), in: try log.shop.data(), ChangeSelection(3...3))
    let newer = MetadataEntry(database: .cluster, key: [0x61], value: [0x33], index: 9)
    let plan = UndoPlan(of: changes, present: [[0x61]: newer], now: .epoch)
    #expect(plan.lines == ["a: written since"])
  }

  @Test("The undo of one author goes back to the last value of another")
  func author() throws {
    let log = try KeyLog([
      Self.filled, CommandBatch(.set("a", "2"), by: "rm"), CommandBatch(.set("a", "3"), by: "app"),
      CommandBatch(.unset("a"), by: "rm"), CommandBatch(.set("b", "2"), by: "app"),
    ])
    #expect(try log.plan(ChangeSelection(by: "rm")).lines == ["a=3 if 0"])
  }

  @Test("A transaction is partial if a key of it is newer, or if it has written elsewhere")
  func partial() throws {
    let role = Command.upsertRole(ClusterRoleDescriptor(name: "r"))
    let log = try KeyLog([
      CommandBatch([.set("t/a", "1"), .set("t/b", "1")]),
      CommandBatch([.set("t/c", "1"), .set("u", "1")]),
      CommandBatch([.set("t/d", "1"), role]),
      CommandBatch([.check(.metadata([0x75], hasIndex: 3)), .set("t/e", "1"), .set("t/f", "1")]),
      CommandBatch([.set("t/g", "1"), .set("t/h", "1")]),
      CommandBatch([.set("t/a", "2"), .set("t/g", "2"), .set("t/h", "2")]),
    ])
    #expect(try log.plan(under: "t/", ChangeSelection(2...6)).partial == [2, 3, 4])
    #expect(try log.plan(ChangeSelection(2...7)).partial == [4])
  }

  @Test("Holds, renewed keys and overdue keys are left alone; a deadline comes back")
  func expiries() throws {
    func put(_ key: String, _ expiry: KeyExpiry) -> Command {
      .put(Array(key.utf8), value: [0x31], in: .cluster, expecting: nil, expiry)
    }
    let log = try KeyLog([
      CommandBatch([
        .set("k/hold", #"{"name":"","token":"1","ttlMillis":100}"#),
        put("k/late", .at(Workshop.time(101))), put("k/over", .at(Workshop.time(100))),
        put("k/scope", .unlessRenewed(within: .seconds(5))),
      ]), CommandBatch(.unset(under: "k/")),
    ])
    let plan = try log.plan(ChangeSelection(3...3))
    #expect(plan.lines == ["k/late=1 if 0", "k/hold: held", "k/over: overdue", "k/scope: held"])
    #expect(plan.writes.first?.restored?.expiry?.deadline == Workshop.time(101))
  }

  @Test("It agrees with a plain model, and can be repeated after any write", arguments: 0..<40)
  func model(seed: UInt64) throws {
    var generator = SplitMix64(seed: seed)
    var log = try KeyLog()
    // Each key with the value that an undo of "rm" must leave.
    var expected: [String: String] = [:]
    for number in 0..<30 {
      let key = "k" + String(Int.random(in: 0..<6, using: &generator))
      let (isMistake, isPut) = (Bool.random(using: &generator), Bool.random(using: &generator))
      let exists = log.state.snapshot.metadata(Array(key.utf8)) != nil
      let command = isPut ? Command.set(key, "\(number)") : .unset(key)
      try log.add([CommandBatch(command, by: isMistake ? "rm" : "app")])
      if !isMistake, isPut || exists { expected[key] = isPut ? "\(number)" : nil }
    }
    for _ in 0..<6 {
      guard let write = try log.plan(ChangeSelection(by: "rm")).writes.last else { break }
      let key = write.key.bytes.text
      try log.add([CommandBatch(write.restored.map { .set(key, $0.value.text) } ?? .unset(key))])
    }
    #expect(try log.plan(ChangeSelection(by: "rm")).writes.isEmpty, "seed \(seed)")
    let pairs = expected.sorted { $0.key < $1.key }.map { "\($0)=\($1)" }
    #expect(log.contents == pairs.joined(separator: " "), "seed \(seed)")
  }
}

extension UndoPlan {
  fileprivate var lines: [String] {
    writes.map {
      "\($0.key.bytes.text)=\($0.restored?.value.text ?? "-") if \($0.present?.index ?? .zero)"
    } + skips.map { "\($0.bytes.text): \($1.rawValue)" }
  }
}
