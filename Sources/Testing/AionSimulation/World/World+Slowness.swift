import AionLog
import AionModel
import AionNode
import AionRaft

/// Slowness that never ends. The group must go on committing, also when it loses its leader.
package struct LastingSlowness: Hashable, Sendable {
  package enum Part: CaseIterable, Sendable { case disks, links, leadersDisk }

  package var part: Part
  /// The mean time of a sync, or of a round trip.
  package var delay: Span

  /// The longest time without a commit. With short delays, the usual timeouts take most of it.
  var longestPause: Span { max(delay, .seconds(1)) * 15 }
  /// The time between two crashes of the leader.
  var period: Span { longestPause * 4 }
}

extension Scenario {
  /// Replaces the faults by slowness, and the small limits by the defaults.
  package mutating func slowDown() {
    var generator = SplitMix64(seed: seed, concern: 2)
    let part = generator.one(of: LastingSlowness.Part.allCases)
    let delays =
      switch part {
      case .links: [700, 1_400, 3_000]
      case .disks: [1_200, 2_500, 5_000]
      // With a longer sync the followers elect another leader anyway.
      case .leadersDisk: [700, 800, 5_000]
      }
    let slowness = LastingSlowness(part: part, delay: .milliseconds(generator.one(of: delays)))
    self.slowness = slowness
    replicas = generator.one(of: [3, 3, 5])
    tick = .milliseconds(100)
    duration = slowness.period * 3
    thinkTime = .milliseconds(400)
    options = NodeOptions()
    options.log.preallocation = .zero
    options.log.growth = .kibibytes(64)
    faults = FaultPlan()
  }
}

/// What a slow world has seen of its group's progress.
struct SlowProgress {
  var committed = LogIndex.zero
  /// The last commit, or the last crash if that is later.
  var since: Moment
  var lastCrash: Moment
  var slowMember: ReplicaID
  /// The term after the group has had the time to settle.
  var settledTerm: Term?
}

extension World {
  /// Runs with the operators' regular work.
  func demandProgress() throws(Violation) {
    guard let slowness = scenario.slowness, isHostile else { return }
    guard var progress = slowProgress else { return begin(slowness) }
    defer { slowProgress = progress }
    let core = leader?.process?.node.core
    let isIdle = core.map { $0.committed == $0.lastPosition.index } ?? false
    if ledger.lastCommitted > progress.committed || isIdle { progress.since = now }
    progress.committed = ledger.lastCommitted
    guard now - progress.since <= slowness.longestPause else {
      throw Violation(.liveness, "no commit since \(progress.since), with \(slowness)")
    }
    guard now - progress.lastCrash > slowness.longestPause * 2, let leader, let core else { return }
    progress.settledTerm = progress.settledTerm ?? core.term
    guard progress.settledTerm == core.term else {
      throw Violation(.liveness, "the lead keeps changing, with \(slowness)")
    }
    guard slowness.part != .leadersDisk || leader.id != progress.slowMember else {
      throw Violation(.liveness, "member \(leader.id) goes on leading, with \(slowness)")
    }
    guard now - progress.lastCrash > slowness.period else { return }
    crash(leader, .synced)
    scheduleRestart(of: leader, within: slowness.delay * 5)
    progress = SlowProgress(since: now, lastCrash: now, slowMember: progress.slowMember)
  }

  private func begin(_ slowness: LastingSlowness) {
    guard isFounded, let leader else { return }
    say("from now on: \(slowness)")
    switch slowness.part {
    case .disks: for replica in replicas { replica.disk.speed.sync = slowness.delay }
    case .leadersDisk: leader.disk.speed.sync = slowness.delay
    case .links: network.odds.distance = Span(microseconds: slowness.delay.microseconds / 2)
    }
    slowProgress = SlowProgress(since: now, lastCrash: now, slowMember: leader.id)
  }
}
