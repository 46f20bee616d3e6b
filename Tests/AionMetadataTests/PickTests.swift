import AionServer
import Testing

@Suite("Picking from a queue", .serialized, .timeLimit(.minutes(5)))
struct PickTests {
  private func take(in edit: AtomicEdit) async throws -> String? {
    guard let job = try await edit.pick(from: numbers) else { return nil }
    try edit.delete(job.key, from: numbers)
    return job.key
  }

  @Test(
    "It takes the first entry within its bounds, also an own one", arguments: PlaneKind.allCases)
  func first(kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.fill(["b": 2, "c": 3, "d": 4])
      try await tested.plane.atomically { edit in
        #expect(try await edit.pick(from: numbers, after: "b", before: "d")?.value == 3)
        #expect(try await edit.pick(from: numbers, before: "b") == nil)
        try edit.put(1, at: "a", in: numbers)
        #expect(try await [take(in: edit), take(in: edit)] == ["a", "b"])
        try edit.deleteAll(from: numbers, before: "d")
        #expect(try await [take(in: edit), take(in: edit)] == ["d", nil])
      }
      #expect(try await tested.stored == "")
    }
  }

  @Test(
    "The commit checks only the picked key, or that there is none", arguments: PlaneKind.allCases)
  func conflicts(kind: PlaneKind) async throws {
    try await kind.run { tested in
      func attempts(beside rival: KeyValuePairs<String, Int>) async throws -> Int {
        try await tested.race { edit in
          try edit.put(await take(in: edit), at: "taken", in: Keyspace<String?>("t/"))
        } against: {
          try await tested.fill(rival)
        }
      }
      try await tested.fill(["b": 2])
      #expect(try await attempts(beside: ["a": 1]) == 1)
      #expect(try await attempts(beside: ["a": 5]) == 2)
      #expect(try await attempts(beside: ["z": 1]) == 2)
      #expect(try await tested.stored == "")
    }
  }

  @Test("It passes over the pick of another transaction, unless no other entry is left")
  func skipping() async throws {
    let plane = InMemoryControlPlane()
    for key in ["a", "b"] { try await plane.put(0, at: key, in: numbers) }
    func picks(_ depth: Int) async throws -> [String?] {
      guard depth > 0 else { return [] }
      return try await plane.atomically { edit in
        let own = try await edit.pick(from: numbers)?.key
        return try await [own] + plane.outsideTransaction { try await picks(depth - 1) }
      }
    }
    let nested = try await picks(3)
    #expect(nested.prefix(2) == ["a", "b"])
    #expect(nested[2] != nil)
    #expect(try await picks(1) == ["a"])
  }

  @Test("The workers of two handles take each job once", arguments: PlaneKind.allCases)
  func workers(kind: PlaneKind) async throws {
    try await kind.run { tested in
      let keys = (100..<160).map { "\($0)" }
      try await tested.plane.atomically { for key in keys { try $0.put(0, at: key, in: numbers) } }
      let taken = try await withThrowingTaskGroup { workers in
        for worker in 0..<8 {
          workers.addTask {
            let plane: any CommandProposer = worker < 4 ? tested.plane : tested.other
            var own: [String] = []
            while let key = try await plane.atomically({ try await take(in: $0) }) {
              own.append(key)
            }
            return own
          }
        }
        return try await workers.reduce([], +)
      }
      #expect(taken.sorted() == keys)
    }
  }
}
