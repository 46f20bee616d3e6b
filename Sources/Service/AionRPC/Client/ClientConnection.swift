package import AionModel
import NIOCore
import NIOPosix
import NIOSSL
import Synchronization

/// A client's connection to one process, over which any number of tasks ask at a time.
///
/// It does not reconnect: once it has ended, every request fails with `disconnected`.
package final class ClientConnection: Sendable {
  /// The server's introduction, and this client's role.
  package let welcome: Welcome

  /// The certificate with which this client has connected.
  let shown: NIOSSLCertificate?
  private let outbox: Outbox
  private let requests: OpenRequests

  private init(
    _ welcome: Welcome, shown: NIOSSLCertificate?, outbox: Outbox, requests: OpenRequests
  ) {
    self.welcome = welcome
    self.shown = shown
    self.outbox = outbox
    self.requests = requests
  }

  deinit { outbox.close() }

  /// Connects, and introduces itself.
  ///
  /// - Parameters:
  ///   - cluster: The cluster that the server must belong to; nil: any.
  ///   - addressee: The member or node that it must be; nil: any member.
  ///   - name: The client's name in the server's log.
  ///   - security: Its files are read anew for each connection, the revocation list included. If
  ///     certificate and key cannot be used now, the last usable pair of this value is shown.
  /// - Throws: Why there is no connection: unreachable, refused, or another protocol; `tls` when a
  ///   file cannot be used, or the server's certificate is not trusted or was revoked, or when
  ///   the token would leave this machine in clear, and `security` does not allow that.
  package static func open(
    to address: Address, cluster: ClusterID? = nil, addressee: Addressee? = nil, as name: String,
    token: String? = nil, security: TransportSecurity = .plaintext(),
    limits: ConnectionLimits = ConnectionLimits()
  ) async throws(ConnectionEnd) -> ClientConnection {
    try await open(
      to: address, isOwnProcess: false, cluster: cluster, addressee: addressee, as: name,
      token: token, security: security, checksUser: false, limits: limits)
  }

  /// The same for a member that calls another.
  package static func open(
    to address: Address, cluster: ClusterID?, addressee: Addressee? = nil, as name: String,
    showing credentials: MemberCredentials, limits: ConnectionLimits
  ) async throws(ConnectionEnd) -> ClientConnection {
    try await open(
      to: address, isOwnProcess: false, cluster: cluster, addressee: addressee, as: name,
      showing: credentials, limits: limits)
  }

  /// While an operator changes the tokens on one member after the other, the other member may know
  /// only some of these, or none. So it shows each in turn, and at last none.
  static func open(
    to address: Address, isOwnProcess: Bool, cluster: ClusterID?, addressee: Addressee?,
    as name: String, showing credentials: MemberCredentials, limits: ConnectionLimits
  ) async throws(ConnectionEnd) -> ClientConnection {
    var refusal: ConnectionEnd?
    for token in credentials.tokens.map(Optional.init) + [nil] {
      do throws(ConnectionEnd) {
        let connection = try await open(
          to: address, isOwnProcess: isOwnProcess, cluster: cluster, addressee: addressee, as: name,
          token: token, security: credentials.security, checksUser: credentials.checksUser,
          limits: limits)
        if refusal == nil || connection.welcome.role == .admin { return connection }
        connection.close()
      } catch {
        guard case .refused(.unauthenticated) = error else { throw error }
        refusal = refusal ?? error
      }
    }
    throw refusal ?? .closed
  }

  /// - Parameter isOwnProcess: Whether this process listens at the address. Its certificate is
  ///   then verified, but need not name that address.
  static func open(
    to address: Address, isOwnProcess: Bool, cluster: ClusterID?, addressee: Addressee?,
    as name: String, token: String?, security: TransportSecurity, checksUser: Bool,
    limits: ConnectionLimits
  ) async throws(ConnectionEnd) -> ClientConnection {
    if token != nil, case .plaintext(beyondLoopback: false) = security, !address.isLoopback {
      throw .tls(
        "it is off, so the token would cross the network in clear; give the servers' CA "
          + "(aionctl --authority), or allow that with --insecure-beyond-loopback, in Swift "
          + "with .plaintext(beyondLoopback: true)")
    }
    let dialer: Dialer
    do throws(TLSFault) {
      dialer = try Dialer(limits: limits, security: security, checksName: !isOwnProcess)
    } catch {
      throw .tls("\(error)")
    }
    let loop = nextLoop()
    let hello = Hello(
      cluster: cluster, addressee: addressee,
      caller: .client(name: name.cut(to: Limits.nodeIDLength), token: token),
      frameLimit: limits.frame)
    let outcome = await withCheckedContinuation { continuation in
      let opening = Opening(continuation, showing: dialer.shown)
      dialer.dial(address, outbox: limits.clientOutbox, on: loop) { [revoked = dialer.revoked] in
        CallerConversation(hello, revoked: revoked, checksUser: checksUser && address.isLoopback) {
          opening.settle($0, on: loop)
        }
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
  package func close() { outbox.close() }

  /// Whether requests can still be sent.
  package var isOpen: Bool { requests.isOpen }

  /// Asks the server for a sign of life. A slow server gives it at once, and a frozen one does not.
  func ping() {
    guard requests.expectPong(), !outbox.send(Frame(.ping)) else { return }
    // No answer will come to a ping that was not sent.
    requests.receivedPong()
  }

  /// Whether a ping is unanswered. A further request would wait behind it.
  var awaitsPong: Bool { requests.awaitsPong }
}

// MARK: - Asking

extension ClientConnection {
  /// Sends a request, and waits for the answer.
  ///
  /// - Parameter item: Called with each item before the answer, in order; at most `Request.credit`
  ///   items are in flight at a time. Returning false ends the request with `cancelled`.
  /// - Throws: Why there is no answer. The service's own refusals are answers.
  package func call(
    _ request: Request, eachItem item: ([UInt8]) async -> Bool = { _ in true }
  ) async throws(RequestFailure) -> [UInt8] {
    try await call(request, isMovable: false, eachItem: item)
  }

  /// Ends the requests that may safely be sent again, because the server leads no more. If it is
  /// frozen, they would wait for all their time.
  package func endMovableRequests() { requests.endMovable() }

  /// - Parameter isMovable: Whether `endMovableRequests` ends it.
  package func call(
    _ request: Request, isMovable: Bool, eachItem item: ([UInt8]) async -> Bool
  ) async throws(RequestFailure) -> [UInt8] {
    try await call(
      encoded: request.encoded(), timeout: request.timeout, isMovable: isMovable,
      credit: request.credit, eachItem: item
    ).bytes
  }

  /// The same with a request that is encoded already, and an answer that is not decoded yet.
  ///
  /// - Parameter isRenewed: Whether the timeout begins anew whenever bytes of items arrive.
  nonisolated(nonsending) func call(
    encoded request: [UInt8], timeout: Duration, isRenewed: Bool = false, isMovable: Bool = false,
    credit: Int,
    eachItem item: ([UInt8]) async -> Bool
  ) async throws(RequestFailure) -> AnswerPayload {
    let sent = send(encoded: request, timeout: timeout, isRenewed: isRenewed, isMovable: isMovable)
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
  func send(
    encoded request: [UInt8], timeout: Duration, isRenewed: Bool = false, isMovable: Bool
  ) -> SentRequest {
    let mailbox = Mailbox()
    let exchange = requests.begin(
      mailbox, timeout: TimeAmount(timeout), isRenewed: isRenewed, isMovable: isMovable)
    if !outbox.send(Frame(.request, exchange: exchange, payload: request)) {
      let end = requests.abandon(exchange) ?? .network("too much waits to be sent")
      mailbox.put(.failure(.disconnected(end)))
    }
    return SentRequest(exchange: exchange, mailbox: mailbox)
  }

  /// Forgets a request that has failed, and cancels it if the server may still work on it.
  func giveUp(_ request: SentRequest, after failure: RequestFailure) {
    _ = requests.abandon(request.exchange)
    if failure == .timedOut || failure == .cancelled {
      _ = outbox.send(Frame(.cancel, exchange: request.exchange))
    }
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

// MARK: - Opening

extension ClientConnection {
  /// Waits for the outcome of an attempt to connect.
  private final class Opening: Sendable {
    typealias Outcome = Result<ClientConnection, ConnectionEnd>

    private let continuation: Mutex<CheckedContinuation<Outcome, Never>?>
    private let shown: NIOSSLCertificate?

    init(_ continuation: CheckedContinuation<Outcome, Never>, showing shown: NIOSSLCertificate?) {
      self.shown = shown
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
        let requests = OpenRequests(on: loop)
        let opened = ClientConnection(
          welcome, shown: shown, outbox: connection.outbox, requests: requests)
        resume(.success(opened))
        return requests
      }
    }

    func fail(_ end: ConnectionEnd) { resume(.failure(end)) }

    private func resume(_ outcome: Outcome) {
      continuation.withLock { $0.take() }?.resume(returning: outcome)
    }
  }
}
