import AionModel
import Synchronization

/// The timeouts of a client's attempts. Writes have their own, because only they wait for syncs.
final class AttemptTimeouts: Sendable {
  /// By default 16 s, which is enough for three syncs of 5 s.
  private static let longestStretch = 8

  private let usual: Duration
  private let timeouts: Mutex<(reads: AdaptiveTimeout, writes: AdaptiveTimeout)>
  /// While it is false, a request needs neither the lock nor the clock.
  private let isStretched = Atomic(false)

  init(_ usual: Duration) {
    self.usual = usual
    let timeout = AdaptiveTimeout(usual...max(usual, usual * Self.longestStretch))
    timeouts = Mutex((timeout, timeout))
  }

  func current(isWrite: Bool) -> Duration {
    guard isStretched.load(ordering: .relaxed) else { return usual }
    return timeouts.withLock { isWrite ? $0.writes.current : $0.reads.current }
  }

  func noteTimeout(after time: Duration, isWrite: Bool) {
    change(isWrite: isWrite) { $0.noteTimeout(after: time) }
  }

  func noteAnswer(after time: @autoclosure () -> Duration, isWrite: Bool) {
    guard isStretched.load(ordering: .relaxed) else { return }
    change(isWrite: isWrite) { $0.noteAnswer(after: time()) }
  }

  private func change(isWrite: Bool, _ body: (inout AdaptiveTimeout) -> Void) {
    timeouts.withLock {
      if isWrite { body(&$0.writes) } else { body(&$0.reads) }
      isStretched.store($0.reads.isStretched || $0.writes.isStretched, ordering: .relaxed)
    }
  }
}
