package import AionCatalog
package import AionModel

/// Estimates the work of replaying the log after the newest snapshot. The unit is the loading of
/// one record from a snapshot, which takes about as long as replaying one short entry.
package struct ReplayCost: Sendable {
  /// A batch keeps the old state until its last command has passed. So each scattered key copies
  /// its part of the tree.
  private static var ofBatchedEntry: Int { 12 }
  private static var ofBatchedCommand: Int { 2 }
  /// A condition reads the indexes of its entries in place, and one after the other.
  private static var checkedPerUnit: Int { 32 }
  /// With the default of `snapshotAfter`, the threshold is a replay of a few seconds. A higher
  /// setting asks for fewer snapshots, and raises it.
  private static var lowestThreshold: Int { 1 << 20 }
  private static var settingPerUnit: Int { 256 }
  /// The opening only reports the size of what it has replayed. This is the rate of batched keys.
  private static var replayedPerUnit: Int { 10 }
  /// The bytes of a segment that are verified in that time, if no entry of them is applied.
  private static var scannedPerUnit: Int { 64 }

  /// A replay of this share of the threshold takes less time than reading its bytes does.
  private static var cheapShare: Int { 16 }
  /// From this setting on, a snapshot may wait for as much log as it has bytes itself.
  private static var defaultSetting: ByteCount { .mebibytes(256) }

  private let snapshotAfter: ByteCount
  private let threshold: Int
  private var start: LogIndex
  /// Besides one unit for each entry after `start`.
  private var extra: Int
  /// `ClusterSnapshot.checkedEntryTotal` at `start`. An opening's total includes its replay.
  private var checkedBefore = 0

  package init(replayed: ByteCount, through index: LogIndex, snapshotAfter: ByteCount) {
    threshold = max(Self.lowestThreshold, snapshotAfter.bytes / Self.settingPerUnit)
    self.snapshotAfter = snapshotAfter
    start = index
    extra = replayed.bytes / Self.replayedPerUnit
  }

  package mutating func count(_ changes: [Change]) {
    for place in changes.indices {
      let entries = if case .list(_, let count, _) = changes[place].summary { count } else { 0 }
      let ofEntries = Self.ofBatchedEntry * max(0, entries - 1)
      extra += max(ofEntries, Self.ofBatchedCommand * (changes[place].batch.commands.count - 1))
    }
  }

  /// A snapshot that fails is not tried again any sooner than one that succeeds.
  package mutating func noteSnapshot(at index: LogIndex, checkedEntryTotal: Int = 0) {
    start = index
    checkedBefore = checkedEntryTotal
    extra = 0
  }

  /// Whether the replay would take longer than loading the state does.
  package func isSnapshotDue(for state: ClusterSnapshot) -> Bool {
    units(until: state) >= max(threshold, state.recordCount)
  }

  /// Whether a snapshot at `close` would save the next opening a tenth of its time, and more than
  /// a few milliseconds.
  ///
  /// - Parameter segment: The bytes of the log that the opening would read in any case.
  package func isSnapshotDueAtClose(for state: ClusterSnapshot, segment: ByteCount) -> Bool {
    units(until: state) + segment.bytes / Self.scannedPerUnit
      >= max(Self.lowestThreshold / Self.cheapShare, state.recordCount / 10)
  }

  /// The log that a snapshot of this size is worth waiting for. With a fixed amount, a large state
  /// would be written many times for each byte that is put. Zero unless the values are long, since
  /// short ones would slow down a restart. A lower `snapshotAfter` lowers it in proportion.
  package func logWorthWaiting(for snapshot: ByteCount, of state: ClusterSnapshot) -> ByteCount {
    guard units(until: state) < Self.lowestThreshold / Self.cheapShare else { return .zero }
    let share = min(1, Double(snapshotAfter.bytes) / Double(Self.defaultSetting.bytes))
    return ByteCount(Int(Double(snapshot.bytes) * share))
  }

  private func units(until state: ClusterSnapshot) -> Int {
    let entries = Int(clamping: state.applied.rawValue - min(start, state.applied).rawValue)
    let checks = (state.checkedEntryTotal - checkedBefore) / Self.checkedPerUnit
    return min(entries, .max / 2) + extra + checks
  }
}
