import AionServer
import Foundation
import ServerSupport
import Testing

@Suite("Indexes", .serialized, .timeLimit(.minutes(5)))
struct IndexTests {
  enum State: String, Codable { case scheduled, running }

  struct Job: Codable, Equatable {
    var state = State.scheduled
    var runAt: Date
    var owner: UUID?

    init(at seconds: Double, owner: UUID? = nil) {
      runAt = Date(timeIntervalSince1970: seconds)
      self.owner = owner
    }
  }

  private static let jobs = Keyspace<Job>("job/").keyed(by: Int.self)
  private let jobs = Self.jobs
  private let timers = Self.jobs.index(Field("state", \.state), Field("runAt", \.runAt))
  private let owners = Self.jobs.uniqueIndex(Field("owner", \.owner))

  /// Their order by time is 2, 1, 4, 3.
  private func fill(_ plane: any CommandProposer) async throws {
    for (key, time) in [(1, 10.25), (2, 10), (3, 30), (4, 20)] {
      try await plane.put(Job(at: time), at: key, in: jobs)
    }
    try await plane.createIndex(timers)
  }

  private func code(of call: () async throws -> Void) async -> String? {
    do { try await call() } catch { return (error as? ClusterError)?.sqlState ?? "\(error)" }
    return nil
  }

  @Test("Rows are listed and counted within bounds, and in pages", arguments: PlaneKind.allCases)
  func reading(kind: PlaneKind) async throws {
    try await kind.run { tested in
      let (plane, due) = (tested.plane, timers.within(.scheduled))
      #expect(await code { _ = try await plane.list(timers) } == "ZA149")
      try await fill(plane)
      try await plane.update(4, in: jobs) { $0.state = .running }
      #expect(try await plane.list(timers).map(\.key) == [4, 2, 1, 3])
      let (start, end) = (Job(at: 10.25).runAt, Job(at: 30).runAt)
      #expect(try await plane.list(due, from: start, before: end).map(\.value) == [Job(at: 10.25)])
      #expect(try await plane.count(due, before: end) == 2)
      #expect(try await plane.list(due.within(end)).map(\.key) == [3])
      for (isReversed, rest) in [(false, [3]), (true, [2])] {
        let page = try await plane.list(due, reversed: isReversed, limit: 2)
        #expect(
          try await plane.list(due, after: page.last, reversed: isReversed).map(\.key) == rest)
      }
      #expect(try await tested.state.reader.list(due).map(\.key) == [2, 1, 3])
    }
  }

  @Test(
    "Creating it again writes nothing, and a drop leaves the keys", arguments: PlaneKind.allCases)
  func lifetime(kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await fill(tested.plane)
      let before = try await tested.state.applied
      try await tested.plane.createIndex(timers)
      #expect(try await tested.state.applied == before)
      #expect(try await tested.plane.dropIndex(timers))
      #expect(try await !tested.plane.dropIndex(timers))
      #expect(await code { _ = try await tested.plane.count(timers) } == "ZA149")
      #expect(try await tested.plane.count(jobs) == 4)
    }
  }

  @Test("A unique index refuses a duplicate, and allows a swap", arguments: PlaneKind.allCases)
  func unique(kind: PlaneKind) async throws {
    try await kind.run { tested in
      let (plane, first, second) = (tested.plane, UUID(), UUID())
      try await fill(plane)
      try await plane.createIndex(owners)
      try await plane.update(1, in: jobs) { $0.owner = first }
      #expect(await code { try await plane.update(2, in: jobs) { $0.owner = first } } == "ZA147")
      try await plane.atomically { edit in
        try await edit.update(2, in: jobs) { $0.owner = first }
        try await edit.update(1, in: jobs) { $0.owner = second }
      }
      #expect(try await plane.list(owners.within(first)).map(\.key) == [2])
      #expect(try await plane.count(owners) == 2)
    }
  }

  @Test("A transaction sees its own puts and deletions", arguments: PlaneKind.allCases)
  func ownWrites(kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await fill(tested.plane)
      try await tested.plane.atomically { edit in
        try edit.delete(2, from: jobs)
        try edit.put(Job(at: 40), at: 1, in: jobs)
        try edit.put(Job(at: 25), at: 5, in: jobs)
        #expect(try await edit.list(timers, limit: 2).map(\.key) == [4, 5])
        #expect(try await edit.list(timers, reversed: true).map(\.key) == [1, 3, 5, 4])
        #expect(try await edit.pick(from: timers.within(.scheduled))?.key == 4)
      }
      let count = await code {
        try await tested.plane.atomically { edit in
          try edit.delete(1, from: jobs)
          _ = try await edit.count(timers)
        }
      }
      let listing = await code {
        try await tested.plane.atomically { edit in
          try edit.deleteAll(from: jobs, before: 2)
          _ = try await edit.list(timers)
        }
      }
      #expect([count, listing] == ["ZA003", "ZA003"])
    }
  }

  @Test(
    "A listing conflicts with a change among its rows, and with no other",
    arguments: PlaneKind.allCases)
  func conflicts(kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await fill(tested.plane)
      // The listing ends with the second row.
      let rivals: [(key: Int, job: Job?, attempts: Int)] = [
        (9, Job(at: 50), 1), (3, nil, 1), (2, Job(at: 10, owner: UUID()), 2), (9, Job(at: 5), 2),
        (9, Job(at: 50), 2), (2, nil, 2),
      ]
      for (key, job, expected) in rivals {
        let attempts = try await tested.race { edit in
          try edit.put(await edit.list(timers, limit: 2).count, at: "seen", in: numbers)
        } against: {
          guard let job else { return _ = try await tested.other.delete(key, from: jobs) }
          try await tested.other.put(job, at: key, in: jobs)
        }
        #expect(attempts == expected, "\(key): \(job as Any)")
      }
    }
  }

  @Test("A put of a row keeps its expiry, and may erase no unknown field")
  func rowsAreReads() async throws {
    let plane = InMemoryControlPlane()
    try await plane.createIndex(timers)
    try await plane.put(Job(at: 1), at: 1, in: jobs, ttl: .hour)
    func touch() async throws {
      try await plane.atomically { edit in
        for row in try await edit.list(timers) { try edit.put(Job(at: 2), at: row.key, in: jobs) }
      }
    }
    try await touch()
    #expect(try await plane.expiry(of: 1, in: jobs)?.ttl == .hour)
    let json = #"{"state":"running","runAt":"2030-01-01T00:00:00Z","later":1}"#
    try await plane.putMetadata(jobs.storedKey(2).bytes, value: Array(json.utf8))
    #expect(await code(of: touch) == "ZA110")
  }

  @Test("A field that the type lacks, and the keys of a database, are refused before any write")
  func definitions() async throws {
    let plane = InMemoryControlPlane()
    let misspelt = jobs.index(Field("run_at", \.runAt))
    #expect(await code { try await plane.createIndex(misspelt) } == "ZA003")
    let ofDatabase = Keyspace<Job>("job/", in: .default).index(Field("runAt", \.runAt))
    #expect(await code { try await plane.createIndex(ofDatabase) } == "ZA003")
    #expect(plane.snapshot().indexRecords.isEmpty)
  }

  @Test("A listing of several pages has each row once")
  func longListing() async throws {
    struct Page: Codable { var number: Int, text = String(repeating: "x", count: 300_000) }
    let pages = Keyspace<Page>("page/")
    let byNumber = pages.index(Field("number", \.number))
    try await PlaneKind.remote.run { tested in
      for number in 0..<9 {
        try await tested.plane.put(Page(number: -number), at: number, in: pages)
      }
      try await tested.plane.createIndex(byNumber)
      #expect(try await tested.plane.list(byNumber).map(\.value.number) == Array(-8...0))
    }
  }

  @Test("After any crash, the index can be finished, and has the keys")
  func crashes() async throws {
    try await CrashTest(faults: .all).run { store in
      try await fill(store)
      try await store.update(3, in: jobs) { $0.state = .running }
    } check: { store, _ in
      try await store.createIndex(timers)
      try #require(await store.count(timers) == store.count(jobs))
      try #require(store.snapshot().flawOfIndexes == nil)
    }
  }
}
