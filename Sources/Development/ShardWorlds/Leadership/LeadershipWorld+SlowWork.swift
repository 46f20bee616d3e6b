import AionCatalog
import AionLeadership
import AionModel
import AionSimulation
import StoreEngine

// Engines that need longer than every time limit, and report their progress.
extension LeadershipWorld {
  private static let promotionTime = Span.seconds(12)
  private static let demotionTime = Span.seconds(7)
  /// Twice the `learner_timeout` of these runs.
  private static let copyTime = Span.seconds(60)

  /// Nil if the call is quick.
  func beginSlowWork(_ call: EngineCall, on process: StoreProcess) -> Span? {
    guard case .assign(let new) = call else { return nil }
    let old = process.assigned[new.shard]
    if scenario.ailments == [.longCopy], !ailing.isEmpty, old == nil {
      process.copyEnds[new.shard] = now + Self.copyTime
      reportProgress("copying", of: new.shard, on: process, for: Self.copyTime)
    }
    guard scenario.ailments == [.longHandOver], !ailing.isEmpty, new.duty != .follow,
      new.duty != old?.duty
    else { return nil }
    let time = new.duty == .lead ? Self.promotionTime : Self.demotionTime
    reportProgress("changing to \(new.duty)", of: new.shard, on: process, for: time)
    return time
  }

  /// Called once a second while a call hangs.
  func claimProgress(of key: ShardKey, on process: StoreProcess) {
    guard let ailment = ailing[process.node], [.stuckCounter, .endlessWork].contains(ailment),
      process.assigned[key]?.duty == .lead || ailment == .stuckCounter
    else { return }
    let done = ailment == .stuckCounter ? 1 : UInt64(now.microseconds)
    process.host.note(ShardActivity("compacting", done: done), of: key)
  }

  /// Among the random faults, some copies take a while to open, and any replica claims progress.
  func beginOpening(_ process: StoreProcess) {
    for key in process.opening.sorted() {
      let time = Span.milliseconds(random.below(3_000))
      note("opening copy", "\(key) on \(process.address), for \(time)")
      reportProgress("recovering", of: key, on: process, for: time * random.below(3))
      after(time) { [self] in act(process) { process.opening.remove(key) } }
    }
  }

  func slowCopies(on disk: StoreDisk) -> Set<ShardKey> {
    guard scenario.opensSlowly, phase == .faults, disk.inventory != nil, !disk.lacksStamps
    else { return [] }
    return Set((disk.store?.copies ?? []).map(\.shard).filter { _ in random.happens(.percent(50)) })
  }

  private func reportProgress(
    _ name: String, of key: ShardKey, on process: StoreProcess, for time: Span
  ) {
    let start = now
    every(.milliseconds(700)) { [self] in
      guard now - start < time else { return false }
      let activity = ShardActivity(name, done: UInt64((now - start).microseconds))
      act(process) { process.host.note(activity, of: key) }
      return process.isRunning
    }
  }
}
