import AionServer
import Foundation
import Synchronization
import Testing

@Suite("Sequences", .serialized, .timeLimit(.minutes(5)))
struct SequenceTests {
  private let ids = NumberSequence("id")

  @Test(
    "Tasks of two clients get distinct, small numbers for few entries",
    arguments: PlaneKind.allCases)
  func distinct(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let before = try await tested.state.applied
      let drawn = try await withThrowingTaskGroup(of: [Int].self) { group in
        for plane in [tested.plane, tested.plane, tested.other, tested.other] {
          group.addTask {
            var own: [Int] = []
            for _ in 0..<250 { own.append(try await plane.atomically { try await $0.next(ids) }) }
            return own
          }
        }
        return try await group.reduce([], +)
      }
      #expect(Set(drawn).count == 1_000)
      #expect(drawn.min() == 1)
      #expect(try #require(drawn.max()) < 10_000)
      #expect(try await tested.state.applied.rawValue - before.rawValue < 25)
    }
  }

  @Test(
    "A closure that runs again gets another number, and a draw is no conflict",
    arguments: PlaneKind.allCases)
  func repeated(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      var drawn: Set<Int> = []
      func draw(_ edit: AtomicEdit) async throws {
        let number = try await edit.next(ids)
        drawn.insert(number)
        try edit.put(await edit.number("a") + number, at: "b", in: numbers)
      }
      let besideDraw = try await tested.race(draw) { _ = try await tested.other.next(ids) }
      let besidePut = try await tested.race(draw) { try await tested.fill(["a": 1]) }
      #expect((besideDraw, besidePut) == (1, 2))
      #expect(drawn.count == 3)
    }
  }

  @Test("A first number raises a sequence, and never lowers it")
  func first() async throws {
    let plane = InMemoryControlPlane()
    #expect(try await plane.next(NumberSequence("id", startingAt: 2)) == 2)
    #expect(try await plane.next(NumberSequence("id", startingAt: 1_000)) == 1_000)
    #expect(try await plane.next(ids) == 1_001)
    await expectRefusal(Refusals.sequenceTooFar) {
      _ = try await plane.next(NumberSequence("id", startingAt: .max - 5))
    }
  }

  @Test("No number comes again after a crash")
  func crash() async throws {
    let drawn = Mutex(Set<Int>())
    try await CrashTest(faults: .all).run { plane in
      drawn.withLock { $0 = [] }
      for _ in 0..<40 {
        let number = try await plane.next(ids)
        drawn.withLock { _ = $0.insert(number) }
      }
    } check: { plane, _ in
      let next = try await plane.next(ids)
      try #require(next > drawn.withLock { $0.max() ?? 0 })
    }
  }

  @Test("After a restore it goes on above all earlier numbers, also if the backup lacks it")
  func restore() async throws {
    try await withScratchFolder { folder in
      let late = NumberSequence("late", startingAt: 1 << 41)
      let highest = try await withDurableControlPlane(at: folder + "/a") { plane in
        _ = try await plane.next(ids)
        _ = try await plane.backup(to: folder + "/backup")
        return try await plane.next(late)
      }
      _ = try await DurableControlPlane.restore(folder + "/backup", into: folder + "/b")
      try await withDurableControlPlane(at: folder + "/b") { plane in
        let start = Int(plane.snapshot().applied.rawValue)
        let (known, unknown) = try await (plane.next(ids), plane.next(NumberSequence("late")))
        #expect(known >= start)
        #expect(unknown > highest)
      }
    }
  }
}
