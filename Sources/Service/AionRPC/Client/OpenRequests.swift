import AionModel
import NIOCore
import Synchronization

/// The requests of a client's connection that wait for their outcomes, with their deadlines.
///
/// This is the client's conversation. It does not hold the `ClientConnection`, because a client
/// without references closes its connection.
final class OpenRequests: Sendable {
  private struct Waiting {
    var mailbox: Mailbox
    var deadline: NIODeadline
    /// The time from each sign of progress to the deadline; nil if the deadline is fixed.
    var silenceLimit: TimeAmount?
    var isMovable: Bool
    /// Whether the caller had items left to take at the last look. The server may wait for credit.
    var hadBacklog = false

    mutating func renew(at now: NIODeadline, lastPart: NIODeadline) {
      guard let silenceLimit, deadline <= now else { return }
      let hasBacklog = mailbox.hasItems
      deadline = max(deadline, (hasBacklog || hadBacklog ? now : lastPart) + silenceLimit)
      hadBacklog = hasBacklog
    }
  }

  private struct State {
    var mailboxes: [ExchangeID: Waiting] = [:]
    /// When a part of a frame last arrived. It may be one of any request.
    var lastPart = NIODeadline.distantPast
    var timer = DeadlineTimer()
    var last: ExchangeID = 0
    var end: ConnectionEnd?
    var awaitsPong = false
  }

  private let loop: any EventLoop
  private let state = Mutex(State())

  init(on loop: any EventLoop) { self.loop = loop }

  /// Whether the connection has not ended.
  var isOpen: Bool { state.withLock { if case .none = $0.end { true } else { false } } }

  /// Whether the connection is open, and the server has yet to answer a ping.
  var awaitsPong: Bool { isOpen && state.withLock { $0.awaitsPong } }

  /// - Returns: Whether a ping is to be sent, because none is on its way.
  func expectPong() -> Bool { state.withLock { !exchange(&$0.awaitsPong, with: true) } }

  func receivedPong() { state.withLock { $0.awaitsPong = false } }

  /// Names a new request. Once the connection has ended, the request is not kept.
  ///
  /// - Parameters:
  ///   - isRenewed: Whether the timeout begins anew whenever bytes of items arrive.
  ///   - isMovable: Whether `endMovable` ends it.
  func begin(
    _ mailbox: Mailbox, timeout: TimeAmount, isRenewed: Bool, isMovable: Bool
  ) -> ExchangeID {
    let deadline = NIODeadline.now() + timeout
    return state.withLock { state in
      state.last.rawValue += 1
      guard case .none = state.end else { return state.last }
      state.mailboxes[state.last] = Waiting(
        mailbox: mailbox, deadline: deadline, silenceLimit: isRenewed ? timeout : nil,
        isMovable: isMovable)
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

  func endMovable() {
    for waiting in state.withLock({ $0.mailboxes.values.filter(\.isMovable) }) {
      waiting.mailbox.put(.failure(.disconnected(.network("another member leads now"))))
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
      let lastPart = state.lastPart
      for exchange in state.mailboxes.filter({ $0.value.silenceLimit != nil }).keys {
        state.mailboxes[exchange]?.renew(at: now, lastPart: lastPart)
      }
      let overdue = state.mailboxes.values.filter { $0.deadline <= now }
      let next = state.mailboxes.values.lazy.map(\.deadline).filter { $0 > now }.min()
      if let next { watch(next, &state) }
      return overdue
    }
    for waiting in overdue { waiting.mailbox.put(.failure(.timedOut)) }
  }
}

// MARK: - Receiving

extension OpenRequests: Conversation {
  func began(on connection: Connection) {}

  func received(_ frame: Frame, on connection: Connection) throws(FrameFault) {
    switch frame.kind {
    case .item: renew(frame.exchange)?.put(item: frame.payload)
    case .response: try answered(with: frame)
    default: throw .unexpected(frame.kind)
    }
  }

  /// A part of a frame has arrived.
  func receivedPart() { state.withLock { $0.lastPart = .now() } }

  private func renew(_ exchange: ExchangeID) -> Mailbox? {
    state.withLock { state in
      guard let waiting = state.mailboxes[exchange] else { return nil }
      if let limit = waiting.silenceLimit { state.mailboxes[exchange]?.deadline = .now() + limit }
      return waiting.mailbox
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
