import AionModel
import NIOCore
import Synchronization

/// The requests of a client's connection that wait for their outcomes, with their deadlines.
///
/// This is the client's conversation. It does not hold the `ClientConnection`, because a client
/// without references closes its connection.
final class OpenRequests: Sendable {
  private struct State {
    var mailboxes: [ExchangeID: (mailbox: Mailbox, deadline: NIODeadline)] = [:]
    var timer = DeadlineTimer()
    var last: ExchangeID = 0
    var end: ConnectionEnd?
  }

  private let loop: any EventLoop
  private let state = Mutex(State())

  init(on loop: any EventLoop) { self.loop = loop }

  /// Whether the connection has not ended.
  var isOpen: Bool { state.withLock { if case .none = $0.end { true } else { false } } }

  /// Names a new request. Once the connection has ended, the request is not kept.
  func begin(_ mailbox: Mailbox, until deadline: NIODeadline) -> ExchangeID {
    state.withLock { state in
      state.last.rawValue += 1
      guard case .none = state.end else { return state.last }
      state.mailboxes[state.last] = (mailbox, deadline)
      watch(deadline, &state)
      return state.last
    }
  }

  /// Ignores further answers to a request.
  ///
  /// - Returns: Why the connection has ended; nil when it has not.
  func abandon(_ exchange: ExchangeID) -> ConnectionEnd? {
    state.withLock { state in
      state.mailboxes[exchange] = nil
      return state.end
    }
  }

  private func watch(_ deadline: NIODeadline, _ state: inout State) {
    // The closure would cost an allocation for every request.
    if state.timer.covers(deadline) { return }
    state.timer.cover(deadline, on: loop) { self.endOverdue() }
  }

  private func endOverdue() {
    let now = NIODeadline.now()
    let overdue = state.withLock { state in
      state.timer.fired()
      let overdue = state.mailboxes.values.filter { $0.deadline <= now }
      let next = state.mailboxes.values.lazy.map(\.deadline).filter { $0 > now }.min()
      if let next { watch(next, &state) }
      return overdue
    }
    for (mailbox, _) in overdue { mailbox.put(.failure(.timedOut)) }
  }
}

// MARK: - Receiving

extension OpenRequests: Conversation {
  func began(on connection: Connection) {}

  func received(_ frame: Frame, on connection: Connection) throws(FrameFault) {
    switch frame.kind {
    case .item: state.withLock { $0.mailboxes[frame.exchange]?.mailbox }?.put(item: frame.payload)
    case .response: try answered(with: frame)
    default: throw .unexpected(frame.kind)
    }
  }

  /// Hands an answer to its caller, and forgets the request.
  private func answered(with frame: Frame) throws(FrameFault) {
    let asked = state.withLock { $0.mailboxes.removeValue(forKey: frame.exchange) }
    // An answer without a waiting caller is ignored.
    guard let mailbox = asked?.mailbox else { return }
    do throws(FrameFault) { mailbox.put(try AnswerPayload.outcome(in: frame)) } catch {
      mailbox.put(.failure(.disconnected(.fault(error))))
      throw error
    }
  }

  func ended(_ end: ConnectionEnd) {
    let waiting = state.withLock { state in
      state.end = end
      state.timer.cancel()
      defer { state.mailboxes = [:] }
      return state.mailboxes.values.map(\.mailbox)
    }
    for mailbox in waiting { mailbox.put(.failure(.disconnected(end))) }
  }
}
