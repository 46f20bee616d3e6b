import AionCatalog
import AionInspection
import AionModel
import AionOutput
import AionText
import ArgumentParser

struct History: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "history",
    abstract: "Show every change to one shard, table, node, database, role or policy.",
    discussion: """
      The output begins with the oldest state in the directory. It includes refused commands, and \
      who made each change and why, if the log says so.

      Examples:
        aionlog history /var/lib/aion shard sales/16384/7
        aionlog history /var/lib/aion table sales.orders
        aionlog history /var/lib/aion database sales --json

      Exit codes: 0 success; 2 nothing was found, or the directory is corrupt; 64 the command line \
      is wrong.
      """)

  enum Kind: ExpressibleByArgument, CaseIterable, CustomStringConvertible {
    case shard, table, node, database
    case named(any NamedRecord.Type)

    static var allCases: [Kind] {
      [.shard, .table, .node, .database]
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
      case .named(let type): type.kind.name
      }
    }
  }

  @Argument(help: "The data directory.")
  var directory: String

  @Argument(help: "The kind of object: shard, table, node, database, role or policy.")
  var kind: Kind

  @Argument(
    help: """
      The name. For a table: database.table or database/relation. For a shard: its table, a slash \
      and its number. For a database, the id also works.
      """)
  var name: String

  @Option(help: "Only changes since this time: 2026-03-01T12:30 in UTC, or 90s, 10m, 2h, 3d ago.")
  var since: Instant?

  @OptionGroup var format: Format

  func validate() throws {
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
    case .database:
      let ids = UInt32(name).map { [DatabaseID($0)] } ?? DatabaseNames.ids(named: name, in: data)
      return ids.sorted().flatMap { [.attachment($0), .database($0)] }
    }
  }
}
