import AionServer
import Synchronization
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

  @Test("A conflict over another key leaves a lone worker's jobs in their order")
  func unrelatedConflict() async throws {
    try await PlaneKind.memory.run { tested in
      let (keys, other) = ((100..<130).map { "\($0)" }, Keyspace<Int>("other/"))
      for key in keys { try await tested.plane.put(0, at: key, in: numbers) }
      var taken: [String?] = []
      let attempts = try await tested.race { edit in
        _ = try await edit.get("a", from: other)
        taken = []
        for _ in keys { taken.append(try await take(in: edit)) }
      } against: {
        try await tested.other.put(1, at: "a", in: other)
      }
      #expect(attempts == 2)
      #expect(taken == keys)
    }
  }

  @Test("A put before the jobs that a transaction has taken is picked next")
  func earlierPut() async throws {
    let plane = InMemoryControlPlane()
    try await plane.createIndex(Self.byRank)
    for rank in 1...5 { try await plane.put(Job(rank: rank), at: rank, in: Self.jobs) }
    for index in [false, true] {
      _ = try? await plane.atomically { edit in
        var ranks: [Int?] = []
        for round in 0..<7 {
          if round == 3 { try edit.put(Job(rank: 0), at: 0, in: Self.jobs) }
          ranks.append(try await takeJob(in: edit, byIndex: index))
        }
        #expect(ranks == [1, 2, 3, 0, 4, 5, nil])
        throw CancellationError()
      }
    }
  }

  @Test("Picks and lookups fetch a bounded number of entries each", arguments: 0..<3)
  func linear(shape: Int) async throws {
    let (client, count) = (CountingClient(), 400)
    try await client.cluster.createIndex(Self.byRank)
    try await client.cluster.atomically { edit in
      for rank in 0..<count { try edit.put(Job(rank: rank), at: rank, in: Self.jobs) }
    }
    try await client.atomically { edit in
      for rank in 0..<count {
        guard shape == 2 else {
          #expect(try await takeJob(in: edit, byIndex: shape == 1) == rank)
          continue
        }
        #expect(try await edit.list(Self.byRank, from: rank, limit: 1).map(\.key) == [rank])
        try edit.put(Job(rank: -1 - rank), at: rank, in: Self.jobs)
      }
    }
    #expect(client.entries.withLock(\.self) < 25 * count)
    #expect(client.conditions.withLock(\.self) < 25 * count)
  }

  private struct Job: Codable { var rank: Int }

  private static let jobs = Keyspace<Job>("job/").keyed(by: Int.self)
  private static let byRank = jobs.index(Field("rank", \.rank))

  private func takeJob(in edit: AtomicEdit, byIndex: Bool) async throws -> Int? {
    let key =
      byIndex
      ? try await edit.pick(from: Self.byRank)?.key : try await edit.pick(from: Self.jobs)?.key
    if let key { try edit.delete(key, from: Self.jobs) }
    return key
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

/// Counts what a transaction's reads send and fetch.
private final class CountingClient: FakeClient {
  let cluster = InMemoryControlPlane()
  let entries = Mutex(0)
  let conditions = Mutex(0)

  func answer<Asked: StateQuery>(to query: Asked) throws(ClusterError) -> Asked.Answer {
    try query.answer(from: snapshot())
  }

  func send(_ read: CheckedRead, in era: Era) throws(ClusterError) -> CheckedRead.Answer {
    let answer = try read.answer(from: cluster.log.readInPlace { $0 })
    entries.withLock { $0 += answer.page.entries.count }
    conditions.withLock { $0 += read.conditions.count }
    return answer
  }
}
