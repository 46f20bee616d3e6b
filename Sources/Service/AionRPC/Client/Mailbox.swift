import Synchronization

/// The items and the outcome of one request, until the caller takes them.
///
/// The event loop fills it, and the task that sent the request empties it. It holds at most as many
/// items as the credit allows, and the outcome.
final class Mailbox: Sendable {
  enum Letter {
    case item([UInt8])
    case outcome(AnswerPayload.Outcome)
  }

  private struct State {
    var items: [[UInt8]] = []
    var outcome: AnswerPayload.Outcome?
    // Unsafe, because a checked continuation costs an allocation for every request. It is taken out
    // before it is resumed, so it is never resumed twice.
    var waiting: UnsafeContinuation<Void, Never>?
    /// Whether an item resumes the task that waits.
    var wantsItems = false
  }

  private let state = Mutex(State())

  /// The outcome, if it has come.
  var outcome: AnswerPayload.Outcome? { state.withLock { $0.outcome } }

  /// Whether items wait to be taken.
  var hasItems: Bool { state.withLock { !$0.items.isEmpty } }

  /// The next item, or the outcome once there are no more. The outcome stays: it comes again.
  nonisolated(nonsending) func next() async -> Letter {
    while true {
      let letter = state.withLock { state -> Letter? in
        state.items.isEmpty ? state.outcome.map(Letter.outcome) : .item(state.items.removeFirst())
      }
      if let letter { return letter }
      await withUnsafeContinuation { resume($0, afterItem: true) }
    }
  }

  /// Waits for the outcome of a request that has no items. If the task is cancelled, that is the
  /// outcome.
  @inline(__always)
  nonisolated(nonsending) func waitForOutcome() async {
    await withTaskCancellationHandler {
      await withUnsafeContinuation { resume($0, afterItem: false) }
    } onCancel: {
      put(.failure(.cancelled))
    }
  }

  /// Resumes the task once the outcome is there, or an item if it wants one.
  @inline(never)
  private func resume(_ task: UnsafeContinuation<Void, Never>, afterItem wantsItems: Bool) {
    let isThere = state.withLock { state in
      if state.outcome != nil || (wantsItems && !state.items.isEmpty) { return true }
      (state.waiting, state.wantsItems) = (task, wantsItems)
      return false
    }
    if isThere { task.resume() }
  }

  func put(item: [UInt8]) {
    let waiting = state.withLock { state -> UnsafeContinuation<Void, Never>? in
      guard state.outcome == nil else { return nil }
      state.items.append(item)
      return state.wantsItems ? state.waiting.take() : nil
    }
    waiting?.resume()
  }

  /// The first outcome counts.
  func put(_ outcome: AnswerPayload.Outcome) {
    let waiting = state.withLock { state in
      if state.outcome == nil { state.outcome = outcome }
      return state.waiting.take()
    }
    waiting?.resume()
  }
}
