import AionModel

// Raft §5.2 and §5.4.1; PreVote and CheckQuorum: thesis §9.6 and §6.2.

extension RaftCore {
  enum Campaign {
    case preVote
    case vote
    /// The leader asked this member to campaign: no PreVote comes first, and voters ignore their
    /// leases.
    case transfer
  }

  mutating func campaignNow() throws(RaftRefusal) {
    try campaign(options.preVote ? .preVote : .vote)
  }

  mutating func campaign(_ kind: Campaign) throws(RaftRefusal) {
    guard !isLeader else { throw .alreadyLeader }
    guard isElectable else { throw .notElectable }
    guard !hasUnappliedConfiguration else { throw .unappliedConfiguration }
    guard term.rawValue < UInt64.max - 1 else { throw .termsExhausted }
    start(kind)
  }

  /// A committed change that is not yet applied may have made this member a non-voter.
  private var hasUnappliedConfiguration: Bool {
    log.hasConfiguration(in: log.applied.next..<log.committed.next)
  }

  private mutating func start(_ kind: Campaign) {
    if case .preVote = kind { becomePreCandidate() } else { becomeCandidate() }
    for voter in membership.allVoters {
      switch (kind, voter == id) {
      case (.preVote, true): ownAcknowledgements.append(.preVote(term.next))
      case (_, true): ownAcknowledgements.append(.vote(term))
      case (.preVote, false):
        send(.preVote(term.next, last: log.last, committed: log.committedPosition), to: voter)
      case (.vote, false): ask(voter, isTransfer: false)
      case (.transfer, false): ask(voter, isTransfer: true)
      }
    }
  }

  /// Sends a vote request after the sync of this candidate's own vote.
  ///
  /// If a crash could lose that vote, the member could campaign again in the same term with fewer
  /// entries, and win with votes that were granted to its longer log.
  private mutating func ask(_ voter: ReplicaID, isTransfer: Bool) {
    sendAfterSync(
      .vote(
        term, last: log.last, committed: log.committedPosition, isTransfer: isTransfer), to: voter)
  }

  mutating func handleVoteReply(
    from voter: ReplicaID, _ answer: Message.VoteAnswer, isPreVote: Bool
  ) {
    count(voteOf: voter, granted: answer == .granted, isPreVote: isPreVote)
    if case .refused(let committed) = answer { adoptCommit(committed) }
  }

  /// Counts a vote for the current campaign. Late votes of an earlier phase are ignored.
  mutating func count(voteOf voter: ReplicaID, granted: Bool, isPreVote: Bool) {
    switch (role, isPreVote) {
    case (.preCandidate(var ballot), true):
      ballot.record(voter, granted: granted)
      role = .preCandidate(ballot)
      switch membership.quorum.result(ballot.answer) {
      case .won: start(.vote)
      case .lost: becomeFollower(in: term, of: nil)
      case .pending: break
      }
    case (.candidate(var ballot), false):
      ballot.record(voter, granted: granted)
      role = .candidate(ballot)
      switch membership.quorum.result(ballot.answer) {
      case .won: becomeLeader()
      case .lost: becomeFollower(in: term, of: nil)
      case .pending: break
      }
    default: break
    }
  }
}

// MARK: - Voting

extension RaftCore {
  /// Whether this member has heard from a leader within the election timeout. A quorum may still
  /// follow that leader, so requests for votes are ignored.
  var isInLease: Bool {
    options.checkQuorum && leader != nil && ticksSinceContact < electionTicks
  }

  /// Learners vote too: the candidate may know of a promotion that the learner has not applied yet
  /// (etcd 10998).
  mutating func answerVote(
    _ candidate: ReplicaID, last: LogPosition, committed: LogPosition
  ) {
    guard !isRecovering else { return }
    let isFree = vote == candidate || (vote == nil && leader == nil)
    guard isFree, isUpToDate(last, against: log.last) else {
      sendAfterSync(.voteReply(term, refusal), to: candidate)
      return adoptCommit(committed)
    }
    vote = candidate
    ticksSinceContact = 0
    sendAfterSync(.voteReply(term, .granted), to: candidate)
  }

  mutating func answerPreVote(
    _ candidate: ReplicaID, term asked: Term, last: LogPosition, committed: LogPosition
  ) {
    guard !isRecovering else { return }
    let isFree = vote == candidate || (vote == nil && leader == nil) || asked > term
    guard isFree, isUpToDate(last, against: log.last) else {
      sendAfterSync(.preVoteReply(term, refusal), to: candidate)
      return adoptCommit(committed)
    }
    sendAfterSync(.preVoteReply(asked, .granted), to: candidate)
    giveWay(to: candidate, last: last)
  }

  var refusal: Message.VoteAnswer { .refused(committed: log.committedPosition) }

  /// Raft §5.4.1: the later last term wins; with equal terms, the longer log wins.
  func isUpToDate(_ candidate: LogPosition, against own: LogPosition) -> Bool { candidate >= own }
}

// MARK: - Changes of role

extension RaftCore {
  mutating func becomeFollower(in newTerm: Term, of leader: ReplicaID?) {
    enter(newTerm)
    role = .follower(leader: leader)
  }

  /// Changes neither the term, nor the vote, nor the election timeout.
  private mutating func becomePreCandidate() { role = .preCandidate(Ballot()) }

  private mutating func becomeCandidate() {
    enter(term.next)
    vote = id
    role = .candidate(Ballot())
  }

  private mutating func becomeLeader() {
    enter(term)
    let next = log.last.index.next
    let progress = membership.members.map { member in
      Progress(
        member, isLearner: membership.learners.contains(member),
        match: member == id ? log.last.index : .zero, next: next, isActive: member == id)
    }
    // The newest entry may be a membership change. No other change is accepted until it is applied.
    role = .leader(Leader(progress: progress, pendingConfiguration: log.last.index))
    updateProgress(of: id) { $0.replicate() }
    append([Proposal(.empty)])
    broadcastAppend()
  }

  /// Begins a role. A new term clears the vote, and each new role draws a new election timeout.
  private mutating func enter(_ newTerm: Term) {
    if newTerm != term {
      stretchIfTermWasFruitless()
      term = newTerm
      vote = nil
    }
    ticksSinceContact = 0
    campaignsWhenApplied = false
    agreed = .zero
    drawElectionTimeout()
  }

  mutating func drawElectionTimeout() {
    isTimeoutShortened = false
    electionTimeout = options.electionTicks
    if options.electionJitterTicks > 1 {
      electionTimeout += Int.random(in: 0..<options.electionJitterTicks, using: &generator)
    }
  }

  var ticksBeforeCampaign: Int { isTimeoutShortened ? electionTimeout : stretched(electionTimeout) }

  /// Replaces the current election timeout. The next change of role draws a new one.
  package mutating func setElectionTimeout(ticks: Int) { electionTimeout = ticks }

  /// A leader that has not heard from a quorum steps down, so that clients look for another leader.
  mutating func checkQuorum() {
    guard let leader = leaderState else { return }
    let result = membership.quorum.result { voter in leader.progress(of: voter)?.isActive }
    guard result == .won else { return becomeFollower(in: term, of: nil) }
    updateLeader { [id] leader in
      for place in leader.progress.indices where leader.progress[place].replica != id {
        leader.progress[place].isActive = false
      }
    }
  }

  /// The connection to a member broke. If the member was the leader, this follower campaigns soon
  /// instead of waiting for the full election timeout.
  ///
  /// If the leader is alive, the other voters have a lease with it and ignore the PreVote. This is
  /// why both `preVote` and `checkQuorum` are required.
  mutating func handleLost(_ replica: ReplicaID) {
    handleUnreachable(replica)
    guard mayCampaignEarly, case .follower(leader: .some(replica)) = role else { return }
    role = .follower(leader: nil)
    shortenElectionTimeout()
  }

  /// For a member that has just started: it campaigns soon, as if it had lost its leader.
  package mutating func campaignSoon() { if mayCampaignEarly { shortenElectionTimeout() } }

  private var mayCampaignEarly: Bool {
    options.preVote && options.checkQuorum && options.readMode == .safe
  }

  /// Shortens the election timeout, so that this member campaigns soon unless it hears from a
  /// leader.
  mutating func shortenElectionTimeout() {
    let wait = Int.random(in: 1...max(1, options.electionTicks / 3), using: &generator)
    electionTimeout = min(ticksBeforeCampaign, ticksSinceContact + wait)
    isTimeoutShortened = true
  }

  /// Lets this follower grant votes before its election timeout. It continues to accept entries
  /// from the leader.
  mutating func forgetLeader() throws(RaftRefusal) {
    guard case .follower = role else { return }
    guard options.readMode != .lease else { throw .leaseForbids }
    role = .follower(leader: nil)
  }
}
