import AionCatalog
import AionModel
import AionOutput
import AionRPC
import ArgumentParser

struct Databases: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "databases",
    abstract: "Show and change databases.",
    subcommands: [List.self, Create.self, Rename.self, Drop.self, Restore.self],
    defaultSubcommand: List.self)

  typealias List = ListingCommand<DatabaseListing>

  struct Create: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "create",
      abstract: "Create a database.")

    @Argument(help: "Its name.") var name: String
    @Option(help: "The role that owns it.") var owner = "postgres"
    @Option(help: "The database to copy from.") var template: String?
    @OptionGroup var connection: Connection

    func run() async throws {
      let request = CreateDatabaseRequest(name: name, owner: owner, template: template)
      try await connection.show { plane in
        try await plane.checkNew(databaseName: name)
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
        try await plane.checkNew(databaseName: newName, of: id)
        try await plane.renameDatabase(id, to: newName)
      }
    }
  }

  struct Drop: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "drop",
      abstract: "Drop a database with all its shards.",
      discussion: "Asks first if the database has shards and the command was typed at a terminal.")

    @Argument(help: "Its name.") var name: String
    @Flag(name: .shortAndLong, help: "Do not ask.") var yes = false
    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.run { plane in
        let id = try await plane.id(ofDatabase: name)
        if !yes, Question.isPossible {
          let shards = try await plane.shards(in: id).count
          let its = shards == 1 ? "its shard" : "its \(shards) shards"
          guard shards == 0 || Question.ask("Drop database \(name.shown) and \(its)?") else {
            StandardError.print("aionctl: nothing was dropped")
            throw ExitCode(1)
          }
        }
        try await plane.dropDatabase(id)
      }
    }
  }
}

extension RemoteControlPlane {
  /// - Throws: `unknownDatabase`.
  func id(ofDatabase name: String) async throws(ClusterError) -> DatabaseID {
    guard let database = try await database(named: name) else {
      throw .unknownDatabase(.name(name))
    }
    return database.id
  }

  /// Refuses names that the catalog would accept, but that people could not tell apart.
  ///
  /// - Throws: `invalidName`; `databaseExists`, also if the other name has other code points and
  ///   looks the same.
  func checkNew(
    databaseName name: String, of id: DatabaseID? = nil
  ) async throws(ClusterError) {
    guard name.first?.isWhitespace != true, name.last?.isWhitespace != true else {
      throw .invalidName(.database, name, .surroundingSpace)
    }
    // Swift compares strings by their characters, the catalog by their bytes.
    if let twin = try await databases().first(where: { $0.name == name && $0.id != id }) {
      throw .databaseExists(name: twin.name)
    }
  }
}
