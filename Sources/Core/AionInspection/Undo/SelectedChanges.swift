package import AionCatalog
package import AionModel

/// The selected changes of the keys of one range, and all later changes of those keys.
package struct SelectedChanges {
  let range: MetadataRange
  private(set) var timelines: [MetadataKey: KeyTimeline] = [:]
  /// The selected entries that have several writes.
  private(set) var transactions: Set<LogIndex> = []
  /// The selected entries with a write that no undo of this range can take back.
  private(set) var beyondReach: Set<LogIndex> = []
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
    while let step = try history.next() {
      let isSelected = step.isSelected && selection.accepts(step.edits)
      add(step) { edit in
        isSelected
          && (edit.kind != .expired || selection.change == .expired
            || edit.old?.expiry?.deadline ?? now > now)
      }
    }
    if let missing = history.missingEnd, missing.verdict > .torn {
      throw UnknownState(reason: missing.words)
    }
    end = history.state.applied
  }

  private mutating func add(_ step: KeyHistory.Step, selecting isSelected: (KeyEdit) -> Bool) {
    guard step.refusal == nil else { return }
    let undone = UndoneEntries(cause: step.batch?.origin?.cause)
    var hasSelected = false
    for edit in step.edits + (undone == nil ? [] : idleDeletions(of: step)) {
      guard isSelected(edit) else {
        timelines[edit.key]?.add(edit, at: step.index, isSelected: false, undoing: undone)
        continue
      }
      hasSelected = true
      timelines[edit.key, default: KeyTimeline()]
        .add(edit, at: step.index, isSelected: true, undoing: undone)
    }
    guard hasSelected else { return }
    entries = (entries?.lowerBound ?? step.index)...step.index
    origins.insert(step.batch?.origin)
    let writes = step.batch?.commands.map(\.keys).filter(\.isPartOfTransaction) ?? []
    guard writes.count > 1 else { return }
    transactions.insert(step.index)
    if !writes.allSatisfy({ $0.isWithin(range) }) { beyondReach.insert(step.index) }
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
