package import AionLog
public import AionModel
package import AionNode
public import AionRaft

// MARK: The network

extension ReplicatedControlPlane {
  /// Queues an envelope from another member, or drops it when the queue is full.
  ///
  /// - Parameter size: The size of the encoded envelope, which counts towards the queue's limit.
  package func receive(_ envelope: Envelope, size: ByteCount) {
    guard room.take(size) else { return }
    if !queue.offer(.received(envelope, size), within: requestLimit) {
      room.giveBack(size)
      room.drop()
    }
  }

  /// Reports that an envelope to a member could not be sent.
  public func peerUnreachable(_ replica: ReplicaID) {
    // If this is dropped, the next message that cannot be sent repeats it.
    _ = queue.offer(.unreachable(replica), within: requestLimit / 2)
  }

  /// Reports that the connection to a member broke, as it does when the member's process ends. If
  /// that member was the leader, this one campaigns sooner.
  public func peerLost(_ replica: ReplicaID) {
    _ = queue.offer(.lost(replica), within: requestLimit)
  }

  /// Sets the names and addresses of other members. Clients that must ask the leader receive them.
  package func name(_ names: [ReplicaID: PeerName]) { try? queue.submit(.name(names)) }

  /// Sets the names and addresses that the members state for themselves, this one included. The
  /// leader writes them into the log, so that every directory has them.
  package func share(_ contacts: [GroupRecord.Contact]) { try? queue.submit(.contacts(contacts)) }
}

// MARK: The members

extension ReplicatedControlPlane {
  /// Changes the group's members. A new member is added as a learner first, and as a voter once it
  /// has sent a message.
  ///
  /// - Returns: The members after the change.
  /// - Throws: `notLeader`, `membershipRefused`, `outcomeUnknown`, and what `propose` throws.
  @discardableResult
  package func changeMembership(
    _ change: ConfigurationChange
  ) async throws(ClusterError) -> Membership {
    try await queue.ask { .changeMembership(change, $0) }
  }

  /// Admits a process that asks to join, as a learner with an id that was never used. It replaces
  /// a silent member that has its name and address.
  ///
  /// - Returns: The ID of the process. If the process was admitted before and has sent no message
  ///   since, it keeps the ID that it has.
  /// - Throws: As `changeMembership`; `other` when its name is taken, or when it does not know the
  ///   group's feature level.
  package func admit(_ newcomer: Newcomer) async throws(ClusterError) -> ReplicaID {
    try await queue.ask { .admit(newcomer, $0) }
  }

  /// Adds a learner with an id that the operator has chosen.
  ///
  /// - Throws: As `changeMembership`; `invalidName`; `other` for an address beyond its limit, and
  ///   for the name or address of another member.
  @discardableResult
  package func add(_ contact: GroupRecord.Contact) async throws(ClusterError) -> Membership {
    try await queue.ask { .add(contact, $0) }
  }

  /// Removes a member, unless too few of the other voters are up to be a majority of those that
  /// stay. `changeMembership` removes it without this check.
  ///
  /// - Throws: As `changeMembership`; `other` with the code 55000 if no live majority would stay.
  @discardableResult
  public func remove(_ replica: ReplicaID) async throws(ClusterError) -> Membership {
    try await queue.ask { .remove(replica, $0) }
  }

  /// Hands the leadership to another voter; with nil, to the one with the longest log. Returns
  /// once that voter leads.
  ///
  /// - Throws: `notLeader`, `membershipRefused`, `busy` when that voter does not lead in time.
  ///   `outcomeUnknown` if this member has stepped down and that voter is not known to lead.
  public func transferLeadership(to replica: ReplicaID?) async throws(ClusterError) {
    try await queue.ask { .transferLeadership(replica, $0) }
  }

  /// Whether the group knows a directory of that member.
  public func knows(_ replica: ReplicaID) -> Bool { board.group.knownReplicas.contains(replica) }

  /// A member ID that was never used: above those of all present and former members, as of the last
  /// tick. `admit` does not use it. It chooses an ID when it proposes the entry, so that two
  /// processes that join at the same time get different ones.
  package var unusedReplicaID: ReplicaID {
    max(board.group.unusedID, ReplicaID(identity.replica.rawValue + 1))
  }

  /// Whether this member founded its group alone, and no other one has ever joined.
  package var hasAlwaysBeenAlone: Bool {
    board.group.membership.members == [identity.replica] && unusedReplicaID == 2
  }
}
