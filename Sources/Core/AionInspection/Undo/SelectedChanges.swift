package import AionCatalog
package import AionModel

/// The selected changes of the keys of one range, and all later changes of those keys.
package struct SelectedChanges {
  /// An entry that says that it has undone selected entries, and that cannot be checked.
  package struct DoubtfulUndo: Sendable {
    package let index: LogIndex
    /// The first entry that it names, if that is before the selection. Otherwise it has not written
    /// what an undo of its entries would.
    package let earlierStart: LogIndex?
  }

  let range: MetadataRange
  private(set) var timelines: [MetadataKey: KeyTimeline] = [:]
  /// The selected entries that have several writes.
  private(set) var transactions: Set<LogIndex> = []
  /// The selected entries with a write that no undo of this range can take back.
  private(set) var beyondReach: Set<LogIndex> = []
  /// The first command on the catalog of each such entry that has one.
  private(set) var catalogCommands: [LogIndex: Command] = [:]
  /// The first one. Nobody can tell what is left to take back after it.
  private(set) var doubtfulUndo: DoubtfulUndo?
  /// The lowest index that the selection can have.
  private var start: LogIndex?
  /// The changes among the selected entries of keys that had no selected change yet, by the hashes
  /// of those keys.
  private var otherChanges: [(key: Int, index: LogIndex)] = []
  /// The first and the last selected entry that has changed a key; nil if there is none.
  package private(set) var entries: ClosedRange<LogIndex>?
  private var origins: Set<ChangeOrigin?> = []
  /// The last entry of the log.
  package private(set) var end = LogIndex.zero

  package var keys: [[UInt8]] { timelines.keys.map(\.bytes) }

  /// The authors of the selected changes, sorted.
  package var authors: [String] {
    Set(origins.map { $0?.author?.description ?? "an unknown author" }).sorted()
  }

  /// Reads the log to its end.
  ///
  /// - Parameter now: An expiry is a mistake only if the key's deadline is later than this.
  /// - Throws: `UnknownState` or `LogFault` unless the directory has all entries from the first
  ///   selected one on.
  package init(
    of range: MetadataRange, in data: DataDirectory, _ selection: ChangeSelection, now: WallTime
  ) throws {
    self.range = range
    var options = KeyHistory.Options()
    // A member learns of the commit of the newest entry only with the next one.
    options.includesUndecided = true
    options.includesLater = true
    var history = try KeyHistory(of: [range], in: data, selection, options)
    try history.requireFirst()
    if case .index(let first)? = selection.first { start = first }
    while let step = try history.next() {
      start = start ?? (selection.first == nil ? history.start.next : step.index)
      let mayPrecede = entries != nil && !selection.isAfterLast(step.index, at: step.time)
      let isSelected = step.isSelected && selection.accepts(step.edits)
      add(step) { edit in
        isSelected
          && (edit.kind != .expired || selection.change == .expired
            || edit.old?.expiry?.deadline ?? now > now)
      }
      for edit in step.edits where mayPrecede && timelines[edit.key] == nil {
        otherChanges.append((edit.key.hashValue, step.index))
      }
    }
    noteEarlierEntries()
    if let missing = history.missingEnd, missing.verdict > .torn {
      throw UnknownState(reason: missing.words)
    }
    end = history.state.applied
  }

  private mutating func add(_ step: KeyHistory.Step, selecting isSelected: (KeyEdit) -> Bool) {
    guard step.refusal == nil else { return }
    let undone = UndoneEntries(cause: step.batch?.origin?.cause)
    let edits = step.edits + (undone == nil ? [] : idleDeletions(of: step))
    let claims = undone.map { self.claims(of: $0, at: step.index, by: edits) } ?? [:]
    var hasSelected = false
    for edit in edits {
      guard isSelected(edit) else {
        timelines[edit.key]?.add(edit, at: step.index, isSelected: false, claim: claims[edit.key])
        continue
      }
      hasSelected = true
      timelines[edit.key, default: KeyTimeline()]
        .add(edit, at: step.index, isSelected: true, claim: claims[edit.key])
    }
    guard hasSelected else { return }
    entries = (entries?.lowerBound ?? step.index)...step.index
    origins.insert(step.batch?.origin)
    let writes = step.batch?.commands.filter(\.keys.isPartOfTransaction) ?? []
    guard writes.count > 1 else { return }
    transactions.insert(step.index)
    if !writes.allSatisfy({ $0.keys.isWithin(range) }) { beyondReach.insert(step.index) }
    catalogCommands[step.index] = writes.first { if case .writes = $0.keys { false } else { true } }
  }

  /// An earlier undo counts for all its keys or for none. If it counts for none, it is an ordinary
  /// write, unless it names a selected entry.
  private mutating func claims(
    of undone: UndoneEntries, at index: LogIndex, by edits: [KeyEdit]
  ) -> [MetadataKey: KeyTimeline.Claim] {
    let edits = edits.filter { timelines[$0.key] != nil }
    let reachesBack = undone.first < start ?? .zero
    var claims: [MetadataKey: KeyTimeline.Claim] = [:]
    for edit in edits where !reachesBack {
      claims[edit.key] = timelines[edit.key]?.claim(of: undone, by: edit)
    }
    guard claims.count < edits.count else { return claims }
    if doubtfulUndo == nil, edits.contains(where: { timelines[$0.key]?.dependsOn(undone) == true })
    {
      doubtfulUndo = DoubtfulUndo(index: index, earlierStart: reachesBack ? undone.first : nil)
    }
    return [:]
  }

  /// The reason of the new undo must not span those entries, or it would claim them too.
  private mutating func noteEarlierEntries() {
    guard !otherChanges.isEmpty else { return }
    let keys = Dictionary(grouping: timelines.keys, by: \.hashValue)
    for (hash, index) in exchange(&otherChanges, with: []) {
      for key in keys[hash] ?? [] { timelines[key]?.earlierEntries.append(index) }
    }
  }

  /// An undo of the creation and the deletion of a key deletes it again. That changes nothing, but
  /// it records that both are taken back.
  private func idleDeletions(of step: KeyHistory.Step) -> [KeyEdit] {
    (step.batch?.commands ?? []).compactMap { command in
      guard case .writes(.delete(let key, .zero)) = command.keys, range.contains(key) else {
        return nil
      }
      return KeyEdit(key: key, old: nil, new: nil, commands: [command])
    }
  }
}

extension CommandKeys {
  /// Whether an undo that leaves it out takes back only a part of its entry. Numbers that were
  /// drawn stay drawn in any case, and keys that expire together have nothing else in common.
  fileprivate var isPartOfTransaction: Bool {
    switch self {
    case .bookkeeping, .reads, .drawsNumbers, .changesIndex, .writes(.renew), .writes(.expire):
      false
    case .catalog, .writes, .dropsDatabase, .undropsDatabase, .purgesDatabase: true
    }
  }

  fileprivate func isWithin(_ range: MetadataRange) -> Bool {
    guard case .writes(let write) = self else { return false }
    if case .key(let key) = write.span { return range.contains(key) }
    return write.span.database == range.database && range.contains(write.span.range)
  }
}
