import AionCatalog
import AionModel
import AionOutput
import AionRPC
import ArgumentParser

extension Databases {
  struct Restore: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "restore",
      abstract: "Restore one database from a backup.",
      discussion: """
        Restores the catalog's records of the database and its shards, with replicas on existing \
        nodes only. The rows are on the nodes, or in a backup of the database engine. Roles and \
        everything else stay as they are.

        Nodes find their rows by the database's id. So the database keeps its old id unless \
        another database may have had it. In the cluster that the backup is of, it always keeps \
        the id once it was dropped there. Keeping the id needs feature level 1 (aionctl upgrade).

          aionctl databases restore shop --from catalog.aion --dry-run
          aionctl databases restore shop --from catalog.aion --as shop-of-monday

        If the database still exists, restore the old one under another name with --as.

        Exit code 5: only a part of the shards was restored. Drop the database, and restore it \
        again.
        """)

    @Argument(help: "Its name in the backup.") var name: String
    @Option(help: "A file from aionctl snapshot save.", completion: .file()) var from: String
    @Option(name: .customLong("as"), help: "The new name of the restored database.")
    var newName: String?
    @Flag(name: .customLong("new-id"), help: "Assign a new id even if the old one is unused.")
    var takesNewID = false
    @Option(
      help: "The node that becomes the leader of shards whose voters' nodes are all gone.",
      transform: { try NodeID($0) })
    var substitute: NodeID?
    @Flag(help: "Only show what would be restored.") var dryRun = false
    @OptionGroup var connection: Connection

    func run() async throws {
      let backup = try CatalogBackup(file: from)
      let plan = try await connection.run { plane in
        if let newName { try await plane.checkNew(databaseName: newName) }
        let options = DatabaseRestoration.Options(
          name: newName, cluster: try await plane.status().cluster, takesNewID: takesNewID,
          substitute: substitute)
        var hasBegun = false
        do throws(ClusterError) {
          return try await restore(backup, options, on: plane) { hasBegun = true }
        } catch {
          if hasBegun { throw ExitCode.doneInPart("\(error)") }
          guard error.sqlState == "0A000", !takesNewID else { throw error }
          throw ClusterError.other(
            sqlState: error.sqlState,
            message: "\(error.message); or restore the database under a new id with --new-id")
        }
      }
      for remark in plan.remarks { StandardError.print("aionctl: \(remark)") }
      var sheet = Sheet("id", "name", "owner", "shards", "replicas")
      sheet.add(
        .number(UInt64(plan.database.id.rawValue)), .text(plan.database.name),
        .text(plan.database.owner), .number(UInt64(plan.shards.count)),
        .number(UInt64(plan.shards.reduce(0) { $0 + $1.placements.count })))
      connection.printing.print(sheet)
    }

    private func restore(
      _ backup: CatalogBackup, _ options: DatabaseRestoration.Options, on plane: RemoteControlPlane,
      afterEachEntry: () -> Void
    ) async throws(ClusterError) -> DatabaseRestoration {
      guard dryRun else {
        return try await plane.restoreDatabase(
          name, from: backup, options, afterEachEntry: afterEachEntry)
      }
      let state = try await plane.snapshot()
      let plan = try DatabaseRestoration(of: name, from: backup, into: state, options)
      if let needed = plan.batches.map(\.levels.needed).max(), needed > state.featureLevel {
        throw .needsFeatureLevel(needed, current: state.featureLevel)
      }
      return plan
    }
  }
}

extension DatabaseRestoration {
  /// Warnings about everything that differs from the backup.
  fileprivate var remarks: [String] {
    var remarks: [String] = []
    if database.id != oldID {
      remarks.append(
        "the database has a new id, \(database.id): nodes know what they have of it under \(oldID)")
    }
    for (node, count) in leftOut.sorted(by: { $0.key < $1.key }) {
      let replicas = count == 1 ? "replica" : "replicas"
      remarks.append("\(count) \(replicas) on \(node) left out: there is no such node")
    }
    if let missingOwner {
      remarks.append("its owner \(missingOwner) is no role here; roles do not come back with it")
    }
    if let first = emptied.first {
      let others = emptied.count > 1 ? " (and \(emptied.count - 1) more)" : ""
      remarks.append("shard \(first)\(others) had no voter left, and begins with what its node has")
    }
    return remarks
  }
}
