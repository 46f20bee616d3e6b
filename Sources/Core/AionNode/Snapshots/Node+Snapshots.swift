package import AionLog
import AionModel
package import AionRaft

extension Node {
  /// Requests a snapshot of the applied state, unless one is being written.
  ///
  /// - Returns: Whether it was requested. It is not if nothing was applied since the newest one.
  @discardableResult
  package mutating func requestSnapshot(effects: inout Effects<Machine>) -> Bool {
    applied > snapshotIndex && startSnapshot(effects: &effects)
  }

  /// Writes a snapshot in place of one that could not be sent, because its file may be damaged. If
  /// nothing was applied since, the new file replaces the old one. A snapshot that is being written
  /// already is the replacement.
  ///
  /// A replacement is not replaced again before a follower has accepted it: if it fails too, the
  /// follower is the likely cause.
  mutating func replaceSnapshot(at index: LogIndex, effects: inout Effects<Machine>) {
    guard index == snapshotIndex, index != replacementSnapshot else { return }
    suspectSnapshot = index
    if snapshotPause == 0 { _ = startSnapshot(effects: &effects) }
  }

  /// As `requestSnapshot`, but if nothing was applied since the newest one, it replaces that file.
  package mutating func startSnapshot(effects: inout Effects<Machine>) -> Bool {
    guard !isWritingSnapshot, let metadata = appliedMetadata else { return false }
    if snapshotAfter < options.snapshotAfter { log.rotateEarly() }
    isWritingSnapshot = true
    isSnapshotInterim = false
    sizeBeforeInterim = .zero
    sizeBeforeAttempt += sizeSinceSnapshot
    sizeSinceSnapshot = .zero
    effects.work.append(.snapshot(machine.view, metadata))
    return true
  }

  /// Requests a snapshot that frees no log (`InterimSnapshot`). A small disk has no room for one,
  /// and takes ordinary snapshots early.
  package mutating func requestInterimSnapshot(effects: inout Effects<Machine>) {
    let logged = sizeBeforeInterim + sizeSinceSnapshot
    guard fault == nil, snapshotAfter == options.snapshotAfter, requestSnapshot(effects: &effects)
    else { return }
    isSnapshotInterim = true
    sizeBeforeInterim = logged
  }

  /// Nil while the disk lacks what the applied entries say about the group.
  var appliedMetadata: SnapshotMetadata? {
    guard !isGroupUnsaved, let term = raft.term(at: applied) else { return nil }
    return SnapshotMetadata(
      position: LogPosition(term: term, index: applied), membership: raft.membership)
  }

  mutating func askForSnapshotIfDue(effects: inout Effects<Machine>) {
    let logged = sizeBeforeInterim + sizeSinceSnapshot
    guard logged >= snapshotAfter else { return }
    // Only a snapshot frees the entries that a leader keeps for a follower that does not catch up.
    let isPilingUp = kept.size.bytes / 2 > options.keptSize.bytes
    if logged >= postponedSnapshotAfter || isPilingUp { requestSnapshot(effects: &effects) }
  }

  /// Reports how the writing of a snapshot ended. If it is durable, deletes log entries that are no
  /// longer needed.
  ///
  /// The newest `keptEntries` before it are kept, up to `keptSize`. On disk, only entries
  /// that the *previous* snapshot covers are deleted: if the newest one turns out to be damaged,
  /// the previous one and the log still give the state.
  package mutating func snapshotEnded(
    _ outcome: Result<SnapshotMetadata, LogFault>, effects: inout Effects<Machine>
  ) {
    isWritingSnapshot = false
    if case .failure(let error) = outcome {
      effects.warnings.append(error)
      // Each attempt takes the room that the log needs.
      snapshotPause = options.snapshotTimeout
    }
    guard case .success(let metadata) = outcome, fault == nil else { return }
    sizeBeforeAttempt = .zero
    let index = metadata.position.index
    let before = log.snapshotIndex
    if suspectSnapshot.take() == before { replacementSnapshot = index }
    // It has replaced the file of the same index.
    if index == before { return }
    raft.snapshotTaken(metadata)
    let oldest = LogIndex(index.rawValue - min(index.rawValue, keptEntries))
    let unkept = raft.newestEntries(through: index, after: oldest, within: options.keptSize)
    if !isSnapshotInterim { raft.compact(through: lastUnneeded(upTo: unkept)) }
    do throws(LogFault) {
      // If the replaced snapshot is damaged, the one before it is the fallback: nothing is removed.
      if index == replacementSnapshot {
        return try log.noteSnapshot(at: index, keeping: log.snapshots.indexes())
      }
      let pinned = pinnedSnapshots
      if isSnapshotInterim {
        return try log.noteInterimSnapshot(at: index, logged: sizeBeforeInterim, keeping: pinned)
      }
      let fallback = log.retireInterimSnapshot(for: index, keeping: pinned)
      try log.noteSnapshot(at: index, keeping: pinned + (fallback < before ? [fallback] : []))
      try log.removeSegments(below: fallback.next)
    } catch {
      // Files that could not be deleted only take space. The next snapshot tries again.
      effects.warnings.append(error)
    }
  }

  /// A follower that receives an older snapshot continues from the entries after it. Without them
  /// it would need the next snapshot, and under writes it would never catch up. Once it has the
  /// snapshot, they stay up to `keptSize`.
  private mutating func lastUnneeded(upTo unkept: LogIndex) -> LogIndex {
    let oldest = raft.newestEntries(through: unkept, after: .zero, within: options.keptSize)
    let behind = progress.filter {
      catchingUp.contains($0.replica) && isResponding($0.replica) && $0.match >= oldest
        && $0.match < unkept
    }
    catchingUp = Set(behind.map(\.replica))
    return (behind.map(\.match) + pinnedSnapshots).reduce(unkept, min)
  }

  /// Gives up applied entries, except the newest `keptSize`, and evicts most of the others. A
  /// leader keeps those that a member lacks in memory, while that member answers.
  mutating func forgetOldEntries(applied position: LogPosition) {
    kept.mark(
      SnapshotMetadata(position: position, membership: raft.membership),
      stored: pinnedSnapshots.reduce(raft.storedByActive ?? position.index, min))
    if let start = kept.takeMark(limit: options.keptSize, first: raft.firstKeptIndex) {
      raft.forget(through: start)
    }
    // The answer to a membership change depends on the term of its entry.
    guard pendingMembership == nil else { return }
    let newest = LogIndex(position.index.rawValue - min(position.index.rawValue, keptEntries))
    if let start = kept.newestMark(beyond: options.residentSize, upTo: newest) {
      raft.evict(through: start)
    }
  }

  private var keptEntries: UInt64 { UInt64(max(0, options.keptEntries)) }
}
