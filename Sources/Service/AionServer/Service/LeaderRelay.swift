import AionModel
import AionNode
import AionPlane
import AionRPC
import AionWire
import Logging
import Synchronization

/// Forwards requests to the leader, for clients that reach only this member, for instance through a
/// forwarded port or a load balancer. This member has already checked the client's role. The leader
/// checks the role of this member.
final class LeaderRelay: Sendable {
  private struct State {
    var credentials: MemberCredentials
    var connection: Connection?
    /// Also the connections that are no longer used for new requests, while requests wait on them.
    var opened: [Opened] = []
    /// The number of calls of `disconnect`.
    var generation = 0
    var complaints = LogThrottle(interval: .seconds(10))
    var isClosed = false
    weak var ownClient: RemoteControlPlane?
  }

  /// The connection to the leader, which all clients share. It is open or being opened.
  private struct Connection {
    var leader: ReplicaID
    var opening: Task<ClientConnection?, Never>
    /// Opens with the result of that task, or with nil as soon as another member leads.
    var outcome: Latch<ClientConnection?>
  }

  private struct Opened { weak var connection: ClientConnection? }

  private let cluster: ClusterID
  private let name: String
  private let limits: ConnectionLimits
  private let joinToken: String?
  private let logger: Logger
  private let state: Mutex<State>

  init(_ configuration: ServerConfiguration, of cluster: ClusterID, logger: Logger) {
    self.cluster = cluster
    self.logger = logger
    (name, limits) = (configuration.name.name, configuration.limits)
    joinToken = configuration.joinToken
    state = Mutex(
      State(
        credentials: MemberCredentials(
          configuration.security, configuration.policy, joinToken: joinToken)))
  }

  var credentials: MemberCredentials { state.withLock { $0.credentials } }

  /// Changes the credentials for the next connection.
  func renew(_ security: TransportSecurity, _ policy: AccessPolicy) {
    state.withLock { state in
      state.credentials = MemberCredentials(security, policy, joinToken: joinToken)
      state.connection = nil
    }
  }

  /// Ends the requests in progress, because the leader's certificate may hold no more.
  func disconnect() {
    let opened = state.withLock { state in
      state.generation += 1
      return state.opened.compactMap(\.connection)
    }
    for connection in opened { connection.close() }
  }

  func attach(ownClient: RemoteControlPlane) { state.withLock { $0.ownClient = ownClient } }

  var ownClient: RemoteControlPlane? { state.withLock { $0.ownClient } }

  /// Lets the requests move on that wait for a former leader, which may be frozen.
  func follow(_ leader: ReplicaID) {
    let former = state.withLock { $0.connection?.leader == leader ? nil : $0.connection.take() }
    former?.outcome.open(nil)
    for connection in state.withLock({ $0.opened.compactMap(\.connection) })
    where connection.welcome.host.addressee != .replica(leader) {
      connection.endMovableRequests()
    }
    ownClient?.noteNewLeader(leader)
  }

  /// Stops forwarding, and ends the requests in progress.
  func close() async {
    let connection = state.withLock { state in
      state.isClosed = true
      return state.connection.take()
    }
    connection?.opening.cancel()
    await connection?.opening.value?.close()
  }

  /// Sends a client's request to the leader.
  ///
  /// - Returns: nil if nothing was done, because the leader cannot be reached or refuses this
  ///   member.
  func pass(
    _ request: Request, by author: ChangeOrigin.Author?, to leader: ReplicaID,
    at addresses: [Address],
    eachItem item: ([UInt8]) async -> Bool
  ) async -> Response? {
    guard let connection = await connection(to: leader, at: addresses) else { return nil }
    // The request is not marked for forwarding, so a member that is no longer the leader refuses
    // it.
    var passed = Request(request.payload, timeout: request.timeout, credit: request.credit)
    passed.author = author
    do throws(RequestFailure) {
      return .answer(
        try await connection.call(passed, isMovable: request.isMovable, eachItem: item))
    } catch {
      switch error {
      case .tooManyRequests, .answerTooLong, .notUnderstood: return .failure(error)
      case .forbidden, .foreignNode:
        complain("\(error)", of: leader)
        return nil
      case .timedOut, .disconnected, .cancelled:
        return request.mayBeRepeated
          ? nil : .answer(OperationAnswer.refused(.outcomeUnknown).encoded())
      }
    }
  }

  private func connection(
    to leader: ReplicaID, at addresses: [Address]
  ) async -> ClientConnection? {
    let (outcome, isNew) = state.withLock { state -> (Latch<ClientConnection?>?, Bool) in
      if state.isClosed { return (nil, false) }
      if let connection = state.connection, connection.leader == leader {
        return (connection.outcome, false)
      }
      let outcome = Latch<ClientConnection?>()
      let opening = Task { [credentials = state.credentials, generation = state.generation] in
        let opened = await open(to: leader, at: addresses, showing: credentials)
          .flatMap { keep($0, generation) }
        outcome.open(opened)
        return opened
      }
      state.connection = Connection(leader: leader, opening: opening, outcome: outcome)
      return (outcome, true)
    }
    guard let outcome, let opened = await outcome.wait() else { return nil }
    if opened?.isOpen == true { return opened }
    state.withLock { if $0.connection?.outcome === outcome { $0.connection = nil } }
    // The connection was open before and has ended.
    return isNew || opened == nil ? nil : await connection(to: leader, at: addresses)
  }

  /// - Returns: nil if `disconnect` was called while the connection was being opened.
  private func keep(_ connection: ClientConnection, _ generation: Int) -> ClientConnection? {
    state.withLock { state in
      guard state.generation == generation else { return nil }
      state.opened = state.opened.filter { $0.connection != nil } + [Opened(connection: connection)]
      return connection
    }
  }

  private func open(
    to leader: ReplicaID, at addresses: [Address], showing credentials: MemberCredentials
  ) async -> ClientConnection? {
    for address in addresses {
      do throws(ConnectionEnd) {
        return try await ClientConnection.open(
          to: address, cluster: cluster, addressee: .replica(leader), as: name,
          showing: credentials, limits: limits)
      } catch {
        complain("\(address): \(error)", of: leader)
      }
    }
    return nil
  }

  private func complain(_ reason: String, of leader: ReplicaID) {
    guard state.withLock({ $0.complaints.pass(at: .now) }) != nil else { return }
    logger.warning(
      "could not forward a client's request to the leader",
      metadata: ["leader": "\(leader)", "reason": "\(reason)"])
  }
}

extension Request {
  /// Whether a repeated request has the same effect as a single one.
  fileprivate var mayBeRepeated: Bool {
    if let operation = try? Operation(decoding: payload) { return operation.mayBeRepeated }
    return further?.mayBeRepeated ?? false
  }

  fileprivate var isMovable: Bool {
    (try? Operation(decoding: payload))?.isMovable ?? mayBeRepeated
  }

  /// Whether this is a request for the group's status, of which the leader knows most.
  fileprivate var asksForStatus: Bool {
    // Such a request is short, so a long one need not be decoded.
    payload.count < 16 && (try? Operation(decoding: payload)) == .status
  }
}

extension Response {
  /// Whether the request was refused because another member is the leader.
  fileprivate var isForLeader: Bool {
    // Such an answer is short too.
    guard case .answer(let payload) = self, payload.count < 1_024,
      case .refused(.notLeader)? = try? OperationAnswer(decoding: payload)
    else { return false }
    return true
  }
}

extension Switchboard {
  /// Forwards a request to the leader if only the leader can answer it and the client has asked for
  /// forwarding.
  func passOn(
    _ request: Request, for client: ClientIdentity, answered response: Response,
    through items: ItemStream
  ) async -> Response {
    // A failure means that the client lacks the right for this request.
    guard request.mayBePassedOn, case .answer = response, let leader = leadership.leader,
      leader != identity.replica, response.isForLeader || request.asksForStatus
    else { return response }
    // The leader would answer by this member's rights and feature level, and not by the client's.
    if !client.readsPasswords || client.knownLevel < .newest,
      (try? Operation(decoding: request.payload))?.readsPasswords == true
    {
      return response
    }
    return await relay.pass(
      request, by: client.origin.author, to: leader, at: book.addresses(of: leader),
      eachItem: { await items.send($0) }) ?? response
  }

  /// Sends a request to the leader once.
  ///
  /// - Returns: nil if nothing was done.
  func relay(
    _ request: some WireMessage, by author: ChangeOrigin.Author?, within limit: Duration
  ) async -> (OperationAnswer, pages: [[UInt8]])? {
    guard let leader = leadership.leader, leader != identity.replica else { return nil }
    var pages: [[UInt8]] = []
    let response = await relay.pass(
      Request(request.encoded(), timeout: max(limit, .milliseconds(100)), credit: 8), by: author,
      to: leader, at: book.addresses(of: leader)
    ) { page in
      pages.append(page)
      return true
    }
    if case .failure(.notUnderstood)? = response {
      let advice = "the leader's release does not know this request; finish the upgrade"
      return (.refused(.other(sqlState: "0A000", message: advice)), [])
    }
    guard case .answer(let payload)? = response else { return nil }
    return ((try? OperationAnswer(decoding: payload)) ?? .refused(.outcomeUnknown), pages)
  }

  func askLeader(toExpire ranges: [MetadataRange]) async throws(ClusterError) {
    switch await relay(ExpiryRequest(ranges: ranges), by: nil, within: .seconds(60)) {
    case nil: throw Task.isCancelled ? .cancelled : notLeader
    case (.refused(let error), _)?: throw error
    case _?: break
    }
  }
}
