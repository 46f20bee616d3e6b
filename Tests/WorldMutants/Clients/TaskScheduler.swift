import AionModel

/// Runs all tasks of one `ClientWorld` on the calling thread, in an order that the seed decides.
///
/// The client's code is asynchronous: it starts tasks, sleeps and reads a clock. In this module's
/// copy all of that leads here (see `Task`, and the top of `Mutants.txt`). Time stands still while
/// any task can run, and then jumps to the next alarm. So a hold with a TTL of 2 s is lost in
/// microseconds, and the same seed loses it at the same step.
// Only the thread that calls `run` uses it.
final class TaskScheduler: TaskExecutor, @unchecked Sendable {
  /// Wakes one task, at most once.
  // Only the scheduler's thread uses it.
  final class Alarm: @unchecked Sendable {
    fileprivate var sleeper: UnsafeContinuation<Void, Never>?

    func ring() { sleeper.take()?.resume() }
  }

  private struct Timer: Comparable {
    let time: Duration
    let number: Int
    let alarm: Alarm

    static func == (left: Timer, right: Timer) -> Bool { left.number == right.number }

    static func < (left: Timer, right: Timer) -> Bool {
      (left.time, left.number) < (right.time, right.number)
    }
  }

  /// Nil in the other worlds, which are synchronous.
  @TaskLocal static var current: TaskScheduler?

  private static let origin = ContinuousClock.now
  /// Far above the steps of any sound run, so that a bug which loops does not hang the test.
  private static let mostSteps = 1_000_000

  var random: SplitMix64
  /// The time since the run began.
  private(set) var now = Duration.zero
  private(set) var steps = 0
  private var ready: [UnownedJob] = []
  private var timers = MinimumHeap<Timer>()
  private var timersSet = 0
  private var globals: [ObjectIdentifier: AnyObject] = [:]

  init(seed: UInt64) { random = SplitMix64(seed: seed) }

  func enqueue(_ job: consuming ExecutorJob) { ready.append(UnownedJob(job)) }

  /// Runs `main` and all tasks that it starts, until none of them can go on.
  func run(_ main: @escaping @Sendable () async -> Void) {
    Self.$current.withValue(self) { _ = Task { await main() } }
    while steps < Self.mostSteps {
      steps += 1
      if !ready.isEmpty {
        let job = ready.remove(at: random.below(ready.count))
        job.runSynchronously(on: asUnownedTaskExecutor())
      } else if let timer = timers.removeFirst() {
        if timer.alarm.sleeper != nil { now = max(now, timer.time) }
        timer.alarm.ring()
      } else {
        return
      }
    }
  }

  /// Returns after that time, when the alarm is rung, or when the task is cancelled.
  func pause(for time: Duration, orUntil alarm: Alarm = Alarm()) async {
    await withTaskCancellationHandler {
      await withUnsafeContinuation { (sleeper: UnsafeContinuation<Void, Never>) in
        guard !Task.isCancelled else { return sleeper.resume() }
        alarm.sleeper = sleeper
        timersSet += 1
        timers.insert(Timer(time: now + time, number: timersSet, alarm: alarm))
      }
    } onCancel: {
      alarm.ring()
    }
  }
}

// MARK: - Drawing

extension TaskScheduler {
  func happens(percent: Int) -> Bool { random.happens(.percent(percent)) }
  func number(in range: ClosedRange<Int>) -> Int { random.number(in: range) }
  func time(milliseconds range: ClosedRange<Int>) -> Duration { .milliseconds(number(in: range)) }

  func one<Element>(of elements: [Element]) -> Element { random.one(of: elements) }

  func pause(milliseconds range: ClosedRange<Int>) async {
    await pause(for: time(milliseconds: range))
  }
}

// MARK: - What the copies call in place of the system

extension TaskScheduler {
  /// Stands for a global `Mutex`. Each world has its own for each type of value.
  final class Global<Value> {
    private var value: Value

    private init(_ value: Value) { self.value = value }

    static func of(_ first: Value) -> Global {
      guard let current else { preconditionFailure("\(Value.self) is used outside a world") }
      if let known = current.globals[ObjectIdentifier(Value.self)] as? Global { return known }
      let new = Global(first)
      current.globals[ObjectIdentifier(Value.self)] = new
      return new
    }

    func withLock<Answer>(_ body: (inout Value) -> Answer) -> Answer { body(&value) }
  }

  static var instant: ContinuousClock.Instant { origin + (current?.now ?? .zero) }

  static func wait(for time: Duration) async throws {
    await current?.pause(for: time)
    if Task.isCancelled { throw CancellationError() }
  }

  static func wait(until end: ContinuousClock.Instant) async throws {
    try await wait(for: end - instant)
  }

  static func fraction(in range: ClosedRange<Double>) -> Double {
    guard let current else { return range.lowerBound }
    return Double.random(in: range, using: &current.random)
  }
}
