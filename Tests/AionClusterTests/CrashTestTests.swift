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

  @Test("One batch passes, and adds three crash points for its write and three for its sync")
  func oneBatch() async throws {
    let idle = try await CrashTest().run { _ in
    } check: { _, _ in
    }
    #expect(try await run(CrashTest(), [CommandBatch(commands)]) == idle + 6)
  }

  @Test("The prepared state outlasts crashes in rotations, compactions and the close")
  func prepared() async throws {
    try await CrashTest(configuration: .init(segmentSize: ByteCount(300))).run(preparing: {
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
