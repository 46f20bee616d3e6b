import AionCluster
import Foundation

/// The calls of `aionbench calls --shapes`.
protocol ShapeStore<Key, Value> {
  associatedtype Key: Sendable
  associatedtype Value: Sendable

  nonisolated(nonsending) func put(_ entries: [(Key, Value)]) async throws
  nonisolated(nonsending) func keys() async throws -> [Key]
  nonisolated(nonsending) func entries() async throws -> [(key: Key, value: Value)]
  /// Of one state, in as few calls as the store allows.
  nonisolated(nonsending) func getMany(_ keys: [Key]) async throws -> [Value?]
  /// One by one, in a transaction.
  nonisolated(nonsending) func getEach(_ keys: [Key]) async throws -> [Value?]
}

struct PlaneShapeStore<Plane: CommandProposer, Key: Sendable, Value: Codable & Sendable>: ShapeStore
{
  let plane: Plane
  let keyspace: TypedKeyspace<Key, Value>

  nonisolated(nonsending) func put(_ entries: [(Key, Value)]) async throws {
    try await plane.atomically { edit in
      for (key, value) in entries { try edit.put(value, at: key, in: keyspace) }
    }
  }

  nonisolated(nonsending) func keys() async throws -> [Key] { try await plane.keys(keyspace) }

  nonisolated(nonsending) func entries() async throws -> [(key: Key, value: Value)] {
    try await plane.list(keyspace)
  }

  nonisolated(nonsending) func getMany(_ keys: [Key]) async throws -> [Value?] {
    try await plane.get(keys, from: keyspace)
  }

  nonisolated(nonsending) func getEach(_ keys: [Key]) async throws -> [Value?] {
    try await plane.atomically { edit in
      var values: [Value?] = []
      for key in keys { values.append(try await edit.get(key, from: keyspace)) }
      return values
    }
  }
}

/// Parts of keys, integers and strings have native columns. Other values are Foundation's JSON.
struct SQLiteShapeStore<Key: Sendable, Value: Codable & Equatable & Sendable>: ShapeStore {
  private let sqlite: SQLiteConnection
  private let shape: Shape<Key, Value>
  private let keyColumns: String
  /// The number of parts of a key, which is the column of the value.
  private let parts: Int32
  private let selection: String
  private let encoder = JSONEncoder()
  private let decoder = JSONDecoder()

  init(_ shape: Shape<Key, Value>, in sqlite: SQLiteConnection) throws {
    self.sqlite = sqlite
    self.shape = shape
    parts = Int32(shape.columns.count - 1)
    keyColumns = (0..<parts).map { "c\($0)" }.joined(separator: ", ")
    let equalities = (0..<parts).map { "c\($0) = ?" }.joined(separator: " AND ")
    selection = "SELECT c\(parts) FROM \(shape.name) WHERE \(equalities)"
    let columns = shape.columns.enumerated().map { "c\($0) \($1), " }.joined()
    // A lone integer is the row's own id.
    let kind = shape.columns.dropLast() == ["INTEGER"] ? "" : "WITHOUT ROWID"
    try sqlite.run("CREATE TABLE \(shape.name) (\(columns)PRIMARY KEY (\(keyColumns))) \(kind)")
  }

  func put(_ entries: [(Key, Value)]) throws {
    let marks = shape.columns.map { _ in "?" }.joined(separator: ", ")
    let row = sqlite.prepared("INSERT OR REPLACE INTO \(shape.name) VALUES (\(marks))")
    try sqlite.run("BEGIN IMMEDIATE")
    for (key, value) in entries {
      shape.bindKey(key, row)
      try bind(value, to: row)
      try sqlite.forEachStep(of: row) {}
    }
    try sqlite.run("COMMIT")
  }

  func keys() throws -> [Key] {
    let row = sqlite.prepared("SELECT \(keyColumns) FROM \(shape.name) ORDER BY \(keyColumns)")
    var keys: [Key] = []
    try sqlite.forEachStep(of: row) { keys.append(shape.readKey(row)) }
    return keys
  }

  func entries() throws -> [(key: Key, value: Value)] {
    let row = sqlite.prepared("SELECT * FROM \(shape.name) ORDER BY \(keyColumns)")
    var entries: [(key: Key, value: Value)] = []
    try sqlite.forEachStep(of: row) {
      entries.append((shape.readKey(row), try value(in: row, at: parts)))
    }
    return entries
  }

  func getMany(_ keys: [Key]) throws -> [Value?] { try getEach(keys) }

  func getEach(_ keys: [Key]) throws -> [Value?] {
    let row = sqlite.prepared(selection)
    try sqlite.run("BEGIN")
    let values = try keys.map { key in
      var found: Value?
      shape.bindKey(key, row)
      try sqlite.forEachStep(of: row) { found = try value(in: row, at: 0) }
      return found
    }
    try sqlite.run("COMMIT")
    return values
  }

  private func bind(_ value: Value, to row: SQLiteConnection.Row) throws {
    let place = parts + 1
    if Value.self == Int.self { return row.bind(unsafeBitCast(value, to: Int.self), at: place) }
    if Value.self == String.self {
      return row.bind(unsafeBitCast(value, to: String.self), at: place)
    }
    try encoder.encode(value).withUnsafeBytes { row.bind($0, at: place) }
  }

  private func value(in row: SQLiteConnection.Row, at column: Int32) throws -> Value {
    if Value.self == Int.self { return unsafeBitCast(row.integer(at: column), to: Value.self) }
    if Value.self == String.self { return unsafeBitCast(row.text(at: column), to: Value.self) }
    return try decoder.decode(Value.self, from: Data(row[column]))
  }
}
