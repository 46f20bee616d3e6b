package import AionModel

/// An operation with its outcome.
package struct HistoryOperation: Hashable, Sendable {
  /// The outcome of the operation, as far as its client knows.
  package enum Outcome: Hashable, Sendable {
    /// Not known. An operation that is in flight at the end of the history counts as unknown, too.
    case unknown
    case answered(HistoryValue)
    /// The operation has had no effect.
    case failed
  }

  /// The client that sent the request.
  package internal(set) var client: HistoryClient
  /// The name of the operation, such as `read` or `write`.
  package internal(set) var operation: String
  /// The object of the operation.
  package internal(set) var key: HistoryKey
  /// The argument of the request; `nothing` if it has none.
  package internal(set) var argument: HistoryValue
  /// The answer, or why there is none.
  package internal(set) var outcome: Outcome
  /// The position of the invocation among the events of the history.
  package internal(set) var invoked: Int
  /// The position of the answer or of the failure; nil if the outcome is unknown.
  package internal(set) var returned: Int?
  /// The log index of the change or of the read, if the answer has it.
  package internal(set) var index: LogIndex?
  /// The identity of the request, which makes it take effect exactly once.
  package internal(set) var request: HistoryRequest?
  /// Whether it is a read of one member's own state, which may lag.
  package internal(set) var isLocal: Bool

  /// `write 5 → 12`
  package var description: String {
    let asked = argument == .nothing ? operation : "\(operation) \(argument)"
    switch outcome {
    case .unknown: return asked + " → ?"
    case .failed: return asked + " → failed"
    case .answered(.nothing): return asked
    case .answered(let answer): return "\(asked) → \(answer)"
    }
  }
}

extension HistoryOperation: CustomStringConvertible {}
