import AionCatalog
import AionInspection
import AionModel
import AionOutput
import ArgumentParser

/// Some keys of one state.
struct KeySelection: ParsableArguments {
  @Argument(help: "The data directory, or a backup.")
  var directory: String

  @Argument(
    help: #"Only keys that begin with this. Write a backslash as \\, and any byte as \xNN."#)
  var prefix = ""

  @Option(help: "An index, a time such as 2026-03-01T12:30 in UTC, or 90s, 10m, 2h, 3d ago.")
  var at: When?

  @Option(help: "The name or id of the database that the keys belong to.")
  var database: String?

  /// - Returns: With the database, if one is named.
  func read() throws -> (state: StateAtMoment, prefix: [UInt8], database: DatabaseID?) {
    let bytes = try Self.bytes(of: prefix)
    let state = try StateAtMoment(in: directory, at: at?.moment, includesUndecided: true)
    if let remark = state.remarkOnUndecided { StandardError.print("aionlog: \(remark)") }
    guard let database else { return (state, bytes, nil) }
    let snapshot = state.snapshot
    guard let id = try DatabaseArgument(database).choose(in: [snapshot]).first,
      snapshot.hasMetadata(in: id)
    else {
      throw ValidationError("there is no database '\(database.shown)' at entry \(snapshot.applied)")
    }
    return (state, bytes, id)
  }

  static func bytes(of key: String) throws -> [UInt8] {
    guard let bytes = [UInt8](escaped: key) else {
      throw ValidationError(#"in '\#(key.shown)', write a backslash as \\, and a byte as \xNN"#)
    }
    return bytes
  }
}
