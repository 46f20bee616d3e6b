import AionModel

extension RaftCore {
  /// Stops the process if an invariant is broken, with both values in the message. No input can
  /// cause this; it is a bug in this module.
  package func checkInvariants() {
    let last = log.last.index
    precondition(log.applied <= log.applying, "applied \(log.applied) passed \(log.applying)")
    precondition(
      log.applying <= log.committed, "applying \(log.applying) passed \(log.committed)")
    precondition(log.committed <= last, "committed \(log.committed) passed last \(last)")
    precondition(log.handedOut <= last, "handed out \(log.handedOut) passed last \(last)")
    precondition(
      log.entries.isEmpty || log.last.term <= term,
      "entry of term \(log.last.term) in term \(term)")
    precondition(membership.isWellFormed, "membership \(membership)")
    precondition(
      start.position.index >= log.first.previous || log.first.previous == .zero,
      "start \(start.position) leaves a gap before \(log.first)")
    precondition(
      evicted == nil || firstKeptIndex < log.first,
      "evicted from \(firstKeptIndex), and in memory from \(log.first)")
    precondition(agreed <= last, "agreed \(agreed) passed last \(last)")
    checkRole()
  }

  private func checkRole() {
    switch role {
    case .follower: break
    case _ where isRecovering: preconditionFailure("recovering, and \(role.name)")
    case .preCandidate(let ballot):
      precondition(!ballot.granted.contains { ballot.refused.contains($0) }, "\(ballot)")
    case .candidate(let ballot):
      precondition(vote == id, "candidate voted for \(vote?.description ?? "nobody")")
      precondition(!ballot.granted.contains { ballot.refused.contains($0) }, "\(ballot)")
    case .leader(let leader):
      precondition(
        leader.progress.map(\.replica) == membership.members,
        "leader tracks \(leader.progress.map(\.replica)), members are \(membership.members)")
      for progress in leader.progress { check(progress) }
    }
  }

  private func check(_ progress: Progress) {
    let member = progress.replica
    precondition(
      progress.match < progress.next, "\(member): match \(progress.match), next \(progress.next)")
    precondition(
      progress.match <= log.last.index,
      "\(member): match \(progress.match) passed last \(log.last.index)")
    precondition(
      progress.next <= log.last.index.next,
      "\(member): next \(progress.next) passed last \(log.last.index)")
  }
}
