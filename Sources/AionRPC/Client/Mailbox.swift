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
    var waiting: UnsafeContinuation<Letter, Never>?

    mutating func takeLetter() -> Letter? {
      if !items.isEmpty { return .item(items.removeFirst()) }
      return outcome.map { .outcome($0) }
    }
  }

  private let state = Mutex(State())

  /// The next item, or the outcome once there are no more. The outcome stays: it comes again.
  nonisolated(nonsending) func next() async -> Letter {
    await withUnsafeContinuation { continuation in
      let letter = state.withLock { state -> Letter? in
        if let letter = state.takeLetter() { return letter }
        state.waiting = continuation
        return nil
      }
      if let letter { continuation.resume(returning: letter) }
    }
  }

  /// The outcome of a request that has no items. If the task is cancelled, that is the outcome.
  nonisolated(nonsending) func outcome() async -> AnswerPayload.Outcome {
    await withTaskCancellationHandler {
      while true {
        if case .outcome(let outcome) = await next() { return outcome }
      }
    } onCancel: {
      put(.failure(.cancelled))
    }
  }

  func put(item: [UInt8]) {
    deliver { state in if state.outcome == nil { state.items.append(item) } }
  }

  /// The first outcome counts.
  func put(_ outcome: AnswerPayload.Outcome) {
    deliver { state in if state.outcome == nil { state.outcome = outcome } }
  }

  private func deliver(_ change: (inout State) -> Void) {
    let (waiting, letter) = state.withLock { state in
      change(&state)
      guard state.waiting != nil, let letter = state.takeLetter() else {
        return (nil as UnsafeContinuation<Letter, Never>?, nil as Letter?)
      }
      return (state.waiting.take(), letter)
    }
    if let waiting, let letter { waiting.resume(returning: letter) }
  }
}
