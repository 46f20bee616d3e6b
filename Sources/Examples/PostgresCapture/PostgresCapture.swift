import AionCluster
import AionText
import Foundation

/// The catalog of a real PostgreSQL cluster, from the files that `tools/capture-postgres` writes.
public struct PostgresCapture: Sendable {
  let databases: [PostgresDatabase]
  let roles: [PostgresRole]
  /// The tables of each database, by the `oid` of the database; sorted by their own `oid`.
  let tables: [UInt32: [PostgresTable]]

  /// - Parameter directory: Holds `databases.json`, `roles.json` and `tables-OID.json`.
  /// - Throws: `CaptureError` with the file that cannot be read.
  public init(directory: String) throws(CaptureError) {
    let databases = try Self.read([PostgresDatabase].self, "databases.json", in: directory)
    roles = try Self.read([PostgresRole].self, "roles.json", in: directory)
    var tables: [UInt32: [PostgresTable]] = [:]
    for database in databases {
      let name = "tables-\(database.oid).json"
      // A database that refuses connections could not be read, and has no such file.
      guard FileManager.default.fileExists(atPath: "\(directory)/\(name)") else { continue }
      tables[database.oid] = try Self.read(PostgresTables.self, name, in: directory).tables
        .sorted { $0.oid < $1.oid }
    }
    self.databases = databases
    self.tables = tables
    try Self.checkConflicts(databases.map(\.datname), in: "\(directory)/databases.json")
    try Self.checkConflicts(roles.map(\.rolname), in: "\(directory)/roles.json")
  }

  /// Refuses names that differ in case only. PostgreSQL distinguishes `Ada` from `ada`, and our
  /// catalog does not: one would replace the other.
  private static func checkConflicts(
    _ names: [String], in path: String
  ) throws(CaptureError) {
    var seen: [String: String] = [:]
    for name in names {
      guard let other = seen.updateValue(name, forKey: name.asciiLowercased) else { continue }
      throw CaptureError(
        path: path,
        reason: "\"\(other)\" and \"\(name)\" differ in case only; rename one of them")
    }
  }

  public var databaseCount: Int { databases.count }
  public var roleCount: Int { roles.count }
  public var tableCount: Int { tables.values.reduce(0) { $0 + $1.count } }

  private static func read<Rows: Decodable>(
    _ type: Rows.Type, _ name: String, in directory: String
  ) throws(CaptureError) -> Rows {
    let path = "\(directory)/\(name)"
    var contents = Data()
    do {
      contents = try Data(contentsOf: URL(fileURLWithPath: path))
      return try JSONDecoder().decode(type, from: contents)
    } catch {
      let reason = LineReader.fault(in: [UInt8](contents))?.description ?? words(for: error)
      throw CaptureError(path: path, reason: reason)
    }
  }

  private static func words(for error: any Error) -> String {
    func place(_ keys: [any CodingKey]) -> String {
      let steps = keys.map { key in key.intValue.map { "row \($0 + 1)" } ?? "\"\(key.stringValue)\""
      }
      return steps.isEmpty ? "the file" : steps.joined(separator: ", ")
    }
    switch error as? DecodingError {
    case .keyNotFound(let key, let context):
      return "\(place(context.codingPath)) lacks \"\(key.stringValue)\""
    case .valueNotFound(_, let context): return "\(place(context.codingPath)) is null"
    case .typeMismatch(_, let context): return "\(place(context.codingPath)) has the wrong type"
    case .dataCorrupted(let context) where !context.codingPath.isEmpty:
      return "\(place(context.codingPath)) has a value that is not allowed"
    case .some: return "it is not complete JSON, or a number in it is out of range"
    case nil: return (error as? CocoaError)?.localizedDescription ?? "\(error)"
    }
  }
}

/// A file of a capture is missing or cannot be imported.
public struct CaptureError: Error, Sendable, CustomStringConvertible {
  public var path: String
  public var reason: String

  public var description: String {
    "\(path) cannot be imported: \(reason). Mend it and capture again with tools/capture-postgres"
  }
}
