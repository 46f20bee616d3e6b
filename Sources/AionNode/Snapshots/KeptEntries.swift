import AionModel
import AionRaft

/// Finds the applied entries that a member may remove from memory without a snapshot.
///
/// A Raft core can start only at a position whose membership is known. So entries are removed up to
/// a mark, which has both.
struct KeptEntries {
  private struct Mark {
    var start: SnapshotMetadata
    /// The value of `total` at this position.
    var total: ByteCount
  }

  /// The marks within the limit. With more of them, fewer entries are freed at a time.
  private static let marksWithinLimit = 64

  /// Oldest first.
  private var marks: [Mark] = []
  /// The size in memory of all entries that were applied since the opening.
  private var total = ByteCount.zero

  /// Counts an entry that was applied.
  mutating func count(_ entry: borrowing Entry) { total += entry.heldSize }

  /// Whether enough was applied since the newest mark.
  func isMarkDue(limit: ByteCount) -> Bool {
    (total - (marks.last?.total ?? .zero)).bytes > limit.bytes / Self.marksWithinLimit
  }

  /// Adds a mark at the entry that was counted last.
  mutating func mark(_ start: SnapshotMetadata) { marks.append(Mark(start: start, total: total)) }

  /// Removes the marks up to `index` after which at least `limit` was applied.
  ///
  /// - Returns: The newest of them.
  mutating func takeMark(through index: LogIndex, limit: ByteCount) -> SnapshotMetadata? {
    let due = marks.prefix { $0.start.position.index <= index && total - $0.total >= limit }
    marks.removeFirst(due.count)
    return due.last?.start
  }
}
