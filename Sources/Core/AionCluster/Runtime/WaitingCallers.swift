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
  /// Only `answer` fills it; it is kept for its capacity.
  private var tasks: [(UnsafeContinuation<Waiter<Applied>.Answer, Never>, reply: Int)] = []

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
  /// Tasks are resumed last, when this thread has let go of their waiters. A task then frees its
  /// waiter itself, and its next write gets the same memory.
  ///
  /// - Returns: Whether all of them were tasks.
  @discardableResult
  package mutating func answer(_ replies: [Reply<Applied>]) -> Bool {
    for number in replies.indices {
      let place = Int(replies[number].id.rawValue - firstID.rawValue)
      guard let caller = callers[place].take() else { continue }
      answered += 1
      if let task = caller.takeTask() {
        tasks.append((task, number))
      } else {
        caller.resume(replies[number].outcome)
      }
    }
    for (task, number) in tasks { task.resume(returning: replies[number].outcome) }
    defer { if !tasks.isEmpty { tasks.removeAll(keepingCapacity: true) } }
    return tasks.count == replies.count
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
