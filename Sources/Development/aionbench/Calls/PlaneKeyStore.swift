import AionCluster

/// A store behind the Swift calls on keys, which are the same embedded and against a server.
protocol PlaneKeyStore: KeyStore {
  associatedtype Plane: CommandProposer

  var plane: Plane { get }
  var records: Keyspace<CallRecord> { get }
}

extension PlaneKeyStore {
  func get(_ name: String) async throws -> CallRecord? { try await plane.get(name, from: records) }

  func names(after name: String, limit: Int) async throws -> [String] {
    try await plane.keys(records, after: name, limit: limit)
  }

  func entries(after name: String, limit: Int) async throws -> [CallRecord.Entry] {
    try await plane.list(records, after: name, limit: limit)
  }

  func count(before name: String) async throws -> Int {
    try await plane.count(records, before: name)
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

  func delete(_ name: String) async throws { try await plane.delete(name, from: records) }
  func deleteAll() async throws { try await plane.deleteAll(from: records) }
}
