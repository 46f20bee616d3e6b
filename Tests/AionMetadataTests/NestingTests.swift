import AionServer
import Testing

@Suite("A transaction inside the closure of another", .serialized, .timeLimit(.minutes(5)))
struct NestingTests {
  private func addSeat(on plane: any CommandProposer) async throws {
    try await plane.atomically { try await $0.add(1, to: "seats") }
  }

  @Test(
    "It commits once if that makes the outer closure run again, and the error says what it wrote",
    arguments: PlaneKind.allCases, [false, true])
  func repeated(on kind: PlaneKind, isWrapped: Bool) async throws {
    try await kind.run { tested in
      var runs = 0
      let error = try await #require(throws: ClusterError.self) {
        try await tested.plane.atomically { edit in
          runs += 1
          try edit.put(await edit.number("seats"), at: "seen", in: numbers)
          try await addSeat(on: isWrapped ? RecordingPlane(tested.plane) : tested.plane)
        }
      }
      let index = try #require(try await tested.state.metadata(Array("n/seats".utf8))?.index)
      #expect(Refusals.nestedTransaction ~= error)
      for words in ["committed at index \(index)", "n/seats", "Pass the edit"] {
        #expect(error.message.contains(words))
      }
      #expect(runs == 2)
      #expect(try await tested.stored == "seats=1")
    }
  }

  @Test("Any number commit while the outer closure runs once", arguments: PlaneKind.allCases)
  func once(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.plane.atomically { edit in
        try await edit.add(1, to: "a")
        for _ in 0..<3 { try await addSeat(on: tested.plane) }
      }
      #expect(try await tested.stored == "a=1 seats=3")
    }
  }

  @Test(
    "A closure that runs again may still read, write plainly, and use another control plane",
    arguments: PlaneKind.allCases)
  func allowed(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let (plane, elsewhere) = (tested.plane, InMemoryControlPlane())
      var runs = 0
      try await tested.race { edit in
        runs += 1
        try await edit.add(1, to: "a")
        if runs == 1 { try await addSeat(on: plane) }
        _ = try await plane.atomically { try await $0.number("seats") }
        try await plane.put(runs, at: "runs", in: numbers)
        try await addSeat(on: elsewhere)
      } against: {
        try await tested.fill(["a": 10])
      }
      #expect(try await tested.stored == "a=11 runs=2 seats=1")
      #expect(try await elsewhere.get("seats", from: numbers) == 2)
    }
  }

  @Test("The first inner commit may come in a later run, or in a task that outlives the closure")
  func later() async throws {
    try await PlaneKind.memory.run { tested in
      let (gate, opener) = AsyncStream<Void>.makeStream()
      var runs = 0
      var task: Task<Void, any Error>?
      try await tested.plane.atomically { edit in
        runs += 1
        try await edit.add(1, to: "a")
        if runs == 2 { try await addSeat(on: tested.plane) }
        if runs < 3 { try await tested.fill(["a": runs]) }
        guard runs == 3 else { return }
        task = Task {
          for await _ in gate {}
          try await addSeat(on: tested.plane)
        }
      }
      opener.finish()
      try await task?.value
      #expect(try await tested.stored == "a=3 seats=2")
    }
  }

  @Test("A transaction that gives up names the commit inside it")
  func givingUp() async throws {
    let plane = InMemoryControlPlane()
    let error = try await #require(throws: ClusterError.self) {
      try await plane.atomically(attempts: 1) { edit in
        try await edit.add(1, to: "seats")
        try await addSeat(on: plane)
      }
    }
    #expect(Refusals.tooManyConflicts ~= error)
    #expect(error.message.contains("inside its closure has committed"))
  }
}
