import AionModel
import AionOutput
import AionPlane
import AionRPC
import ArgumentParser

extension Shards {
  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list",
      abstract: "List the shards of all databases, of one, or of a table.",
      discussion: """
        SEALED appears if a shard waits for a failover; LEADER is then its last leader.

        With --problems, lists only shards that are unavailable or degraded, have too many voters, \
        or have a learner that they do not need. CONDITION says since when the leader of the \
        control plane has seen that, and ADVICE what to do. Troubleshooting.md explains CAUSE.

        With --dangling, lists only shards whose database does not exist, or with a replica on \
        a node that is not registered. MISSING names the database and the nodes.
        """)

    @Argument(help: "A database, or a table such as shop.orders or shop/16384. (default: all)")
    var of: String?
    @Option(
      help: "Only shards with a replica on this node.", completion: .nodes,
      transform: { try NodeID($0) })
    var node: NodeID?
    @Flag(help: "Only shards with problems, and these problems.") var problems = false
    @Flag(help: "Only shards of databases or nodes that do not exist.") var dangling = false
    @OptionGroup var reading: Reading
    @OptionGroup var connection: Connection

    func validate() throws {
      for (name, isGiven) in [("dangling", dangling), ("local", reading.local)]
      where problems && isGiven {
        throw ValidationError("give --problems or --\(name)")
      }
      guard let of, of.contains("/"), TableName(argument: of) == nil else { return }
      throw ValidationError("'\(of)' is neither a database nor a table")
    }

    func run() async throws {
      try await connection.show(reading) { plane in
        if let node, try await plane.node(node) == nil,
          try await plane.snapshot().placementCount(on: node) == 0
        {
          throw ClusterError.other(
            sqlState: ClusterError.unknownNode(node).sqlState,
            message:
              "node \(node) is not registered and has no replica; aionctl nodes lists the nodes")
        }
        let scope = try await scope(on: plane)
        if problems { return try await sheet(ofProblemsIn: scope, on: plane) }
        if dangling {
          let state = try await plane.snapshot()
          return Self.sheet(ofOrphansAmong: state.shards().filter(scope.contains), in: state)
        }
        let (shards, seals) = try await scope.shards(on: plane)
        if shards.isEmpty, let id = scope.database, try await plane.database(id) == nil {
          Message.print(
            "aionctl: warning: database \(id) does not exist; aionctl databases lists the ids")
        }
        let shown = shards.filter(scope.contains)
        return Shards.sheet(of: shown).showing(seals, of: shown.map(\.key))
      }
    }

    /// The shards that the arguments name.
    private struct Scope {
      var database: DatabaseID?
      var table: TableKey?
      var node: NodeID?

      func contains(_ shard: ShardDescriptor) -> Bool {
        database ?? shard.key.database == shard.key.database
          && table ?? shard.key.table == shard.key.table
          && node.map { shard.placement(on: $0) != nil } ?? true
      }

      /// These shards, and perhaps others.
      func shards(
        on plane: RemoteControlPlane
      ) async throws -> (found: [ShardDescriptor], seals: [ShardLeadership]) {
        guard let database = table?.database ?? database else {
          let state = try await plane.snapshot()
          return (Array(state.shards()), try SealQuery().answer(from: state))
        }
        return try await plane.withSeals {
          if let table { return try await plane.shards(of: table) }
          return try await plane.shards(in: database)
        } fromState: {
          $0.shards(in: database)
        }
      }
    }

    private func scope(on plane: RemoteControlPlane) async throws(ClusterError) -> Scope {
      guard let of else { return Scope(node: node) }
      var name = TableName(argument: of)
      // The name of a database may have a dot, too.
      if case .named? = name?.relation, try await plane.database(named: of) != nil { name = nil }
      guard let name else {
        return Scope(database: try await plane.id(of: DatabaseArgument(of)), node: node)
      }
      let table = try await plane.key(of: name)
      return Scope(database: table.database, table: table, node: node)
    }

    private func sheet(
      ofProblemsIn scope: Scope, on plane: RemoteControlPlane
    ) async throws(ClusterError) -> Sheet {
      let request = ShardHealthRequest(listsShards: true, database: scope.database)
      let isTable = connection.printing.format == .table
      var sheet = Sheet("shard", "leader", "replicas", "problems")
      let entries = try await plane.askLeader(request).shards.filter { scope.contains($0.shard) }
      for entry in entries {
        sheet.add(
          .text("\(entry.shard.key)"), Sheet.Cell(entry.shard.leader?.node),
          .list(entry.shard.placements.words),
          isTable ? .text(entry.problems.joined(separator: "; ")) : .list(entry.problems))
      }
      func add(_ column: String, _ cell: (ShardCondition) -> Sheet.Cell) {
        sheet.add(column: column, entries.map { $0.condition.map(cell) ?? Sheet.Cell.none })
      }
      add("condition") { .text(isTable ? $0.description : $0.state.rawValue) }
      add("advice") { Sheet.Cell($0.advice) }
      add("cause") { Sheet.Cell($0.cause.map { "\($0)" }) }
      guard !isTable else { return sheet }
      add("seconds") { $0.seconds.map { .number(UInt64($0)) } ?? Sheet.Cell.none }
      return sheet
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
