import AionCluster
import Synchronization

/// A number in a store, as one task sees it. It begins at 0.
protocol Counter: Sendable {
  /// Returns once the store has durably counted one more.
  func increment() async throws
  func value() async throws -> Int
}

struct PlaneCounter<Plane: CommandProposer>: Counter {
  let plane: Plane
  private let counters = Keyspace<Int>("counter/")

  func increment() async throws { try await plane.add(1, to: "a", in: counters) }
  func value() async throws -> Int { try await plane.get("a", from: counters) ?? 0 }
}

/// All tasks share it, for the reason that `SQLiteBank` gives.
actor SQLiteCounter: Counter {
  private let sqlite: SQLiteConnection

  init(at path: String) throws {
    let sqlite = try SQLiteConnection(at: path)
    try sqlite.run("CREATE TABLE counters (name TEXT PRIMARY KEY, n INTEGER) WITHOUT ROWID")
    try sqlite.run("INSERT INTO counters VALUES ('a', 0)")
    self.sqlite = sqlite
  }

  func increment() throws { try sqlite.run("UPDATE counters SET n = n + 1 WHERE name = 'a'") }
  func value() throws -> Int { try Int(digits: sqlite.run("SELECT n FROM counters")) }
}

/// etcd has no addition, so each client compares and swaps until it wins.
struct EtcdCounter: Counter {
  private static let key = Array("counter/a".utf8)
  private let client: EtcdClient

  init(port: Int) throws { client = try EtcdClient(port: port) }

  func create() async throws { try await client.run { try $0.put(Array("0".utf8), at: Self.key) } }

  func increment() async throws {
    try await client.run { etcd in
      var seen: EtcdEntry? = try etcd.get(Self.key)
      while let entry = seen {
        seen = try etcd.swap(entry, for: Array(String(Int(digits: entry.value) + 1).utf8))
      }
    }
  }

  func value() async throws -> Int {
    try await client.run { try Int(digits: $0.get(Self.key).value) }
  }
}

/// Counts by creating keys: each transaction draws an id, creates that key, and adds to a counter.
/// An id that was given twice would leave one key too few.
struct CountedCreator<Plane: CommandProposer>: Counter {
  let plane: Plane
  private let ids = NumberSequence("file")
  private let files = Keyspace<String>("drawn/")
  private let totals = Keyspace<Int>("total/")

  func increment() async throws {
    try await plane.atomically { edit in
      try edit.put(JobQueue.value, at: await edit.next(ids), in: files)
      try edit.add(1, to: "files", in: totals)
    }
  }

  func value() async throws -> Int {
    let keys = try await plane.count(files)
    let total = try await plane.get("files", from: totals) ?? 0
    guard keys == total else { throw BenchmarkFailure("\(total) ids have made \(keys) keys") }
    return total
  }
}

/// The same transaction without the sequence and the counter.
struct PlainCreator<Plane: CommandProposer>: Counter {
  let plane: Plane
  let ids: LocalIDs
  private let files = Keyspace<String>("plain/")

  func increment() async throws {
    try await plane.atomically { try $0.put(JobQueue.value, at: ids.next(), in: files) }
  }

  func value() async throws -> Int { try await plane.count(files) }
}

/// Rising numbers that the tasks of this process share, and that no store knows of.
final class LocalIDs: Sendable {
  private let last = Atomic(0)

  func next() -> Int { last.add(1, ordering: .relaxed).newValue }
}

extension Int {
  fileprivate init(digits: [UInt8]) throws {
    let text = String(decoding: digits, as: UTF8.self)
    guard let number = Int(text) else { throw BenchmarkFailure("a counter is \"\(text)\"") }
    self = number
  }
}
