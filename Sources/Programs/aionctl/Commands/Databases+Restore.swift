import AionModel
import AionOutput
import AionPlane
import AionRPC
import ArgumentParser

extension Databases {
  struct Restore: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "restore",
      abstract: "Restore one database from a backup.",
      discussion: """
        Restores the catalog's records of the database, its tables, metadata and shards, with \
        replicas on existing nodes only, and the policies that they name and the group lacks. The \
        rows are on the nodes, or in a backup of the database engine. Roles and everything else \
        stay as they are.

        While the dropped database is still kept, this undoes the drop instead, with all rows. It \
        fails if the kept keys or tables differ from the backup's: then use aionctl databases \
        undrop for the dropped state, or --new-id for that of the backup.

        Nodes find their rows by the database's id. So the database keeps its old id unless \
        another database may have had it. In the cluster that the backup is of, it always keeps \
        the id once it was dropped there.

          aionctl databases restore shop --from catalog.aion --dry-run
          aionctl databases restore shop --from catalog.aion --as shop-of-monday

        Changes between the backup and the drop do not come back; a warning says how much older \
        the backup is. `aionlog state DIR --at INDEX --save FILE` makes a backup of the moment \
        before the drop from the log of a member.

        If the database still exists, restore the old one under another name with --as.

        In another cluster, the database keeps its id only if that is higher than all ids which \
        this cluster has given out. A cluster that was itself restored counts as another cluster. \
        Sequences that are behind those of the backup are raised.

        --new-id always takes a new id.

        If the node of a shard's leader is gone or down, a live follower leads. If a shard has no \
        voter left, the restore fails, unless --substitute names a node that leads it with \
        whatever data that node has.

        This command cannot read a .snap file. Run aiond rehearse --stay on such a file, and save \
        a backup of that cluster.

        Exit code 5: only a part of the shards was restored. Drop the database, and restore it \
        again.
        """)

    @Argument(help: "Its name in the backup.") var name: String
    @Option(
      help: "A file from aionctl snapshot save, or aionlog state --save.", completion: .file())
    var from: String
    @Option(name: .customLong("as"), help: "The new name of the restored database.")
    var newName: String?
    @Flag(name: .customLong("new-id"), help: "Assign a new id even if the old one is unused.")
    var takesNewID = false
    @Option(
      help: "The node that becomes the leader of shards whose voters' nodes are all gone.",
      completion: .nodes, transform: { try NodeID($0) })
    var substitute: NodeID?
    @Flag(help: "Only show what would be restored.") var dryRun = false
    @OptionGroup var connection: Connection

    func run() async throws {
      let backup = try CatalogBackup(file: from)
      var remarks = backup.isUnconfirmed ? [backup.unconfirmedWords] : []
      let plan = try await connection.run { plane in
        if let newName {
          let request = CreateDatabaseRequest(name: newName, owner: "")
          try await plane.approve(.createDatabase(request, createdAt: plane.now))
        }
        let options = DatabaseRestoration.Options(
          name: newName, cluster: try await plane.status().cluster, takesNewID: takesNewID,
          substitute: substitute)
        // The restore matters more than the remark.
        if let age = try? await age(of: backup, in: options.cluster, on: plane) {
          remarks.append(age)
        }
        var hasBegun = false
        do throws(ClusterError) {
          return try await restore(backup, options, on: plane) { hasBegun = true }
        } catch {
          if hasBegun { throw ExitCode.doneInPart("\(error)") }
          // A new id does not help if tables need the level.
          guard error.sqlState == "0A000", !takesNewID, backup.snapshot.tableRecords.isEmpty else {
            throw error
          }
          throw ClusterError.other(
            sqlState: error.sqlState,
            message: "\(error.message); or restore the database under a new id with --new-id")
        }
      }
      for remark in (plan.undoesDrop ? [] : remarks) + plan.remarks {
        Message.print("aionctl: \(remark)")
      }
      var sheet = Sheet("id", "name", "owner", "shards", "replicas")
      sheet.add(
        .number(UInt64(plan.database.id.rawValue)), .text(plan.database.name),
        .text(plan.database.owner), .number(UInt64(plan.shards.count)),
        .number(UInt64(plan.shards.reduce(0) { $0 + $1.placements.count })))
      connection.printing.print(sheet)
    }

    /// Says how much older the backup is than the drop of the database. Nil if the database was not
    /// dropped, or nothing changed in between.
    private func age(
      of backup: CatalogBackup, in cluster: ClusterID?, on plane: RemoteControlPlane
    ) async throws(ClusterError) -> String? {
      guard let id = backup.snapshot.database(named: name)?.id else { return nil }
      let saved = backup.snapshot.applied
      var drop: (change: Change, isNext: Bool)?
      var (hasChanged, oldest) = (false, LogIndex.zero)
      // Another cluster has other indexes, and may have another database under this id.
      if backup.cluster == cluster {
        let now = try await plane.answer(to: .versions).index
        oldest = try await plane.forEachKeptChange(through: now) { change in
          guard change.index > saved, case .success = change.outcome, !change.isOfSession else {
            return
          }
          let drops: [Command] = [.dropDatabase(id), .dropIdleDatabase(id)]
          let isKept = change.batch.commands.contains { $0.keptDrop == .database(id) }
          if isKept || change.batch.commands.contains(where: { drops.contains($0) }) {
            drop = (change, !hasChanged)
          }
          hasChanged = true
        }
      }
      guard let (change, isNext) = drop else {
        guard try await plane.database(named: name) == nil else { return nil }
        let age = backup.savedAt.map { "\(WallTime.now.words(since: $0)) old" } ?? "of unknown age"
        return "the backup is \(age), and this server does not know when the database was dropped: "
          + "changes in between do not come back. aionlog history finds the drop in a member's log"
      }
      guard !isNext || oldest > saved.next else { return nil }
      let time = backup.savedAt.flatMap {
        change.proposedAt == .epoch ? nil : "\(change.proposedAt.words(since: $0)) "
      }
      return "the backup (entry \(saved)) is \(time ?? "")older than the drop (entry "
        + "\(change.index)): changes in between do not come back. A member's log has the state "
        + "just before the drop: aionlog state DIR --at \(change.index.previous) --save FILE"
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
      return try DatabaseRestoration(of: name, from: backup, into: state, options)
    }
  }
}

extension DatabaseRestoration {
  /// Warnings about everything that differs from the backup.
  fileprivate var remarks: [String] {
    var remarks = sequences.remark.map { [$0] } ?? []
    if undoesDrop {
      remarks.append(
        "the database is still kept, so it comes back as it was dropped, with its rows")
    }
    if let first = emptyTables.first {
      let others = emptyTables.count > 1 ? " (and \(emptyTables.count - 1) more)" : ""
      remarks.append(
        "warning: table \(first.shown)\(others) comes back without rows: a backup has none")
    }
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

extension WallTime {
  /// The time since an earlier one, in its two largest units: `2h 5m`.
  fileprivate func words(since earlier: WallTime) -> String {
    let seconds =
      nanosecondsSince1970 / 1_000_000_000 - earlier.nanosecondsSince1970 / 1_000_000_000
    let parts = [
      (seconds / 86_400, "d"), (seconds / 3_600 % 24, "h"), (seconds / 60 % 60, "m"),
      (seconds % 60, "s"),
    ].drop { $0.0 <= 0 }
    guard !parts.isEmpty else { return "less than 1s" }
    return parts.prefix(2).map { "\($0)\($1)" }.joined(separator: " ")
  }
}
