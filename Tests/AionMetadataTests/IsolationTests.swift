import AionServer
import Testing

@Suite("Transactions are strictly serializable", .serialized, .timeLimit(.minutes(5)))
struct IsolationTests {
  @Test("No update is lost", arguments: PlaneKind.allCases)
  func lostUpdate(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.fill(["a": 1])
      try await tested.race {
        try await $0.add(1, to: "a")
      } against: {
        try await tested.fill(["a": 10])
      }
      #expect(try await tested.stored == "a=11")
    }
  }

  @Test(
    "There is no write skew: a key that was only read is checked", arguments: PlaneKind.allCases)
  func writeSkew(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.fill(["a": 1, "b": 1])
      try await tested.race { edit in
        if try await edit.number("b") == 1 { try edit.put(0, at: "a", in: numbers) }
      } against: {
        try await tested.fill(["b": 0])
      }
      #expect(try await tested.stored == "a=1 b=0")
    }
  }

  @Test("An absent key is checked", arguments: PlaneKind.allCases)
  func absentKey(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.race { edit in
        if try await edit.get("a", from: numbers) == nil { try edit.put(1, at: "b", in: numbers) }
      } against: {
        try await tested.fill(["a": 1])
      }
      #expect(try await tested.stored == "a=1")
    }
  }

  @Test(
    "There are no phantoms: a listing notices each addition, deletion and change",
    arguments: PlaneKind.allCases)
  func phantoms(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.fill(["a": 1, "b": 2])
      let sums = Keyspace<Int>("sum")
      for (key, value, sum) in [("c", 4, 7), ("a", nil, 6), ("b", 8, 12)] as [(String, Int?, Int)] {
        try await tested.race { edit in
          try edit.put(await edit.list(numbers).reduce(0) { $0 + $1.value }, at: "", in: sums)
        } against: {
          if let value {
            try await tested.fill([key: value])
          } else {
            try await tested.other.delete(key, from: numbers)
          }
        }
        #expect(
          try await tested.state.get("", from: sums) == sum, "after the rival's write to \(key)")
      }
    }
  }

  @Test("An empty listing notices the drop of its database", arguments: PlaneKind.allCases)
  func droppedDatabase(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let id = try await tested.plane.atomically { try await $0.createDatabase(.init("shop")).id }
      await #expect(throws: ClusterError.unknownDatabase(.id(id))) {
        try await tested.race { edit in
          try edit.put(await edit.list(Keyspace<Int>("n/", in: id)).count, at: "a", in: numbers)
        } against: {
          try await tested.other.dropKeeping(.database(id))
        }
      }
      #expect(try await tested.stored == "")
    }
  }

  @Test(
    "No attempt sees two states, not even one that catches the conflict",
    arguments: PlaneKind.allCases)
  func oneState(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.fill(["a": 5, "b": 5])
      var attempts = 0
      let sum = try await tested.plane.atomically { edit -> Int? in
        attempts += 1
        let first = try await edit.number("a")
        if attempts == 1 { try await tested.fill(["a": 0, "b": 10]) }
        return try? await first + edit.number("b")
      }
      #expect(sum == 10)
    }
  }

  @Test(
    "A transaction sees every write that was acknowledged before", arguments: PlaneKind.allCases)
  func realTime(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      for value in 1...30 {
        try await tested.fill(["a": value])
        #expect(try await tested.plane.atomically { try await $0.number("a") } == value)
      }
    }
  }

  @Test("Writes to other keys, and to the catalog, are no conflict", arguments: PlaneKind.allCases)
  func unrelated(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let attempts = try await tested.race {
        try await $0.add(1, to: "a")
      } against: {
        try await tested.fill(["ab": 1])
        _ = try await tested.other.propose(.bootstrapDefault(owner: "anna"))
      }
      #expect(attempts == 1)
    }
  }

  @Test(
    "32 tasks increment one key, with few log entries beyond one each",
    arguments: PlaneKind.allCases)
  func hotKey(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let before = try await tested.state.applied
      try await withThrowingDiscardingTaskGroup { tasks in
        for _ in 0..<32 {
          tasks.addTask {
            for _ in 0..<3 { try await tested.plane.atomically { try await $0.add(1, to: "a") } }
          }
        }
      }
      #expect(try await tested.stored == "a=96")
      #expect(try await tested.state.applied.rawValue - before.rawValue <= 115)
    }
  }

  @Test(
    "A transaction that lists is not starved by those that write single keys",
    arguments: PlaneKind.allCases)
  func starvation(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await withThrowingTaskGroup(of: Void.self) { tasks in
        for key in ["a", "b", "c", "d"] {
          tasks.addTask {
            while true {
              try await tested.plane.atomically { try await $0.add(1, to: key) }
              await Task.yield()
            }
          }
        }
        defer { tasks.cancelAll() }
        for _ in 0..<10 {
          try await tested.plane.atomically(attempts: 12) { edit in
            _ = try await edit.list(numbers)
            try await edit.add(1, to: "lists")
          }
        }
      }
      #expect(try await tested.state.get("lists", from: numbers) == 10)
    }
  }

  @Test("Child tasks can read and create at the same time", arguments: PlaneKind.allCases)
  func children(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let ids = Keyspace<DatabaseID>("id/")
      try await tested.plane.atomically(attempts: 1) { edit in
        try await withThrowingDiscardingTaskGroup { tasks in
          for name in ["a", "b", "c", "d"] {
            tasks.addTask {
              try await edit.add(1, to: name)
              try edit.put(await edit.createDatabase(.init(name)).id, at: name, in: ids)
            }
          }
        }
      }
      let state = try await tested.state
      #expect(try await tested.stored == "a=1 b=1 c=1 d=1")
      for (name, id) in try state.list(ids) { #expect(state.database(id)?.name == name) }
    }
  }
}
