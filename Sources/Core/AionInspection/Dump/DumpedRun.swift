import AionCatalog
import AionModel
import AionRaft

/// Consecutive entries with what the files say about them.
struct DumpedRun: Sendable {
  private(set) var entries: ArraySlice<Entry>
  private let fate: Fate
  /// The newest time before the first entry.
  private var time: WallTime
  /// The creation time of the segment that was read last.
  private let segmentTime: WallTime
  /// The outcome of each entry, by its position in `entries`; empty if entries are not applied.
  private let applied: [(CommandBatch, BatchOutcome)?]
  var implied: [LogIndex: ImpliedSubjects] = [:]

  init(
    _ run: EntryStream.Run, after time: WallTime, segmentTime: WallTime,
    applied: [(CommandBatch, BatchOutcome)?]
  ) {
    // An array that begins at 0, so that its positions match those of `applied`.
    entries = applied.isEmpty ? run.entries : Array(run.entries)[...]
    fate = run.fate
    self.time = time
    self.segmentTime = segmentTime
    self.applied = applied
  }

  /// The newest time of the entries; nil if none has a time.
  static func newestTime(in entries: ArraySlice<Entry>) -> WallTime? {
    entries.last { $0.proposedAt != .epoch }?.proposedAt
  }

  /// Removes and returns the first `count` entries, or all if there are fewer.
  mutating func removeFirst(_ count: Int) -> DumpedRun {
    var first = self
    first.entries = entries.prefix(count)
    entries = entries.dropFirst(count)
    time = Self.newestTime(in: first.entries) ?? time
    return first
  }

  /// Drops entries that are not in `range`.
  mutating func keep(_ range: ClosedRange<LogIndex>) {
    guard let first = entries.first, let last = entries.last else { return }
    if first.index < range.lowerBound {
      _ = removeFirst(entries.prefix { $0.index < range.lowerBound }.count)
    }
    if last.index > range.upperBound { entries = entries.prefix { $0.index <= range.upperBound } }
  }

  func forEach(_ body: (DumpedEntry) -> Void) {
    var time = time
    for place in entries.indices {
      var dumped = DumpedEntry(entries[place], fate, notBefore: max(time, segmentTime))
      if !applied.isEmpty, let (batch, outcome) = applied[place] {
        (dumped.batch, dumped.outcome) = (batch, outcome)
      }
      if !implied.isEmpty, let own = implied[dumped.entry.index] { dumped.implied = own }
      if dumped.entry.proposedAt != .epoch { time = dumped.entry.proposedAt }
      body(dumped)
    }
  }
}
