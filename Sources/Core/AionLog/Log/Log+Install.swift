package import AionModel
package import AionRaft

extension Log {
  /// Replaces the whole log, including all entries, by a snapshot from another member.
  ///
  /// After a crash at any moment, the directory opens either as it was before, or with the snapshot
  /// and no entries after it. Once the snapshot has its final name, it supersedes a log that ends
  /// before it or contradicts it (`Log.open`).
  ///
  /// If the disk is full, the next append begins the new log.
  ///
  /// - Parameter hardState: The newest hard state. It becomes durable, with a commit index of at
  ///   least the snapshot's.
  /// - Throws: `poisoned`. The member must acknowledge nothing afterwards.
  package func install(
    _ snapshot: IncomingSnapshot<Directory>, hardState: HardState?
  ) throws(LogFault) {
    try checkNotPoisoned()
    // First make the new term and vote durable: they must survive the old log.
    if let hardState {
      let newVote = HardState(
        term: hardState.term, vote: hardState.vote, commit: self.hardState.commit)
      try append(hardState: newVote)
      try sync()
    }
    do throws(LogFault) { try snapshot.putInPlace() } catch {
      guard case .file(let cause) = error else { throw error }
      throw poisoned(by: cause)
    }
    snapshotIndex = snapshot.id.position.index
    damagedSnapshots.removeAll { [snapshotIndex] in $0 == snapshotIndex }
    try startOver(after: snapshot.id.position)
  }

  /// Removes the segments and snapshots that an installed snapshot has superseded. The log has
  /// begun again after it, so older segments no longer connect.
  ///
  /// - Throws: `file`; files that remain take up space and do no harm.
  package func removeSuperseded() throws(LogFault) {
    guard superseded == nil else { return }
    do throws(FileError) {
      for segment in closed {
        try directory.remove(segment.number.fileName)
        closed.removeFirst()
      }
      try directory.sync()
    } catch {
      throw .file(error)
    }
    try snapshots.removeOlder(than: snapshotIndex, damaged: damagedSnapshots)
  }

  /// The same for a log that may keep a history, which stays within its limits.
  ///
  /// - Parameter before: The newest snapshot before the installed one.
  package func removeSuperseded(after before: LogIndex) throws(LogFault) {
    guard !limits.keepsAllFiles else { return }
    guard keepsHistory else { return try removeSuperseded() }
    guard superseded == nil else { return }
    let history = LogHistory(of: self).snapshots
    try snapshots.removeOlder(than: snapshotIndex, damaged: damagedSnapshots, keeping: history)
    try removeSegments(below: before.next)
  }
}
