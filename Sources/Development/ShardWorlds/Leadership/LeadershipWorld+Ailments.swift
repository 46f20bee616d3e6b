import AionCatalog
import AionLeadership
import AionModel
import AionSimulation
import StoreEngine

// Nodes stay alive and stop working, until the run has checked that the shards do without them.
extension LeadershipWorld {
  /// The time for writes to go on, and for voters to be replaced.
  private static let failoverTime = Span.seconds(20)
  private static let repairTime = Span.seconds(150)

  func fallIll() {
    phase = .standstill
    watchStatus()
    after(.milliseconds(1_500 + random.below(3_000))) { [self] in
      // The first is mostly a leader.
      var victims = shards[0].voters.sorted { $0.role == .leader && $1.role != .leader }.map(\.node)
      if random.happens(.percent(25)) { victims.reverse() }
      for (ailment, victim) in zip(scenario.ailments, victims) {
        for node in ailment.isCommon ? names : [victim] { begin(ailment, on: node) }
      }
      watchRecovery(from: now, counts)
    }
  }

  private func begin(_ ailment: LeadershipScenario.Ailment, on node: NodeID) {
    note("ailment: \(ailment)", "\(node)")
    ailing[node] = ailment
    if [.slowEngine, .longCopy, .longHandOver].contains(ailment) {
      propose(CommandBatch(.setNodeDraining(node, to: true)))
    }
    guard ailment == .restartLoop else { return }
    let pause = Span.milliseconds(random.one(of: [100, 4_000]))
    every(.microseconds(pause.microseconds + 1_200_000)) { [self] in
      if ailing[node] != nil { restart(node, after: pause) }
      return ailing[node] != nil
    }
  }

  // MARK: Symptoms

  /// Whether the replica takes part in writes.
  func works(_ key: ShardKey, on process: StoreProcess) -> Bool {
    !broken.contains(process.node) && !hangs(key, on: process) && !fails(.status(key), on: process)
      && ailing[process.node] != .restartLoop && ailing[process.node] != .fullDisk
      && process.copyEnds[key] ?? now <= now
  }

  func hangs(_ key: ShardKey, on process: StoreProcess) -> Bool {
    guard let ailment = ailing[process.node] else { return false }
    return [.hungDisk, .stuckCounter, .endlessWork].contains(ailment)
      || ailment == .deadlock && key.shard == 0
  }

  func fails(_ call: EngineCall, on process: StoreProcess) -> Bool {
    guard let ailment = ailing[process.node] else { return false }
    if ailment == .fullDisk, case .assign(let own) = call { return own.duty != .follow }
    if ailment == .fullDisk { return process.assigned[call.shard]?.duty == .lead }
    return ailment == .brokenEngine
      || ailment == .corruptCopy && call.shard.shard == 0 && call != .drop(call.shard)
  }

  func duration(of call: EngineCall, on process: StoreProcess) -> Span {
    if let time = beginSlowWork(call, on: process) { return time }
    if ailing[process.node] == .slowEngine, case .assign = call { return .milliseconds(2_300) }
    return ailing[process.node] == .overload ? .milliseconds(random.below(4_000)) : delay()
  }

  /// Nil if the message is lost.
  func lag(of message: PeerMessage) -> Span? {
    guard !ailing.isEmpty else { return .zero }
    let ends = [ailing[message.from.node], ailing[message.to.node]]
    if ends.contains(.cut) || ends.contains(.firewall) || ends[1] == .lostAnswers { return nil }
    return ends.contains(.overload)
      ? .seconds(2) : ends.contains(.distance) ? .milliseconds(350) : .zero
  }

  func distort(_ status: inout ShardStatus, of call: EngineCall, on process: StoreProcess) {
    if ailing[process.node] == .objection || process.objectsUntil > now && phase == .faults {
      status.objection = "it is only for backups"
    }
    // An engine that reports no health must get along with these.
    if scenario.ailments.allSatisfy({ [.brokenEngine, .hungDisk, .deadlock].contains($0) }) {
      status.followers = nil
    }
    guard scenario.ailments == [.staleStatus], phase != .healing else { return }
    if case .assign = call { process.taken[call.shard] = status.position }
    status.acknowledged = min(status.acknowledged, process.taken[call.shard] ?? .zero)
    status.followers = nil
  }

  // MARK: Checks

  private func watchRecovery(from start: Moment, _ before: [String: Int]) {
    every(.seconds(1)) { [self] in
      for (row, last) in lastWrites.sorted(by: { $0.key < $1.key })
      where now - last > Self.failoverTime
        && ![[.firewall], [.overload]].contains(scenario.ailments)
      {
        fail("no recovery: row \(row) takes no writes, with \(scenario.ailments)")
      }
      guard now - start > Self.repairTime else { return true }
      checkWork { counts[$0, default: 0] - before[$0, default: 0] }
      checkRepair()
      heal()
      return false
    }
  }

  /// - Parameter count: How often something has happened since the ailments began.
  private func checkWork(_ count: (String) -> Int) {
    let isCommon = scenario.ailments[0].isCommon
    let isOnlySlow = [[.slowEngine], [.longCopy], [.longHandOver]].contains(scenario.ailments)
    let limits = [
      ("step grant", scenario.voters + 2), ("step beginVoters", isCommon ? 0 : 4),
      ("changeShard", 12),
      ("step seal", isOnlySlow ? 0 : scenario.voters + 1),
    ]
    for (kind, limit) in limits where count(kind) > limit * shards.count {
      fail("unbounded work: \(count(kind)) times \(kind), with \(scenario.ailments)")
    }
    if scenario.ailments == [.staleStatus],
      count("step seal") > (scenario.voters / 2 + 1) * shards.count
    {
      fail("a false alarm: shards that take writes are failed over again and again")
    }
    if isCommon, let shard = shards.first(where: { !$0.learners.isEmpty }) {
      fail("unbounded work: \(shard.key) is copied, although all nodes are alike")
    }
  }

  private func checkRepair() {
    let needsSpares = scenario.ailments != [.corruptCopy]
    guard !needsSpares || names.count - scenario.voters >= scenario.ailments.count else { return }
    for shard in shards {
      for node in shard.voters.map(\.node) {
        guard let ailment = ailing[node], !ailment.isCommon,
          ![.distance, .objection, .endlessWork].contains(ailment),
          shard.key.shard == 0 || ![.deadlock, .corruptCopy].contains(ailment)
        else { continue }
        fail("no repair: \(node) still votes for \(shard.key), with \(scenario.ailments)")
      }
    }
  }
}
