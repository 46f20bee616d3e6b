extension Clock<Duration> {
  /// Does the work, and then leaves its thread and its locks to others for as long as it took.
  ///
  /// A loop whose work outlasts its interval never waits, and a `Mutex` is not fair. Heartbeats
  /// would starve behind the review of many sealed shards, which cannot end without heartbeats.
  package func rest(after work: () -> Void) async {
    let time = measure(work)
    guard time >= .milliseconds(10) else { return await Task.yield() }
    // The process may have been paused meanwhile.
    try? await sleep(for: min(time, .milliseconds(500)))
  }
}
