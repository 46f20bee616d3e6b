import AionModel
import Synchronization

/// Sends the answers before the last one. The client gives credit for a number of items. Without
/// credit, or room in the connection's outbox, the service waits. So a slow client costs no memory.
package final class ItemStream: Sendable {
  private struct State {
    var credit: Int
    /// The sender, while it waits for credit.
    var waiting: CheckedContinuation<Bool, Never>?
    /// The sender, while it waits for room in the outbox.
    var sending: CheckedContinuation<Outbox.ItemOutcome, Never>?
    var isEnded = false
  }

  /// Covers what the request has made, until the outbox has it.
  let share: BudgetShare
  private let outbox: Outbox
  private let exchange: ExchangeID
  private let state: Mutex<State>

  init(outbox: Outbox, exchange: ExchangeID, credit: Int, for credential: String) {
    share = BudgetShare(for: credential)
    self.outbox = outbox
    self.exchange = exchange
    state = Mutex(State(credit: credit))
  }

  /// Sends one item, once there is credit and room for it. Called by one task at a time.
  ///
  /// - Returns: false when the client no longer waits for items, or the task is cancelled before
  ///   there is credit and room.
  package func send(_ payload: [UInt8]) async -> Bool {
    await withTaskCancellationHandler {
      await send(Frame(.item, exchange: exchange, payload: payload))
    } onCancel: {
      stopWaiting(isEnd: false)
    }
  }

  /// Waits until items of about this length may be made. Release the share once they are sent.
  func takeTurn(for bytes: Int) async throws(ClusterError) {
    guard bytes > MemoryBudget.smallLength else { return }
    // Credit comes first, so that a client which has paused holds nothing.
    let hasCredit = await withTaskCancellationHandler {
      await takeCredit()
    } onCancel: {
      stopWaiting(isEnd: false)
    }
    guard hasCredit else { throw .cancelled }
    add(credit: 1)
    try await share.take(bytes)
  }

  private func send(_ item: Frame) async -> Bool {
    if share.isHeld, state.withLock({ $0.credit == 0 }) {
      share.awaitClient { [outbox] in outbox.abort() }
    }
    guard await takeCredit() else { return false }
    while true {
      switch await offer(item) {
      case .taken:
        share.noteProgress()
        return true
      case .refused:
        add(credit: 1)
        return false
      case .mustWait: continue
      }
    }
  }

  /// - Returns: `mustWait` after the wait.
  private func offer(_ item: Frame) async -> Outbox.ItemOutcome {
    await withCheckedContinuation { continuation in
      let outcome = state.withLock { state -> Outbox.ItemOutcome in
        if state.isEnded { return .refused }
        let outcome = outbox.send(item: item) { self.wake() }
        guard outcome == .mustWait else { return outcome }
        if Task.isCancelled {
          outbox.stopWaiting(exchange)
          return .refused
        }
        state.sending = continuation
        return .mustWait
      }
      if outcome != .mustWait { continuation.resume(returning: outcome) }
    }
  }

  private func wake() { state.withLock { $0.sending.take() }?.resume(returning: .mustWait) }

  private func takeCredit() async -> Bool {
    await withCheckedContinuation { continuation in
      let answer = state.withLock { state -> Bool? in
        if state.isEnded { return false }
        guard state.credit > 0 else {
          if Task.isCancelled { return false }
          state.waiting = continuation
          return nil
        }
        state.credit -= 1
        return true
      }
      if let answer { continuation.resume(returning: answer) }
    }
  }

  func add(credit: Int) {
    let waiting = state.withLock { state -> CheckedContinuation<Bool, Never>? in
      // No client needs more at a time; a larger sum would only be a way to overflow it.
      state.credit = min(state.credit + max(0, credit), 1 << 20)
      guard state.credit > 0, let waiting = state.waiting.take() else { return nil }
      state.credit -= 1
      return waiting
    }
    waiting?.resume(returning: true)
  }

  func end() { stopWaiting(isEnd: true) }

  private func stopWaiting(isEnd: Bool) {
    let (waiting, sending) = state.withLock { state in
      if isEnd { state.isEnded = true }
      return (state.waiting.take(), state.sending.take())
    }
    waiting?.resume(returning: false)
    guard let sending else { return }
    outbox.stopWaiting(exchange)
    sending.resume(returning: .refused)
  }
}
