import AionServer
import Testing

@Suite("Calls through the control plane in a transaction", .serialized, .timeLimit(.minutes(5)))
struct NestingTests {
  private typealias Read = @Sendable (any CommandProposer) async throws -> Int?

  /// Each gives the number of keys of `numbers`, of which there is at most `a`.
  private static let reads: KeyValuePairs<String, Read> = [
    "get": { try await $0.get("a", from: numbers) == nil ? 0 : 1 },
    "list": { try await $0.list(numbers).reduce(0) { count, _ in count + 1 } },
    "range": { try await $0.list(numbers, limit: 5).count },
    "keys": { try await $0.keys(numbers).count },
    "count": { try await $0.count(numbers) },
    "bytes": { try await $0.metadata(Array("n/a".utf8)) == nil ? 0 : 1 },
    "page": { try await $0.metadata(prefix: Array("n/".utf8)).entries.count },
    "nested": { try await $0.atomically { try await $0.list(numbers).count } },
    "wrapped": { try await RecordingPlane($0).count(numbers) },
  ]

  private let results = Keyspace<Int?>("result/")

  private func addSeat(on plane: any CommandProposer) async throws {
    try await plane.atomically { try await $0.add(1, to: "seats") }
  }

  @Test("The commit checks each kind of read", arguments: PlaneKind.allCases)
  func checked(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      for (name, read) in Self.reads {
        try await tested.other.delete("a", from: numbers)
        try await tested.race {
          try $0.put(await read(tested.plane), at: name, in: results)
        } against: {
          try await tested.fill(["a": 1])
        }
        #expect(try await tested.state.get(name, from: results) == 1, "\(name)")
      }
    }
  }

  @Test("Each kind of read sees the writes of the edit", arguments: PlaneKind.allCases)
  func ownWrites(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.plane.atomically { edit in
        try edit.put(1, at: "a", in: numbers)
        for (name, read) in Self.reads { #expect(try await read(tested.plane) == 1, "\(name)") }
      }
    }
  }

  @Test("Pages of bytes go past keys that the edit has deleted", arguments: PlaneKind.allCases)
  func pages(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.fill(["a/1": 1, "b": 2, "c": 3, "d": 4])
      let keys = try await tested.plane.atomically { edit in
        try edit.deleteAll(from: Keyspace<Int>("n/a/"))
        try edit.delete("c", from: numbers)
        var keys: [String?] = []
        var after: [UInt8]?
        repeat {
          let page = try await tested.plane.metadata(prefix: [110], after: after, limit: 1)
          keys += page.entries.map(\.key.plainText)
          after = page.next
        } while after != nil
        return keys
      }
      #expect(keys == ["n/b", "n/d"])
    }
  }

  @Test("The commit checks reads of the catalog", arguments: PlaneKind.allCases)
  func catalog(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let plane = try #require(tested.plane as? any ControlPlane & ClusterCatalog)
      try await tested.race {
        try $0.put(await plane.nodes().count, at: "nodes", in: numbers)
      } against: {
        _ = try await tested.plane.propose(.upsertNode(.init(id: "a", rpcEndpoint: "a:1")))
      }
      try await tested.plane.atomically { try $0.apply(.bootstrapDefault(owner: "anna")) }
      try await tested.race {
        try $0.put(await tested.plane.tables(in: .default).count, at: "tables", in: numbers)
      } against: {
        try await tested.plane.createTable("orders", in: .default, shards: 1)
      }
      try await tested.race {
        try $0.put(await plane.shards(in: .default).count, at: "shards", in: numbers)
      } against: {
        try await tested.plane.createTable("users", in: .default, shards: 1)
      }
      #expect(try await tested.stored == "nodes=1 shards=2 tables=1")
    }
  }

  @Test(
    "Keys and the catalog are of one state, also without a write", arguments: PlaneKind.allCases)
  func oneState(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let plane = try #require(tested.plane as? any ClusterCatalog)
      var isFirst = true
      let seen = try await tested.plane.atomically { edit in
        let count = try await edit.number("roles")
        if exchange(&isFirst, with: false) {
          try await tested.plane.outsideTransaction {
            try await tested.plane.atomically { inner in
              try inner.apply(.upsertRole(ClusterRoleDescriptor(name: "anna")))
              try inner.put(1, at: "roles", in: numbers)
            }
          }
        }
        return [count, try await plane.roles().count]
      }
      #expect(seen == [1, 1])
    }
  }

  @Test(
    "A write is refused, names the call of the edit, and ends the transaction",
    arguments: PlaneKind.allCases, [false, true])
  func write(on kind: PlaneKind, isWrapped: Bool) async throws {
    try await kind.run { tested in
      let plane: any CommandProposer = isWrapped ? RecordingPlane(tested.plane) : tested.plane
      let writes: KeyValuePairs<String, () async throws -> Void> = [
        "edit.put": { try await plane.put(1, at: "b", in: numbers) },
        "edit.delete": { try await plane.delete("b", from: numbers) },
        "edit.apply": { _ = try await plane.propose(.dropRole(name: "anna")) },
        "in the hold": { try await plane.whileHolding("job", in: Keyspace("n/")) { _ in } },
      ]
      for (advice, write) in writes {
        let error = try await #require(throws: ClusterError.self) {
          try await tested.plane.atomically { edit in
            try edit.put(1, at: "a", in: numbers)
            try? await write()
          }
        }
        #expect(Refusals.writeInTransaction ~= error)
        #expect(error.message.contains(advice))
      }
      #expect(try await tested.stored == "")
    }
  }

  @Test("The write of a nested transaction is refused at once", arguments: PlaneKind.allCases)
  func nested(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      var runs = 0
      let error = try await #require(throws: ClusterError.self) {
        try await tested.plane.atomically { _ in
          runs += 1
          try await addSeat(on: tested.plane)
        }
      }
      #expect(Refusals.nestedTransaction ~= error)
      for words in ["n/seats", "Pass the edit"] { #expect(error.message.contains(words)) }
      #expect(runs == 1)
      #expect(try await tested.stored == "")
    }
  }

  @Test(
    "Outside the transaction, and on another control plane, each attempt writes by itself",
    arguments: PlaneKind.allCases)
  func outside(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let (plane, elsewhere) = (tested.plane, InMemoryControlPlane())
      try await tested.race { edit in
        try await edit.add(1, to: "a")
        try await plane.outsideTransaction { try await addSeat(on: plane) }
        try await addSeat(on: elsewhere)
      } against: {
        try await tested.fill(["a": 10])
      }
      #expect(try await tested.stored == "a=11 seats=2")
      #expect(try await elsewhere.get("seats", from: numbers) == 2)
    }
  }

  @Test("A task that outlives the closure is free of it", arguments: PlaneKind.allCases)
  func later(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let (gate, opener) = AsyncStream<Void>.makeStream()
      let task = try await tested.plane.atomically { edit in
        try await edit.add(1, to: "a")
        return Task {
          for await _ in gate {}
          let seen = try await tested.plane.get("a", from: numbers) ?? 0
          try await tested.plane.put(seen, at: "b", in: numbers)
          try await addSeat(on: tested.plane)
        }
      }
      opener.finish()
      try await task.value
      #expect(try await tested.stored == "a=1 b=1 seats=1")
    }
  }

  @Test(
    "A nested transaction that the end of the closure overtakes begins anew",
    arguments: PlaneKind.allCases)
  func overtaken(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let (begun, beginning) = AsyncStream<Void>.makeStream()
      let (gate, opener) = AsyncStream<Void>.makeStream()
      let task = try await tested.plane.atomically { edit in
        try await edit.add(1, to: "a")
        let task = Task {
          try await tested.plane.atomically { inner in
            beginning.finish()
            for await _ in gate {}
            try await inner.add(1, to: "a")
          }
        }
        for await _ in begun {}
        return task
      }
      opener.finish()
      try await task.value
      #expect(try await tested.stored == "a=2")
    }
  }

  @Test(
    "Reads that are under way when the closure ends disturb neither it nor their tasks",
    arguments: PlaneKind.allCases)
  func underWay(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.fill(["b": 7])
      for round in 0..<20 {
        let readers = try await tested.plane.atomically(attempts: 1) { edit in
          try await edit.add(1, to: "a")
          let readers = (0..<4).map { _ in
            Task { try await tested.plane.atomically { try await $0.number("b") } }
          }
          for _ in 0..<round { await Task.yield() }
          return readers
        }
        for reader in readers { #expect(try await reader.value == 7) }
      }
      #expect(try await tested.stored == "a=20 b=7")
    }
  }

  @Test("A write that blocks its thread is refused, too")
  func blocking() async throws {
    try await PlaneKind.embedded.run { tested in
      let plane = try #require(tested.plane as? DurableControlPlane)
      func write() throws { try plane.proposeAndWait(CommandBatch(.putMetadata([1], value: []))) }
      let error = try await #require(throws: ClusterError.self) {
        try await plane.atomically { _ in try write() }
      }
      #expect(Refusals.writeInTransaction ~= error)
    }
  }
}
