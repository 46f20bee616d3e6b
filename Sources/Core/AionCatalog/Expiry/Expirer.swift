package import AionModel
import Synchronization

/// What an `Expirer` needs of the log in this process. It must not keep its control plane alive.
package protocol ExpiringLog: Sendable {
  var state: ClusterSnapshot { get }
  /// The index of the first entry of this member's term; nil unless it leads.
  var termStart: LogIndex? { get }
  /// False while renewals are refused, as on a full disk.
  var takesWrites: Bool { get }
  var voters: [ReplicaID] { get }

  /// The newest readings of the wall clocks, with this member's own.
  func clocks(by own: KeyClock) -> VoterClocks
  /// Proposes the batch, once a majority has confirmed that this member still leads that term. So a
  /// leader that is cut off logs no deletion that could be committed when the outage is over.
  func expire(_ batch: CommandBatch, in termStart: LogIndex) async throws(ClusterError) -> Applied
  /// The keys that were overdue when the term began are gone, or cannot be deleted now.
  func noteFirstSweep(of termStart: LogIndex, deleted count: Int)
}

/// Deletes the keys that `ExpirySchedule` finds due. Each control plane with a log has one.
package final class Expirer: Sendable {
  private struct Term {
    let start: LogIndex
    var schedule: ExpirySchedule
    var clocks = VoterClocks()
    /// By `KeyClock.elapsed`, and by its monotonic time.
    var lastLook: (elapsed: Duration, time: Duration)
    var isSwept = false
  }

  private struct Tasks {
    var timer: Task<Void, Never>?
    var sweep: Task<Void, Never>?
    var isStopped = false
  }

  private static let interval = Duration.milliseconds(100)
  /// After so long without a look the process was frozen, and could take no renewals either.
  private static let longestGap = Duration.seconds(1)
  /// Few enough that the writes behind them wait for milliseconds.
  private static let keysPerEntry = 2_000

  package let clock: KeyClock
  private let log: any ExpiringLog
  /// Nil while a sweep has it, and while the member does not lead.
  private let term = Mutex<Term?>(nil)
  private let tasks = Mutex(Tasks())

  package init(of log: some ExpiringLog, by clock: KeyClock = KeyClock()) {
    self.log = log
    self.clock = clock
  }

  deinit { stop() }

  /// Sweeps again and again from now on. A store that has no expiring key need not call it.
  package func start() {
    tasks.withLock { tasks in
      guard tasks.timer == nil, !tasks.isStopped, !clock.standsStill else { return }
      tasks.timer = Task.detached { [weak self] in
        repeat { await self?.sweep() } while (try? await Task.sleep(for: Self.interval)) != nil
      }
    }
  }

  package func stop() {
    tasks.withLock { tasks in
      tasks.isStopped = true
      tasks.timer?.cancel()
    }
  }

  /// The batch with its deadlines. It stays as it is on a member that has not heard a majority, and
  /// so does not lead. Every write must pass here, which also starts the sweeps.
  package func timed(_ batch: CommandBatch) -> CommandBatch {
    guard batch.concernsTime else { return batch }
    start()
    return log.clocks(by: clock).latest(of: log.voters, at: clock.monotonic).map(batch.timed)
      ?? batch
  }

  /// For tests: returns once the keys are gone that expire in this time.
  package func advanceTime(by time: Duration) async {
    await sweep()
    clock.advance(by: time)
    await sweep()
  }

  /// Returns once the keys that are due now are gone, or cannot be deleted.
  package func sweep() async {
    let sweep = tasks.withLock { tasks in
      let next = Task.detached { [earlier = tasks.sweep] in
        await earlier?.value
        await self.sweepAlone()
      }
      tasks.sweep = next
      return next
    }
    await sweep.value
  }

  private func sweepAlone() async {
    var former = term.withLock { $0.take() }
    guard let start = log.termStart else { return }
    if former?.start != start { former = nil }
    var own =
      former.take()
      ?? Term(
        start: start, schedule: ExpirySchedule(termStart: start),
        lastLook: (clock.elapsed, clock.monotonic))
    // A new leader may not have applied the last entries of the former one yet.
    let isComplete = log.state.applied >= start.previous
    var deleted = 0
    while log.termStart == start, let count = await deleteSome(in: &own) { deleted += count }
    if isComplete, !exchange(&own.isSwept, with: true) {
      log.noteFirstSweep(of: start, deleted: deleted)
    }
    term.withLock { [own] in $0 = own }
  }

  /// - Returns: The number of deleted keys; nil if none is due, or the log takes no write.
  private func deleteSome(in term: inout Term) async -> Int? {
    let due = takeDue(in: &term)
    guard !due.isEmpty else { return nil }
    guard let applied = try? await log.expire(CommandBatch(due), in: term.start) else {
      term.schedule.putBack(due)
      term.schedule.noteOutage(at: clock.monotonic)
      return nil
    }
    let skipped = zip(due, applied.outcomes).filter { $1 == .skipped }.map(\.0)
    term.schedule.putBack(skipped)
    return due.count - skipped.count
  }

  // Never inlined: while the state is held, each deletion would copy the nodes on its path.
  @inline(never)
  private func takeDue(in term: inout Term) -> [Command] {
    let state = log.state
    let now = clock.monotonic
    let last = exchange(&term.lastLook, with: (clock.elapsed, now))
    // The time that a test has skipped is no part of the gap.
    let gap = term.lastLook.elapsed - last.elapsed
    if gap > Self.longestGap { term.schedule.noteOutage(at: last.time + gap) }
    if !log.takesWrites { term.schedule.noteOutage(at: now) }
    term.clocks.addMissing(from: log.clocks(by: clock))
    let reached = term.clocks.earliest(of: log.voters, at: now)
    return term.schedule.takeDue(in: state, at: now, reached: reached, limit: Self.keysPerEntry)
  }
}

extension ExpiringLog {
  /// For a log that is its only voter.
  package func loneClocks(by own: KeyClock) -> VoterClocks {
    var clocks = VoterClocks()
    // In this order, the reading errs towards an earlier time.
    let time = own.wall
    for voter in voters { clocks.note(time, of: voter, at: own.monotonic) }
    return clocks
  }
}
