import AionModel

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

extension WallTime {
  /// Blocks the thread until the machine's clock has reached this time.
  ///
  /// - Parameter limit: Ends the wait if the clock is set back meanwhile.
  func waitUntilReached(atMost limit: Duration) {
    let end = ContinuousClock.now + limit
    while WallTime.now < self, ContinuousClock.now < end {
      var pause = timespec(tv_sec: 0, tv_nsec: 10_000_000)
      nanosleep(&pause, nil)
    }
  }
}
