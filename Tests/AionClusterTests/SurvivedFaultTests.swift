import AionCluster
import Testing

@Suite("Crash tests with the faults of a group")
struct SurvivedFaultTests {
  private struct Wrong: Error {}

  private let numbers = Keyspace<Int>("n/")

  /// Charges 10, and tries again after an unknown outcome.
  private func charge(_ test: CrashTest, hasReceipt: Bool) async throws -> Int {
    try await test.run { plane in
      try await plane.put(0, at: "charged", in: numbers)
      while true {
        do {
          return try await plane.atomically { edit in
            if hasReceipt, try await edit.get("receipt", from: numbers) != nil { return }
            try edit.put(
              await (edit.get("charged", from: numbers) ?? 0) + 10, at: "charged", in: numbers)
            try edit.put(1, at: "receipt", in: numbers)
          }
        } catch ClusterError.outcomeUnknown {
          continue
        }
      }
    } check: { plane, point in
      let charged = try await plane.get("charged", from: numbers) ?? 0
      guard charged == 10 || (charged == 0 && !point.hasProgramReturned) else { throw Wrong() }
    }
  }

  @Test("It finds a blind retry that charges twice, names the write, and repeats the failure")
  func blindRetry() async throws {
    let cuts = try await charge(CrashTest(), hasReceipt: false)
    let failure = try await #require(throws: CrashTestFailure.self) {
      try await charge(CrashTest(faults: .unknownOutcomes), hasReceipt: false)
    }
    #expect(failure.cause is Wrong)
    #expect(failure.description.contains("write 2 threw outcomeUnknown, and was applied: put"))
    #expect(failure.description.contains("n/charged"))
    let again = await #expect(throws: CrashTestFailure.self) {
      try await charge(CrashTest(only: failure.point.number), hasReceipt: false)
    }
    #expect(again?.description == failure.description)
    // Each kind hits both writes, the one closure or no hold, and has a last run without a hit.
    #expect(try await charge(CrashTest(faults: .all), hasReceipt: true) == cuts + 3 + 3 + 2 + 1)
  }

  @Test("It finds a program that takes an unknown outcome for a success")
  func assumed() async throws {
    let failure = try await #require(throws: CrashTestFailure.self) {
      try await CrashTest(faults: .unknownOutcomes).run { plane in
        do { try await plane.put(1, at: "a", in: numbers) } catch ClusterError.outcomeUnknown {}
      } check: { plane, point in
        if point.hasProgramReturned, try await plane.get("a", from: numbers) == nil {
          throw Wrong()
        }
      }
    }
    #expect(failure.description.contains("write 1 threw outcomeUnknown, and was not applied"))
  }

  private func welcome(_ test: CrashTest, mailsInClosure: Bool) async throws {
    var mails = 0
    try await test.run { plane in
      mails = 0
      for name in ["anna", "ben"] {
        try await plane.atomically { edit in
          try edit.put(1, at: name, in: numbers)
          if mailsInClosure, name == "ben" { mails += 1 }
        }
      }
      if !mailsInClosure { mails += 1 }
    } check: { _, _ in
      guard mails <= 1 else { throw Wrong() }
    }
  }

  @Test("It finds a closure with a side effect, names the transaction, and repeats the failure")
  func sideEffect() async throws {
    try await welcome(CrashTest(), mailsInClosure: true)
    let failure = try await #require(throws: CrashTestFailure.self) {
      try await welcome(CrashTest(faults: .repeatedClosures), mailsInClosure: true)
    }
    #expect(failure.description.contains("the closure of transaction 2 ran twice"))
    #expect(failure.description.contains("n/ben"))
    let again = await #expect(throws: CrashTestFailure.self) {
      try await welcome(CrashTest(only: failure.point.number), mailsInClosure: true)
    }
    #expect(again?.description == failure.description)
    try await welcome(CrashTest(faults: .all), mailsInClosure: false)
  }

  @Test("A program that fails because a closure runs again has failed the test")
  func nested() async throws {
    let failure = try await #require(throws: CrashTestFailure.self) {
      try await CrashTest(faults: .repeatedClosures).run { plane in
        try await plane.atomically { _ in
          try await plane.outsideTransaction {
            try await plane.putMetadata([1], value: [], expecting: .zero)
          }
        }
      } check: { _, _ in
      }
    }
    #expect(Refusals.changedSince ~= failure.cause)
  }

  @Test("The recovery runs between a program that an unknown outcome has ended and the check")
  func recovery() async throws {
    var recovered = 0
    try await CrashTest(faults: .unknownOutcomes, only: 1_000_002).run { plane in
      for key in ["a", "b"] { try await plane.put(1, at: key, in: numbers) }
    } recover: { plane in
      recovered += 1
      try await plane.put(1, at: "b", in: numbers)
    } check: { plane, point in
      try #require(!point.hasProgramReturned)
      try #require(plane.snapshot().list(numbers).count == 2)
    }
    #expect(recovered == 1)
  }

  @Test("A write that blocks its thread gets the fault, too", arguments: [1_000_001, 2_000_001])
  func blocking(number: Int) async throws {
    try await CrashTest(only: number).run { plane in
      let batch = CommandBatch(.upsertRole(ClusterRoleDescriptor(name: "a")))
      let outcomes = try await onThreads(1) { _ in [plane.outcomeBlocking(of: batch)] }
      #expect(outcomes.flatMap(\.self) == [.failure(.outcomeUnknown)])
    } check: { plane, _ in
      try #require(plane.snapshot().roles().count == number / 1_000_000 - 1)
    }
  }
}
