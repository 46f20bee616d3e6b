package import AionLog
package import AionModel
package import AionRaft

/// A process that asks to join a group.
package struct Newcomer: Hashable, Sendable {
  package var name: String
  /// The address for other members: host:port.
  package var address: String
  /// The highest feature level that the process knows.
  package var knownLevel: FeatureLevel
  /// Whether it may only take the place of a former member. An operator may have removed an initial
  /// member on purpose, so its list of initial members never adds it again.
  package var onlyReplaces = false

  /// In the refusal of a process whose namesake still answers. Leaders of every release since 0.9.0
  /// send these words, and a refusal has no code on the wire.
  package static let twinWords = "so two processes have its name and address"

  package init(name: String, address: String, knownLevel: FeatureLevel = .newest) {
    self.name = name
    self.address = address
    self.knownLevel = knownLevel
  }
}

/// The answer to a process that asks to join.
package enum Admission: Hashable, Sendable {
  /// The process is a member already: it was added, and has sent no message since.
  case present(ReplicaID)
  /// The process becomes a member once this change is applied, under an ID that was never used.
  case new(ReplicaID, ConfigurationChange)
  /// The leader must first hear which members answer. Ask again after the next tick.
  case undecided
}

extension Node {
  /// Decides whether a process may join. Two processes that ask at the same time get different IDs,
  /// because the second is refused until the entry of the first is applied.
  ///
  /// - Parameter ticks: Ticks since the process has asked.
  /// - Throws: An error for which `postponesAdmission` holds, or the final reason: the name is
  ///   taken, the group is full, or the process does not know the group's feature level.
  package func admission(
    of newcomer: Newcomer, askedAgo ticks: Int = 0
  ) throws(ClusterError) -> Admission {
    guard raft.roleName == .leader else { throw notLeader }
    guard raft.isReadyForConfigurationChange, pendingMembership == nil, applied >= registrationIndex
    else { throw .membershipRefused(.changeInProgress) }
    let level = max(machine.featureLevel, proposedLevel, .floor)
    guard newcomer.knownLevel >= level else {
      throw .other(
        sqlState: "0A000",  // feature_not_supported
        message:
          "\(newcomer.name) knows feature level \(newcomer.knownLevel) only, the group needs "
          + "\(level); install the release that the members run")
    }
    if let namesake = raft.membership.members.first(where: { knownName(of: $0) == newcomer.name }) {
      return try admission(of: newcomer, inPlaceOf: namesake, askedAgo: ticks)
    }
    guard !newcomer.onlyReplaces else {
      throw .other(
        sqlState: "42704",  // undefined_object
        message: "a cluster already runs at the addresses of the initial members, and has no "
          + "member \(newcomer.name). To add this process, run aiond join, or start it with "
          + "--join and the address of a member; in Swift, start it with the beginning .joining")
    }
    let contact = GroupRecord.Contact(
      unusedID, name: newcomer.name, address: newcomer.address)
    try checkRoom(for: contact)
    return .new(contact.replica, addition(of: contact))
  }

  /// Checks a member that an operator adds.
  ///
  /// - Throws: `notLeader`, `invalidName`; `other` if the group is full, or if another member has
  ///   that name or address.
  package func checkAddition(of contact: GroupRecord.Contact) throws(ClusterError) {
    guard raft.roleName == .leader else { throw notLeader }
    try checkRoom(for: contact)
    for member in raft.membership.members where member != contact.replica {
      let isNamesake = knownName(of: member) == contact.name
      // A new member may take the place of one that is down.
      let isThere = knownAddresses(of: member).first == contact.address && isResponding(member)
      guard isNamesake || isThere else { continue }
      throw .other(
        sqlState: "42710",  // duplicate_object
        message: "\(name(of: member)) has this \(isNamesake ? "name" : "address") already; remove "
          + "that member first, or take another one")
    }
  }

  private func checkRoom(for contact: GroupRecord.Contact) throws(ClusterError) {
    try contact.check()
    guard raft.membership.members.count >= GroupRecord.maximumMembers else { return }
    throw .other(
      sqlState: "54000",  // program_limit_exceeded
      message: "a group has at most \(GroupRecord.maximumMembers) members; remove one first")
  }

  /// The change that adds a member as a learner and records its name and address.
  package func addition(of contact: GroupRecord.Contact) -> ConfigurationChange {
    // The log of a group of one does not have the leader's own address yet.
    let own = contacts.filter { $0.replica == raft.id }
    return ConfigurationChange(
      steps: [.addLearner(contact.replica)],
      context: MemberNews(contacts: own + [contact]).encoded())
  }

  private func knownName(of replica: ReplicaID) -> String? {
    if replica == raft.id { return identity.nodeName }
    return group.contact(of: replica)?.name ?? names[replica]?.node.name
  }

  /// The address in the log comes first. It may be older than the one that the member has stated.
  func knownAddresses(of replica: ReplicaID) -> [String] {
    let stated = contacts.first { $0.replica == replica }
    return [group.contact(of: replica)?.address, stated?.address, names[replica]?.address]
      .compactMap { $0 }
  }

  /// An ID above all that members have or had.
  package var unusedID: ReplicaID {
    let used =
      group.lives.map(\.replica) + group.contacts.map(\.replica) + raft.membership.members
      + [group.lastMember, raft.id]
    // Earlier releases let an operator choose the highest number.
    return ReplicaID(min((used.max() ?? raft.id).rawValue, .max - 1) + 1)
  }

  /// Whether this member founded its group alone, and no other one has ever joined.
  package var hasAlwaysBeenAlone: Bool {
    raft.membership.members == [raft.id] && unusedID == 2
  }
}

extension ClusterError {
  /// Whether a process that asks to join should ask again after this error.
  package var postponesAdmission: Bool {
    switch self {
    case .notLeader, .busy, .outcomeUnknown, .diskFull, .closed: true
    case .membershipRefused(.changeInProgress), .membershipRefused(.isJoint),
      .membershipRefused(.notIntroduced):
      true
    case .other(let sqlState, _): sqlState == "55000"
    default: false
    }
  }
}
