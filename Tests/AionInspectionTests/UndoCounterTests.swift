import AionInspection
import AionModel
import AionPlane
import Testing

@Suite("An undo subtracts what was added to a counter")
struct UndoCounterTests {
  /// Entry 2 creates the counter with two files, and entry 3 removes one by mistake.
  private func log(then later: CommandBatch...) throws -> KeyLog {
    try KeyLog(
      [
        CommandBatch([.set("f/a", "x"), .set("f/b", "x"), .add(2, to: "n")]),
        CommandBatch([.unset("f/a"), .add(-1, to: "n")]),
      ] + later)
  }

  private let mistake = ChangeSelection(3...3)
  private let newFile = CommandBatch([.set("f/c", "x"), .add(1, to: "n")])

  @Test("Later additions stay, also those after the plan, and a second undo does nothing")
  func laterAdditions() async throws {
    var log = try log(then: newFile)
    let plan = try log.plan(mistake)
    #expect(plan.lines == ["f/a=x if 0", "n+1"])
    #expect(plan.partial == [])
    try await log.carryOut(plan, because: "ticket", after: CommandBatch(.add(10, to: "n")))
    #expect(log.contents == "f/a=x f/b=x f/c=x n=13")
    #expect(try log.plan(mistake).lines == [])
    await #expect(throws: ClusterError.self) { try await log.carryOut(plan) }
  }

  @Test(
    "A counter that was put or deleted since is written since",
    arguments: [.set("n", "7"), .unset("n")] as [Command])
  func replaced(command: Command) throws {
    let plan = try log(then: CommandBatch(command), newFile).plan(mistake)
    #expect(plan.lines == ["f/a=x if 0", "n: written since"])
    #expect(plan.partial == [3])
  }

  @Test("So is one that has expired")
  func expired() throws {
    let log = try KeyLog([
      CommandBatch(.set("n", "1", until: 50)), CommandBatch(.add(1, to: "n")),
      CommandBatch(.expire("n", since: 2)), CommandBatch(.add(1, to: "n")),
    ])
    #expect(try log.plan(mistake).lines == ["n: written since"])
  }

  @Test("A counter that is deleted after the plan is not created again")
  func deletedMeanwhile() async throws {
    var log = try log(then: newFile)
    let plan = try log.plan(mistake)
    await #expect(throws: ClusterError.self) {
      try await log.carryOut(plan, after: CommandBatch(.unset("n")))
    }
  }

  @Test(
    "After the plan, only additions may change a counter",
    arguments: [[.set("n", "0")], [.unset("n"), .add(7, to: "n")]] as [[Command]])
  func resetMeanwhile(commands: [Command]) async throws {
    var log = try log()
    let plan = try log.plan(mistake)
    await #expect(throws: ClusterError.self) {
      try await log.carryOut(plan, after: CommandBatch(commands))
    }
  }

  @Test("It finishes although an addition defeats each attempt")
  func busy() async throws {
    var log = try log()
    try await log.carryOut(log.plan(mistake)) { _ in .add(10, to: "n") }
    #expect(log.contents == "f/a=x f/b=x n=92")
    #expect(try log.plan(mistake).lines == [])
  }

  @Test("It fails loudly if a put has slipped in before a commit without an index")
  func slippedIn() async throws {
    var log = try log()
    let plan = try log.plan(mistake)
    await #expect(throws: UncertainSubtraction.self) {
      try await log.carryOut(plan) { $0 < 9 ? .add(1, to: "n") : .set("n", "0") }
    }
  }

  @Test(
    "It removes the expiry of an addition, unless a later one has a TTL", arguments: [false, true])
  func expiry(isAskedAgain: Bool) async throws {
    var expiry = KeyExpiry.at(Workshop.time(500))
    expiry.isForExistingKey = true
    var log = try KeyLog([
      CommandBatch(.set("n", "1")), CommandBatch(.addToMetadata([0x6E], amount: 5, expiry: expiry)),
      CommandBatch(.addToMetadata([0x6E], amount: 1, expiry: isAskedAgain ? expiry : nil)),
    ])
    try await log.carryOut(log.plan(mistake)) { $0 < 12 ? .add(10, to: "n") : nil }
    #expect(log.contents == (isAskedAgain ? "n=92" : "n=112"))
    #expect((log.state.snapshot.metadata([0x6E])?.expiry != nil) == isAskedAgain)
    #expect(try log.plan(mistake).lines == [])
    #expect(try log.plan(mistake).doubtfulUndo == nil)
    // Only a put removes an expiry, and no addition is taken back under a put.
    let later = try log.plan(ChangeSelection(4...4)).lines
    #expect(later == [isAskedAgain ? "n-1" : "n: written since"])
  }

  @Test("An addition stays if all other keys of its transaction do")
  func spared() throws {
    let plan = try log(then: CommandBatch([.set("f/a", "y"), .add(1, to: "n")])).plan(mistake)
    #expect(plan.lines == ["f/a: written since", "n: transaction skipped"])
    #expect(plan.partial == [])
  }

  @Test("The undo of the addition that has created a counter deletes it, unless others have added")
  func creation() throws {
    #expect(try log().plan(ChangeSelection(2...3)).lines == ["f/b=- if 2", "n=- if 3"])
    #expect(try log(then: newFile).plan(ChangeSelection(2...3)).lines == ["f/b=- if 2", "n-1"])
  }

  @Test("A file that was created and removed stays gone in a later undo of its removal")
  func idleKey() async throws {
    var log = try log(then: newFile)
    try await log.undo(ChangeSelection(2...3))
    #expect(try log.plan(mistake).writes.isEmpty)
  }

  @Test(
    "The bounds of later additions hold, unless a still later one has crossed them",
    arguments: [
      ([.add(2, to: "n", atMost: 3)], "n: out of bounds"), ([.add(1, to: "n", atMost: 3)], "n+1"),
      ([.add(2, to: "n", atMost: 3), .add(5, to: "n", atMost: 100)], "n+1"),
      ([.add(2, to: "n", atMost: 3), .add(0, to: "n")], "n: out of bounds"),
    ] as [([Command], String)])
  func bounds(later: [Command], line: String) throws {
    var log = try log()
    try log.add(later.map(CommandBatch.init))
    #expect(try log.plan(mistake).lines.last == line)
  }

  @Test("A bound also holds against additions after the plan")
  func boundMeanwhile() async throws {
    var log = try log(then: CommandBatch(.add(1, to: "n", atMost: 3)))
    let plan = try log.plan(mistake)
    await #expect(throws: ClusterError.self) {
      try await log.carryOut(plan, after: CommandBatch(.add(1, to: "n")))
    }
  }

  @Test("An addition without other keys is subtracted once, while others go on adding")
  func alone() async throws {
    var log = try KeyLog([5, 100, 1].map { CommandBatch(.add($0, to: "n")) })
    let plan = try log.plan(mistake)
    let sameUndo = CommandBatch(.add(-100, to: "n"), by: "ben", because: "undo of entries 2 to 3")
    for other in [sameUndo, CommandBatch(.set("n", "106"))] {
      await #expect(throws: ClusterError.self) { try await log.carryOut(plan, after: other) }
    }
    try await log.carryOut(plan, after: CommandBatch(.add(1, to: "n")))
    #expect(log.contents == "n=7")
    #expect(try log.plan(mistake).lines == [])
    #expect(try log.plan(ChangeSelection(3...6, by: nil)).lines == ["n-2"])
    try await log.undo(ChangeSelection(6...6))
    #expect(try log.plan(mistake).lines == ["n-100"])
  }
}
