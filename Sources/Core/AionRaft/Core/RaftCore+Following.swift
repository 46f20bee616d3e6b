import AionModel

// Raft §5.3, the follower's side.

extension RaftCore {
  /// Appends the leader's entries. Entries that conflict are replaced. Entries that match are kept,
  /// because the message may be a late duplicate with an older end.
  mutating func handleAppend(
    _ leader: ReplicaID, previous: LogPosition, entries: [Entry], commit: LogIndex
  ) throws(RaftRefusal) {
    guard previous.index >= log.committed else {
      try checkCommitted(previous, entries)
      return sendAfterSync(.appendReply(term, .matched(log.committed)), to: leader)
    }
    guard log.entries.matches(previous), !isBlank else { return reject(previous, of: leader) }
    if let new = log.firstNew(of: entries) {
      log.truncate(after: new.previous)
      agreed = min(agreed, new.previous)
      for entry in entries.dropFirst(previous.index.next.distance(to: new)) { log.append(entry) }
    }
    let last = previous.index.advanced(by: entries.count)
    if isRecovering { agreed = max(agreed, last) }
    log.commit(to: min(commit, last))
    sendAfterSync(.appendReply(term, .matched(last)), to: leader)
  }

  /// Whether this member has no initial membership. Membership changes have nothing to apply to,
  /// so it must begin with a snapshot.
  private var isBlank: Bool { membership == Membership() }

  /// Checks that the leader's entries agree with what is committed here. If they differ, one of the
  /// two disks is corrupt, and an acknowledgement would let the difference grow.
  private func checkCommitted(
    _ previous: LogPosition, _ entries: [Entry]
  ) throws(RaftRefusal) {
    for position in CollectionOfOne(previous) + entries.map(\.position)
    where position.index <= log.committed {
      guard let own = log.entries.term(at: position.index), own != position.term else { continue }
      throw .conflictsWithCommitted(index: position.index, committed: log.committed)
    }
  }

  private mutating func reject(_ previous: LogPosition, of leader: ReplicaID) {
    let end = min(previous.index, log.last.index)
    let (hint, hintTerm) = log.agreement(with: previous.term, at: end)
    sendAfterSync(
      .appendReply(
        term, .rejected(index: previous.index, hint: hint, hintTerm: hintTerm)), to: leader)
  }

  /// Adopts the leader's commit index.
  ///
  /// The index never exceeds the entries that the follower has acknowledged. If the follower no
  /// longer has these entries, its disk has lost them, and continuing could undo committed writes.
  mutating func handleHeartbeat(
    _ leader: ReplicaID, commit: LogIndex, round: ReadRound?
  ) throws(RaftRefusal) {
    // The leader may count entries that this disk has lost. Only those up to `agreed` are verified.
    let commit = isRecovering ? min(commit, agreed) : commit
    guard commit <= log.last.index else {
      throw .acknowledgedEntriesLost(last: log.last.index, leaderCounts: commit)
    }
    log.commit(to: commit)
    send(.heartbeatReply(term, round: round), to: leader)
  }
}
