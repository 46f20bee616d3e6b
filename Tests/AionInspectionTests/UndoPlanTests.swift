import AionInspection
import AionLog
import AionModel
import AionPlane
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
      of: KeyLog.range(under: ""), in: try log.shop.data(), ChangeSelection(3...3), now: .epoch)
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

  @Test("Renewed keys and overdue keys are left alone; a deadline comes back")
  func expiries() async throws {
    func put(_ key: String, _ expiry: KeyExpiry) -> Command {
      .put(Array(key.utf8), value: [0x31], in: .cluster, expecting: nil, expiry)
    }
    var log = try KeyLog([
      CommandBatch([
        put("k/late", .at(Workshop.time(101))), put("k/over", .at(Workshop.time(100))),
        put("k/scope", .unlessRenewed(within: .seconds(5))),
      ]), CommandBatch(.unset(under: "k/")),
    ])
    let plan = try log.plan(ChangeSelection(3...3))
    #expect(plan.lines == ["k/late=1 if 0", "k/over: overdue", "k/scope: held"])
    try await log.carryOut(plan)
    #expect(log.state.snapshot.metadata(Array("k/late".utf8))?.expiry == .at(Workshop.time(101)))
  }

  @Test("A value that only resembles a lock comes back")
  func resemblance() throws {
    let value = #"{"name":"","token":"1","ttlMillis":100}"#
    let log = try KeyLog([CommandBatch(.set("a", value)), CommandBatch(.unset("a"))])
    #expect(try log.plan(ChangeSelection(3...3)).lines == ["a=\(value) if 0"])
  }

  @Test("An expiry belongs to the write that has set it")
  func wrongTTL() async throws {
    var log = try KeyLog([
      Self.filled, CommandBatch([.set("a", "2", until: 50), .set("b", "2", until: 50)]),
      CommandBatch(.putExpiring([0x62], value: [0x33], expiry: nil)),
      CommandBatch([.expire("a", since: 3), .expire("b", since: 3)]),
    ])
    #expect(try log.plan(ChangeSelection(3...3)).lines == ["a=1 if 0", "b: written since"])
    #expect(try log.plan(ChangeSelection(4...4)).lines == ["b: written since"])
    try await log.undo(ChangeSelection(3...4))
    #expect(log.contents == "a=1 b=1 c=1")
    #expect(try log.plan(ChangeSelection(3...4)).lines == [])
  }

  @Test("So does an expiry that comes between the end of the log and the plan")
  func lateExpiry() throws {
    let log = try KeyLog([Self.filled, CommandBatch(.set("a", "2", until: 50))])
    let now = Workshop.time(60)
    let changes = try SelectedChanges(
      of: KeyLog.range(under: ""), in: try log.shop.data(), ChangeSelection(3...3), now: now)
    #expect(UndoPlan(of: changes, present: [:], now: now).lines == ["a=1 if 0"])
  }

  @Test("Keys that have expired before their deadlines come back")
  func wrongClock() throws {
    let log = try KeyLog([
      CommandBatch([.set("a", "1", until: 50), .set("b", "1", until: 500)]),
      CommandBatch([.expire("a", since: 2), .expire("b", since: 2)]),
    ])
    var selection = ChangeSelection(3...3)
    #expect(try log.plan(selection).lines == ["b=1 if 0"])
    selection.change = .expired
    #expect(try log.plan(selection).lines == ["b=1 if 0", "a: overdue"])
    #expect(try log.plan(selection).partial == [])
  }

  @Test("A key that has its old value again was still written since")
  func oldValueAgain() throws {
    let log = try KeyLog([
      CommandBatch([.set("anna", "100"), .set("ben", "100"), .set("cleo", "100")]),
      CommandBatch([.set("anna", "90"), .set("ben", "110")]),
      CommandBatch([.set("ben", "100"), .set("cleo", "110")]),
    ])
    let plan = try log.plan(ChangeSelection(3...3))
    #expect(plan.lines == ["anna=100 if 3", "ben: written since"])
    #expect(plan.partial == [3])
  }

  @Test("Undos cancel with what they have taken back", arguments: [nil, "ticket: 7"])
  func inTurn(reason: String?) async throws {
    var log = try KeyLog([
      Self.filled, CommandBatch([.set("a", "2"), .set("b", "2")]),
      CommandBatch([.set("b", "3"), .set("c", "3")]),
    ])
    try await log.undo(ChangeSelection(4...4), because: reason)
    #expect(try log.plan(ChangeSelection(4...4)).lines == [])
    try await log.undo(ChangeSelection(3...3), because: reason)
    #expect(log.contents == "a=1 b=1 c=1")
    #expect(try log.plan(ChangeSelection(3...6)).lines == [])
    #expect(try log.plan(ChangeSelection(5...5)).partial == [5])
    try await log.undo(ChangeSelection(6...6))
    #expect(log.contents == "a=2 b=2 c=1")
    #expect(try log.plan(ChangeSelection(3...3)).lines == ["a=1 if 7", "b=1 if 7"])
  }

  @Test("An undo that reaches back before the selection is named, and nothing is written")
  func reachingBack() async throws {
    var log = try KeyLog([
      CommandBatch([.set("a", "100"), .set("b", "100"), .set("c", "100")]),
      CommandBatch([.set("b", "90"), .set("a", "110")]),
      CommandBatch([.set("c", "90"), .set("b", "100")]),
    ])
    try await log.undo(ChangeSelection(3...4))
    let plan = try log.plan(ChangeSelection(4...5))
    #expect(plan.lines == [])
    #expect(plan.doubtfulUndo?.index == 5)
    #expect(plan.doubtfulUndo?.earlierStart == 3)
    try await log.undo(ChangeSelection(5...5))
    #expect(log.contents == "a=110 b=100 c=90")
  }

  @Test("An undo that one of its keys disproves counts for none of them")
  func disproved() throws {
    let log = try KeyLog([
      Self.filled, CommandBatch([.set("a", "2"), .set("b", "2")]),
      CommandBatch([.set("b", "3"), .set("c", "3")]),
      CommandBatch(.set("b", "2"), .set("c", "4"), by: "app", because: "undo of entry 4"),
    ])
    #expect(try log.plan(ChangeSelection(3...4)).doubtfulUndo?.index == 5)
    #expect(try log.plan(ChangeSelection(3...4)).lines == [])
  }

  @Test("An undo of one author claims no entry of another between his own")
  func otherAuthor() async throws {
    var log = try KeyLog([
      Self.filled, CommandBatch(.set("a", "2"), by: "bug"), CommandBatch(.set("b", "2"), by: "app"),
      CommandBatch(.set("b", "3"), by: "bug"),
    ])
    try await log.undo(ChangeSelection(by: "bug"))
    #expect(try log.plan(ChangeSelection(by: "app")).lines == ["b=1 if 6"])
  }

  @Test("A key that was made permanent gets its old deadline, also one that has passed")
  func lostExpiry() async throws {
    var log = try KeyLog([CommandBatch(.set("a", "1", until: 50)), CommandBatch(.set("a", "2"))])
    try await log.undo(ChangeSelection(3...3))
    #expect(log.state.snapshot.metadata([0x61])?.expiry?.deadline ?? .epoch <= Workshop.time(50))
    #expect(log.contents != "a=2")
    #expect(try log.plan(ChangeSelection(3...3)).lines == [])
  }

  @Test("A transaction that has changed the catalog is named with its command")
  func catalog() throws {
    let role = Command.upsertRole(ClusterRoleDescriptor(name: "anna"))
    let plan = try KeyLog([CommandBatch([.set("a", "1"), role])]).plan(ChangeSelection(2...2))
    #expect(plan.catalogChanges.map(\.command) == [role])
  }

  @Test("A write that only claims to be an undo is newer work")
  func forged() throws {
    let log = try KeyLog([
      Self.filled, CommandBatch(.set("a", "2")), CommandBatch(.set("a", "3")),
      CommandBatch(.set("a", "4"), by: "app", because: "undo of entry 4"),
    ])
    #expect(try log.plan(ChangeSelection(3...3)).lines == ["a: written since"])
  }

  @Test("A large undo keeps each transaction in one batch, and its reason within the limit")
  func manyEntries() async throws {
    var batches = [CommandBatch(.set("n", "0"))]
    for number in 0..<6_000 {
      batches.append(CommandBatch(.set("f/\(number)", "1"), .add(1, to: "n"), by: "bug"))
      batches.append(CommandBatch(.add(1, to: "n"), by: "app"))
    }
    var log = try KeyLog(batches, limits: LogLimits())
    let plan = try log.plan(ChangeSelection(by: "bug"))
    #expect(plan.batchCount == 2)
    try await log.carryOut(plan)
    #expect(log.contents == "n=6000")
    #expect(try log.plan(ChangeSelection(by: "bug")).lines == [])
    var bursts = ChangeBursts()
    for step in try log.steps(under: "f/", ChangeSelection(12_003...12_003)) { bursts.add(step) }
    #expect(bursts.bursts.first?.words.contains("undo of some entries from") == true)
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
      var command = Command.unset(write.key.bytes.text)
      if case .put(let value, _) = write.step { command = .set(write.key.bytes.text, value.text) }
      try log.add([CommandBatch(command)])
    }
    #expect(try log.plan(ChangeSelection(by: "rm")).writes.isEmpty, "seed \(seed)")
    let pairs = expected.sorted { $0.key < $1.key }.map { "\($0)=\($1)" }
    #expect(log.contents == pairs.joined(separator: " "), "seed \(seed)")
  }
}
