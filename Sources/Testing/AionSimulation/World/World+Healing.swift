import AionLog
import AionModel
import AionNode
import AionRaft

// The end of every run. All faults end, and within a bounded time the group must agree, answer its
// clients and be repaired.

extension World {
  /// Whether no more faults occur. The damage of earlier ones may remain.
  var isHealed: Bool { !isHostile }

  var isClosing: Bool {
    switch phase {
    case .hostile, .healing: false
    case .closing, .over: true
    }
  }

  /// The number of ticks of a correct clock within which the group must be repaired, and again
  /// within which its clients must be answered.
  static var healingTicks: Int { 1_500 }

  func heal() throws(Violation) {
    phase = .healing(since: now)
    say("the world heals")
    trace.note(11)
    network.heal()
    operators.target = min(max(1, operators.target), Self.mostReplicas)
    for replica in replicas where !replica.isRetired {
      replica.disk.speed.slowness = 1
      replica.disk.faults = DiskFaults()
      replica.disk.capacity = nil
      // Damage is found when the disk is read.
      if budget.damaged.contains(replica.id), replica.wipes == 0 { crash(replica, .everything) }
      if replica.process == nil, !replica.isBeyondRepair {
        scheduleRestart(of: replica, within: .milliseconds(100))
      }
    }
    queue.add(.look, at: now + scenario.tick * 10)
  }

  func look() throws(Violation) {
    switch phase {
    case .hostile, .over: return
    case .healing(let since):
      if complaint == nil {
        say("the group is repaired")
        phase = .closing(since: now)
      } else {
        try checkTimeout(since)
      }
    case .closing(let since):
      if clients.allSatisfy({ $0.current == nil }), complaint == nil, rest == nil {
        try close()
      } else {
        try checkTimeout(since)
      }
    }
    if case .over = phase { return }
    queue.add(.look, at: now + scenario.tick * 10)
  }

  private func checkTimeout(_ since: Moment) throws(Violation) {
    guard now - since > scenario.tick * Self.healingTicks else { return }
    let busy = clients.filter { $0.current != nil }.map { "client \($0.id) waits" }
    let why = complaint ?? rest ?? busy.joined(separator: ", ")
    throw Violation(
      .liveness, "\(Self.healingTicks) ticks after the world was healed: \(why); \(state)")
  }

  /// What the group still has to repair; nil if nothing.
  private var complaint: String? {
    guard let leader, let process = leader.process else { return "there is no leader" }
    let core = process.node.core
    let membership = core.membership
    if membership.isJoint { return "the configuration is joint" }
    if let lost = membership.members.first(where: { isLost($0) }) {
      return "member \(lost) is lost and still a member"
    }
    if membership.voters.count != operators.target {
      return "\(membership.voters.count) voters, \(operators.target) are wanted"
    }
    if !membership.learners.isEmpty { return "learners are left: \(membership.learners)" }
    if !budget.damaged.isEmpty { return "damaged: \(budget.damaged.sorted())" }
    for member in membership.members {
      guard let other = replica(member).process else { return "member \(member) is down" }
      if other.node.membership != membership { return "member \(member) has other members" }
      if other.node.recovery != nil { return "member \(member) recovers" }
      if other.node.core.leader != leader.id { return "member \(member) does not follow" }
    }
    return lostAddress
  }

  /// A member that lags behind the others; nil if there is none.
  private var rest: String? {
    guard let process = leader?.process else { return "there is no leader" }
    let core = process.node.core
    guard core.committed == core.lastPosition.index, process.node.applied == core.committed else {
      return "the leader has entries that are not applied"
    }
    for member in core.membership.members {
      guard let other = replica(member).process, other.node.applied == process.node.applied,
        !other.isHolding
      else { return "member \(member) lags" }
    }
    return nil
  }

  /// Checks that the group ends with everything that was acknowledged.
  private func close() throws(Violation) {
    phase = .over
    guard let process = leader?.process else { return }
    guard process.node.applied >= ledger.acknowledged else {
      throw Violation(
        .realTime,
        "the group ends at index \(process.node.applied), \(ledger.acknowledged) was acknowledged")
    }
    let view = process.node.machine.view.base
    if let complaint = load.finalComplaint(about: view) {
      throw Violation(complaint.property, complaint.detail)
    }
  }

  /// The state of all members, for a violation.
  private var state: String {
    replicas.filter { !$0.isRetired }.map { replica in
      guard let process = replica.process else {
        return "\(replica.id) \(replica.isBeyondRepair ? "beyond repair" : "down")"
      }
      let core = process.node.core
      return "\(replica.id) \(core.roleName) term \(core.term) last \(core.lastPosition) committed "
        + "\(core.committed) applied \(process.node.applied) voters \(core.membership.voters)"
        + (scenario.upkeep ? " connected to \(process.links.keys.sorted())" : "")
        + (process.isRefused ? " refused" : "")
    }.joined(separator: "; ")
  }
}
