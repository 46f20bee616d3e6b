package import AionCatalog
import AionLog
package import AionModel
import AionRaft
import AionWire

/// An object of the catalog whose history is requested. Keys have `KeyHistory`.
package enum CatalogObject: Sendable {
  case database(DatabaseID)
  case node(NodeID)
  case shard(ShardKey)
  case table(TableKey)
  case named(any NamedRecord.Type, String)
  /// The attributes of a node, and the policy of a database, have records of their own.
  case attributes(NodeID)
  case attachment(DatabaseID)
  /// The seals and steps of a shard. It must follow its `shard` in the list of objects.
  case leadership(ShardKey)

  fileprivate func record(in state: ClusterSnapshot) -> (any StateRecord)? {
    func record<Record: NamedRecord>(_: Record.Type, _ name: String) -> (any StateRecord)? {
      guard let key = Record.key(named: name) else { return nil }
      return state[keyPath: Record.tree][key].map { Record(key, $0) }
    }
    return switch self {
    case .database(let id): state.database(id)
    case .node(let id): state.node(id)
    case .shard(let key): state.shard(key)
    case .leadership(let key): state.leadershipRecords[key]?.record
    case .table(let key): state.table(key)
    case .named(let type, let name): record(type, name)
    case .attributes(let id): state.nodeAttributeRecords[id]?.record
    case .attachment(let id): state.policyAttachments[id]?.record
    }
  }

  fileprivate func isMeant(by command: Command, _ outcome: CommandOutcome?) -> Bool {
    switch self {
    case .database(let id): command.subjects.changedDatabase == id
    case .named(let type, let name): command.concerns(type, named: name)
    case .node(let id): command.concerns(id)
    case .shard(let key): command.concerns(key, outcome: outcome)
    case .table(let key): command.concerns(key, outcome: outcome)
    // The history of the shard, the node or the database has the refusals.
    case .leadership(let key): outcome != nil && command.concerns(key, outcome: outcome)
    case .attributes(let id): outcome != nil && command.concerns(id)
    case .attachment(let id): outcome != nil && command.subjects.changedDatabase == id
    }
  }
}

extension CatalogObject {
  fileprivate var owningDatabase: DatabaseID? {
    switch self {
    case .shard(let key), .leadership(let key): key.database
    case .table(let key): key.database
    case .database, .node, .named, .attributes, .attachment: nil
    }
  }

  /// The cause of a batch. A batch that concerns many shards may have one for each.
  fileprivate func cause(in batch: CommandBatch) -> String? {
    switch self {
    case .shard(let key), .leadership(let key): batch.origin?.cause(of: key)
    case .database, .node, .table, .named, .attributes, .attachment: batch.origin?.cause
    }
  }
}

/// A change of an object, with the entry that made it.
package struct ObjectEvent: Sendable {
  package var index: LogIndex
  package var time: WallTime?
  package var change: RecordChange
  /// The commands that made the change; empty if only a snapshot shows it.
  package var commands: [Command] = []
  package var session: SessionID?
  /// The author and the cause of the commands; nil where the log does not have them.
  package var author: ChangeOrigin.Author?
  package var cause: String?
  /// The refusal of a command about the object, which then changed nothing.
  package var refusal: ClusterError?
  /// For a change that only a snapshot shows: the entries among which it was made.
  package var skipped: ClosedRange<LogIndex>?
  /// The database of a shard or table; nil for the default database, and if its name is unknown.
  package var database: (id: DatabaseID, name: String)?
  /// False at the end of the log, where the files do not say whether the entry was committed.
  package var isCommitted = true
}

/// The history of objects, from the oldest state in a directory to the newest.
package struct ObjectHistory {
  /// The last entry of the state with which the history begins.
  package private(set) var start = LogIndex.zero
  /// The last entry that was read.
  package private(set) var end = LogIndex.zero
  /// Remarks about entries that could not be read.
  package private(set) var remarks: [String] = []
  /// Whether damage was skipped.
  package private(set) var isDamaged = false
  package private(set) var missingEnd: MissingEnd?

  private let objects: [CatalogObject]
  /// The newest record of each object.
  private var records: [(any StateRecord)?]
  private var databases: DatabaseNames

  /// - Parameter body: Called in the order of the log.
  /// - Throws: `UnknownState` if there is no state to begin with; `LogFault` at damage that no
  ///   snapshot covers.
  package init(
    of objects: [CatalogObject], in data: DataDirectory, _ body: (ObjectEvent) -> Void
  ) throws {
    var log = try CommittedReplay(
      try StateReplay(oldestOf: data), of: data, skips: true, includesUndecided: true)
    self.objects = objects
    records = objects.map { _ in nil }
    databases = DatabaseNames(inSnapshotsOf: data)
    start = log.replay.applied
    compare(with: log.replay.state.snapshot, skipped: nil, body)
    while let step = try log.next() {
      switch step {
      case .entry(let entry):
        guard let (batch, outcome) = try log.replay.applyReadable(entry) else { continue }
        take(entry, batch, outcome, leadingTo: log.replay.state.snapshot) { event in
          var event = event
          event.isCommitted = log.firstUndecided == nil
          body(event)
        }
      case .skipped(let range, _):
        remarks.append(range.remarkOnSkip)
        compare(with: log.replay.state.snapshot, skipped: range, body)
      }
    }
    end = log.replay.applied
    remarks += log.stream.damages.map(\.place)
    isDamaged = !log.stream.damages.isEmpty
    missingEnd = log.stream.missingEnd
  }

  /// Reports how a snapshot differs from the records so far.
  private mutating func compare(
    with state: ClusterSnapshot, skipped: ClosedRange<LogIndex>?, _ body: (ObjectEvent) -> Void
  ) {
    for (place, object) in objects.enumerated() {
      let now = object.record(in: state)
      let change = RecordChange(before: records[place], after: now)
      guard change.isChange else { continue }
      body(
        ObjectEvent(
          index: state.applied, change: change, skipped: skipped,
          database: database(of: object, in: state)))
      records[place] = now
    }
  }

  private mutating func take(
    _ entry: Entry, _ batch: CommandBatch, _ outcome: BatchOutcome,
    leadingTo state: ClusterSnapshot, _ body: (ObjectEvent) -> Void
  ) {
    databases.learn(from: batch, outcome)
    var lastShown: Int?
    for (place, object) in objects.enumerated() {
      let now = outcome.hasChanges ? object.record(in: state) : records[place]
      let commands = batch.commands.enumerated()
        .filter { object.isMeant(by: $1, outcome.ofCommand(at: $0)) }.map(\.element)
      var refusal: ClusterError?
      if case .failure(let error) = outcome, !commands.isEmpty { refusal = error }
      let change = RecordChange(before: records[place], after: now)
      guard change.isChange || refusal != nil else { continue }
      records[place] = now
      // A grant changes both records of its shard, and is one event.
      if case .leadership = object, lastShown == place - 1 { continue }
      lastShown = place
      body(
        ObjectEvent(
          index: entry.index, time: entry.proposedAt, change: change,
          commands: commands.isEmpty ? batch.commands : commands,
          session: batch.stamp?.session, author: batch.origin?.author,
          cause: object.cause(in: batch), refusal: refusal,
          database: database(of: object, in: state)))
    }
  }

  private func database(
    of object: CatalogObject, in state: ClusterSnapshot
  ) -> (id: DatabaseID, name: String)? {
    guard let id = object.owningDatabase, id != .default,
      let name = state.database(id)?.name ?? databases[id]
    else { return nil }
    return (id, name)
  }
}

extension BatchOutcome {
  fileprivate var hasChanges: Bool {
    if case .success(let applied) = self { applied.hasChanges } else { false }
  }
}

extension ClosedRange<LogIndex> {
  var remarkOnSkip: String {
    "the history skips \(entryWords), because the log is not intact there, and continues with "
      + "the snapshot to entry \(upperBound.words)"
  }
}
