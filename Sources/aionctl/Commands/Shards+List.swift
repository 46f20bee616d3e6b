import AionCatalog
import AionModel
import AionRPC
import ArgumentParser

extension Shards {
  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list",
      abstract: "List the shards of a database or a table.",
      discussion: """
        With --orphans, lists only shards whose database does not exist, or that have a replica on \
        a node that is not registered. MISSING names the database and the nodes. Without an \
        argument, all databases are searched.
        """)

    @Argument(help: "A database by its id or name, or a table as database/relation.")
    var of: String?
    @Flag(help: "Only shards of databases or nodes that do not exist.") var orphans = false
    @OptionGroup var connection: Connection

    func validate() throws {
      guard let of else {
        guard orphans else { throw ValidationError("name a database or a table, or --orphans") }
        return
      }
      guard !of.contains("/") || TableName(argument: of) != nil else {
        throw ValidationError("'\(of)' is neither a database nor a table")
      }
    }

    func run() async throws {
      try await connection.show { plane in
        guard !orphans else {
          let state = try await plane.snapshot()
          let shards = try await of == nil ? Array(state.shards()) : shards(on: plane)
          return Self.sheet(ofOrphansAmong: shards, in: state)
        }
        return Shards.sheet(of: try await shards(on: plane))
      }
    }

    private func shards(
      on plane: RemoteControlPlane
    ) async throws(ClusterError) -> [ShardDescriptor] {
      if let table = of.flatMap({ TableName(argument: $0) }) {
        return try await plane.shards(of: plane.key(of: table))
      }
      return try await plane.shards(in: plane.id(of: DatabaseReference(argument: of ?? "")))
    }

    private static func sheet(
      ofOrphansAmong shards: [ShardDescriptor], in state: ClusterSnapshot
    ) -> Sheet {
      var sheet = Sheet("shard", "replicas", "missing")
      for shard in shards {
        let database = shard.key.database
        let missing =
          (state.database(database) == nil ? ["database \(database)"] : [])
          + shard.placements.filter { state.node($0.node) == nil }.map { "node \($0.node)" }
        guard !missing.isEmpty else { continue }
        sheet.add(.text("\(shard.key)"), .list(shard.placements.words), .list(missing))
      }
      return sheet
    }
  }
}
