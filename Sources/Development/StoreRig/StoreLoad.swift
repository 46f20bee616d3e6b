import StoreEngine
package import StoreService
package import Synchronization

/// Clients that read and add all the time, and check every answer.
package final class StoreLoad: Sendable {
  package struct Tally {
    var history = CounterHistory()
    package var problems: [String] = []
    package var failed = 0
    /// Why the newest of the failed requests had no answer.
    var lastError = ""
    /// The longest request since `takeLongest`.
    var longest = Duration.zero
  }

  let keys = (1...64).map { "row \($0)" }
  package let tally = Mutex(Tally())

  package init() {}

  package func takeLongest() -> Duration { tally.withLock { exchange(&$0.longest, with: .zero) } }

  /// - Returns: Whether there was an answer.
  @discardableResult
  package func ask(_ key: String, isWrite: Bool, by client: StoreClient) async -> Bool {
    let (ticket, start) = (
      tally.withLock { $0.history.begin(key, isWrite: isWrite) }, ContinuousClock.now
    )
    var reply: String?
    do { reply = try await client.perform(isWrite ? .add(key, 1) : .get(key)) ?? "0" } catch {
      tally.withLock { $0.lastError = "\(error)" }
    }
    return tally.withLock { tally in
      tally.longest = max(tally.longest, .now - start)
      if reply == nil, !Task.isCancelled { tally.failed += 1 }
      if let problem = tally.history.end(ticket, with: reply.map(RowReply.value) ?? .unknown) {
        tally.problems.append(problem)
      }
      return reply != nil
    }
  }
}
