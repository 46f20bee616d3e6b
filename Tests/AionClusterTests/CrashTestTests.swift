import AionCluster
import Testing

@Suite("Crash tests for an embedder's program")
struct CrashTestTests {
  private struct HalfDone: Error {}

  private let commands = ["a", "b"].map { Command.upsertRole(ClusterRoleDescriptor(name: $0)) }

  private func run(_ test: CrashTest, _ batches: [CommandBatch]) async throws -> Int {
    try await test.run { plane in
      for batch in batches { try await plane.propose(batch) }
    } check: { plane, crash in
      let count = plane.snapshot().roles().count
      guard count == 2 || (count == 0 && !crash.hasProgramReturned) else { throw HalfDone() }
    }
  }

  @Test("It catches two batches where one is needed, and the failure can be repeated")
  func twoBatches() async throws {
    let batches = commands.map { CommandBatch($0) }
    let first = try await #require(throws: CrashTestFailure.self) {
      try await run(CrashTest(), batches)
    }
    #expect(first.cause is HalfDone)
    #expect(first.description.contains("at a sync of the log"))
    let again = try await #require(throws: CrashTestFailure.self) {
      try await run(CrashTest(only: first.point.number), batches)
    }
    #expect(again.description == first.description)
  }

  @Test("A failure names the last entry, also one that was never acknowledged")
  func lastEntry() async throws {
    let failure = try await #require(throws: CrashTestFailure.self) {
      try await run(CrashTest(), commands.map { CommandBatch($0) })
    }
    // The first two entries are those of the opening and of the feature level.
    #expect(failure.point.acknowledged == 2)
    #expect(failure.description.contains("The last entry was 3: \(commands[0]). Repeat it"))
  }

  @Test("An entry that the disk has lost is not the last one, nor is a write of the check")
  func lostEntry() async throws {
    let failure = try await #require(throws: CrashTestFailure.self) {
      try await CrashTest().run { plane in
        for command in commands { try await plane.propose(CommandBatch(command)) }
      } check: { plane, point in
        try await plane.putMetadata([1], value: [])
        if point.acknowledged == 3 { throw HalfDone() }
      }
    }
    #expect(failure.description.contains("the disk kept no unsynced write"))
    #expect(failure.description.contains("The last entry was 3: \(commands[0]). Repeat it"))
  }

  @Test("One batch passes in four runs: without a fault, and then lost, kept, and acknowledged")
  func oneBatch() async throws {
    let batch = CommandBatch([.raiseFeatureLevel(to: .newest)] + commands)
    #expect(try await run(CrashTest(), [batch]) == 4)
  }

  @Test("A check that fails without a fault does not blame the power", arguments: [nil, 0])
  func withoutFault(only: Int?) async throws {
    let failure = try await #require(throws: CrashTestFailure.self) {
      try await run(CrashTest(only: only), [CommandBatch(commands[0])])
    }
    #expect(failure.cause is HalfDone)
    #expect(failure.point.number == 0)
    #expect(failure.point.hasProgramReturned)
    #expect(failure.description.hasPrefix("the check failed without any fault"))
    #expect(!failure.description.contains("power"))
  }

  @Test("The run without a fault has the recovery before its check")
  func recoveryWithoutFault() async throws {
    var steps: [String] = []
    let runs = try await CrashTest(only: 0).run { _ in
      steps.append("program")
    } recover: { _ in
      steps.append("recovery")
    } check: { _, _ in
      steps.append("check")
    }
    #expect(runs == 1)
    #expect(steps == ["program", "recovery", "check"])
  }

  @Test("The runs that it skips show a program nothing else")
  func skipped() async throws {
    var seen: [Bool: Set<String>] = [:]
    for isExhaustive in [false, true] {
      var test = CrashTest(configuration: .init(segmentSize: ByteCount(300)))
      test.isExhaustive = isExhaustive
      var steps = 0
      try await test.run { plane in
        for command in commands {
          try await plane.propose(CommandBatch(command))
          steps += 1
          try await plane.compact()
          steps += 1
        }
      } check: { plane, _ in
        seen[isExhaustive, default: []].insert("\(steps): \(plane.snapshot().roles().count)")
        steps = 0
      }
    }
    #expect(seen[false] == seen[true])
  }

  @Test("It catches two batches that are written at the same time", arguments: [false, true])
  func concurrent(isOnExecutor: Bool) async throws {
    await #expect(throws: CrashTestFailure.self) {
      try await CrashTest().run { [commands] plane in
        try await withTaskExecutorPreference(isOnExecutor ? plane.executor : nil) {
          async let first = plane.propose(CommandBatch(commands[0]))
          async let second = plane.propose(CommandBatch(commands[1]))
          _ = try await (first, second)
        }
      } check: { plane, _ in
        if plane.snapshot().roles().count == 1 { throw HalfDone() }
      }
    }
  }

  @Test("It catches a recovery that removes its note before the work is done")
  func recovery() async throws {
    let note = Command.upsertRole(ClusterRoleDescriptor(name: "note"))
    func run(recoveringBy steps: [Command], only: Int? = nil) async throws {
      try await CrashTest(only: only).run { plane in
        try await plane.propose(CommandBatch([note, commands[0]]))
      } recover: { plane in
        guard plane.snapshot().role(named: "note") != nil else { return }
        for step in steps { try await plane.propose(CommandBatch(step)) }
      } check: { plane, _ in
        let names = plane.snapshot().roles().map(\.name)
        guard names.isEmpty || names == ["a", "b"] else { throw HalfDone() }
      }
    }
    let steps = [commands[1], .dropRole(name: "note")]
    try await run(recoveringBy: steps)
    let failure = try await #require(throws: CrashTestFailure.self) {
      try await run(recoveringBy: steps.reversed())
    }
    #expect(failure.description.contains("In the recovery, the power failed"))
    let again = await #expect(throws: CrashTestFailure.self) {
      try await run(recoveringBy: steps.reversed(), only: failure.point.number)
    }
    #expect(again?.description == failure.description)
  }

  @Test("The prepared state outlasts crashes in rotations, compactions and the close")
  func prepared() async throws {
    var test = CrashTest(configuration: .init(segmentSize: ByteCount(300)))
    test.isExhaustive = true
    try await test.run(preparing: {
      try await $0.propose(CommandBatch(commands))
    }) { plane in
      for key in 0..<3 as Range<UInt8> {
        try await plane.putMetadata([key], value: [])
        try await plane.compact()
      }
    } check: { plane, _ in
      try #require(plane.snapshot().roles().count == 2)
    }
  }

  @Test("An error of the program that no crash has caused is thrown as it is")
  func ownError() async {
    await #expect(throws: HalfDone.self) {
      try await CrashTest().run { _ in
        throw HalfDone()
      } check: { _, _ in
      }
    }
  }
}
