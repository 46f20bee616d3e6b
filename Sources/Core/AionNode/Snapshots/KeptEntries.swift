import AionModel
import AionRaft

/// Finds the applied entries that a member may remove from memory without a snapshot.
///
/// To start again, a Raft core needs a position and the membership there. A mark records both, so
/// entries are removed only up to a mark.
struct KeptEntries {
  private struct Mark {
    var start: SnapshotMetadata
    /// The value of `total` at this position.
    var total: ByteCount
    /// The last entry that no active member lacked at that time.
    var stored: LogIndex
  }

  /// The marks within the limit. With more of them, fewer entries are freed at a time.
  private static let marksWithinLimit = 64

  /// Oldest first.
  private var marks: [Mark] = []
  /// The size in memory of all entries that were applied since the opening.
  private var total = ByteCount.zero

  /// About the memory of the applied entries that are still kept, if none of them is evicted.
  var size: ByteCount { total - (marks.first?.total ?? total) }

  /// Counts an entry that was applied.
  mutating func count(_ entry: borrowing Entry) { total += entry.heldSize }

  /// Whether enough was applied since the newest mark.
  func isMarkDue(limit: ByteCount) -> Bool {
    (total - (marks.last?.total ?? .zero)).bytes > limit.bytes / Self.marksWithinLimit
  }

  /// Adds a mark at the entry that was counted last.
  mutating func mark(_ start: SnapshotMetadata, stored: LogIndex) {
    marks.append(Mark(start: start, total: total, stored: stored))
  }

  /// Removes the marks after which at least `limit` was applied, unless a member needs entries
  /// before them. A member counts if it was active at any mark within the limit.
  ///
  /// - Parameter first: The oldest entry that is kept.
  /// - Returns: The newest of the removed marks.
  mutating func takeMark(limit: ByteCount, first: LogIndex) -> SnapshotMetadata? {
    let (old, stored) = marks(beyond: limit)
    let due = old.prefix { $0.start.position.index <= max(stored, first.previous) }
    marks.removeFirst(due.count)
    return due.last?.start
  }

  /// The newest mark up to an index after which at least `limit` was applied, and before which no
  /// member needs entries.
  func newestMark(beyond limit: ByteCount, upTo index: LogIndex) -> SnapshotMetadata? {
    let (old, stored) = marks(beyond: limit)
    return old.last { $0.start.position.index <= min(stored, index) }?.start
  }

  /// The marks after which at least `limit` was applied, and the lowest `stored` of the others.
  private func marks(beyond limit: ByteCount) -> (old: ArraySlice<Mark>, stored: LogIndex) {
    let old = marks.dropLast().prefix { total - $0.total >= limit }
    return (old, marks[old.count...].lazy.map(\.stored).min() ?? .zero)
  }
}
