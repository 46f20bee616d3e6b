import NIOCore

/// One timer for many deadlines, most of which are never reached. It is set for the earliest
/// deadline and not changed when that request ends early. When it fires, it is set for the earliest
/// remaining deadline.
struct DeadlineTimer {
  /// How much later than its deadline something may be ended.
  static let grain = TimeAmount.milliseconds(10)

  private var timer: Scheduled<Void>?
  private var due = NIODeadline.distantFuture

  /// Whether the timer fires at `deadline` or before.
  func covers(_ deadline: NIODeadline) -> Bool { due <= deadline }

  /// Schedules a call of `look` at `deadline`, or soon after it.
  mutating func cover(
    _ deadline: NIODeadline, on loop: any EventLoop, _ look: @escaping @Sendable () -> Void
  ) {
    if covers(deadline) { return }
    timer?.cancel()
    due = deadline
    timer = loop.scheduleTask(deadline: max(deadline, .now() + Self.grain), look)
  }

  /// Called by `look`: deadlines that have not passed need a new timer.
  mutating func fired() {
    timer = nil
    due = .distantFuture
  }

  mutating func cancel() {
    timer?.cancel()
    fired()
  }
}
