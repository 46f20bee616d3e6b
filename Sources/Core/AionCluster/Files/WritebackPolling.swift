/// Decides whether a thread polls while the disk writes, before it sleeps in a sync.
///
/// A sync waits twice: for the write, and for the flush of the disk's cache. A fast disk ends the
/// write in little more time than the thread needs to fall asleep and to wake again. On a slower
/// disk polling would only use the processor, so it becomes rare there
/// (Docs/Decisions/0003-one-thread-drains-and-answers.md).
package struct WritebackPolling: Sendable {
  /// The longest time that one sync polls.
  package static let limit = Duration.microseconds(50)
  /// The most syncs that go without polling, after it was in vain again and again.
  package static let longestPause = 1_023

  /// The syncs that go without polling after the next time that it is in vain.
  private var nextPause = 0
  private var pause = 0

  package init() {}

  /// Returns once the write has ended or `limit` has passed; during a pause at once.
  ///
  /// - Parameters:
  ///   - isWriting: Whether the disk still writes; nil if the system does not tell, which ends
  ///     all polling by this value.
  ///   - now: Reads a clock.
  package mutating func poll<Instant: InstantProtocol<Duration>>(
    while isWriting: () -> Bool?, now: () -> Instant
  ) {
    guard pause == 0 else { return pause -= 1 }
    let end = now().advanced(by: Self.limit)
    repeat {
      guard let isWriting = isWriting() else { return pause = .max }
      guard isWriting else { return nextPause /= 2 }
    } while now() < end
    pause = nextPause
    nextPause = min(2 * nextPause + 1, Self.longestPause)
  }
}
