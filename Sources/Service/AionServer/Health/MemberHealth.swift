package import AionCluster
package import AionModel
package import AionNode
package import AionRPC
import AionRaft

/// The state of this member and its group, and their problems. The pages, the metrics and the
/// answers to clients are based on it.
package struct MemberHealth: Sendable {
  package var status: ReplicaStatus
  package var identity: PeerIdentity
  /// The other members with their names and addresses; an address is empty if it is not known.
  package var peers: [PeerIdentity] = []
  /// The connections to the other members.
  package var standings: [PeerStanding] = []
  /// Members that run twice.
  package var twins: [ReplicaTwins] = []
  package var fault: NodeFault?
  package var isLeaving = false
  /// Whether this member was removed from the group, according to its own log or to the leader.
  package var wasRemoved = false
  /// The time since the leader last confirmed that the state is up to date; nil if that is recent.
  package var unconfirmed: Duration?
  /// Whether the leader has confirmed that since this process started. Until then the member cannot
  /// know how far behind it is.
  package var hasCaughtUp = true
  /// The certificate of its chain that has expired, in words; nil if none has.
  package var expired: String?
  package var slowness = Slowness()

  package init(_ status: ReplicaStatus, identity: PeerIdentity) {
    self.status = status
    self.identity = identity
  }

  /// The problems of this member, the worst first.
  package var problems: [MemberProblem] {
    // A member that cannot write cannot vote either, so its disk may be why it knows no leader.
    let working = status.leader == nil ? [progress, storage, leader] : [progress, storage]
    let worst = [
      isLeaving ? MemberProblem(.leaving, "it is shutting down") : nil,
      fault.map {
        MemberProblem(.failed, "\($0)" + (status.storage.lostFiles.map { ": \($0)" } ?? ""))
      },
      expired.map { MemberProblem(.certificateExpired, $0) }, introduction, membership, recovery,
    ]
    let files = status.storage.lostFiles.map { MemberProblem(.filesDeleted, $0) }
    return (worst + working + [files]).compactMap(\.self) + slowParts
  }

  /// The group takes writes despite these.
  var slowParts: [MemberProblem] {
    func shown(_ time: Duration) -> String { "\(Int(time / .milliseconds(1))) ms" }
    let disks = slowness.sync.map {
      MemberProblem(.slowDisks, "slow disks: each fsync takes \(shown($0)); look at its disk")
    }
    let links = slowness.roundTrip.map {
      MemberProblem(
        .slowLinks, "slow links: a round trip to a quorum takes \(shown($0)); look at the network")
    }
    return [disks, links].compactMap(\.self)
  }

  /// Why clients should use another member, and a rolling restart should wait; nil if this member
  /// is ready.
  package var unreadiness: String? {
    if let problem = problems.first(where: \.kind.keepsClientsAway) { return problem.text }
    if members.isVoter(identity.replica) {
      return hasCaughtUp ? nil : "it has not caught up with its leader since it started"
    }
    return "it is a learner, and does not vote yet; it becomes a voter once it has caught up, or "
      + "with aionctl members promote \(identity.replica)"
  }

  private var members: Membership { status.membership }

  private var introduction: MemberProblem? {
    guard !status.isIntroduced else { return nil }
    let other = standings.first { if case .refused(.cluster)? = $0.lastEnd { true } else { false } }
    let address = peers.first { $0.replica == other?.replica }?.address ?? "HOST:PORT"
    // A founder that was not introduced has no entry, so the catalog can only be on the other side.
    let advice =
      "; another cluster runs at \(address), and may have your data: keep its directory, and ask "
      + "it with aionctl databases -s \(address). To grow that cluster, stop "
      + "\(identity.name), and run aiond join --set-aside \(address) there; or start it with "
      + "another, empty --data, and --join \(address) in place of the list. For a "
      + "new one, --initial-cluster must be the same on all founders"
    return MemberProblem(
      .notIntroduced,
      ServiceStatus.foundingWords + missing(among: peers.map(\.replica))
        + (other == nil ? "" : advice))
  }

  private var membership: MemberProblem? {
    if wasRemoved {
      return MemberProblem(
        .notAMember,
        "\(ServiceStatus.removalWords); stop it, and run aiond join --set-aside for a new one")
    }
    guard !members.members.isEmpty else {
      if let leader = status.leader, let advice = adviceOnMissingAddress(of: leader) {
        return MemberProblem(
          .empty, "it cannot answer its leader, \(names(of: [leader])): \(advice)")
      }
      // A snapshot that does not fit leaves the log writable.
      let isFull = status.storage.disk.map { $0.free < .mebibytes(1) } == true
      if isFull || status.storage.health == .diskFull {
        return MemberProblem(
          .empty, "\(ServiceStatus.fullDiskWords), so it cannot store its group's state")
      }
      if let progress = status.snapshotProgress {
        return MemberProblem(.empty, "it is receiving a snapshot from the leader: \(progress)")
      }
      let advice =
        identity.address.isEmpty
        ? "--advertise must say where the other members reach it"
        : "the other members must reach it at \(identity.address)"
      return MemberProblem(.empty, "it has received nothing from its group yet; \(advice)")
    }
    guard !members.contains(identity.replica) else { return nil }
    // A new member receives messages from the leader before it receives the entry that admits it.
    guard status.leader == nil, status.ownStall == nil else { return nil }
    return MemberProblem(
      .notAMember,
      "it is not a member of its group, \(names(of: members.members)): it was removed, or the "
        + "entry that admits it has not arrived yet")
  }

  private var recovery: MemberProblem? {
    guard let damage = status.storage.recovery else { return nil }
    return MemberProblem(
      .recovering,
      "its disk has lost data (\(damage)), and it does not vote until it has recovered"
        + (damagedMajority ?? ""))
  }

  private var leader: MemberProblem? {
    guard status.leader == nil, !members.members.isEmpty, status.isIntroduced, !wasRemoved,
      members.contains(identity.replica), fault == nil, status.ownStall == nil
    else { return nil }
    let missing = missing(among: members.members)
    return MemberProblem(
      .noLeader, "it knows no leader" + (damagedMajority ?? "") + missing)
  }

  private var progress: MemberProblem? {
    if let stall = status.ownStall, fault == nil {
      return MemberProblem(
        .cutOff,
        "for \(stall.components.seconds) s it has handled no message and no write: its disk does "
          + "not answer, or it is installing a large snapshot")
    }
    guard status.leader != nil else { return nil }
    let storage = status.storage
    if storage.appliedIndex < storage.committedIndex {
      return MemberProblem(
        .behind, "it has applied \(storage.appliedIndex) of \(storage.committedIndex)")
    }
    return unconfirmed.map { time in
      let reason = status.leader.flatMap(adviceOnMissingAddress)
      return MemberProblem(
        .cutOff,
        "for \(time.components.seconds) s the leader has not confirmed that its state is up to "
          + "date: " + (reason ?? "it lacks entries and receives none, or its disk hangs"))
    }
  }

  private var storage: MemberProblem? {
    switch status.storage.health {
    case .writable: nil
    case .diskFull: MemberProblem(.diskFull, ServiceStatus.fullDiskWords)
    // In that case the fault says it already.
    case .readOnly(let reason): fault == nil ? MemberProblem(.readOnly, reason) : nil
    }
  }
}

// MARK: - The others

extension MemberHealth {
  /// The problem of another member, as far as this member knows; nil if there is none.
  package func problem(of member: ReplicaID) -> String? {
    guard member != identity.replica else { return nil }
    if let twins = twins.first(where: { $0.replica == member }) {
      return "it runs twice, at \(twins.address) and at \(twins.refused); stop one of the two"
    }
    if status.recoveringMembers.contains(member) {
      return "its disk has lost data, and it does not vote until it has recovered"
    }
    if let advice = adviceOnMissingAddress(of: member) { return advice }
    if answers(member) == false { return "it does not answer" + reason(of: member) }
    if let stall = status.stalls[member], stall >= Self.longStall {
      return "it lacks entries, and has received none for \(stall.components.seconds) s"
    }
    guard status.leader == nil, isMissing(member) else { return nil }
    return isConnected(member) ? "it does not answer" : "it is not reached" + reason(of: member)
  }

  /// Whether a member answers this leader; nil on other members.
  package func answers(_ member: ReplicaID) -> Bool? {
    guard let known = status.progress.first(where: { $0.replica == member }) else { return nil }
    // Each check of the quorum clears `isActive`, until the member answers the next heartbeat.
    return known.isActive
      || status.memberLevels.contains { $0.replica == member && $0.level != nil }
  }

  /// A member that receives nothing for this long is not merely catching up.
  package static let longStall = Duration.seconds(10)

  /// The reason why no leader can be elected, if so many voters have lost data that the others are
  /// no majority.
  private var damagedMajority: String? {
    let damaged = members.voters.filter {
      status.recoveringMembers.contains($0)
        || $0 == identity.replica && status.storage.recovery != nil
    }
    let intact = members.voters.count - damaged.count
    guard !damaged.isEmpty, intact * 2 <= members.voters.count else { return nil }
    return "; \(damaged.count) of \(members.voters.count) voters have lost data, "
      + "\(names(of: damaged)): too many for the others to repair them. Put back the lost files, "
      + "start directories that were only moved with --moved, or see which has the newest data: "
      + "aionlog recover DIR…"
  }

  /// A voter that hears from a leader does not answer those that want to become one.
  private static let silence =
    "silent: it hangs, or follows a leader that this member does not reach"

  /// Names the members that are not connected, with the reasons.
  private func missing(among ids: [ReplicaID]) -> String {
    let missing = ids.filter(isMissing)
    guard !missing.isEmpty else { return "" }
    return "; not reached: "
      + missing.map { member in
        names(of: [member]) + (isConnected(member) ? " (\(Self.silence))" : reason(of: member))
      }.joined(separator: ", ")
  }

  private func isMissing(_ member: ReplicaID) -> Bool {
    member != identity.replica && (!isConnected(member) || isMute(member))
  }

  private func isConnected(_ member: ReplicaID) -> Bool {
    standings.first { $0.replica == member }?.isConnected == true
  }

  /// Whether a member has been silent although its connection is open, as that of a machine that
  /// hangs is for a while. Voters without a leader hear of each other with every election.
  private func isMute(_ member: ReplicaID) -> Bool {
    let voters = members.voters
    return status.leader == nil && status.isIntroduced && status.storage.recovery == nil
      && voters.contains(identity.replica) && voters.contains(member)
      && !status.recoveringMembers.contains(member)
      && status.memberLevels.contains { $0.replica == member && $0.level == nil }
  }

  private func reason(of member: ReplicaID) -> String {
    if let advice = adviceOnMissingAddress(of: member) { return " (\(advice))" }
    return standings.first { $0.replica == member }?.lastEnd.map { " (\($0))" } ?? ""
  }

  /// nil if an address of the member is known.
  private func adviceOnMissingAddress(of member: ReplicaID) -> String? {
    let peer = peers.first { $0.replica == member }
    guard member != identity.replica, peer?.address.isEmpty != false else { return nil }
    let advice =
      peer == nil
      ? MissingAddresses.adviceForSilent(reachesAny: standings.contains(where: \.isConnected))
      : MissingAddresses.adviceForCaller
    return "its address is not known; \(advice)"
  }

  private func names(of ids: [ReplicaID]) -> String {
    ids.map { member in
      guard let peer = peers.first(where: { $0.replica == member }), member != identity.replica
      else { return member == identity.replica ? identity.name : "member \(member)" }
      return peer.address.isEmpty
        ? "\(peer.name) (member \(member))" : "\(peer.name) at \(peer.address)"
    }.joined(separator: ", ")
  }
}
