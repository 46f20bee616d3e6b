import AionModel
import AionNode
import AionRaft

extension World {
  /// Checks a member after a call has ended.
  func check(
    _ replica: SimulatedMember<Machine>, _ process: MemberProcess<Machine>
  ) throws(Violation) {
    let core = process.node.core
    let truncates = core.lastPosition.index < process.mark.last.index
    coverage.note(.truncation, if: truncates)
    try ledger.check(core, &process.mark)
    try checkIdentity(of: replica, core)
    process.node.checkInvariants()
    guard process.node.applied > process.mark.applied else { return }
    let view = process.node.machine.view
    let seen = view.trail.lastIndex { $0.index <= process.mark.applied }
    for step in view.trail[(seen.map { $0 + 1 } ?? 0)...] {
      guard try ledger.noteState(step.digest, after: step.index, of: replica.id) else { continue }
      try check(step)
      if step.index == process.node.applied, let complaint = load.complaint(about: view.base) {
        throw Violation(.stateInvariant, "after index \(step.index): \(complaint)")
      }
    }
    if process.effects.installed != nil {
      try check(view, after: process.node.applied, of: replica, .snapshotFidelity)
    }
    process.mark.applied = process.node.applied
    try ledger.note(core.membership, after: process.node.applied, of: replica.id)
    trace.note(7, replica.id.rawValue, process.node.applied.rawValue, core.term.rawValue)
    coverage.note(.jointConfiguration, if: core.membership.isJoint)
  }

  /// Checks a step once, for the first member that reaches it.
  private func check(_ step: Watched<Machine>.Step) throws(Violation) {
    if step.isUnreported {
      throw Violation(
        .toldChanges, "index \(step.index) has changed the state without a published change")
    }
    guard let entry = step.entry else { return }
    if let complaint = load.note(entry.command, at: step.index, entry.result) {
      throw Violation(complaint.property, complaint.detail)
    }
  }

  /// Checks a complete state against those of other members at the same index.
  func check(
    _ view: Watched<Machine>.View, after index: LogIndex, of replica: SimulatedMember<Machine>,
    _ property: Violation.Property
  ) throws(Violation) {
    guard index > .zero else { return }
    let digest = Watched<Machine>.summary(of: view).digest
    _ = try ledger.noteState(digest, after: index, of: replica.id, property)
  }

  private func checkIdentity(
    of replica: SimulatedMember<Machine>, _ core: borrowing RaftCore
  ) throws(Violation) {
    guard replica.wipes > 0, core.roleName == .leader else { return }
    throw Violation(
      .identity, "member \(replica.id) lost its disk and leads in term \(core.term)")
  }

  /// Checks that a member that has stopped has a reason, and schedules its restart.
  func checkFault(
    of replica: SimulatedMember<Machine>, _ process: MemberProcess<Machine>
  ) throws(Violation) {
    guard let fault = process.node.fault else { return }
    say("member \(replica.id) stops: \(fault)")
    coverage.note(.poisoned)
    let isItsDisk = replica.disk.tally.failures > 0 || budget.damaged.contains(replica.id)
    guard isItsDisk else {
      throw Violation(.wholeness, "member \(replica.id) stops on an intact disk: \(fault)")
    }
    if case .contradictsGroup = fault {
      guard budget.damaged.contains(replica.id) else {
        throw Violation(.wholeness, "member \(replica.id) has lost acknowledged data: \(fault)")
      }
      replica.isBeyondRepair = true
    }
    if operatorGenerator.below(2) == 0 {
      crash(replica, .sectors)
    } else {
      replica.process = nil
      replica.disk.loseProcess()
    }
    if !replica.isBeyondRepair { scheduleRestart(of: replica) }
  }
}
