import AionModel

// Raft §6, thesis chapter 4. A membership change takes effect when it is applied, so nothing has to
// be undone when an uncommitted change is truncated.

extension RaftCore {
  /// Whether this member is a leader that has applied every earlier membership change.
  package var isReadyForConfigurationChange: Bool {
    guard case .leader(let leader) = role else { return false }
    return leader.pendingConfiguration <= log.applied && !membership.isJoint
  }

  /// Replaces membership changes that cannot be made now by empty entries.
  mutating func checkConfigurationChanges(
    _ proposals: [Proposal]
  ) -> (checked: [Proposal], refused: ConfigurationRefusal?) {
    var checked = proposals
    var refused: ConfigurationRefusal?
    for (place, proposal) in proposals.enumerated() {
      guard case .configuration(let change) = proposal.payload else { continue }
      if options.checksConfigurationChanges, let refusal = refusal(of: change) {
        checked[place].payload = .empty
        refused = refusal
      } else {
        let index = log.last.index.advanced(by: place + 1)
        updateLeader { $0.pendingConfiguration = index }
      }
    }
    return (checked, refused)
  }

  private func refusal(of change: ConfigurationChange) -> ConfigurationRefusal? {
    guard case .leader(let leader) = role else { return nil }
    if leader.pendingConfiguration > log.applied { return .unapplied(leader.pendingConfiguration) }
    if membership.isJoint, !change.leavesJoint { return .mustLeaveJointFirst }
    if !membership.isJoint, change.leavesJoint { return .notJoint }
    do throws(Membership.ChangeError) {
      _ = try membership.applying(change)
      return nil
    } catch {
      return .impossible(error)
    }
  }

  /// Applies a membership change. An impossible change has no effect, on all members alike.
  mutating func apply(_ change: ConfigurationChange) {
    guard let changed = try? membership.applying(change) else { return }
    membership = changed
    guard isLeader else { return }
    adoptMembershipAsLeader()
  }

  private mutating func adoptMembershipAsLeader() {
    trackMembers()
    guard membership.isVoter(id) else { return handleOwnRemoval() }
    if advanceCommit() {
      releasePostponedReads()
      broadcastAppend()
    } else {
      for follower in followers { sendAppend(to: follower, unlessEmpty: true) }
    }
    if let target = leaderState?.transfer, !membership.isVoter(target) {
      updateLeader { $0.transfer = nil }
    }
  }

  /// Updates the list of members that the leader sends to.
  ///
  /// A new member counts as active, so that the leader does not lose its quorum before the member
  /// could answer. Probing starts at the end of the log.
  private mutating func trackMembers() {
    let (members, learners) = (membership.members, membership.learners)
    let next = max(log.last.index, LogIndex(1))
    updateLeader { leader in
      leader.progress = members.map { member in
        let isLearner = learners.contains(member)
        guard var known = leader.progress(of: member) else {
          return Progress(member, isLearner: isLearner, next: next, isActive: true)
        }
        known.isLearner = isLearner
        return known
      }
    }
  }

  /// The applied change has removed or demoted this leader (Raft §6, last issue).
  private mutating func handleOwnRemoval() {
    switch options.removedLeader {
    case .stays: return
    case .stepsDown: becomeFollower(in: term, of: nil)
    case .handsOver:
      let successor = mostUpToDateVoter
      becomeFollower(in: term, of: nil)
      if let successor { send(.timeoutNow(term), to: successor) }
    }
  }

  private var mostUpToDateVoter: ReplicaID? {
    guard case .leader(let leader) = role else { return nil }
    let voters = leader.progress.filter { $0.replica != id && membership.isVoter($0.replica) }
    return voters.max { ($0.match, $1.replica) < ($1.match, $0.replica) }?.replica
  }

  /// Proposes to leave the joint configuration, if it is to be left automatically and is applied.
  ///
  /// During a leadership transfer the proposal would be refused; each tick tries again. Outstanding
  /// output comes first, since its acknowledgement may commit more entries under this membership.
  mutating func leaveJointIfDue() {
    guard mayLeaveJoint, outstanding.isEmpty, leaderState?.transfer == nil else { return }
    mayLeaveJoint = false
    guard membership.leavesAutomatically, let leader = leaderState,
      log.applied >= leader.pendingConfiguration
    else { return }
    _ = try? propose([Proposal(.configuration(ConfigurationChange(steps: [])))])
  }
}
