import AionModel

/// The log, with the indexes up to which it is written, committed and applied.
///
/// `applied ≤ applying ≤ committed ≤ last` and `handedOut ≤ last`.
struct RaftLog: Hashable, Sendable {
  private(set) var entries: EntryLog
  private(set) var committed: LogIndex
  /// The last committed entry that was handed out to be applied.
  private(set) var applying: LogIndex
  private(set) var applied: LogIndex
  /// The last entry that was handed out to be written.
  private(set) var handedOut: LogIndex
  /// The leader's snapshot that is not yet installed.
  private(set) var incoming: SnapshotMetadata?
  private(set) var incomingIsHandedOut = false
  /// The limit on the size of entries that are handed out and not yet applied.
  private let applyLimit: ByteCount
  private var applyingSize = ByteCount.zero
  private var applyingIsPaused = false

  init(after base: LogPosition, applyLimit: ByteCount) {
    self.applyLimit = applyLimit
    entries = EntryLog(after: base)
    committed = base.index
    applying = base.index
    applied = base.index
    handedOut = base.index
  }

  var last: LogPosition { entries.last }
  var first: LogIndex { entries.first }

  var committedPosition: LogPosition {
    LogPosition(term: entries.term(at: committed) ?? .zero, index: committed)
  }

  /// Whether the entries of a range that are still in memory include a membership change.
  func hasConfiguration(in indices: Range<LogIndex>) -> Bool {
    indices.contains { index in
      guard index >= first, case .configuration = entries[index].payload else { return false }
      return true
    }
  }

  /// Adds the entries that were on disk at a restart.
  mutating func recover(_ recovered: [Entry], committed: LogIndex) {
    for entry in recovered { entries.append(entry) }
    handedOut = entries.last.index
    self.committed = max(self.committed, committed)
  }

  /// Takes the entries of a log that has all of this one's, and may have older and newer ones. The
  /// newer ones are left out.
  mutating func shareEntries(of other: RaftLog) {
    let last = last
    entries = other.entries
    entries.truncate(after: last.index)
    precondition(entries.last == last, "the entries end at \(entries.last), not at \(last)")
  }

  /// Puts older entries in front. They must end at the position before the first entry.
  mutating func prepend(_ older: EntryLog) {
    precondition(older.last == entries.base, "\(older.last) is not the base \(entries.base)")
    var joined = older
    for index in first..<last.index.next { joined.append(entries[index]) }
    entries = joined
  }

  mutating func append(_ entry: Entry) { entries.append(entry) }

  mutating func truncate(after index: LogIndex) {
    entries.truncate(after: index)
    handedOut = min(handedOut, index)
  }

  mutating func commit(to index: LogIndex) { committed = max(committed, index) }

  mutating func compact(through index: LogIndex) { entries.compact(through: index) }

  /// Replaces the log by a snapshot that is not yet installed.
  mutating func restore(_ snapshot: SnapshotMetadata) {
    entries = EntryLog(after: snapshot.position)
    committed = snapshot.position.index
    handedOut = snapshot.position.index
    incoming = snapshot
    incomingIsHandedOut = false
  }

  /// Records that the snapshot of this index is installed.
  mutating func installed(_ index: LogIndex) {
    if incoming?.position.index == index { incoming = nil }
    if index > applied, index <= committed { advanceApplied(to: index) }
  }

  mutating func advanceApplied(to index: LogIndex) {
    var size = ByteCount.zero
    if applyLimit.bytes < Int.max, applied >= entries.base.index {
      size = entries.countedSize(applied.next..<index.next)
    }
    applied = index
    applying = max(applying, index)
    // A snapshot has replaced entries that were handed out. Their sizes no longer count.
    let isDone = applied == applying || size > applyingSize
    applyingSize = isDone ? .zero : applyingSize - size
    applyingIsPaused = applyingSize >= applyLimit
  }
}

// MARK: - Handing out

extension RaftLog {
  var unwritten: Range<LogIndex> { handedOut.next..<last.index.next }

  mutating func takeUnwritten() -> [Entry] {
    defer { handedOut = last.index }
    return entries.entries(unwritten)
  }

  mutating func takeIncoming() -> SnapshotMetadata? {
    guard !incomingIsHandedOut, let incoming else { return nil }
    incomingIsHandedOut = true
    return incoming
  }

  var hasIncomingToHandOut: Bool { hasIncoming && !incomingIsHandedOut }

  /// Comparing `incoming` with nil would copy it.
  private var hasIncoming: Bool { if case .none = incoming { false } else { true } }

  /// Whether there are committed entries to hand out. There are none while a snapshot is being
  /// installed, since the order of the two would be undefined.
  var hasUnapplied: Bool { applying < committed && !applyingIsPaused && !hasIncoming }

  /// Returns committed entries to apply. The size limit includes earlier entries that are not yet
  /// applied. A single larger entry is still returned.
  mutating func takeUnapplied() -> [Entry] {
    guard hasUnapplied else { return [] }
    let whole = applying.next..<committed.next
    let page = entries.page(whole, limit: applyLimit - applyingSize)
    applying = page.upperBound.previous
    if applyLimit.bytes < Int.max {
      applyingSize += entries.countedSize(page)
      applyingIsPaused = applyingSize >= applyLimit || page != whole
    }
    return entries.entries(page)
  }
}

// MARK: - Conflicts

extension RaftLog {
  /// The index of the first entry that the log does not contain, or contains with another term;
  /// `nil` if the log contains all.
  func firstNew(of proposed: [Entry]) -> LogIndex? {
    proposed.first { !entries.matches($0.position) }?.index
  }

  /// Finds the last position, up to an index, where this log can agree with a log that has `term`
  /// there. Terms never decrease along a log, so entries with higher terms cannot match.
  ///
  /// - Returns: The position; its term is `nil` if this log does not know it.
  func agreement(with term: Term, at index: LogIndex) -> (index: LogIndex, term: Term?) {
    var index = index
    while index > .zero {
      guard let own = entries.term(at: index) else { return (index, nil) }
      if own <= term { return (index, own) }
      index = index.previous
    }
    return (.zero, nil)
  }
}
