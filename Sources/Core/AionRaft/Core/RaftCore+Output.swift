package import AionModel

/// An acknowledgement that a member gives itself once its own output is durable. A candidate's own
/// vote and a leader's own entries count from then on, and not earlier (Raft §5.2, §5.3).
enum OwnAcknowledgement: Hashable, Sendable {
  case preVote(Term)
  case vote(Term)
  case append(Term, LogIndex)
}

/// An output that the caller has taken and not yet persisted.
struct Outstanding: Hashable, Sendable {
  let number: UInt64
  var acknowledgements: [OwnAcknowledgement]
  let snapshot: LogIndex?
}

/// The values that the caller received last. An output contains only values that differ from these.
struct HandedOut: Hashable, Sendable {
  var hardState: HardState
  var leadership: Output.Leadership
}

extension RaftCore {
  /// The current term, vote and commit index, saved or not.
  package var hardState: HardState { HardState(term: term, vote: vote, commit: log.committed) }

  /// Whether `takeOutput()` would return any work.
  package var hasOutput: Bool {
    !messages.isEmpty || !messagesAfterSync.isEmpty || !ownAcknowledgements.isEmpty
      || !reads.isEmpty || wantsSnapshot || !log.unwritten.isEmpty || log.hasIncomingToHandOut
      || log.hasUnapplied
      || hardState != lastHandedOut.hardState || leadership != lastHandedOut.leadership
  }

  /// The first entry that no output has contained yet.
  package var firstUnwritten: LogIndex { log.unwritten.lowerBound }

  private var leadership: Output.Leadership {
    Output.Leadership(leader: leader, role: role.name)
  }

  /// Returns the work that the caller must do now. Each piece of work is returned once.
  package mutating func takeOutput() -> Output {
    let number = (outstanding.last?.number ?? 0) + 1
    let (entries, committed) = (log.takeUnwritten(), log.takeUnapplied())
    let snapshot = log.takeIncoming()
    let new = HandedOut(hardState: hardState, leadership: leadership)
    let old = exchange(&lastHandedOut, with: new)
    outstanding.append(
      Outstanding(
        number: number, acknowledgements: exchange(&ownAcknowledgements, with: []),
        snapshot: snapshot?.position.index))
    let hasVoted =
      new.hardState.term != old.hardState.term || new.hardState.vote != old.hardState.vote
    return Output(
      receipt: Output.Receipt(number: number),
      leadership: new.leadership == old.leadership ? nil : new.leadership,
      hardState: new.hardState == old.hardState ? nil : new.hardState,
      requiresSync: !entries.isEmpty || hasVoted, snapshot: snapshot, entries: entries,
      messages: exchange(&messages, with: []),
      messagesAfterSync: exchange(&messagesAfterSync, with: []), committed: committed,
      reads: exchange(&reads, with: []), wantsSnapshot: exchange(&wantsSnapshot, with: false))
  }

  /// Reports that this output and all earlier ones are durable, and their snapshots installed.
  ///
  /// A member that is alone may report entries during their sync, if it reveals nothing before the
  /// sync has ended, and does not go on with this core after a failed one.
  package mutating func persisted(through receipt: Output.Receipt) {
    while let done = outstanding.first, done.number <= receipt.number {
      outstanding.removeFirst()
      for acknowledgement in done.acknowledgements { count(acknowledgement) }
      if let snapshot = done.snapshot { log.installed(snapshot) }
    }
    leaveJointIfDue()
  }

  private mutating func count(_ acknowledgement: OwnAcknowledgement) {
    switch acknowledgement {
    case .preVote(let term):
      if term == self.term.next { count(voteOf: id, granted: true, isPreVote: true) }
    case .vote(let term):
      if term == self.term { count(voteOf: id, granted: true, isPreVote: false) }
    case .append(let term, let index):
      if term == self.term { handleMatch(from: id, through: index) }
    }
  }

  /// Reports that the state machine has applied every entry up to an index.
  package mutating func applied(through index: LogIndex) {
    let target = min(index, log.applying)
    guard target > log.applied else { return }
    for position in log.applied.next..<target.next {
      guard position >= log.first else { continue }
      if case .configuration(let change) = log.entries[position].payload {
        apply(change)
      }
    }
    releaseQuota(log.applied.next..<target.next)
    log.advanceApplied(to: target)
    mayLeaveJoint = true
    leaveJointIfDue()
    campaignIfDue()
  }
}
