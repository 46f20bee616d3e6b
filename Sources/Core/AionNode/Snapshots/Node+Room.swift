package import AionLog
package import AionModel
import AionRaft

// What the owner of a member needs to keep a spare snapshot, and room on the disk. The owner
// decides, because only it has a clock and knows the free space.

extension Node {
  package var spare: SpareSnapshot<Directory> { log.spare }

  /// The job that writes the applied state; nil after a storage failure.
  package var spareWork: BackgroundWork<Machine>? {
    // An opening refuses a log that ends before the spare snapshot.
    guard fault == nil, log.isSound, !log.isStartingOver, !raft.isRecovering, applied > .zero,
      !isSkipDue, let metadata = appliedMetadata
    else { return nil }
    return .snapshot(machine.view, metadata)
  }

  /// The size of the newest snapshot file; zero if there is none.
  package var snapshotFileSize: ByteCount { log.snapshotSize }

  /// The bytes of the newest segment. An opening reads them all, even behind a newer snapshot.
  package var segmentSize: ByteCount { log.currentSize }

  /// The entries from the snapshot at `base` to the newest one, if that is an interim snapshot.
  package var interimEntries: (base: LogIndex, reading: LogReading<Directory>)? {
    guard let base = log.interimSnapshot?.base else { return nil }
    return (base, log.reading(after: base, through: raft.snapshot.position))
  }

  /// About as much as only a new snapshot can free.
  package var compactableSize: ByteCount {
    max(max(sizeBeforeInterim, sizeBeforeAttempt) + sizeSinceSnapshot, log.currentSize)
  }

  /// Takes the next snapshot after this many bytes, if that is before `NodeOptions.snapshotAfter`.
  package mutating func limitLog(to size: ByteCount) {
    snapshotAfter = min(size, options.snapshotAfter)
  }

  /// Takes the next snapshot only after this many bytes, unless entries pile up in memory.
  package mutating func postponeSnapshot(until size: ByteCount) { postponedSnapshotAfter = size }

  /// Sets the limits of a recent history, and removes what is beyond them.
  package func limitHistory(to allowance: HistoryAllowance) {
    log.historyAllowance = allowance
    // The snapshot before a replacement may be damaged, so an older one is the fallback.
    guard fault == nil, replacementSnapshot != snapshotIndex else { return }
    log.trimHistory(keeping: pinnedSnapshots)
  }

  /// Removes a recent history. One of a set size stays.
  ///
  /// - Returns: Whether there was any.
  package func removeRecentHistory() -> Bool {
    guard options.log.recentHistory != nil, fault == nil, log.isSound, !log.isStartingOver else {
      return false
    }
    return log.removeHistory(keeping: pinnedSnapshots)
  }

  /// As `Log.damagedFiles`.
  package var damagedFiles: [String] { log.damagedFiles }

  /// As `Log.historyStart`.
  package var historyStart: WallTime? { log.historyStart }

  /// As `Log.historySpan`.
  package var historySpan: Duration { log.historySpan }

  /// As `Log.overdueUpkeep`.
  package func overdueUpkeep(at now: WallTime, stateSize: ByteCount) -> OverdueUpkeep? {
    fault == nil ? log.overdueUpkeep(at: now, stateSize: stateSize) : nil
  }

  /// As `Log.removeOldFiles`.
  package func removeOldFiles() -> Bool { pinnedSnapshots.isEmpty && log.removeOldFiles() }

  /// As `Log.closeSegment`.
  package func closeSegment() { if fault == nil { log.closeSegment() } }

  /// As `Log.markErasurePoint`.
  package func markErasurePoint() throws(LogFault) -> ErasurePoint { try log.markErasurePoint() }

  /// As `Log.erase`. The entries leave the memory too, or a new member would be sent them.
  ///
  /// - Returns: False also while an older snapshot is being sent.
  package mutating func erase(
    before point: ErasurePoint, after reviewed: ReviewedFiles
  ) throws(LogFault) -> Bool {
    guard pinnedSnapshots.allSatisfy({ $0 >= reviewed.index }) else { return false }
    raft.compact(through: point.last)
    return try log.erase(before: point, after: reviewed)
  }

  package var fileReview: FileReview<Directory> { log.review }

  /// As `Log.trim`. A member is repaired by a majority without it, which two voters do not have.
  package func trimFiles(
    after reviewed: ReviewedFiles, isHistoryOver: Bool = false
  ) throws(LogFault) -> [KeptFiles] {
    try log.trim(
      after: reviewed, hasPeers: membership.voters.count > 2, isSending: !pinnedSnapshots.isEmpty,
      isHistoryOver: isHistoryOver)
  }
}
