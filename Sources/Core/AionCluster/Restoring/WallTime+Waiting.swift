import AionModel

extension WallTime {
  /// Blocks the thread until the machine's clock has reached this time.
  ///
  /// - Parameter limit: Ends the wait if the clock is set back meanwhile.
  func waitUntilReached(atMost limit: Duration) {
    let end = ContinuousClock.now + limit
    while WallTime.now < self, ContinuousClock.now < end {
      DedicatedThread.pause(milliseconds: 10)
    }
  }
}
