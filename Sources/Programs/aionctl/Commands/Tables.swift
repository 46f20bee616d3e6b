public import AionModel
import AionPlane
import AionRPC
public import ArgumentParser

struct Tables: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "tables",
    abstract: "Show and change tables.",
    discussion: """
      A table is written as database.name (in the schema public), database.schema.name, or \
      database/id. Put a part with a dot into double quotes.
      """,
    subcommands: [
      List.self, Show.self, Create.self, Adopt.self, Rename.self, Definition.self, Alter.self,
      Drop.self, Dropped.self, Undrop.self, Purge.self,
    ], defaultSubcommand: List.self)

  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list",
      abstract: "List the tables of all databases, or of one.",
      discussion: """
        POLICY is the nearest policy that is attached; without one the settings hold.

        SIZE appears if engines report sizes. It counts one copy of each shard.
        """)

    @Argument(
      help: "A database by its name or id. (default: all)",
      transform: { DatabaseArgument($0) })
    var database: DatabaseArgument?
    @OptionGroup var reading: Reading
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.show(reading) { plane in
        var id: DatabaseID?
        if let database { id = try await plane.id(of: database) }
        var sheet = try await plane.sheet(of: TableListing(database: id))
        if !reading.local { sheet.addSizesOfTables(await plane.space()) }
        return sheet
      }
    }
  }

  struct Show: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "show",
      abstract: "Show the ranges of a table, and the shard of each.",
      discussion: "A range has the values from START up to, but without, END.")

    @Argument(help: TableName.help) var table: TableName
    @OptionGroup var reading: Reading
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.show(reading) { plane in
        let key = try await plane.record(of: table).key
        let ((found, shards), seals) = try await plane.withSeals {
          (try await plane.table(key), try await plane.shards(of: key))
        } fromState: {
          ($0.table(key), $0.shards(of: key))
        }
        guard let table = found else { throw Refusals.unknownTable("\(key)") }
        // The ranges number the shards from 0.
        let ranges = Array(table.ranges)
        let ordered = ranges.isEmpty ? shards : ranges.map { shards[Int($0.shard.rawValue)] }
        var sheet = Shards.sheet(of: ordered)
        func cells(_ value: (ShardRange) -> [UInt8]?) -> [Sheet.Cell] {
          guard !ranges.isEmpty else { return shards.map { _ in .none } }
          return ranges.map { Sheet.Cell(value($0).map(table.routing.text(of:))) }
        }
        sheet.add(column: "start", cells { $0.start.isEmpty ? nil : $0.start })
        sheet.add(column: "end", cells(\.end))
        return sheet.showing(seals, of: ordered.map(\.key))
      }
    }
  }

  struct Create: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "create",
      abstract: "Create a table; the leader places its shards.",
      discussion: """
          aionctl tables create shop.orders --shards 16
          aionctl tables create shop.customers --ordered --split-at h --split-at p
        """)

    @Argument(help: "Its name: database.name or database.schema.name.") var table: TableName
    @Option(help: "The number of shards. (default: that of the settings; 1 with --ordered)")
    var shards: Int?
    @Flag(help: "Shards own ranges of the keys themselves, instead of their hashes.")
    var ordered = false
    @Option(help: ArgumentHelp("Where a range starts; may be repeated. \(TableRouting.help)"))
    var splitAt: [String] = []
    @Option(help: "The engine's own id for it. (default: the catalog gives out one)")
    var id: UInt64?
    @Option(help: "A stored policy. (default: that of the database, or of the cluster)")
    var policy: String?
    @Option(help: "A file with the engine's definition of it.", completion: .file())
    var definitionFile: String?
    @Option(help: "recorded, granted or reported. (default: that of the nodes' hosts)")
    var leadership: LeadershipKind?
    @Flag(help: "A table of this name is no error, and stays as it is.") var ifNotExists = false
    @Flag(name: .shortAndLong, help: "Purge a dropped table that has this --id.") var yes = false
    @OptionGroup var connection: Connection

    func run() async throws {
      let ((name, schema), routing) = (try table.newName(), ordered ? TableRouting.key : .hash)
      let points = try splitAt.map(routing.value(of:)).sorted { $0.lexicographicallyPrecedes($1) }
      let definition = try definitionFile.map { try [UInt8](file: $0, Limits.definitionLength) }
      try await connection.show { plane in
        try await plane.sheet(
          creating: CreateTableRequest(
            name: name, database: try await plane.id(of: table.database), schema: schema,
            id: id.map { RelationID($0) }, routing: routing, shardCount: shards,
            splitPoints: points, policy: policy, leadership: leadership,
            definition: definition ?? [],
            ifNotExists: ifNotExists), isConfirmed: yes)
      }
    }
  }

  struct Adopt: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "adopt",
      abstract: "Give a name to shards that exist; no key moves.",
      discussion: """
        A program can create shards without a table, with upsertShard. They always have recorded \
        leadership, and keep working without a name.

          aionctl tables adopt shop.orders --id 16384

        The table keeps their routing, modulo: the shard of a key is the FNV-1a-64 hash of the \
        key, modulo the number of shards. Another modulus would move most keys, so that number \
        cannot change any more, and no shard can be split. An adopted table cannot have granted \
        leadership. In Swift, send a CreateTableRequest with the id and routing: .modulo.
        """)

    @Argument(help: "Its name: database.name or database.schema.name.") var table: TableName
    @Option(help: "The id that its shards have.") var id: UInt64
    @Option(help: "recorded, or reported if the engine elects.") var leadership: LeadershipKind?
    @Flag(name: .shortAndLong, help: "Purge a dropped table that has this --id.") var yes = false
    @OptionGroup var connection: Connection

    func run() async throws {
      let (name, schema) = try table.newName()
      try await connection.show { plane in
        try await plane.sheet(
          creating: CreateTableRequest(
            name: name, database: try await plane.id(of: table.database), schema: schema,
            id: RelationID(id), routing: .modulo, leadership: leadership), isConfirmed: yes)
      }
    }
  }

  struct Rename: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "rename",
      abstract: "Rename a table, or move it to another schema.")

    @Argument(help: TableName.help) var table: TableName
    @Argument(help: "Its new name, without database and schema.") var newName: String
    @Option(help: "Its new schema. (default: the one that it has)") var schema: String?
    @OptionGroup var connection: Connection

    func run() async throws {
      guard let parts = TableName.parts(of: newName), parts.count == 1 else {
        throw ValidationError(
          "write the new name alone, and a schema as --schema; put a name with a dot into quotes"
        )
      }
      try await connection.run { plane in
        try await plane.renameTable(plane.key(of: table), to: parts[0], schema: schema)
      }
    }
  }

  struct Definition: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "definition",
      abstract: "Print the engine's definition of a table.",
      discussion: [UInt8].printingHelp)

    @Argument(help: TableName.help) var table: TableName
    @OptionGroup var connection: Connection

    func run() async throws {
      let table = try await connection.run { try await $0.record(of: self.table) }
      var sheet = Sheet("version", "definition")
      sheet.add(.number(table.version.rawValue), .text(table.definition.escaped))
      sheet.add(plain: [table.definition], text: "definitionText", base64: "definitionBase64")
      connection.printing.print(table.definition, orInJSON: sheet)
    }
  }

  struct Alter: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "alter",
      abstract: "Replace the engine's definition of a table.")

    @Argument(help: TableName.help) var table: TableName
    @Option(help: "A file with the new definition.", completion: .file())
    var definitionFile: String
    @Option(help: "The version that the table must have. (default: the one that it has now)")
    var expect: UInt64?
    @OptionGroup var connection: Connection

    func run() async throws {
      let definition = try [UInt8](file: definitionFile, Limits.definitionLength)
      try await connection.show { plane in
        let table = try await plane.record(of: table)
        try await plane.alterTable(
          table.key, definition: definition, expecting: expect.map { LogIndex($0) } ?? table.version
        )
        return try await plane.sheet(of: TableListing(table.key))
      }
    }
  }

  struct Drop: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "drop",
      abstract: "Drop a table with its shards.",
      discussion: """
        Asks first; a script needs --yes. An undecided transaction forbids it. From feature level \
        3 on, the table is kept for nodes.keep_dropped, and aionctl tables undrop brings it back.
        """)

    @Argument(help: TableName.help) var table: TableName
    @Flag(name: .shortAndLong, help: "Do not ask.") var yes = false
    @Flag(help: "Do not keep it: the nodes delete its rows at once.") var purge = false
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.run { plane in
        let table = try await plane.record(of: table)
        let count = try await plane.shards(of: table.key).count
        let keeps = !purge
        let database = try await plane.database(table.key.database)?.name ?? ""
        let name = "\(database).\(table.qualifiedName)".shown
        let subject = "table \(name) with \(counted(count, "shard"))"
        let rows =
          table.leadership == .recorded ? "" : keeps ? ", and its rows" : ", and its rows for ever"
        if !keeps { try await plane.approve(.dropTable(table.key)) }
        try Question.confirmDrop(of: "\(subject)\(rows)", isConfirmed: yes)
        _ = try await plane.propose(keeps ? .dropKeeping(.table(table.key)) : .dropTable(table.key))
        Message.print("aionctl: dropped \(subject)")
      }
    }
  }
}

extension Shards {
  struct Split: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "split",
      abstract: "Give the upper part of a shard's range to a new shard.",
      discussion: "The new shard has the same voters. The engine has to move its rows.")

    @Argument(help: ShardName.help) var shard: ShardName
    @Option(
      help: ArgumentHelp(
        "Where the new shard starts. \(TableRouting.help) (default: the middle of the hashes)"))
    var at: String?
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.show { plane in
        let key = try await plane.key(of: shard)
        let table = try await plane.table(key.table)
        let point = try at.map((table?.routing ?? .modulo).value(of:))
        var sibling: ShardKey?
        if table?.leadership == .granted {
          try await plane.approve(.changeShard(key, to: .split(at: point)))
          try await plane.finish(.split(at: point), of: key)
          let ranges = try await plane.table(key.table)?.ranges.map(\.shard) ?? []
          sibling = ranges.drop { $0 != key.shard }.dropFirst().first
            .map { ShardKey(table: key.table, shard: $0) }
        } else {
          try await plane.approve(.splitShard(key, at: point))
          sibling = try await plane.splitShard(key, at: point)
        }
        let shards = try await plane.shards(of: key.table)
        return Shards.sheet(of: shards.filter { $0.key == key || $0.key == sibling })
      }
    }
  }
}

extension RemoteControlPlane {
  fileprivate func sheet(
    creating request: CreateTableRequest, isConfirmed: Bool
  ) async throws -> Sheet {
    try request.check()
    let applied = try await propose(approving: .createTable(request), isConfirmed: isConfirmed)
    guard case .createdTable(let key)? = applied.outcomes.first else {
      throw ClusterError.outcomeUnknown
    }
    return try await sheet(of: TableListing(key))
  }

  fileprivate func sheet(of listing: TableListing) async throws(ClusterError) -> Sheet {
    Sheet(TableListing.self, rows: try await answer(to: listing))
  }
}

extension TableRouting {
  fileprivate static let help =
    "A key, with \\xNN for any byte; or a hash in 16 hexadecimal digits."

  fileprivate func text(of value: [UInt8]) -> String {
    self == .hash ? value.hexadecimal : value.escaped
  }

  fileprivate func value(of text: String) throws -> [UInt8] {
    guard self == .hash else { return try [UInt8](argument: text) }
    let digits = text.hasPrefix("0x") ? text.dropFirst(2) : text[...]
    guard digits.count(where: \.isHexDigit) == 16, let hash = UInt64(digits, radix: 16) else {
      throw ValidationError(
        "the shards of this table own ranges of hashes: write 16 hexadecimal digits, such as "
          + "8000000000000000. Ranges of keys need a table that is created with --ordered")
    }
    return [UInt8](bigEndian: hash)
  }
}

extension LeadershipKind: ExpressibleByArgument {
  public init?(argument: String) {
    guard let kind = Self.allCases.first(where: { "\($0)" == argument.lowercased() }) else {
      return nil
    }
    self = kind
  }

  public static var allValueStrings: [String] { allCases.map(\.description) }
}
