import AionCluster
import Foundation

/// Both stores have this JSON, and indexes on its `state` and `rank`, and on its `owner`.
struct IndexedJob: Codable {
  var state = 0
  var rank: Int
  var owner: String

  /// Its rank has nothing to do with the order of the keys.
  init(_ key: Int) {
    rank = key &* 7_919 % 1_000_003
    owner = "owner-\(key % 1_000)"
  }

  mutating func change() { self = IndexedJob(rank + 1) }
}

/// Jobs with the keys 0, 1, and so on.
protocol IndexedJobs: Sendable {
  func add(_ keys: Range<Int>) async throws
  func createIndexes() async throws
  /// Moves the first waiting job into another state. Returns false if there is none.
  func take() async throws -> Bool
  /// Changes both indexed fields.
  func update(_ key: Int) async throws
  func hundredRows(from rank: Int) async throws -> [IndexedJob]
}

struct PlaneJobs: IndexedJobs {
  let plane: any CommandProposer
  private let jobs: TypedKeyspace<Int, IndexedJob>
  let byRank: FieldIndex<TypedKeyspace<Int, IndexedJob>, Int, (Int, Never, Void)>

  init(on plane: any CommandProposer, named name: String = "job") {
    self.plane = plane
    jobs = Keyspace<IndexedJob>(name + "/").keyed(by: Int.self)
    byRank = jobs.index(Field("state", \.state), Field("rank", \.rank))
  }

  func add(_ keys: Range<Int>) async throws {
    try await plane.atomically {
      for key in keys { try $0.put(IndexedJob(key), at: key, in: jobs) }
    }
  }

  func createIndexes() async throws {
    try await plane.createIndex(byRank)
    try await plane.createIndex(jobs.index(Field("owner", \.owner)))
  }

  func take() async throws -> Bool {
    try await plane.atomically { edit in
      guard let job = try await edit.pick(from: byRank.within(0)) else { return false }
      try await edit.update(job.key, in: jobs) { $0.state = 1 }
      return true
    }
  }

  func update(_ key: Int) async throws { try await plane.update(key, in: jobs) { $0.change() } }

  func hundredRows(from rank: Int) async throws -> [IndexedJob] {
    try await plane.list(byRank.within(0), from: rank, limit: 100).map(\.value)
  }
}

/// Its indexes are on expressions, so it reads the fields from the JSON as well.
actor SQLiteJobs: IndexedJobs {
  private static let (state, rank) = ("json ->> 'state'", "json ->> 'rank'")
  private static let waiting = "SELECT key, json FROM jobs WHERE \(state) = 0"

  private let sqlite: SQLiteConnection
  private let (encoder, decoder) = (JSONEncoder(), JSONDecoder())

  init(at path: String) throws {
    sqlite = try SQLiteConnection(at: path)
    try sqlite.run("CREATE TABLE jobs (key INTEGER PRIMARY KEY, json TEXT)")
  }

  func add(_ keys: Range<Int>) throws {
    try transaction {
      for key in keys {
        try write(IndexedJob(key), at: key, "INSERT INTO jobs VALUES (?1, \(text))")
      }
    }
  }

  func createIndexes() throws {
    try sqlite.run("CREATE INDEX by_rank ON jobs (\(Self.state), \(Self.rank))")
    try sqlite.run("CREATE INDEX by_owner ON jobs (json ->> 'owner')")
  }

  func take() throws -> Bool {
    try change("\(Self.waiting) AND \(Self.rank) >= ? ORDER BY \(Self.rank) LIMIT 1", 0) {
      $0.state = 1
    }
  }

  func update(_ key: Int) throws {
    _ = try change("SELECT key, json FROM jobs WHERE key = ?", key) { $0.change() }
  }

  func hundredRows(from rank: Int) throws -> [IndexedJob] {
    try rows("\(Self.waiting) AND \(Self.rank) >= ? ORDER BY \(Self.rank) LIMIT 100", rank).map(
      \.job)
  }

  private var text: String { "CAST(?2 AS TEXT)" }

  private func change(
    _ query: String, _ value: Int, _ body: (inout IndexedJob) -> Void
  ) throws -> Bool {
    try transaction {
      guard var row = try rows(query, value).first else { return false }
      body(&row.job)
      try write(row.job, at: row.key, "UPDATE jobs SET json = \(text) WHERE key = ?1")
      return true
    }
  }

  private func transaction<Answer>(_ body: () throws -> Answer) throws -> Answer {
    try sqlite.run("BEGIN IMMEDIATE")
    let answer = try body()
    try sqlite.run("COMMIT")
    return answer
  }

  private func rows(_ query: String, _ value: Int) throws -> [(key: Int, job: IndexedJob)] {
    let row = sqlite.prepared(query)
    row.bind(value, at: 1)
    var rows: [(key: Int, job: IndexedJob)] = []
    try sqlite.forEachStep(of: row) {
      rows.append((row.integer(at: 0), try decoder.decode(IndexedJob.self, from: Data(row[1]))))
    }
    return rows
  }

  private func write(_ job: IndexedJob, at key: Int, _ statement: String) throws {
    let row = sqlite.prepared(statement)
    row.bind(key, at: 1)
    try encoder.encode(job).withUnsafeBytes { row.bind($0, at: 2) }
    try sqlite.forEachStep(of: row) {}
  }
}

extension IndexedJobs {
  func fill(_ keys: Range<Int>) async throws {
    for first in stride(from: keys.lowerBound, to: keys.upperBound, by: 5_000) {
      try await add(first..<min(keys.upperBound, first + 5_000))
    }
  }
}
