import Foundation

/// SQLite with one table of keys and JSON. It takes one writer at a time, so the tasks share one
/// connection.
actor SQLiteKeyStore: KeyStore {
  let title = "SQLite"
  private let path: String
  private var connection: SQLiteConnection?
  private let prefix = Array(CallRecord.prefix.utf8)
  /// Above every key with the prefix, because no UTF-8 text has this byte.
  private let end = Array(CallRecord.prefix.utf8) + [0xFF]

  private var sqlite: SQLiteConnection {
    get throws {
      guard let connection else { throw BenchmarkFailure("SQLite is closed") }
      return connection
    }
  }

  init(at path: String) throws {
    self.path = path
    let sqlite = try SQLiteConnection(at: path)
    try sqlite.run("CREATE TABLE records (key BLOB PRIMARY KEY, json BLOB) WITHOUT ROWID")
    connection = sqlite
  }

  func get(_ name: String) throws -> CallRecord? {
    var found: CallRecord?
    try sqlite.forEachRow(of: "SELECT json FROM records WHERE key = ?", key(name)) {
      found = try record(from: $0[0])
    }
    return found
  }

  func getTogether(_ names: [String]) throws -> [CallRecord?] {
    try transaction("BEGIN") { try names.map { try get($0) } }
  }

  func names(after first: String, limit: Int) throws -> [String] {
    var names: [String] = []
    try sqlite.forEachRow(
      of: "SELECT key FROM records WHERE key > ? AND key < ? ORDER BY key", key(first), end,
      limit: limit
    ) { names.append(name(from: $0[0])) }
    return names
  }

  func entries(after first: String, limit: Int) throws -> [CallRecord.Entry] {
    var entries: [CallRecord.Entry] = []
    try forEachEntry(after: first, limit: limit) { entries.append(($0, $1)) }
    return entries
  }

  func count(before name: String) throws -> Int {
    var count = 0
    try sqlite.forEachRow(
      of: "SELECT count(*) FROM records WHERE key >= ? AND key < ?", prefix, key(name)
    ) { count = Int(String(decoding: $0[0], as: UTF8.self)) ?? 0 }
    return count
  }

  func tallyAll() throws -> RecordTally {
    var tally = RecordTally()
    try forEachEntry(after: "", limit: .max) {
      tally.add(nameLength: $0.utf8.count, checksum: $1.checksum)
    }
    return tally
  }

  func put(_ record: CallRecord, at name: String) throws {
    try sqlite.run(
      "INSERT INTO records VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET json = excluded.json",
      key(name), [UInt8](record.json()))
  }

  func put(_ entries: [CallRecord.Entry]) throws {
    try transaction("BEGIN IMMEDIATE") {
      for (name, record) in entries { try put(record, at: name) }
    }
  }

  func raiseVersion(of name: String) throws {
    try transaction("BEGIN IMMEDIATE") {
      guard var record = try get(name) else {
        throw BenchmarkFailure("\(title): the key \(name) is missing")
      }
      record.version += 1
      try put(record, at: name)
    }
  }

  func delete(_ name: String) throws {
    try sqlite.run("DELETE FROM records WHERE key = ?", key(name))
  }

  func deleteAll() throws {
    try sqlite.run("DELETE FROM records WHERE key >= ? AND key < ?", prefix, end)
  }

  func compact() throws { try sqlite.run("PRAGMA wal_checkpoint(TRUNCATE)") }

  func reopen() throws -> OpeningCost {
    close()
    let time = try ContinuousClock().measure { connection = try SQLiteConnection(at: path) }
    guard let size = try URL(filePath: path).resourceValues(forKeys: [.fileSizeKey]).fileSize else {
      throw BenchmarkFailure("the size of \(path) is unknown")
    }
    return OpeningCost(seconds: time.seconds, bytes: size)
  }

  func close() { connection = nil }

  /// An error ends the benchmark, so nothing is rolled back.
  private func transaction<Answer>(_ begin: String, _ body: () throws -> Answer) throws -> Answer {
    try sqlite.run(begin)
    let answer = try body()
    try sqlite.run("COMMIT")
    return answer
  }

  private func forEachEntry(
    after first: String, limit: Int, _ body: (String, CallRecord) -> Void
  ) throws {
    try sqlite.forEachRow(
      of: "SELECT key, json FROM records WHERE key > ? AND key < ? ORDER BY key", key(first), end,
      limit: limit
    ) { body(name(from: $0[0]), try record(from: $0[1])) }
  }

  private func key(_ name: String) -> [UInt8] { prefix + name.utf8 }

  private func name(from key: UnsafeRawBufferPointer) -> String {
    String(decoding: key.dropFirst(prefix.count), as: UTF8.self)
  }

  private func record(from json: UnsafeRawBufferPointer) throws -> CallRecord {
    try CallRecord.decoder.decode(CallRecord.self, from: Data(json))
  }
}
