import AionCluster
import Foundation
import Synchronization

/// The embedded library, called as an application calls it.
final class EmbeddedKeyStore: KeyStore {
  let title = "embedded"
  private let records = Keyspace<CallRecord>(CallRecord.prefix)
  private let path: String
  private let opened: Mutex<DurableControlPlane>

  private var plane: DurableControlPlane { opened.withLock { $0 } }

  init(at path: String) async throws {
    let plane = try await DurableControlPlane.open(at: path)
    try await plane.setMetadataRoom(Limits.largestMetadataRoom)
    self.path = path
    opened = Mutex(plane)
  }

  func get(_ name: String) async throws -> CallRecord? { try await plane.get(name, from: records) }

  func getInTransaction(_ names: [String]) async throws -> [CallRecord?] {
    try await plane.atomically { edit in
      var found: [CallRecord?] = []
      for name in names { found.append(try await edit.get(name, from: records)) }
      return found
    }
  }

  func names(after name: String, limit: Int) async throws -> [String] {
    try await plane.keys(records, after: name, limit: limit)
  }

  func entries(after name: String, limit: Int) async throws -> [CallRecord.Entry] {
    try await plane.list(records, after: name, limit: limit)
  }

  func tallyAll() async throws -> RecordTally {
    var tally = RecordTally()
    for try await (name, record) in plane.list(records) {
      tally.add(nameLength: name.utf8.count, checksum: record.checksum)
    }
    return tally
  }

  func put(_ record: CallRecord, at name: String) async throws {
    try await plane.put(record, at: name, in: records)
  }

  func put(_ entries: [CallRecord.Entry]) async throws {
    try await plane.atomically { edit in
      for (name, record) in entries { try edit.put(record, at: name, in: records) }
    }
  }

  func raiseVersion(of name: String) async throws {
    try await plane.atomically { edit in
      guard var record = try await edit.get(name, from: records) else {
        throw BenchmarkFailure("\(title): the key \(name) is missing")
      }
      record.version += 1
      try edit.put(record, at: name, in: records)
    }
  }

  func deleteAll() async throws { try await plane.deleteAll(from: records) }
  func compact() async throws { _ = try await plane.compact() }

  /// A new process is measured, because this one would reuse the memory that it has freed.
  func reopen() async throws -> OpeningCost {
    await plane.close()
    let report = try ChildProcess.output(of: OwnProgram.path, [OpeningRun.name, path])
    let plane = try await DurableControlPlane.open(at: path)
    opened.withLock { $0 = plane }
    return try JSONDecoder().decode(OpeningCost.self, from: Data(report.utf8))
  }

  func close() async { await plane.close() }
}
