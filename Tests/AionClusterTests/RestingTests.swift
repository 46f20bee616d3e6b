import AionCluster
import Synchronization
import Testing

@Suite("The supervisor leaves time for heartbeats")
struct RestingTests {
  /// Its time passes only by work and by sleeping, which returns at once.
  private final class SkippingClock: Clock {
    typealias Duration = Swift.Duration

    let time = Mutex(ContinuousClock.now)
    let minimumResolution = Duration.zero
    var now: ContinuousClock.Instant { time.withLock { $0 } }

    func sleep(until deadline: ContinuousClock.Instant, tolerance: Duration?) async throws {
      time.withLock { $0 = deadline }
    }
  }

  @Test(
    "Long work is followed by as long a rest, up to a limit; short work by none",
    arguments: [(1, 0), (150, 150), (60_000, 500)])
  func rest(work: Int, rest: Int) async {
    let clock = SkippingClock()
    let start = clock.now
    await clock.rest(after: { clock.time.withLock { $0 += .milliseconds(work) } })
    #expect(clock.now - start == .milliseconds(work + rest))
  }
}
