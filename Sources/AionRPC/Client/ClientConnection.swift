public import AionModel
import NIOCore
import NIOPosix
import Synchronization

/// A client's connection to one process, over which any number of tasks ask at a time.
///
/// It does not reconnect: once it has ended, every request fails with `disconnected`.
public final class ClientConnection: Sendable {
  /// The server's introduction, and this client's role.
  public let welcome: Welcome

  private struct State {
    var mailboxes: [ExchangeID: (mailbox: Mailbox, deadline: NIODeadline)] = [:]
    var timer = DeadlineTimer()
    var last: ExchangeID = 0
    var end: ConnectionEnd?
  }

  private let outbox: Outbox
  private let loop: any EventLoop
  private let state: Mutex<State>

  private init(_ welcome: Welcome, outbox: Outbox, loop: any EventLoop) {
    self.welcome = welcome
    self.outbox = outbox
    self.loop = loop
    state = Mutex(State())
  }

  deinit {
    state.withLock { $0.timer.cancel() }
    outbox.close()
  }

  /// Connects, and introduces itself.
  ///
  /// - Parameters:
  ///   - cluster: The cluster that the server must belong to; nil: any.
  ///   - addressee: The member or node that it must be; nil: any member.
  ///   - name: The client's name in the server's log.
  ///   - security: Its files are read anew for each connection, the revocation list included.
  /// - Throws: Why there is no connection: unreachable, refused, or another protocol; `tls` when a
  ///   file cannot be used, or the server's certificate is not trusted or was revoked.
  public static func open(
    to address: Address, cluster: ClusterID? = nil, addressee: Addressee? = nil, as name: String,
    token: String? = nil, security: TransportSecurity = .plaintext(),
    limits: ConnectionLimits = ConnectionLimits()
  ) async throws(ConnectionEnd) -> ClientConnection {
    let dialer: Dialer
    do throws(TLSFault) { dialer = try Dialer(limits: limits, security: security) } catch {
      throw .tls("\(error)")
    }
    let loop = nextLoop()
    let hello = Hello(
      cluster: cluster, addressee: addressee, caller: .client(name: name, token: token),
      frameLimit: limits.frame)
    let outcome = await withCheckedContinuation { continuation in
      let opening = Opening(continuation)
      dialer.dial(address, outbox: limits.clientOutbox, on: loop) { [revoked = dialer.revoked] in
        CallerConversation(hello, revoked: revoked) { outcome in opening.settle(outcome, on: loop) }
      }.whenFailure { opening.fail(ConnectionEnd($0)) }
    }
    return try outcome.get()
  }

  /// Clients use half of the shared event loops. Their callers need the other processors, and a
  /// loop with more connections is woken less often for each request.
  private static let loops: [any EventLoop] = {
    let all = Array(MultiThreadedEventLoopGroup.singleton.makeIterator())
    return Array(all.prefix(max(1, all.count / 2)))
  }()
  private static let opened = Atomic(0)

  private static func nextLoop() -> any EventLoop {
    loops[opened.add(1, ordering: .relaxed).oldValue % loops.count]
  }

  /// Sends nothing more; requests that wait fail.
  public func close() { outbox.close() }

  /// Whether requests can still be sent.
  public var isOpen: Bool { state.withLock { $0.end == nil } }
}

// MARK: - Asking

extension ClientConnection {
  /// Sends a request, and waits for the answer.
  ///
  /// - Parameter item: Called with each item before the answer, in order; at most `Request.credit`
  ///   items are in flight at a time. Returning false ends the request with `cancelled`.
  /// - Throws: Why there is no answer. The service's own refusals are answers.
  public func call(
    _ request: Request, eachItem item: ([UInt8]) async -> Bool = { _ in true }
  ) async throws(RequestFailure) -> [UInt8] {
    try await call(
      encoded: request.encoded(), timeout: request.timeout, credit: request.credit, eachItem: item
    ).bytes
  }

  /// The same with a request that is encoded already, and an answer that is not decoded yet.
  nonisolated(nonsending) func call(
    encoded request: [UInt8], timeout: Duration, credit: Int,
    eachItem item: ([UInt8]) async -> Bool
  ) async throws(RequestFailure) -> AnswerPayload {
    let sent = try send(encoded: request, timeout: timeout)
    let outcome = await withTaskCancellationHandler {
      await self.outcome(from: sent.mailbox, sent.exchange, credit, item)
    } onCancel: {
      sent.mailbox.put(.failure(.cancelled))
    }
    if case .failure(let failure) = outcome { giveUp(sent, after: failure) }
    return try outcome.get()
  }

  /// A request that waits for its outcome.
  struct SentRequest: Sendable {
    fileprivate let exchange: ExchangeID
    let mailbox: Mailbox
  }

  /// Sends a request. If its outcome is a failure, the caller must call `giveUp`.
  func send(encoded request: [UInt8], timeout: Duration) throws(RequestFailure) -> SentRequest {
    let mailbox = Mailbox()
    let exchange = try begin(mailbox, until: .now() + TimeAmount(timeout))
    guard outbox.send(Frame(.request, exchange: exchange, payload: request)) else {
      throw .disconnected(abandon(exchange) ?? .network("too much waits to be sent"))
    }
    return SentRequest(exchange: exchange, mailbox: mailbox)
  }

  /// Forgets a request that has failed, and cancels it if the server may still work on it.
  func giveUp(_ request: SentRequest, after failure: RequestFailure) {
    _ = abandon(request.exchange)
    if failure == .timedOut || failure == .cancelled {
      _ = outbox.send(Frame(.cancel, exchange: request.exchange))
    }
  }

  private func begin(
    _ mailbox: Mailbox, until deadline: NIODeadline
  ) throws(RequestFailure) -> ExchangeID {
    try state.withLock { state throws(RequestFailure) in
      if let end = state.end { throw .disconnected(end) }
      state.last.rawValue += 1
      state.mailboxes[state.last] = (mailbox, deadline)
      watch(deadline, &state)
      return state.last
    }
  }

  /// Ignores further answers to a request.
  ///
  /// - Returns: Why the connection has ended; nil when it has not.
  private func abandon(_ exchange: ExchangeID) -> ConnectionEnd? {
    state.withLock { state in
      state.mailboxes[exchange] = nil
      return state.end
    }
  }

  private func watch(_ deadline: NIODeadline, _ state: inout State) {
    // The closure would cost an allocation for every request.
    if state.timer.covers(deadline) { return }
    state.timer.cover(deadline, on: loop) { [weak self] in self?.endOverdue() }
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

  private nonisolated(nonsending) func outcome(
    from mailbox: Mailbox, _ exchange: ExchangeID, _ credit: Int, _ item: ([UInt8]) async -> Bool
  ) async -> AnswerPayload.Outcome {
    // Credit is given back in halves, so that neither side waits for single frames.
    let portion = max(1, credit / 2)
    var taken = 0
    while true {
      switch await mailbox.next() {
      case .outcome(let outcome): return outcome
      case .item(let payload):
        guard await item(payload) else { return .failure(.cancelled) }
        taken += 1
        if taken == portion {
          taken = 0
          let credit = Credit(items: portion).encoded()
          _ = outbox.send(Frame(.credit, exchange: exchange, payload: credit))
        }
      }
    }
  }
}

// MARK: - Receiving

extension ClientConnection {
  fileprivate func mailbox(of exchange: ExchangeID) -> Mailbox? {
    state.withLock { $0.mailboxes[exchange]?.mailbox }
  }

  /// Hands an answer to its caller, and forgets the request.
  fileprivate func answered(with frame: Frame) throws(FrameFault) {
    let asked = state.withLock { $0.mailboxes.removeValue(forKey: frame.exchange) }
    // An answer without a waiting caller is ignored.
    guard let mailbox = asked?.mailbox else { return }
    do throws(FrameFault) { mailbox.put(try AnswerPayload.outcome(in: frame)) } catch {
      mailbox.put(.failure(.disconnected(.fault(error))))
      throw error
    }
  }

  fileprivate func ended(_ end: ConnectionEnd) {
    let waiting = state.withLock { state in
      state.end = end
      state.timer.cancel()
      defer { state.mailboxes = [:] }
      return state.mailboxes.values.map(\.mailbox)
    }
    for mailbox in waiting { mailbox.put(.failure(.disconnected(end))) }
  }

  /// Waits for the outcome of an attempt to connect.
  private final class Opening: Sendable {
    typealias Outcome = Result<ClientConnection, ConnectionEnd>

    private let continuation: Mutex<CheckedContinuation<Outcome, Never>?>

    init(_ continuation: CheckedContinuation<Outcome, Never>) {
      self.continuation = Mutex(continuation)
    }

    func settle(
      _ outcome: CallerConversation.Outcome, on loop: any EventLoop
    ) -> (any Conversation)? {
      switch outcome {
      case .ended(let end):
        fail(end)
        return nil
      case .admitted(let welcome, let connection):
        let client = ClientConnection(welcome, outbox: connection.outbox, loop: loop)
        resume(.success(client))
        return AnswerConversation(client)
      }
    }

    func fail(_ end: ConnectionEnd) { resume(.failure(end)) }

    private func resume(_ outcome: Outcome) {
      continuation.withLock { $0.take() }?.resume(returning: outcome)
    }
  }
}

/// The client's side of an open connection: passes answers to the waiting callers.
private final class AnswerConversation: Conversation {
  /// Weak, because a client without references closes its connection.
  private weak var client: ClientConnection?

  init(_ client: ClientConnection) { self.client = client }

  func began(on connection: Connection) {}

  func received(_ frame: Frame, on connection: Connection) throws(FrameFault) {
    switch frame.kind {
    case .item: client?.mailbox(of: frame.exchange)?.put(item: frame.payload)
    case .response: try client?.answered(with: frame)
    default: throw .unexpected(frame.kind)
    }
  }

  func ended(_ end: ConnectionEnd) { client?.ended(end) }
}
