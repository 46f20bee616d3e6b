/// The result of an exploration.
package struct Report: Sendable {
  package var outcome = Outcome.exhausted
  /// Distinct states, symmetric ones counted once.
  package var states = 0
  package var transitions = 0
  /// Transitions that exceeded the limit on terms or on messages in flight, and were not followed.
  package var cut = 0
  /// Steps from the start to the farthest state.
  package var depth = 0
  /// Distinct states of single members.
  package var replicaStates = 0
  /// Distinct messages.
  package var messages = 0
  /// Distinct histories (`Ledger`).
  package var ledgers = 0
  /// States that were found and not explored yet.
  package var waiting = 0
  /// The largest size of the tables.
  package var bytes = 0

  package enum Outcome: Sendable {
    /// Every state within the bounds was visited.
    case exhausted
    case stopped(Stop)
    case violated(Counterexample)
  }

  package enum Stop: String, Sendable {
    case states
    case depth
    case memory
    case time
  }
}

/// The limits at which an exploration ends early.
package struct StopConditions: Sendable {
  package var states = Int(UInt32.max) - 1
  package var depth = Int.max
  /// The size of the explorer's tables.
  package var bytes = Int.max
  package init() {}
}
