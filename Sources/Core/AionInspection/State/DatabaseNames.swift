package import AionCatalog
import AionLog
package import AionModel
import AionRaft
import AionWire

/// The present and former names of databases, to print beside their ids.
package struct DatabaseNames: Sendable {
  private var names: [DatabaseID: String] = [:]

  package init() {}

  /// Reads the names from the snapshots of a directory, each only as far as its databases.
  package init(inSnapshotsOf data: DataDirectory) {
    guard let store = try? data.snapshots(), let indexes = try? store.indexes() else { return }
    for index in indexes {
      guard var reader = try? store.read(at: index) else { continue }
      while let chunk = try? reader.next(), !chunk.isEmpty, read(chunk) {}
    }
  }

  /// - Returns: False once a record of another kind follows.
  private mutating func read(_ chunk: [UInt8]) -> Bool {
    let isDone = try? WireReader.reading(chunk) { (reader) throws(WireError) -> Bool in
      while let field = try reader.next() {
        switch field.number {
        case SnapshotField.counters: try reader.skip(field)
        case DatabaseDescriptor.kind.field:
          var nested = try reader.message(field)
          note(try DatabaseDescriptor(from: &nested))
        default: return true
        }
      }
      return false
    }
    return isDone == false
  }

  private mutating func note(_ database: DatabaseDescriptor) { names[database.id] = database.name }

  /// Learns from commands that were applied.
  package mutating func learn(from batch: CommandBatch, _ outcome: BatchOutcome) {
    guard case .success(let applied) = outcome else { return }
    for (command, result) in zip(batch.commands, applied.outcomes) {
      if case .created(let database) = result { note(database) }
      if case .renameDatabase(let id, let name) = command { names[id] = name }
    }
  }

  package var isEmpty: Bool { names.isEmpty }

  package subscript(id: DatabaseID) -> String? { names[id] }

  /// The ids of all databases that have this name, or had it at any time that the directory covers.
  package static func ids(named name: String, in data: DataDirectory) -> Set<DatabaseID> {
    var names = DatabaseNames(inSnapshotsOf: data)
    return names.findIDs(named: name, in: data)
  }

  /// As `ids(named:in:)`, for a name or an id.
  ///
  /// - Throws: As `DatabaseArgument.choose`.
  package static func ids(
    of argument: DatabaseArgument, in data: DataDirectory
  ) throws(ClusterError) -> [DatabaseID] {
    var names = DatabaseNames(inSnapshotsOf: data)
    let named = argument.name.map { names.findIDs(named: $0, in: data) } ?? []
    return try argument.choose(named: named, isIDUsed: argument.id.flatMap { names[$0] } != nil)
  }

  private mutating func findIDs(named name: String, in data: DataDirectory) -> Set<DatabaseID> {
    var ids = ids(named: name)
    guard let replay = try? StateReplay(oldestOf: data),
      var log = try? CommittedReplay(replay, of: data, skips: true, includesUndecided: true)
    else { return ids }
    while let step = try? log.next() {
      guard case .entry(let entry) = step, let (batch, outcome) = try? log.replay.apply(entry)
      else { continue }
      learn(from: batch, outcome)
      if batch.commands.contains(where: \.subjects.givesDatabaseName) {
        ids.formUnion(self.ids(named: name))
      }
    }
    return ids
  }

  /// Ignoring ASCII case, as names are compared.
  package func ids(named name: String) -> Set<DatabaseID> {
    let folded = name.asciiLowercased
    return Set(names.filter { $0.value.asciiLowercased == folded }.keys)
  }
}
