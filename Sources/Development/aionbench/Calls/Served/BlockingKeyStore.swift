import Foundation
import Synchronization

/// A server behind calls that block. Each call in flight has a connection and a thread of its own.
final class BlockingKeyStore<Connection: KeyConnection>: ServedKeyStore {
  private final class Client: Sendable {
    let thread = DispatchQueue(label: "client")
    let connection = Mutex<Connection?>(nil)
  }

  /// `aiond` closes a connection of HTTP that has been idle for 30 s.
  private static var longestIdleTime: Duration { .seconds(10) }
  /// etcd gives up a write after 7 s, and `aiond` after 10 s, although the write may go on.
  private static var shortestServerTimeout: Duration { .seconds(5) }

  let server: CallServer
  private let workload: CallWorkload
  private let idle = Mutex<[(client: Client, since: ContinuousClock.Instant)]>([])

  init(on server: CallServer, holding workload: CallWorkload) {
    self.server = server
    self.workload = workload
  }

  func get(_ name: String) async throws -> CallRecord? {
    try await run { try $0.get(CallRecord.prefix + name).record() }
  }

  func getTogether(_ names: [String]) async throws -> [CallRecord?] {
    try await run { try $0.get(names.map { CallRecord.prefix + $0 }).map { try $0.record() } }
  }

  func names(after name: String, limit: Int) async throws -> [String] {
    let page = KeyPage(after: name, limit, of: workload)
    return try await run { try $0.list(page, withValues: false).map(\.name) }
  }

  func entries(after name: String, limit: Int) async throws -> [CallRecord.Entry] {
    let page = KeyPage(after: name, limit, of: workload)
    return try await run { try $0.list(page, withValues: true).map { ($0.name, try $0.record()) } }
  }

  func count(before name: String) async throws -> Int {
    try await run { try $0.count(before: CallRecord.prefix + name) }
  }

  func tallyAll() async throws -> RecordTally {
    try await run { [workload] connection in
      var tally = RecordTally()
      try connection.forEachEntry(of: workload) {
        tally.add(nameLength: $0.name.utf8.count, checksum: try $0.record().checksum)
      }
      return tally
    }
  }

  /// A put that times out behind a long deletion is sent again, so that the whole pause counts.
  func put(_ record: CallRecord, at name: String) async throws {
    let entry = ServedEntry(key: CallRecord.prefix + name, json: try record.json())
    for _ in 0..<100 where try await isAnswered({ try $0.put(entry) }) { return }
    throw BenchmarkFailure("\(title) answers no put")
  }

  func put(_ entries: [CallRecord.Entry]) async throws {
    try await run { connection in
      try connection.put(
        entries.map { ServedEntry(key: CallRecord.prefix + $0.key, json: try $0.value.json()) })
    }
  }

  func raiseVersion(of name: String) async throws {
    try await run { connection in
      var hasWritten = false
      while !hasWritten {
        hasWritten = try connection.swap(CallRecord.prefix + name) { entry in
          var record = try entry.record()
          record.version += 1
          return try record.json()
        }
      }
    }
  }

  func delete(_ name: String) async throws {
    try await run { try $0.delete(CallRecord.prefix + name) }
  }

  /// A deletion that times out goes on in the server. The trial checks afterwards that it has.
  func deleteAll() async throws { _ = try await isAnswered { try $0.deleteAll() } }

  func reopen() async throws -> OpeningCost {
    idle.withLock { $0 = [] }
    return try await server.restart()
  }

  func close() async { await server.close() }

  /// - Returns: False if the write has failed so late that the server has given it up.
  private func isAnswered(
    _ write: @escaping @Sendable (Connection) throws -> Void
  ) async throws -> Bool {
    let start = ContinuousClock.now
    do { try await run(write) } catch {
      guard .now - start > Self.shortestServerTimeout else { throw error }
      return false
    }
    return true
  }

  /// A connection whose call fails is not used again.
  private func run<Answer: Sendable>(
    _ body: @escaping @Sendable (Connection) throws -> Answer
  ) async throws -> Answer {
    let newest = idle.withLock { $0.popLast() }
    let client =
      newest.flatMap { .now - $0.since < Self.longestIdleTime ? $0.client : nil } ?? Client()
    let answer = try await withCheckedThrowingContinuation { continuation in
      client.thread.async { [server] in
        continuation.resume(
          with: Result {
            try client.connection.withLock { kept in
              let connection = try kept ?? Connection(to: server)
              kept = connection
              return try body(connection)
            }
          })
      }
    }
    idle.withLock { $0.append((client, .now)) }
    return answer
  }
}
