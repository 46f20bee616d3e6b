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

  private let threshold: Int
  private var start: LogIndex
  /// Besides one unit for each entry after `start`.
  private var extra: Int
  /// `ClusterSnapshot.checkedEntryTotal` at `start`. That of an opening includes its replay.
  private var checkedBefore = 0

  package init(replayed: ByteCount, through index: LogIndex, snapshotAfter: ByteCount) {
    threshold = max(Self.lowestThreshold, snapshotAfter.bytes / Self.settingPerUnit)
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
    let entries = Int(clamping: state.applied.rawValue - min(start, state.applied).rawValue)
    let checks = (state.checkedEntryTotal - checkedBefore) / Self.checkedPerUnit
    return entries >= max(threshold, state.recordCount) - extra - checks
  }
}
