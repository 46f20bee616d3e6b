import AionModel

/// The leader's progress of one member. `match` is always less than `next`.
struct Progress: Hashable, Sendable {
  let replica: ReplicaID
  var isLearner: Bool
  /// The last entry that the member has acknowledged.
  private(set) var match: LogIndex
  /// The next entry to send.
  private(set) var next: LogIndex
  /// The highest commit index that was sent to the member and that its log can reach.
  private(set) var sentCommit = LogIndex.zero
  private(set) var phase = Phase.probing
  /// Whether the leader has heard from the member since the last quorum check.
  var isActive: Bool
  /// Whether to send no further appends until the member answers.
  var isFlowPaused = false

  enum Phase: Hashable, Sendable {
    /// Sends one append at a time, to find where the logs agree.
    case probing
    /// Sends appends without waiting for the answers to earlier ones.
    case replicating(Inflights)
    /// Sends nothing until the member has installed the snapshot of this index.
    case installing(LogIndex)
  }

  init(
    _ replica: ReplicaID, isLearner: Bool, match: LogIndex = .zero, next: LogIndex, isActive: Bool
  ) {
    self.replica = replica
    self.isLearner = isLearner
    self.match = match
    self.next = next
    self.isActive = isActive
  }

  var isPaused: Bool {
    if case .installing = phase { return true }
    return isFlowPaused
  }

  var inflights: Inflights? {
    if case .replicating(let inflights) = phase { return inflights }
    return nil
  }

  func isWindowFull(_ options: RaftOptions) -> Bool { inflights?.isFull(options) ?? false }

  /// Whether sending this commit index would advance the member's.
  func canUseCommit(_ commit: LogIndex) -> Bool {
    commit > sentCommit && sentCommit < next.previous
  }
}

// MARK: - Phases

extension Progress {
  mutating func probe() {
    if case .installing(let snapshot) = phase {
      next = max(match.next, snapshot.next)
    } else {
      next = match.next
    }
    sentCommit = min(sentCommit, next.previous)
    enter(.probing)
  }

  /// The snapshot was not delivered. Probing starts after the last acknowledged entry.
  mutating func probeAfterFailedSnapshot() {
    next = match.next
    sentCommit = min(sentCommit, next.previous)
    enter(.probing)
  }

  mutating func replicate() {
    next = match.next
    enter(.replicating(Inflights()))
  }

  mutating func install(_ snapshot: LogIndex) {
    next = snapshot.next
    sentCommit = snapshot
    enter(.installing(snapshot))
  }

  private mutating func enter(_ phase: Phase) {
    self.phase = phase
    isFlowPaused = false
  }
}

// MARK: - Messages

extension Progress {
  mutating func sent(entries: Int, size: ByteCount, commit: LogIndex, options: RaftOptions) {
    switch phase {
    case .replicating(var inflights):
      if entries > 0 {
        phase = .probing  // lets the array below change in place
        next = next.advanced(by: entries)
        inflights.add(through: next.previous, size: size)
        phase = .replicating(inflights)
      }
      isFlowPaused = inflights.isFull(options)
    case .probing: if entries > 0 { isFlowPaused = true }
    case .installing: break
    }
    sentCommit = commit
  }

  mutating func sentHeartbeat(commit: LogIndex) { sentCommit = commit }

  /// Records that the member has stored every entry up to an index.
  ///
  /// - Returns: Whether the member had acknowledged less before.
  mutating func acknowledge(_ index: LogIndex) -> Bool {
    guard index > match else { return false }
    match = index
    next = max(next, index.next)
    isFlowPaused = false
    return true
  }

  mutating func release(through index: LogIndex) {
    guard case .replicating(var inflights) = phase else { return }
    phase = .probing
    inflights.release(through: index)
    phase = .replicating(inflights)
  }

  /// Records that the member's log differs at `rejected`, and may agree at `hint` or before.
  ///
  /// A late answer changes nothing. An entry that the member has already acknowledged can only be
  /// missing because its disk was lost, and sending it again would not help.
  ///
  /// - Returns: Whether the leader must send from an earlier entry.
  mutating func reject(_ rejected: LogIndex, hint: LogIndex) -> Bool {
    guard rejected > match else { return false }
    if case .replicating = phase {
      next = match.next
      sentCommit = min(sentCommit, next.previous)
      return true
    }
    guard next.previous == rejected else { return false }
    next = max(min(rejected, hint.next), match.next)
    sentCommit = min(sentCommit, next.previous)
    isFlowPaused = false
    return true
  }
}
