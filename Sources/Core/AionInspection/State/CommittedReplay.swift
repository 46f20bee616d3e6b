import AionCatalog
import AionLog
import AionModel
import AionRaft

/// A state, and the committed entries that follow it without a gap. On request it goes on with the
/// entries at the end of the log, whose commit only a later batch would record.
///
/// Reading continues after damage only from a snapshot that includes every entry up to the damage.
struct CommittedReplay {
  enum Step {
    /// The next entry. The caller applies it to `replay`, or stops reading.
    case entry(Entry)
    /// `replay` has begun again at a snapshot, which includes these entries.
    case skipped(ClosedRange<LogIndex>, after: ClusterSnapshot)
  }

  var replay: StateReplay
  private(set) var stream: EntryStream
  private let data: DataDirectory
  private let skips: Bool
  private let includesUndecided: Bool
  /// The first of the entries so far that is not known to be committed.
  private(set) var firstUndecided: LogIndex?
  private var fate = Fate.committed
  private var run: ArraySlice<Entry> = []
  /// The last entry of the snapshot with which `replay` began.
  private var origin: LogIndex

  /// - Parameter skips: Whether to continue at a later snapshot where entries cannot be read.
  init(
    _ replay: StateReplay, of data: DataDirectory, through end: LogIndex = LogIndex(.max),
    skips: Bool, includesUndecided: Bool = false
  ) throws(LogFault) {
    self.replay = replay
    self.data = data
    self.skips = skips
    self.includesUndecided = includesUndecided
    origin = replay.applied
    stream = try EntryStream(of: data, after: replay.applied, through: end, passesDamage: true)
  }

  /// Nil at the end of the log.
  ///
  /// - Throws: `LogFault` for damage that no snapshot covers; `UnknownState` for such a gap.
  mutating func next() throws -> Step? {
    while true {
      if let damaged = stream.damagedThrough, damaged > origin {
        if let step = try skip(through: damaged) { return step }
      }
      guard let entry = run.first else {
        guard let next = try stream.next() else { break }
        if next.fate == .committed || (next.fate == .unknown && includesUndecided) {
          (run, fate) = (next.entries, next.fate)
        }
        continue
      }
      if entry.index > replay.applied.next,
        let later = StateReplay(of: data, afterSkipTo: entry.index)
      {
        // No entry is missing here.
        replay = later
        origin = later.applied
      }
      if entry.index > replay.applied.next, let step = try skip(through: entry.index.previous) {
        return step
      }
      run.removeFirst()
      guard entry.index > replay.applied else { continue }
      if fate == .unknown { firstUndecided = firstUndecided ?? entry.index }
      return .entry(entry)
    }
    if stream.endsAtDamage, let damage = stream.lastDamage { throw LogFault.damaged(damage) }
    return nil
  }

  /// Nil if the snapshot has no entry that was not applied yet.
  private mutating func skip(through index: LogIndex) throws -> Step? {
    let first = replay.applied.next
    guard skips, let later = StateReplay(of: data, including: index) else {
      if let damage = stream.lastDamage { throw LogFault.damaged(damage) }
      throw UnknownState(reason: "the log lacks \((first...max(first, index)).entryWords)")
    }
    let earlier = replay.state.snapshot
    (replay, origin) = (later, later.applied)
    return first <= origin ? .skipped(first...origin, after: earlier) : nil
  }
}
