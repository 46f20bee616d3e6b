package import AionModel

/// An answer whose index contradicts earlier answers.
package struct VersionViolation: Hashable, Sendable {
  /// The rule that is broken.
  package enum Rule: Hashable, Sendable {
    /// A read began after a higher index was known.
    case stale(known: LogIndex)
    /// A change has an index that was known before the change was requested.
    case changeInThePast(known: LogIndex)
    /// Two changes have the same index.
    case sharedIndex(with: HistoryClient, String)
    /// The client got a higher index before.
    case wentBack(from: LogIndex)
    /// Another read of the object at the same index had this answer.
    case twoAnswers(HistoryValue)
    /// The same request has another index.
    case doneTwice(HistoryRequest, at: LogIndex)
    /// An earlier request of the session has a higher index, or a later one has a lower index.
    case outOfSequence(HistoryRequest, after: LogIndex)
  }

  /// The answer that breaks the rule.
  package var event: HistoryEvent
  /// The log index in the answer.
  package var index: LogIndex
  /// The rule that is broken, with the earlier answer that contradicts this one.
  package var rule: Rule
}

extension VersionViolation: CustomStringConvertible {
  package var description: String {
    "client \(event.client), \(event.operation) of \(event.key) at index \(index): \(reason)"
  }

  private var reason: String {
    switch rule {
    case .stale(let known): "index \(known) was known when the read began"
    case .changeInThePast(let known): "index \(known) was known when the change was asked for"
    case .sharedIndex(let client, let operation):
      "\(operation) of client \(client) has the same index"
    case .wentBack(let own): "the client got index \(own) before"
    case .twoAnswers(let other): "another read at this index had the answer \(other)"
    case .doneTwice(let request, let other): "request \(request) was done at \(other) before"
    case .outOfSequence(let request, let other):
      "request \(request) is on the wrong side of index \(other)"
    }
  }
}

extension VersionOrder {
  /// The violations in the indexes of a complete run.
  package static func violations(in events: [HistoryEvent]) -> [VersionViolation] {
    var order = VersionOrder()
    return events.compactMap { order.record($0) }
  }
}
