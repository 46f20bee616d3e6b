package import AionCatalog
package import AionModel
package import AionNode

/// The callers whose writes are in flight, by the ids of the writes.
package struct WaitingCallers {
  /// A slot for each write, oldest first; nil once the write is answered. When more than half of
  /// the slots are nil, those at the front are removed.
  private var callers: [Waiter<Applied>?] = []
  private var firstID: SubmissionID = 0
  private var answered = 0

  package init() {}

  /// The number of slots, including answered ones.
  package var slotCount: Int { callers.count }

  /// Adds callers and returns the id of the first; the others get the ids that follow.
  package mutating func add(_ new: [Waiter<Applied>]) -> SubmissionID {
    if answered * 2 > callers.count { forgetOldest() }
    let first = SubmissionID(firstID.rawValue + UInt64(callers.count))
    for caller in new { callers.append(caller) }
    return first
  }

  /// Answers the caller that the reply is for, once.
  package mutating func answer(_ reply: Reply<Applied>) {
    let place = Int(reply.id.rawValue - firstID.rawValue)
    guard let caller = callers[place] else { return }
    callers[place] = nil
    answered += 1
    caller.resume(reply.outcome)
  }

  /// Callers that still wait.
  package var count: Int { callers.count - answered }

  /// Answers all callers that still wait.
  package mutating func answerAll(_ error: ClusterError) {
    for caller in callers { caller?.resume(.failure(error)) }
    firstID.rawValue += UInt64(callers.count)
    callers = []
    answered = 0
  }

  private mutating func forgetOldest() {
    let count = callers.firstIndex { $0 != nil } ?? callers.count
    callers.removeSubrange(..<count)
    firstID.rawValue += UInt64(count)
    answered -= count
  }
}
