extension Clock<Duration> {
  /// Does the work, and then sleeps for as long as it took, so that other tasks get its locks.
  ///
  /// A `Mutex` is not fair. Without the sleep, a long review of many sealed shards would keep out
  /// the heartbeats that those shards wait for.
  package func rest(after work: () -> Void) async {
    let time = measure(work)
    guard time >= .milliseconds(10) else { return await Task.yield() }
    // The process may have been paused meanwhile.
    try? await sleep(for: min(time, .milliseconds(500)))
  }
}
