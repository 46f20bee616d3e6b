package import AionModel
import Synchronization

/// The two clocks by which a control plane expires keys. A test can move both ahead.
package final class KeyClock: Sendable {
  private let start = ContinuousClock.now
  private let wallClock: @Sendable () -> WallTime
  private let skipped = Mutex(Duration.zero)
  /// Whether only `advance` moves it, so that a crash test writes the same entries in every run.
  package let standsStill: Bool

  package init(wall: @escaping @Sendable () -> WallTime = { .now }) {
    wallClock = wall
    standsStill = false
  }

  package init(standingAt time: WallTime) {
    wallClock = { time }
    standsStill = true
  }

  /// The time that has really passed. It goes on while the machine is suspended.
  var elapsed: Duration { standsStill ? .zero : .now - start }

  package var monotonic: Duration { elapsed + skipped.withLock { $0 } }

  package var wall: WallTime {
    WallTime(sinceEpoch: wallClock().sinceEpoch + skipped.withLock { $0 })
  }

  package func advance(by time: Duration) { skipped.withLock { $0 += max(time, .zero) } }
}
