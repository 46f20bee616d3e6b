package import AionModel
package import AionRaft

/// The task of reading committed entries from the segments. It may run in another thread while the
/// log is written.
package struct LogReading<Directory: LogDirectory>: Sendable {
  let root: Directory
  let owner: SegmentHeader.Owner
  let limits: LogLimits
  /// The index before the oldest entry that is wanted.
  let after: LogIndex
  /// The newest entry that is wanted.
  let last: LogPosition

  package func run() -> ReadEntries {
    let none = EntryLog(after: last)
    do throws(LogFault) {
      return ReadEntries(entries: try read() ?? none, fault: nil)
    } catch {
      return ReadEntries(entries: none, fault: error)
    }
  }

  /// Repeats the appends and truncations of the log until it has the entry at `last`. The entries
  /// before that one are then the committed ones: logs that share an entry share all earlier ones
  /// (Raft §5.3).
  ///
  /// - Returns: Nil if the segments do not have that entry.
  private func read() throws(LogFault) -> EntryLog? {
    var scanner = try LogScanner(root, owner: owner, limits: limits, after: after)
    var found: EntryLog?
    while let event = try scanner.next() {
      switch event {
      case .segment(_, let header) where found == nil || header.startsOver:
        guard header.base.index < last.index else { return nil }
        found = EntryLog(after: header.base)
      case .batch(_, let batch):
        guard var entries = found.take() else { return nil }
        for entry in batch.entries where entry.index <= last.index {
          guard add(entry, to: &entries) else { return nil }
        }
        if entries.last == last { return entries }
        found = entries
      case .segment, .seal, .segmentEnd, .torn: break
      }
    }
    return nil
  }

  /// - Returns: False if the entry would leave a gap.
  private func add(_ entry: Entry, to entries: inout EntryLog) -> Bool {
    // A batch can replace entries from before the first segment that is read.
    guard entry.index > after, entry.index > entries.base.index else {
      entries = EntryLog(after: entry.position)
      return true
    }
    entries.truncate(after: entry.index.previous)
    guard entries.last.index.next == entry.index else { return false }
    entries.append(entry)
    return true
  }
}

/// The result of a `LogReading`.
package struct ReadEntries: Sendable {
  /// They always end at the newest position that was wanted. Entries of removed segments are
  /// missing at their beginning, and after a fault there are none.
  package let entries: EntryLog
  package let fault: LogFault?
}

extension Log {
  /// - Parameter last: An entry that is committed, and synced in this log.
  package func reading(after index: LogIndex, through last: LogPosition) -> LogReading<Directory> {
    LogReading(root: root, owner: snapshots.owner, limits: limits, after: index, last: last)
  }
}
