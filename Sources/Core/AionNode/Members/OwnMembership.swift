package import AionModel
package import AionRaft

/// Decides whether a member still belongs to its group, by its own log and by the reports of
/// leaders. It is a value without sockets, so simulated worlds can run the same code as the server.
///
/// If a member was removed while it was down, its log has no entry about that, and the others no
/// longer answer it. It then searches for the group at all known addresses. The leader answers with
/// the current members (`GroupReport`).
package struct OwnMembership: Equatable, Sendable {
  /// The ID of this member.
  package let own: ReplicaID
  /// The members of the group, as this member's log has them.
  package private(set) var membership = Membership()
  private var leader: ReplicaID?
  /// Whether this member was removed from its group: by its own log, or as a leader says.
  package private(set) var wasRemoved = false

  package init(_ own: ReplicaID) { self.own = own }

  /// Whether this member must search for its group. Once its own log has removed it, there is no
  /// group to search for. If only a leader has reported the removal, and this member's log still
  /// includes it or is empty, the search continues: that leader may be cut off, and not know the
  /// newest members.
  package var needsSearch: Bool {
    leader == nil && (!wasRemoved || membership.contains(own) || membership.members.isEmpty)
  }

  /// Like `needsSearch`, but true also if this member follows a leader to which it cannot send: the
  /// leader's address is then unknown or out of date.
  ///
  /// - Parameter canSend: Whether messages can be sent to a member at the moment.
  package func mustSearch(canSend: (ReplicaID) -> Bool) -> Bool {
    guard let leader, leader != own, !wasRemoved else { return needsSearch }
    return !canSend(leader)
  }

  /// Records the members that the log has now.
  ///
  /// - Returns: Whether this member was removed by that.
  package mutating func change(to membership: Membership) -> Bool {
    let (wasMember, isMember) = (self.membership.contains(own), membership.contains(own))
    self.membership = membership
    wasRemoved = !isMember && (wasMember || wasRemoved)
    return wasMember && !isMember
  }

  /// Records the leader that this member follows now. If this member's log includes it as a member,
  /// an earlier report of its removal was wrong.
  package mutating func follow(_ leader: ReplicaID?) {
    self.leader = leader
    if leader != nil, membership.contains(own) { wasRemoved = false }
  }

  /// Records another member's report about the group. Once this member has found its leader, a
  /// report has no effect.
  ///
  /// - Parameters:
  ///   - term: The current term of this member.
  ///   - index: The commit index of this member.
  /// - Returns: Whether it is news that this member was removed.
  package mutating func hear(
    _ report: GroupReport, inTerm term: Term, committed index: LogIndex
  ) -> Bool {
    guard leader == nil, !wasRemoved, report.excludes(own, inTerm: term, committed: index) else {
      return false
    }
    wasRemoved = true
    return true
  }
}

/// The answer of another member to one that searches for its group.
package struct GroupReport: Equatable, Sendable {
  /// Whether it leads, and a majority follows it.
  package var isFromLeader: Bool
  package var term: Term
  package var committed: LogIndex
  /// The members that it knows; empty if it knows none yet.
  package var members: [ReplicaID]

  package init(isFromLeader: Bool, term: Term, committed: LogIndex, members: [ReplicaID]) {
    self.isFromLeader = isFromLeader
    self.term = term
    self.committed = committed
    self.members = members
  }

  /// Whether this proves that a process is no member. Followers may not know the newest members
  /// yet. A copy of a directory that was made while its member was alone leads a group, too, but
  /// its log does not continue that of the process.
  package func excludes(
    _ replica: ReplicaID, inTerm term: Term, committed index: LogIndex
  ) -> Bool {
    isFromLeader && !members.isEmpty && self.term >= term && committed >= index
      && !members.contains(replica)
  }
}
