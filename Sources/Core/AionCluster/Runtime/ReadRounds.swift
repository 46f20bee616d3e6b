package import AionModel
package import AionNode
package import AionRaft

/// Callers that wait for a linearizable read. Those that arrive during a round share the next one.
///
/// A round costs a message to every member. The next round waits for the answer, but at most until
/// the next tick, because the answer may be lost.
package struct ReadRounds {
  private struct Round {
    var name: ReadID
    var waiters: [Waiter<LogIndex>]
  }

  private var waiting: [Waiter<LogIndex>] = []
  /// Rounds without an answer, oldest first.
  private var rounds: [Round] = []
  private var last: ReadID = 0
  /// Whether the newest round began in this tick and has no answer yet.
  private var isFresh = false

  package init() {}

  package mutating func add(_ waiter: Waiter<LogIndex>) { waiting.append(waiter) }

  package mutating func tick() { isFresh = false }

  /// Begins a round for the waiting callers, and returns its ID. Returns nil if no caller waits, or
  /// if the callers must wait for the current round.
  package mutating func begin() -> ReadID? {
    guard !waiting.isEmpty, !isFresh else { return nil }
    isFresh = true
    last.rawValue += 1
    rounds.append(Round(name: last, waiters: waiting))
    waiting = []
    return last
  }

  package mutating func answer(_ outcome: ReadOutcome) {
    switch outcome {
    case .ready(let name, let index): answer(name, .success(index))
    case .failed(let name, let error): answer(name, .failure(error))
    }
  }

  package mutating func failAll(_ error: ClusterError) {
    for waiter in waiting + rounds.flatMap(\.waiters) { waiter.resume(.failure(error)) }
    waiting = []
    rounds = []
  }

  private mutating func answer(_ name: ReadID, _ answer: Result<LogIndex, ClusterError>) {
    guard let place = rounds.firstIndex(where: { $0.name == name }) else { return }
    if name == last { isFresh = false }
    for waiter in rounds.remove(at: place).waiters { waiter.resume(answer) }
  }
}
