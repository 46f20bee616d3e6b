package import AionCatalog
package import AionModel

/// What one entry of the log has done to one key.
package struct KeyEdit: Sendable {
  package enum Kind: String, CaseIterable, Sendable { case created, changed, removed, expired }

  package let key: MetadataKey
  /// Nil if the key did not exist.
  package let old: MetadataEntry?
  /// Nil if the key is gone.
  package let new: MetadataEntry?
  /// The commands of the entry that concern the key; empty if only two states show the change.
  package var commands: [Command]

  package init(key: MetadataKey, old: MetadataEntry?, new: MetadataEntry?, commands: [Command] = [])
  {
    (self.key, self.old, self.new, self.commands) = (key, old, new, commands)
  }

  package var kind: Kind {
    guard old != nil else { return .created }
    guard new == nil else { return .changed }
    return if case .expireMetadata? = commands.last { .expired } else { .removed }
  }
}

/// The changes of one kind that one entry has made in one database.
struct LikeEdits {
  let kind: KeyEdit.Kind
  let first: MetadataKey
  /// What all their keys begin with.
  private(set) var prefix: [UInt8]
  private(set) var count = 1

  static func all(of edits: [KeyEdit]) -> [LikeEdits] {
    var all: [LikeEdits] = []
    for edit in edits {
      let (kind, key) = (edit.kind, edit.key)
      guard
        let place = all.firstIndex(where: { ($0.kind, $0.first.database) == (kind, key.database) })
      else {
        all.append(LikeEdits(kind: kind, first: key, prefix: key.bytes))
        continue
      }
      all[place].prefix = all[place].prefix.sharedPrefix(with: key.bytes)
      all[place].count += 1
    }
    return all
  }
}

/// The keys of some ranges that a batch may change, with their entries before it.
///
/// The log has no old values, and the deletion of a prefix or a drop does not even name its keys.
/// So the keys are looked up before the batch is applied, and again afterwards. To keep the whole
/// state from before would be simpler, but each write would then copy its path of the tree.
struct TouchedKeys {
  private struct Touch {
    let key: MetadataKey
    let old: MetadataEntry?
    /// The place of the command in its batch.
    let place: Int
  }

  private var touches: [Touch] = []
  /// The ranges whose keys an undrop may bring back.
  private var revealed: [(range: MetadataRange, place: Int)] = []

  init(by batch: CommandBatch, in ranges: [MetadataRange], of state: borrowing ClusterSnapshot) {
    for (place, command) in batch.commands.enumerated() {
      switch command.keys {
      case .writes(.renew): break
      case .writes(let write): add(write.span, in: ranges, at: place, of: state)
      case .dropsDatabase(let id):
        add(.prefix(MetadataKey(database: id, bytes: [])), in: ranges, at: place, of: state)
      case .undropsDatabase(let id):
        revealed += ranges.filter { $0.database == id }.map { ($0, place) }
      case .bookkeeping, .catalog, .reads, .purgesDatabase, .drawsNumbers, .changesIndex: break
      }
    }
  }

  private mutating func add(
    _ span: KeySpan, in ranges: [MetadataRange], at place: Int, of state: borrowing ClusterSnapshot
  ) {
    if case .key(let key) = span {
      guard ranges.contains(where: { $0.contains(key) }) else { return }
      let old = state.metadata(key.bytes, in: key.database)
      return touches.append(Touch(key: key, old: old, place: place))
    }
    for range in ranges where range.database == span.database {
      for (key, stored) in state.metadataRecords.elements(in: span.range.clamped(to: range)) {
        touches.append(Touch(key: key, old: state.entry(of: stored.record), place: place))
      }
    }
  }

  /// The commands that concern the keys, whether or not they have changed one.
  func commands(of batch: CommandBatch) -> [Command] {
    Set(touches.map(\.place)).sorted().map { batch.commands[$0] }
  }

  /// In the order of their keys.
  ///
  /// - Parameter state: That after the batch.
  func edits(
    by batch: CommandBatch, _ applied: Applied, leadingTo state: borrowing ClusterSnapshot
  ) -> [KeyEdit] {
    var touches = touches.filter { applied.outcomes.dropFirst($0.place).first != .skipped }
    for (range, place) in revealed {
      for (key, _) in state.metadataRecords.elements(in: range) {
        touches.append(Touch(key: key, old: nil, place: place))
      }
    }
    if batch.commands.count > 1 { touches.sort { $0.key < $1.key } }
    // All keys of a prefix share one array.
    let commands = batch.commands.map { [$0] }
    var edits: [KeyEdit] = []
    for touch in touches {
      guard edits.last?.key != touch.key else {
        edits[edits.count - 1].commands += commands[touch.place]
        continue
      }
      let new = state.metadata(touch.key.bytes, in: touch.key.database)
      edits.append(
        KeyEdit(key: touch.key, old: touch.old, new: new, commands: commands[touch.place]))
    }
    edits.removeAll { $0.old?.index == $0.new?.index }
    return edits
  }
}

extension ClusterSnapshot {
  /// How the keys of these ranges differ from those of an earlier state.
  package func edits(in ranges: [MetadataRange], since earlier: ClusterSnapshot) -> [KeyEdit] {
    var edits: [KeyEdit] = []
    metadataRecords.compare(with: earlier.metadataRecords) { key, old, new in
      guard old?.record != new?.record, ranges.contains(where: { $0.contains(key) }) else { return }
      edits.append(
        KeyEdit(
          key: key, old: old.map { earlier.entry(of: $0.record) },
          new: new.map { entry(of: $0.record) }))
    }
    return edits
  }
}
