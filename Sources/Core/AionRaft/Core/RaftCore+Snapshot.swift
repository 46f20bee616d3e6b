package import AionModel

// Raft §7.

extension RaftCore {
  /// Reports that a snapshot of the state machine is durable and may be sent to followers.
  package mutating func snapshotTaken(_ metadata: SnapshotMetadata) {
    guard metadata.position.index > snapshot.position.index,
      metadata.position.index <= log.applied
    else { return }
    snapshot = metadata
    if let start = origin, metadata.position.index >= start.position.index { origin = nil }
  }

  /// Removes entries up to an index from memory. Entries that the newest snapshot does not cover,
  /// or that are not yet applied, are kept.
  ///
  /// A slow follower can catch up from entries that are still in memory. Keep those after
  /// `oldestSnapshotOnItsWay`: the follower continues from them, and needs no second snapshot.
  package mutating func compact(through index: LogIndex) {
    discard(through: min(index, snapshot.position.index, log.applied))
  }

  /// Removes the applied entries from memory, also those that no snapshot covers. A follower that
  /// lacks one of them then needs a new snapshot.
  package mutating func forgetApplied() {
    guard let term = log.entries.term(at: log.applied) else { return }
    let position = LogPosition(term: term, index: log.applied)
    forget(through: SnapshotMetadata(position: position, membership: membership))
  }

  /// The same for the entries up to an applied one. Does nothing if that is gone already.
  ///
  /// - Parameter start: The position of that entry, and the membership there.
  package mutating func forget(through start: SnapshotMetadata) {
    let index = start.position.index
    guard index <= log.applied else { return }
    if index >= log.first, index > snapshot.position.index { origin = start }
    discard(through: index)
  }

  /// Gives up the entries up to an index, in memory or evicted.
  private mutating func discard(through index: LogIndex) {
    log.compact(through: index)
    guard let after = evicted?.after else { return }
    if index >= log.first.previous { evicted = nil } else { evicted?.after = max(after, index) }
  }

  /// On a leader, the last entry that all active members have acknowledged, learners included. A
  /// member is inactive from each quorum check until its next answer.
  package var storedByActive: LogIndex? {
    leaderState?.progress.lazy.filter(\.isActive).map(\.match).min()
  }

  /// On a leader, the oldest snapshot that was sent to a follower and is not yet acknowledged.
  /// Followers that have not been heard from since the last quorum check are ignored.
  package var oldestSnapshotOnItsWay: LogIndex? {
    leaderState?.progress.compactMap { progress in
      guard progress.isActive, case .installing(let index) = progress.phase else { return nil }
      return index
    }.min()
  }

  mutating func sendSnapshot(to follower: ReplicaID) -> Bool {
    guard progress(of: follower)?.isActive == true else { return false }
    let metadata = log.incoming ?? snapshot
    // A follower installs only a snapshot that includes it as a member, and the leader's log must
    // continue from the snapshot.
    let isUsable = metadata.position.index > .zero && metadata.membership.contains(follower)
    guard isUsable, metadata.position.index >= log.first.previous else {
      if isUsable, isEvicted(after: metadata.position.index) {
        evicted?.isWanted = true
      } else {
        wantsSnapshot = true
      }
      return false
    }
    updateProgress(of: follower) { $0.install(metadata.position.index) }
    send(.snapshot(term, metadata), to: follower)
    return true
  }

  mutating func handleSnapshot(_ leader: ReplicaID, _ metadata: SnapshotMetadata) {
    let reached = restore(metadata) ? log.last.index : log.committed
    sendAfterSync(.appendReply(term, .matched(reached)), to: leader)
  }

  /// Replaces the log by a snapshot, unless the snapshot is not newer than the commit index or the
  /// log already contains its last entry.
  ///
  /// - Returns: Whether the log was replaced.
  private mutating func restore(_ metadata: SnapshotMetadata) -> Bool {
    guard metadata.position.index > log.committed, metadata.membership.contains(id) else {
      return false
    }
    if log.entries.matches(metadata.position) {
      log.commit(to: metadata.position.index)
      return false
    }
    log.restore(metadata)
    agreed = .zero
    snapshot = metadata
    origin = nil
    evicted = nil
    membership = metadata.membership
    return true
  }

  /// After a successful delivery the leader waits for the follower's acknowledgement; after a
  /// failure, for its next heartbeat reply.
  mutating func handleSnapshotStatus(_ replica: ReplicaID, delivered: Bool) {
    guard case .installing? = progress(of: replica)?.phase else { return }
    updateProgress(of: replica) { progress in
      if delivered { progress.probe() } else { progress.probeAfterFailedSnapshot() }
      progress.isFlowPaused = true
    }
  }
}
