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

  /// For fewer tasks than this, another task costs more than it saves.
  package static let many = 32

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

  /// Answers the callers that the replies are for, each once.
  ///
  /// Many tasks are resumed in one go, by another task, so that the member's thread can begin the
  /// next batch meanwhile.
  package mutating func answer(_ replies: [Reply<Applied>]) {
    guard replies.count >= Self.many else {
      for reply in replies { take(reply.id)?.resume(reply.outcome) }
      return
    }
    var tasks: [Waiter<Applied>.AnsweredTask] = []
    for reply in replies {
      guard let task = take(reply.id)?.answer(reply.outcome) else { continue }
      if tasks.isEmpty { tasks.reserveCapacity(replies.count) }
      tasks.append(task)
    }
    if !tasks.isEmpty { Task.detached { [tasks] in for task in tasks { task.resume() } } }
  }

  private mutating func take(_ id: SubmissionID) -> Waiter<Applied>? {
    guard let caller = callers[Int(id.rawValue - firstID.rawValue)].take() else { return nil }
    answered += 1
    return caller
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
