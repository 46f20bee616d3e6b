package import AionCatalog
import AionModel
import Synchronization

/// Deletes the keys that `ExpirySchedule` finds due. Each control plane with a log has one.
///
/// A timer sweeps all keys ten times a second. That alone would show a key after its deadline, as
/// when the process was frozen, or thousands of keys are due at once. So each call first compares
/// the deadlines of its own keys with the *horizon*, which takes no turn and no write. Only if one
/// has passed does it sweep those keys itself, or have the leader do so. For example, a `get` of an
/// expired login waits for one log entry, and a `get` of any other key waits for nothing.
package final class Expirer: Sendable {
  private struct Term {
    var schedule: ExpirySchedule
    /// By `KeyClock.elapsed`, and by its monotonic time.
    var lastLook: (elapsed: Duration, time: Duration)
    var isSwept = false
  }

  private struct Tasks {
    var timer: Task<Void, Never>?
    var sweep: Task<Void, Never>?
    var isStopped = false
  }

  /// Tasks wait here for the lock of the schedule. A look at a million new keys takes a second, and
  /// must not block all threads meanwhile.
  private actor Turns {
    func take<Answer: Sendable>(_ body: @Sendable () -> Answer) -> Answer { body() }
  }

  typealias Step = (sweep: ExpirySchedule.Sweep, deletions: [Command])

  private static let interval = Duration.milliseconds(100)
  /// After so long without a look the process was frozen, and could take no renewals either.
  private static let longestGap = Duration.seconds(1)
  /// Few enough that the writes behind them wait for milliseconds.
  private static let keysPerEntry = 2_000

  package let clock: KeyClock
  let log: any ExpiringLog
  /// Nil while the member does not lead.
  private let term = Mutex<Term?>(nil)
  private let turns = Turns()
  private let tasks = Mutex(Tasks())
  private let hasStarted = Atomic(false)
  /// Whether a call is deleting many keys.
  let isLongSweepUnderWay = Atomic(false)

  package init(of log: some ExpiringLog, by clock: KeyClock = KeyClock()) {
    self.log = log
    self.clock = clock
    clock.forgetLog()
  }

  deinit { stop() }

  /// False as long as the store has had no key that expires.
  @inline(__always)
  package var isStarted: Bool { hasStarted.load(ordering: .acquiring) }

  package var ifStarted: Expirer? { isStarted ? self : nil }

  /// Sweeps again and again from now on. A store that has no expiring key need not call it.
  package func start() {
    guard !isStarted else { return }
    clock.beginNotingApplied()
    tasks.withLock { tasks in
      guard tasks.timer == nil, !tasks.isStopped, !clock.standsStill else { return }
      tasks.timer = Task.detached { [weak self] in
        repeat { await self?.sweep() } while (try? await Task.sleep(for: Self.interval)) != nil
      }
    }
    hasStarted.store(true, ordering: .releasing)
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
    let clocks = log.clocks(by: clock)
    let now = clock.monotonic
    guard let time = clocks.latest(of: log.voters, at: now) else { return batch }
    clock.noteReading(time, at: now)
    return batch.timed(at: time, level: log.allowedLevel)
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
    guard let start = log.termStart else { return await turns.take { self.endTerm() } }
    // A new leader may not have applied the last entries of the former one yet.
    let isComplete = log.read { $0.applied } >= start.previous
    var deleted = 0
    var step = await nextStep(after: nil, of: nil, in: start)
    while let (sweep, deletions) = step, let applied = try? await propose(deletions, in: start) {
      deleted += applied.outcomes.count { $0 != .skipped }
      step = await nextStep(after: sweep, of: nil, in: start)
    }
    let isFirst = await turns.take { isComplete && self.markSwept(start) }
    if isFirst { log.noteFirstSweep(of: start, deleted: deleted) }
  }

  private func markSwept(_ start: LogIndex) -> Bool {
    term.withLock { term in
      guard term?.schedule.termStart == start, term?.isSwept == false else { return false }
      term?.isSwept = true
      return true
    }
  }

  private func endTerm() {
    _ = clock.takeApplied(through: log.read { $0.applied })
    guard let ended = term.withLock({ $0.take() }) else { return }
    clock.forgetReadings()
    releaseElsewhere(ended)
  }

  func propose(
    _ deletions: [Command], in start: LogIndex
  ) async throws(ClusterError) -> Applied {
    do { return try await log.expire(CommandBatch(deletions), in: start) } catch {
      if error != .cancelled {
        await turns.take {
          self.term.withLock { $0?.schedule.noteOutage(at: self.clock.monotonic) }
        }
      }
      throw error
    }
  }

  func nextStep(
    after sweep: ExpirySchedule.Sweep?, of ranges: [MetadataRange]?, in start: LogIndex
  ) async -> Step? {
    await turns.take { self.takeStep(after: sweep, of: ranges, in: start) }
  }

  /// The next deletions of a sweep; nil at its end.
  ///
  /// - Parameter sweep: Nil begins one over `ranges`.
  // Never inlined: while the state is held, each deletion would copy the nodes on its path.
  @inline(never)
  func takeStep(
    after sweep: ExpirySchedule.Sweep?, of ranges: [MetadataRange]?, in start: LogIndex
  ) -> Step? {
    term.withLock { stored in
      guard log.termStart == start else { return nil }
      var term =
        stored.take().flatMap { $0.schedule.termStart == start ? $0 : nil }
        ?? Term(
          schedule: ExpirySchedule(termStart: start), lastLook: (clock.elapsed, clock.monotonic))
      let state = log.state
      let now = look(at: state, in: &term)
      var sweep = sweep ?? term.schedule.beginSweep(of: ranges, at: now)
      let deletions = term.schedule.deletions(of: &sweep, in: state, limit: Self.keysPerEntry)
      stored = consume term
      return deletions.isEmpty ? nil : (sweep, deletions)
    }
  }

  /// - Returns: The monotonic time of the look.
  private func look(at state: ClusterSnapshot, in term: inout Term) -> Duration {
    let (clocks, voters) = (log.clocks(by: clock), log.voters)
    let now = clock.monotonic
    let last = exchange(&term.lastLook, with: (clock.elapsed, now))
    // The time that a test has skipped is no part of the gap.
    let gap = term.lastLook.elapsed - last.elapsed
    if gap > Self.longestGap { term.schedule.noteOutage(at: last.time + gap) }
    if !log.takesWrites { term.schedule.noteOutage(at: now) }
    clock.noteReading(clocks.earliest(of: voters, at: now), at: now, in: term.schedule.termStart)
    term.schedule.follow(
      state, at: now, applied: clock.takeApplied(through: state.applied), clocks: clocks, of: voters
    )
    return now
  }
}
