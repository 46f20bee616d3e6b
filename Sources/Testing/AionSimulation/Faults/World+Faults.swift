import AionModel
import AionNode

extension World {
  func draw<Answer>(for kind: FaultKind, _ body: (inout SplitMix64) -> Answer) -> Answer {
    body(&faultGenerators[Int(kind.concern) - 100])
  }

  var isHostile: Bool { if case .hostile = phase { true } else { false } }

  func scheduleFault(_ kind: FaultKind) {
    guard let mean = scenario.faults.meanPause(of: kind) else { return }
    let pause = draw(for: kind) { $0.span(around: mean) }
    queue.add(.injectFault(kind), at: now + pause)
  }

  /// Injects a fault, and schedules the next one of its kind.
  func injectFault(_ kind: FaultKind) throws(Violation) {
    guard isHostile else { return }
    scheduleFault(kind)
    trace.note(10, kind.concern)
    switch kind {
    case .partition, .oneWayPartition, .clog: injectPathFault(kind)
    case .crash, .crashOfAll, .pause, .clockJump: try injectProcessFault(kind)
    case .slowSync, .failedSync, .failedWrite, .readError, .fullDisk: injectDiskFault(kind)
    case .bitRot, .misdirectedWrite, .wipe: damage(kind)
    case .membership, .transfer, .compaction: try operateAtRandom(kind)
    case .brokenConnection: breakConnection()
    case .loss, .delay, .duplication, .reordering, .clockDrift, .tornWrite, .lostAnswer: break
    }
  }

  /// Ends a fault that lasts for a while.
  func endFault(_ kind: FaultKind, _ id: ReplicaID?) {
    guard isHostile else { return }
    switch kind {
    case .partition, .oneWayPartition:
      say("\(kind.rawValue) mended")
      network.mend(kind)
    default: if let id { mendDisk(of: replica(id), kind) }
    }
  }

  private func scheduleEnd(of kind: FaultKind, _ id: ReplicaID? = nil, after mean: Span) {
    let pause = draw(for: kind) { $0.span(around: mean) }
    queue.add(.endFault(kind, id), at: now + pause)
  }

  private var present: [ReplicaID] { replicas.filter { !$0.isRetired }.map(\.id) }

  private func anyLiving(_ kind: FaultKind) -> SimulatedMember<Machine>? {
    let living = replicas.filter { $0.process != nil }
    return living.isEmpty ? nil : draw(for: kind) { $0.one(of: living) }
  }

  // MARK: - Paths

  private func injectPathFault(_ kind: FaultKind) {
    let ids = present
    guard ids.count > 1 else { return }
    coverage.note(kind)
    switch kind {
    case .partition:
      let side = draw(for: kind) { generator in ids.map { _ in generator.below(2) } }
      let cut = routes(among: ids) { side[$0] != side[$1] }
      say("partition: \(zip(ids, side).filter { $0.1 == 0 }.map(\.0)) from the others")
      network.cut(cut, by: kind)
      scheduleEnd(of: kind, after: .seconds(4))
    case .oneWayPartition:
      let from = draw(for: kind) { $0.below(ids.count) }
      let hits = draw(for: kind) { generator in ids.map { _ in generator.below(3) > 0 } }
      let isSilent = draw(for: kind) { $0.below(2) == 0 }
      let cut = routes(among: ids) { isSilent ? $0 == from && hits[$1] : $1 == from && hits[$0] }
      say("member \(ids[from]) \(isSilent ? "cannot send" : "cannot receive")")
      network.cut(cut, by: kind)
      scheduleEnd(of: kind, after: .seconds(4))
    default:
      let from = draw(for: kind) { $0.one(of: ids) }
      let to = draw(for: kind) { $0.one(of: ids) }
      let span = draw(for: kind) { $0.span(around: .seconds(2)) }
      say("path \(from) → \(to) clogs")
      network.clog(Route(from, to), until: now + span)
    }
  }

  /// Reports a broken connection to one side. The other process may be running, or may have ended
  /// long before.
  private func breakConnection() {
    let ids = present
    guard ids.count > 1 else { return }
    coverage.note(.brokenConnection)
    let from = draw(for: .brokenConnection) { $0.one(of: ids) }
    let to = draw(for: .brokenConnection) { $0.one(of: ids) }
    guard from != to, let process = replica(from).process else { return }
    say("the connection \(from) → \(to) breaks")
    queue.add(.lost(from, process: process.number, to), at: now)
  }

  private func routes(
    among ids: [ReplicaID], where isCut: (Int, Int) -> Bool
  ) -> Set<Route> {
    var routes: Set<Route> = []
    for from in ids.indices {
      for to in ids.indices where from != to && isCut(from, to) {
        routes.insert(Route(ids[from], ids[to]))
      }
    }
    return routes
  }

  // MARK: - Processes

  private func injectProcessFault(_ kind: FaultKind) throws(Violation) {
    switch kind {
    case .crashOfAll:
      coverage.note(kind)
      for replica in replicas where replica.process != nil { crashAndRestart(replica, kind) }
    case .crash:
      let leader = draw(for: kind) { $0.below(3) == 0 } ? self.leader : nil
      guard let victim = leader ?? anyLiving(kind) else { return }
      coverage.note(kind)
      crashAndRestart(victim, kind)
    case .pause:
      guard let victim = anyLiving(kind), let process = victim.process else { return }
      coverage.note(kind)
      let span = draw(for: kind) { $0.span(around: .seconds(2)) }
      say("member \(victim.id) pauses for \(span)")
      pause(process, of: victim.id, until: now + span)
    default:
      guard let victim = anyLiving(kind), let process = victim.process else { return }
      coverage.note(kind)
      let jump = draw(for: kind) { $0.number(in: -3_600_000...3_600_000) }
      victim.clock.wallOffset = .milliseconds(jump)
      let ticks = draw(for: kind) { $0.below(30) }
      say("member \(victim.id): the wall clock jumps, \(ticks) ticks at once")
      for _ in 0..<ticks where victim.process === process { try give(.tick, to: victim, process) }
    }
  }

  private func crashAndRestart(_ replica: SimulatedMember<Machine>, _ kind: FaultKind) {
    let survival = draw(for: kind) { $0.one(of: scenario.faults.survivals) }
    coverage.note(.tornWrite, times: survival == .prefix || survival == .sectors ? 1 : 0)
    crash(replica, survival)
    scheduleRestart(of: replica, within: .milliseconds(draw(for: kind) { $0.below(6_000) } + 1))
  }

  // MARK: - Disks

  private func injectDiskFault(_ kind: FaultKind) {
    // Data that cannot be read counts as lost, if only for now.
    let victim = kind == .readError ? bearableVictim(of: kind) : anyLiving(kind)
    guard let victim else { return }
    if kind == .readError { budget.damage(victim.id) }
    coverage.note(kind)
    say("member \(victim.id): \(kind.rawValue)")
    let disk = victim.disk
    let heaviness = draw(for: kind) { $0.below(3) }
    switch kind {
    case .slowSync: disk.speed.slowness = [10, 100, 1_000][heaviness]
    case .failedSync: disk.faults.sync = [.percent(1), .percent(10), .percent(50)][heaviness]
    case .failedWrite: disk.faults.write = [.percent(1), .percent(10), .percent(50)][heaviness]
    case .readError: disk.faults.read = [.percent(1), .percent(5), .percent(20)][heaviness]
    default: disk.fill(leaving: [0, 700, 4_000][heaviness])
    }
    scheduleEnd(of: kind, victim.id, after: .seconds(3))
  }

  private func mendDisk(of replica: SimulatedMember<Machine>, _ kind: FaultKind) {
    switch kind {
    case .slowSync: replica.disk.speed.slowness = 1
    case .failedSync: replica.disk.faults.sync = .never
    case .failedWrite: replica.disk.faults.write = .never
    case .readError:
      replica.disk.faults.read = .never
      if let process = replica.process, process.node.recovery == nil { countAsIntact(replica) }
    case .fullDisk: replica.disk.capacity = nil
    default: break
    }
  }
}
