import AionModel
import AionOutput
import AionPlane
import AionRPC
import ArgumentParser

struct Databases: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "databases",
    abstract: "Show and change databases.",
    subcommands: [
      List.self, Create.self, Rename.self, Drop.self, Undrop.self, Purge.self, Restore.self,
    ],
    defaultSubcommand: List.self)

  typealias List = ListingCommand<DatabaseListing>

  struct Create: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "create",
      abstract: "Create a database.")

    @Argument(help: "Its name.") var name: String
    @Option(help: "The role that owns it.") var owner = "postgres"
    @Option(help: "A database without keys and tables, for an engine to copy.")
    var template: String?
    @OptionGroup var connection: Connection

    func run() async throws {
      let request = CreateDatabaseRequest(name: name, owner: owner, template: template)
      try await connection.show { plane in
        try await plane.approve(.createDatabase(request, createdAt: plane.now))
        let database = try await plane.createDatabase(request)
        return Sheet(DatabaseListing.self, rows: [DatabaseListing.row(of: database)])
      }
    }
  }

  struct Rename: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "rename",
      abstract: "Rename a database.")

    @Argument(help: "Its name.") var name: String
    @Argument(help: "Its new name.") var newName: String
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.run { plane in
        let id = try await plane.id(ofDatabase: name)
        try await plane.approve(.renameDatabase(id, to: newName))
        try await plane.renameDatabase(id, to: newName)
      }
    }
  }

  struct Drop: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "drop",
      abstract: "Drop a database with its tables, shards and metadata.",
      discussion: """
        Asks first if the database is not empty and the command was typed at a terminal. An \
        undecided transaction forbids it. The database is kept for nodes.keep_dropped, and aionctl \
        databases undrop brings it back.

        The keys of a dropped database stay in each member's memory. They have a separate quota of \
        the same size as that of the other keys, so by default all dropped databases together may \
        keep another 256 MiB. aionctl metadata room shows them as KEPT. A drop that would exceed \
        this quota fails with ZA142, and names the oldest dropped databases, which you can purge. \
        No database is purged early by itself, and --purge always works.
        """)

    @Argument(help: "Its name.") var name: String
    @Flag(name: .shortAndLong, help: "Do not ask, and accept a loss.") var yes = false
    @Flag(help: "Do not keep it: the nodes delete its rows at once.") var purge = false
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.run { plane in
        let id = try await plane.id(ofDatabase: name)
        if !yes, Question.isPossible, case let contents = try await contents(of: id, on: plane),
          !contents.isEmpty
        {
          try Question.confirmDrop(
            of: "database \(name.shown) with \(contents.joined(separator: ", "))")
        }
        if !purge {
          try await plane.propose(approving: .dropKeeping(.database(id)), isConfirmed: yes)
          return
        }
        try await plane.approve(.dropDatabase(id))
        try await plane.dropIdleDatabase(id)
      }
    }

    private func contents(of id: DatabaseID, on plane: RemoteControlPlane) async throws -> [String]
    {
      let shards = try await plane.shards(in: id).count
      var contents = shards == 0 ? [] : [counted(shards, "shard")]
      let tables = try await plane.answer(to: TableListing(database: id)).count
      if tables > 0 { contents.insert(counted(tables, "table"), at: 0) }
      let metadata = try await plane.metadata(prefix: [], in: id, limit: 1).entries
      return contents + (metadata.isEmpty ? [] : ["its metadata"])
    }
  }
}
