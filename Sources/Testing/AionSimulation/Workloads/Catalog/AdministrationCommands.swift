import AionCatalog
import AionModel

/// The rarer commands of operators and client libraries: properties of databases, kept drops,
/// barred nodes, the room for metadata, idempotency keys, and the end of a session.
struct AdministrationCommands {
  /// A session that no client writes in, so that it can be closed at any time.
  private var spareSession = SessionID(0)
  /// The last table or database that was dropped and kept.
  private var kept = DropTarget.database(.cluster)
  private var newestDatabase = DatabaseID.default
  private var lastIndex = LogIndex.zero

  mutating func note(_ batch: CommandBatch, _ applied: Applied) {
    lastIndex = applied.index
    for case .created(let database) in applied.outcomes {
      newestDatabase = max(newestDatabase, database.id)
    }
    for case .dropKeeping(let target, _) in batch.commands { kept = target }
    if case .closeSession? = batch.commands.first, case .opened(let id)? = applied.outcomes.last {
      spareSession = id
    }
  }

  /// Closes the spare session, and opens the next one. The opening comes second, because a client
  /// takes the first outcome for its own session.
  func exchangeOfSession(_ generator: inout SplitMix64) -> CommandBatch {
    CommandBatch([
      .closeSession(spareSession), .openRandomSession(SessionID(drawn: generator.next())),
    ])
  }

  /// The first command of a batch that applies once. Each has a fingerprint of its own, so a key
  /// that comes again is refused, and no client gets the outcome of an earlier write.
  func idempotencyKey(at level: FeatureLevel, _ generator: inout SplitMix64) -> Command {
    let (key, fingerprint) = ([UInt8(generator.below(64))], generator.next())
    guard level >= .timesKeys, generator.below(2) == 0 else {
      return .applyOnce(key: key, fingerprint: fingerprint)
    }
    return .claimKey(
      key, fingerprint: fingerprint, owner: UInt32(generator.below(2)), expiredThrough: lastIndex)
  }

  func command(
    about anyDatabase: DatabaseID, _ table: TableKey, _ node: NodeID, owner: String,
    _ generator: inout SplitMix64
  ) -> Command {
    let isOn = generator.below(2) == 0
    let database = generator.one(of: [anyDatabase, newestDatabase])
    switch generator.below(13) {
    case 0: return .setDatabaseOwner(database, to: owner)
    case 1: return .setDatabaseTablespace(database, to: isOn ? TablespaceID(7) : nil)
    case 2: return .setDatabaseAllowsConnections(database, to: isOn)
    case 3: return .setDatabaseIsTemplate(database, to: isOn)
    case 4...6: return .dropKeeping(isOn ? .table(table) : .database(database))
    case 7, 8: return .undrop(kept)
    case 9: return .purge(kept)
    // A node with replicas cannot be barred, and most have some.
    case 10: return .barNode(isOn ? node : "retired")
    case 11:
      let id = DatabaseID(newestDatabase.rawValue + 1)
      return .restoreDatabase(DatabaseDescriptor(id: id, name: "restored", owner: owner))
    // The small room is full after a few puts.
    default: return .setMetadataRoom(isOn ? .kibibytes(2) : .mebibytes(1))
    }
  }
}
