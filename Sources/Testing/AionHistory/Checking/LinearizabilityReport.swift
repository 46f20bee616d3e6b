/// The result of checking every object of a history.
package struct LinearizabilityReport: Sendable {
  /// `linearizable` if there is an order for every object; `undecided` if a search reached a limit.
  package enum Verdict: String, Sendable { case linearizable, violated, undecided }

  /// An object for whose operations there is no order.
  package struct Violation: Sendable {
    package var key: HistoryKey
    /// The operations that cannot be ordered, whatever the order of those before them. The last one
    /// is the one that fits nowhere.
    package var window: [HistoryOperation]
    /// A text for people: the possible states before the window, and the window as a timeline.
    package var explanation: String
  }

  /// An object for which a search reached a limit.
  package struct Undecided: Hashable, Sendable {
    /// The limit that was reached.
    package enum Reason: Hashable, Sendable {
      /// The number of configurations.
      case configurations(Int)
      /// The number of operations in flight at the same time.
      case concurrency(Int)
    }

    package var key: HistoryKey
    /// The limit that the search reached.
    package var reason: Reason
  }

  /// The number of operations that were checked.
  package internal(set) var operations = 0
  /// The number of objects that were checked.
  package internal(set) var objects = 0
  /// The number of configurations that the searches visited.
  package internal(set) var configurations = 0
  /// At most one for each object, in the order of the objects' first operations.
  package internal(set) var violations: [Violation] = []
  /// The objects for which a search reached a limit.
  package internal(set) var undecided: [Undecided] = []

  /// The result for the whole history.
  package var verdict: Verdict {
    if !violations.isEmpty { return .violated }
    return undecided.isEmpty ? .linearizable : .undecided
  }
}

extension LinearizabilityReport.Undecided: CustomStringConvertible {
  package var description: String {
    switch reason {
    case .configurations(let limit): "\(key): undecided after \(limit) configurations"
    case .concurrency(let limit): "\(key): undecided, more than \(limit) operations in flight"
    }
  }
}
