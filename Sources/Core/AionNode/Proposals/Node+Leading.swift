package import AionModel
import AionRaft

/// The name and the address of a member, for callers that are redirected to it.
package struct PeerName: Hashable, Sendable {
  /// The member's own name, not that of a node of the database.
  package var node: NodeID
  /// Nil if it is not known.
  package var address: String?

  package init(node: NodeID, address: String? = nil) {
    self.node = node
    self.address = address
  }
}

extension Node {
  /// The error for callers that must ask another member.
  var notLeader: ClusterError {
    let leader = raft.leader == raft.id ? nil : raft.leader
    let name = leader.flatMap { names[$0] }
    return .notLeader(leader: name?.node, address: name?.address)
  }

  /// Takes note of a new role, leader or term. Other members may have entries of a former leader.
  /// The former leader cannot know whether they will be committed.
  mutating func note(_ change: Output.Leadership, effects: inout Effects<Machine>) {
    let before = leadership
    leadership = NodeLeadership(role: change.role, leader: change.leader, term: raft.term)
    if change.role == .leader {
      var last = raft.lastPosition.index
      while last > .zero, raft.term(at: last) == raft.term { last = last.previous }
      leadership.termStart = last.next
    }
    effects.leadership = leadership
    readmissions = []
    delays.noteNewRole()
    proposedLevel = .first
    // Its entry may have been replaced. A new leader accepts no membership change before it has
    // applied those in its log.
    registrationIndex = .zero
    if before.role == .leader, leadership != before { giveUpPending(effects: &effects) }
    if before.leader != leadership.leader || before.term != leadership.term {
      reads.failUnconfirmed(notLeader, into: &effects.reads)
    }
  }

  /// Answers `outcomeUnknown` to callers whose entries may or may not be applied later.
  mutating func giveUpPending(effects: inout Effects<Machine>) {
    for proposal in pending.takeAll() {
      effects.replies.append(Reply(id: proposal.id, outcome: .failure(.outcomeUnknown)))
    }
    if let change = pendingMembership.take() {
      effects.membershipReplies.append(Reply(id: change.id, outcome: .failure(.outcomeUnknown)))
    }
  }

  /// Transfers the leadership to another voter. Proposals are refused until that voter leads or an
  /// election timeout has passed. `Effects.leadership` says when it leads.
  ///
  /// - Throws: `notLeader`; `membershipRefused`; `busy` if a transfer is under way.
  package mutating func transferLeadership(
    to replica: ReplicaID, effects: inout Effects<Machine>
  ) throws(ClusterError) {
    if let fault { throw .storageFailed(path: path, reason: "\(fault)") }
    guard raft.roleName == .leader else { throw notLeader }
    if replica == raft.id { return }
    do throws(RaftRefusal) {
      try raft.step(.transferLeadership(to: replica))
    } catch {
      throw refusal(error)
    }
    advance(effects: &effects)
  }

  /// The error that callers receive for a refusal of the Raft core.
  func refusal(_ refusal: RaftRefusal) -> ClusterError {
    switch refusal {
    case .busy(_, let limit): .busy(.uncommittedBytes(limit: limit))
    case .tooManyReads(let limit): .busy(.queueFull(limit: limit))
    case .transferInProgress, .transferAlreadyRunning: .busy(.transferringLeadership)
    case .transferToLearner(let replica): .membershipRefused(.notAVoter(replica))
    case .unknownReplica(let replica): .membershipRefused(.notAMember(replica))
    default: notLeader
    }
  }
}
