import AionLog
import AionModel
import AionRaft

// A process that has lost its data directory takes the place of its former member
// (Docs/Internals/Decisions.md, "A wiped member is recognised by its incarnation").
//
// The process has forgotten its votes and entries, so it gets a new ID. One change removes the old
// ID and adds the new one as a learner. Raft makes that safe at any time. The checks here only keep
// a misconfigured process from removing a member that works.

extension Node {
  /// The former member must have been silent for this many election timeouts. That outlasts a
  /// restart or a short break of the network, and still heals a cluster within seconds.
  private static var silenceBeforeReplacement: Int { 5 }

  /// Decides about a process that has the name of a member.
  func admission(
    of newcomer: Newcomer, inPlaceOf former: ReplicaID, askedAgo ticks: Int
  ) throws(ClusterError) -> Admission {
    let addresses = knownAddresses(of: former)
    guard addresses.contains(newcomer.address) else {
      throw .other(
        sqlState: "42710",  // duplicate_object
        message: "replica \(former) at \(addresses.first ?? "an unknown address") is called "
          + "\(newcomer.name) too; remove that member first, or take another name")
    }
    // The process was added, and has lost the answer or was killed before its first message.
    if raft.membership.learners.contains(former), group.life(of: former) == nil {
      return .present(former)
    }
    // The last messages of a process that has just ended may arrive after its successor's request.
    guard !hasAnswered(former, inLast: ticks - raft.electionTicks / 2) else {
      throw .other(
        sqlState: "42710",  // duplicate_object
        message: "\(name(of: former)) still answers, \(Newcomer.twinWords); "
          + "stop one, or give this one its own name and address")
    }
    if let obstacle = obstacle(toReplacing: former, askedAgo: ticks) {
      guard ticks >= raft.electionTicks else { return .undecided }
      throw .other(sqlState: "55000", message: obstacle)  // object_not_in_prerequisite_state
    }
    let contact = GroupRecord.Contact(unusedID, name: newcomer.name, address: newcomer.address)
    try contact.check()
    var change = addition(of: contact)
    change.steps.insert(.remove(former), at: 0)
    return .new(contact.replica, change)
  }

  private func obstacle(toReplacing former: ReplicaID, askedAgo ticks: Int) -> String? {
    let needed = raft.electionTicks * Self.silenceBeforeReplacement
    guard knownLevels.silence(of: former) >= needed else {
      return "it replaces \(name(of: former)) once that has been silent for "
        + "\((options.tick * needed).wholeMilliseconds) ms"
    }
    let voters = raft.membership.voters
    let live = voters.count {
      $0 != former && hasAnswered($0, inLast: ticks) && !knownLevels.isRecovering($0)
    }
    guard live <= voters.count / 2 else { return nil }
    return "replacing \(name(of: former)) needs \(voters.count / 2 + 1) other voters, and only "
      + "\(live) can vote now"
  }
}
