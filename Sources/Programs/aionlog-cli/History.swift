import AionCatalog
import AionInspection
import AionModel
import AionOutput
import AionText
import ArgumentParser

struct History: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "history",
    abstract: "Show every change to one shard, table, node, database, role, policy or key.",
    discussion: """
      The output begins with the oldest state in the directory. It includes refused commands, and \
      who made each change and why, if the log says so.

      Examples:
        aionlog history /var/lib/aion shard sales/16384/7
        aionlog history /var/lib/aion table sales.orders
        aionlog history /var/lib/aion database sales --json
        aionlog history /var/lib/aion metadata tenant/acme

      Exit codes: 0 success; 2 nothing was found, or the directory is corrupt; 64 the command line \
      is wrong.
      """)

  enum Kind: ExpressibleByArgument, CaseIterable, CustomStringConvertible {
    case shard, table, node, database, metadata
    case named(any NamedRecord.Type)

    static var allCases: [Kind] {
      [.shard, .table, .node, .database, .metadata]
        + ClusterSnapshot.recordKinds.compactMap { $0 as? any NamedRecord.Type }.map { .named($0) }
    }

    init?(argument: String) {
      guard let kind = Self.allCases.first(where: { "\($0)" == argument }) else { return nil }
      self = kind
    }

    var description: String {
      switch self {
      case .shard: "shard"
      case .table: "table"
      case .node: "node"
      case .database: "database"
      case .metadata: "metadata"
      case .named(let type): type.kind.name
      }
    }
  }

  @Argument(help: "The data directory.")
  var directory: String

  @Argument(help: "The kind of object: shard, table, node, database, role, policy or metadata.")
  var kind: Kind

  @Argument(
    help: """
      The name. For a table: database.table or database/relation. For a shard: its table, a slash \
      and its number. For a database, the id also works. For metadata: the key, in which \\xNN \
      stands for any byte.
      """)
  var name: String

  @Option(help: "Only changes since this time: 2026-03-01T12:30 in UTC, or 90s, 10m, 2h, 3d ago.")
  var since: Instant?

  @Option(help: "For metadata: the name or id of its database. (default: the cluster)")
  var database: String?

  @OptionGroup var format: Format

  func validate() throws {
    if database != nil, "\(kind)" != "metadata" {
      throw ValidationError("--database is for metadata")
    }
    switch kind {
    case .shard:
      guard ShardSubject(name) != nil else {
        throw ValidationError("'\(name)' is no shard: \(ShardSubject.advice)")
      }
    case .table:
      guard TableSubject(name) != nil else {
        throw ValidationError("'\(name)' is no table: \(TableSubject.advice)")
      }
    case .node:
      do throws(ClusterError) { _ = try NodeID(name) } catch {
        throw ValidationError(error.message)
      }
    case .metadata:
      guard [UInt8](escaped: name) != nil else {
        throw ValidationError(#"in a key, write a backslash as \\, and a byte as \xNN"#)
      }
    case .database, .named: break
    }
  }

  func run() throws {
    try reportingFaults {
      let data = try DataDirectory.withEntries(at: directory)
      var lines = 0
      var output = Output()
      let history = try ObjectHistory(of: objects(in: data), in: data) { event in
        lines += 1
        if let since, event.time ?? .epoch < since.time { return }
        output.line(
          format.isJSON ? event.fields.description : event.words.wrapped(to: StandardOutput.width))
      }
      output.flush()
      for remark in history.remarks { StandardError.print("aionlog: \(remark)") }
      let verdict = report([history.missingEnd])
      guard lines == 0 else { return history.isDamaged ? .damaged : verdict }
      StandardError.print(
        "aionlog: no \(kind) \(quoted(name)) from entry \(history.start) to \(history.end)")
      return .damaged
    }
  }

  private func objects(in data: DataDirectory) throws -> [CatalogObject] {
    switch kind {
    case .shard:
      return ShardSubject(name)?.keys(in: data).flatMap { [.shard($0), .leadership($0)] } ?? []
    case .table: return TableSubject(name)?.keys(in: data).map { .table($0) } ?? []
    case .node: return [.attributes(try NodeID(name)), .node(try NodeID(name))]
    case .named(let type): return [.named(type, name)]
    case .database: return ids(of: name, in: data).flatMap { [.attachment($0), .database($0)] }
    case .metadata:
      return (database.map { ids(of: $0, in: data) } ?? [.cluster]).map {
        .metadata(MetadataKey(database: $0, bytes: [UInt8](escaped: name) ?? []))
      }
    }
  }

  private func ids(of database: String, in data: DataDirectory) -> [DatabaseID] {
    UInt32(database).map { [DatabaseID($0)] }
      ?? DatabaseNames.ids(named: database, in: data).sorted()
  }
}
