import AionModel
import AionOutput
import AionPlane
import AionRPC
import ArgumentParser

extension Tables {
  struct Dropped: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "dropped",
      abstract: "List the dropped tables and databases that can be brought back.",
      discussion: """
        DROPPED is the log index of the drop, and TIME its time, while the server keeps that \
        change. Without UNTIL it is kept until you purge it.

        The leader purges a table by its own wall clock. If that clock has jumped past the \
        deadline, or the deadline had passed before the leader was elected, it first waits for ten \
        minutes without another jump.

        Until the purge, a dropped table is neither repaired nor moved, and its id stays taken. \
        After the purge, a new table with that id waits for one TTL before it serves, because a \
        leader of the old table may still answer reads. If you remove a node, the dropped table \
        loses its copies there; after an undrop the node appears again, marked down, until those \
        replicas are replaced. A table whose policy was dropped meanwhile comes back without it.

        Over HTTP, DELETE /v1/dropped-tables/… purges a table, and dropped-databases works alike.
        """)

    @OptionGroup var reading: Reading
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.show(reading) { plane in
        let all = try await plane.ask(KeptQuery())
        let databases = try await plane.databases() + all.compactMap(\.database)
        let names = Dictionary(databases.map { ($0.id, $0.name) }) { $1 }
        let ends = Dictionary(all.filter { $0.database != nil }.map { ($0.key.database, $0.until) })
        { $1 }
        var sheet = Sheet("id", "database", "table", "dropped", "until")
        for kept in all {
          let id = kept.key.database
          sheet.add(
            .text(kept.table.map { "\($0.key)" } ?? "\(id)"), Sheet.Cell(names[id]),
            Sheet.Cell(kept.table?.qualifiedName), .number(kept.dropped.rawValue),
            Sheet.Cell((kept.until ?? ends[id] ?? nil)?.description))
        }
        var times: [LogIndex: WallTime] = [:]
        _ = try? await plane.forEachKeptChange(through: all.map(\.dropped).max() ?? .zero) {
          times[$0.index] = $0.proposedAt
        }
        sheet.add(column: "time", all.map { Sheet.Cell(times[$0.dropped]) })
        return sheet
      }
    }
  }

  struct Undrop: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "undrop", abstract: "Bring back a dropped table with its rows.",
      discussion: "A name means the last table that had it. Its shards serve after a time to live.")

    @Argument(help: TableName.help) var table: TableName
    @Option(name: .customLong("as"), help: "Another name, if its own is taken.") var newName:
      String?
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.run { try await $0.bringBack($0.kept(table), as: newName) }
    }
  }

  struct Purge: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "purge", abstract: "Delete the rows of a dropped table now.",
      discussion: "Asks first; a script needs --yes.")

    @Argument(help: TableName.help) var table: TableName
    @Flag(name: .shortAndLong, help: "Do not ask.") var yes = false
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.run { try await $0.purge($0.kept(table), isConfirmed: yes) }
    }
  }
}

extension Databases {
  struct Undrop: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "undrop", abstract: "Bring back a dropped database with its rows.",
      discussion:
        "A name means the last database that had it. Its shards serve after a time to live.")

    @Argument(help: "Its name or id.") var database: String
    @Option(name: .customLong("as"), help: "Another name, if its own is taken.") var newName:
      String?
    @Flag(name: .shortAndLong, help: "Also if shards have been added under its id.") var yes = false
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.run {
        try await $0.bringBack($0.kept(database), as: newName, isConfirmed: yes)
      }
    }
  }

  struct Purge: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "purge", abstract: "Delete the rows of a dropped database now.",
      discussion: "Asks first; a script needs --yes.")

    @Argument(help: "Its name or id.") var database: String
    @Flag(name: .shortAndLong, help: "Do not ask.") var yes = false
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.run { try await $0.purge($0.kept(database), isConfirmed: yes) }
    }
  }
}

extension RemoteControlPlane {
  func key(ofLiveOrKept table: TableName) async throws -> TableKey {
    do { return try await key(of: table) } catch {
      guard let key = try? await kept(table).table else { throw error }
      return key
    }
  }

  /// The refusal of a table that does not exist, with the way back if it was dropped and is kept.
  func unknown(_ table: TableName, as name: String) async -> ClusterError {
    let refusal = Refusals.unknownTable(name)
    guard let key = try? await kept(table).table,
      (try? await ask(KeptQuery()).contains { $0.table?.key == key }) == true
    else { return refusal }
    return refusal.adding("It was dropped, and aionctl tables undrop \(key) brings it back")
  }

  fileprivate func bringBack(
    _ target: DropTarget, as name: String?, isConfirmed: Bool = false
  ) async throws {
    let undrop = Command.undrop(target, as: name)
    let acceptsLoss = try await approve(undrop, isConfirmed: isConfirmed, mistakes: .printed)
    do throws(ClusterError) { try await propose(undrop, acceptingLoss: acceptsLoss) } catch {
      let taken = [
        Refusals.tableExists("").sqlState, ClusterError.databaseExists(name: "").sqlState,
      ]
      throw taken.contains(error.sqlState) ? error.adding("--as NAME gives it another name") : error
    }
  }

  fileprivate func kept(_ table: TableName) async throws -> DropTarget {
    let database = try await id(of: table.database)
    switch table.relation {
    case .id(let relation): return .table(TableKey(database: database, relation: relation))
    case .named(let name, let schema):
      return try await lastKept("table \(schema).\(name)") { kept in
        kept.key.database == database && kept.table?.name.asciiLowercased == name.asciiLowercased
          && kept.table?.schema.asciiLowercased == schema.asciiLowercased
      }
    }
  }

  fileprivate func kept(_ database: String) async throws -> DropTarget {
    let argument = DatabaseArgument(database)
    let kept = try await ask(KeptQuery()).compactMap(\.database)
    let ids = try argument.choose(
      named: kept.filter { $0.name.asciiLowercased == argument.name?.asciiLowercased }.map(\.id),
      isIDUsed: kept.contains { $0.id == argument.id })
    return try await lastKept("database \(database)") {
      $0.database.map { ids.contains($0.id) } == true
    }
  }

  private func lastKept(
    _ subject: String, where fits: (KeptRecord) -> Bool
  ) async throws -> DropTarget {
    guard
      let target = try await ask(KeptQuery()).filter(fits).max(by: { $0.dropped < $1.dropped })?
        .target
    else { throw Refusals.notKept(subject.shown) }
    return target
  }

  fileprivate func purge(_ target: DropTarget, isConfirmed: Bool) async throws {
    let kept = try await ask(KeptQuery()).first { $0.target == target }
    let name = (kept?.table?.qualifiedName ?? kept?.database?.name).map { " (\($0.shown))" } ?? ""
    try Question.confirmDrop(of: "the rows of \(target)\(name) for ever", isConfirmed: isConfirmed)
    try await purge(target)
  }
}

extension ClusterError {
  fileprivate func adding(_ advice: String) -> ClusterError {
    .other(sqlState: sqlState, message: "\(message). \(advice)")
  }
}
