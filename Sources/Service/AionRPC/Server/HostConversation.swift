import AionCatalog
import AionModel
import NIOCore

/// The server's side of a new connection: receives the hello, and answers it.
final class HostConversation: Conversation {
  private let host: any RequestHost
  private let keyring: Keyring
  /// The authorities of the connection's handshake.
  private let authorities: Authorities
  private let connections: OpenConnections
  private let tasks: RequestTasks
  private let callers: Callers
  private let meters: TransportMeters
  private let relocation: Relocation?
  /// Whether the listener has room for this caller; if not, the refusal says so.
  private let hasRoom: Bool
  private var timeout: Scheduled<Void>?
  /// The caller's address, as the system reports it.
  private var callerAddress = ""
  private var hasHeard = false
  private var hasEnded = false

  /// A caller whose hello was found in order.
  private struct Admitted: Sendable {
    var hello: Hello
    var welcome: Welcome
    var rights: Credentials.Rights
    var review: OpenConnections.Review
  }

  init(
    host: any RequestHost, keyring: Keyring, authorities: Authorities,
    connections: OpenConnections, tasks: RequestTasks, callers: Callers, meters: TransportMeters,
    relocation: Relocation?, hasRoom: Bool
  ) {
    self.host = host
    self.hasRoom = hasRoom
    self.relocation = relocation
    (self.keyring, self.authorities, self.connections) = (keyring, authorities, connections)
    self.tasks = tasks
    self.callers = callers
    self.meters = meters
  }

  func began(on connection: Connection) {
    callerAddress = connection.channel.remoteAddress?.description ?? ""
    timeout = connection.channel.eventLoop.assumeIsolated().scheduleTask(
      in: TimeAmount(connection.limits.helloTime)
    ) { connection.close(because: .fault(.silent)) }
  }

  func received(_ frame: Frame, on connection: Connection) throws(FrameFault) {
    guard frame.kind == .hello else { throw .unexpected(frame.kind) }
    // A second hello, while the first one is being checked.
    guard !hasHeard else { throw .unexpected(frame.kind) }
    hasHeard = true
    timeout?.cancel()
    let hello = try Hello(in: frame)
    let end = OtherEnd(of: connection.channel)
    let policy = keyring.policy
    let needsGroups =
      switch hello.caller {
      case .replica: policy.checksUsersOfMembers
      case .client(_, let token): token == nil && policy.localClients == .group
      }
    guard needsGroups else { return answer(hello, from: end, on: connection) }
    let bound = NIOLoopBound((self, connection), eventLoop: connection.channel.eventLoop)
    end.whenKnown(on: connection.channel) {
      let (conversation, connection) = bound.value
      if !conversation.hasEnded { conversation.answer(hello, from: end, on: connection) }
    }
  }

  private func answer(_ hello: Hello, from end: OtherEnd, on connection: Connection) {
    if let call = call(in: hello, from: end, on: connection) { host.called(call) }
    guard host.answersCallers else {
      // Clients try again after this refusal, but not after several hang-ups.
      _ = connection.outbox.send(Frame(.refusal, payload: HelloRefusal.shuttingDown.encoded()))
      return connection.close(because: .closed)
    }
    do throws(HelloRefusal) {
      let admitted = try admit(hello, from: end, on: connection)
      connections.setReview(of: connection.channel, admitted.review)
      guard let caller = caller(of: hello, on: connection), let rival = callers.rival(of: caller)
      else { return accept(admitted, on: connection) }
      let loop = connection.channel.eventLoop
      let bound = NIOLoopBound((conversation: self, connection: connection), eventLoop: loop)
      rival.checkLife { isAlive in
        loop.execute {
          let (conversation, connection) = bound.value
          guard !conversation.hasEnded else { return }
          guard isAlive else {
            conversation.callers.forget(rival)
            return conversation.accept(admitted, on: connection)
          }
          conversation.host.replicaHost?.met(ReplicaTwins(rival.caller, refused: caller))
          conversation.refuse(.sameReplica(caller.peer.replica), on: connection)
        }
      }
    } catch {
      guard end.isGone else { return refuse(error, on: connection) }
      // Most likely a rightful caller has given up, which is no reason for a warning.
      _ = connection.outbox.send(Frame(.refusal, payload: error.encoded()))
      connection.close(because: .closed)
    }
  }

  /// Nil unless the caller has a member's credential.
  private func call(in hello: Hello, from end: OtherEnd, on connection: Connection) -> MemberCall? {
    guard case .replica(let peer, .messages) = hello.caller,
      case .replica(let addressee)? = hello.addressee,
      keyring.policy.accepts(memberToken: hello.memberToken),
      (try? credentials(of: hello, from: end, on: connection).rights(under: keyring.current)) != nil
    else { return nil }
    return MemberCall(caller: peer, cluster: hello.cluster, addressee: addressee)
  }

  private func credentials(
    of hello: Hello, from end: OtherEnd, on connection: Connection
  ) -> Credentials {
    Credentials(
      caller: hello.caller, certificate: connection.peerCertificate, authorities: authorities,
      end: end)
  }

  private func accept(_ admitted: Admitted, on connection: Connection) {
    let hello = admitted.hello
    if case .replica(let peer, _) = hello.caller {
      host.replicaHost?.met(peer.replica, with: hello.settings)
      let isAccepted = keyring.policy.accepts(memberToken: hello.memberToken)
      host.replicaHost?.met(peer.replica, lackingToken: !isAccepted)
    }
    // Sent before the connection moves, since the other event loop may be blocked by a disk.
    let answer = Frame(.welcome, payload: admitted.welcome.encoded(within: connection.limits.hello))
    _ = connection.outbox.send(answer, atOnce: true)
    // The write ends the connection if the caller has reset it.
    if hasEnded || relocate(connection, admitted) { return }
    connection.converse(next(for: admitted, on: connection))
  }

  private func refuse(_ refusal: HelloRefusal, on connection: Connection) {
    meters.refusedHellos.add()
    _ = connection.outbox.send(Frame(.refusal, payload: refusal.encoded()))
    connection.close(because: .refused(refusal))
  }

  /// nil for a client.
  private func caller(of hello: Hello, on connection: Connection) -> Callers.Caller? {
    guard case .replica(let peer, _) = hello.caller else { return nil }
    return Callers.Caller(
      peer: peer, process: hello.process,
      origin: connection.channel.remoteAddress?.ipAddress ?? "?")
  }

  func ended(_ end: ConnectionEnd) {
    hasEnded = true
    timeout?.cancel()
    switch end {
    case .fault: meters.faults.add()
    case .tls: meters.failedHandshakes.add()
    case .refused: break
    case .closed, .unanswered, .network: return
    }
    host.turnedAway(end, from: callerAddress)
  }

  /// Moves the connection of another member to the event loop of this process's member.
  private func relocate(_ connection: Connection, _ admitted: Admitted) -> Bool {
    let hello = admitted.hello
    guard let relocation, case .replica(_, .messages) = hello.caller,
      let caller = caller(of: hello, on: connection), let host = host.replicaHost
    else { return false }
    return relocation.move(connection, review: admitted.review) { [callers, meters] in
      RelocatedConversation {
        host.met(caller.peer)
        return PeerConversation(
          host: host, caller, lane: .messages, callers: callers, meters: meters)
      }
    }
  }

  private func admit(
    _ hello: Hello, from end: OtherEnd, on connection: Connection
  ) throws(HelloRefusal) -> Admitted {
    let spoken = ProtocolVersion.supported
    let version = min(hello.versions.upperBound, spoken.upperBound)
    guard version >= max(hello.versions.lowerBound, spoken.lowerBound) else {
      throw .version(asked: hello.versions, spoken: spoken)
    }
    if let refusal = hello.refusalOfRelease { throw refusal }
    guard hasRoom else { throw .tooManyConnections(limit: connection.limits.connections) }
    if let asked = hello.cluster, asked != host.cluster {
      throw .cluster(asked: asked, found: host.cluster)
    }
    try checkAddressee(of: hello)
    let credentials = credentials(of: hello, from: end, on: connection)
    let rights = try credentials.rights(under: keyring.current)
    if let refusal = hello.refusalOfToken(by: host, keyring.policy) { throw refusal }
    guard rights.keys == nil || host.replicaHost != nil else {
      throw .unauthenticated("the role keys has no rights at a process that is no member")
    }
    keyring.noteAccepted(credentials.certificate)
    var welcome = Welcome(
      version: version, cluster: host.cluster, host: host.introduction,
      role: rights.keys?.role ?? rights.role, frameLimit: connection.limits.frame,
      peers: host.replicaHost?.peers ?? [])
    welcome.narrowRole = rights.narrowRole
    if case .client = hello.caller { welcome.founding = host.replicaHost?.foundingMarks }
    return Admitted(hello: hello, welcome: welcome, rights: rights) {
      [host, keyring, callerAddress] in
      if case .replica(let peer, _) = hello.caller {
        let isAccepted = keyring.policy.accepts(memberToken: hello.memberToken)
        host.replicaHost?.met(peer.replica, lackingToken: !isAccepted)
      }
      let refusal =
        credentials.objection(to: rights, under: keyring.current)
        ?? hello.refusalOfToken(by: host, keyring.policy)
      if let refusal { host.turnedAway(.refused(refusal), from: callerAddress) }
      return refusal
    }
  }

  private func checkAddressee(of hello: Hello) throws(HelloRefusal) {
    let own = host.introduction.addressee
    let isMeant =
      hello.addressee.map { $0 == own } ?? (host.replicaHost != nil)
    guard isMeant else { throw .addressee(asked: hello.addressee, found: own) }
    guard case .replica(let peer, _) = hello.caller else { return }
    guard let replica = host.replicaHost?.identity.replica else {
      throw .addressee(asked: nil, found: own)
    }
    if peer.replica == replica { throw .sameReplica(replica) }
  }

  /// The credential that a client was accepted with, for people.
  private func credential(of hello: Hello, _ certificate: Certificate?) -> String {
    if case .client(_, let token?) = hello.caller { return keyring.policy.credential(of: token) }
    return certificate?.credential ?? ""
  }

  private func next(for admitted: Admitted, on connection: Connection) -> any Conversation {
    let (hello, rights) = (admitted.hello, admitted.rights)
    switch (hello.caller, rights.role) {
    case (.client(let name, _), let role?):
      var client = ClientIdentity(
        name, as: role, with: rights, credential: credential(of: hello, connection.peerCertificate),
        from: connection.channel.remoteAddress?.ipAddress ?? "")
      client.knownLevel = hello.knownLevel
      return RequestConversation(
        host: host, client: client, frameLimit: hello.frameLimit, tasks: tasks, meters: meters,
        on: connection.channel.eventLoop)
    case (.replica(let peer, let lane), _):
      guard let host = host.replicaHost, let caller = caller(of: hello, on: connection) else {
        preconditionFailure("a member was accepted by a process of no group")
      }
      host.met(peer)
      return PeerConversation(
        host: host, caller, lane: lane, callers: callers, meters: meters)
    case (.client, nil): preconditionFailure("a client was let in without a role")
    }
  }
}

extension Hello {
  /// A cluster below feature level 8 may have members without a token, and must not lose them.
  fileprivate func refusalOfToken(by host: any RequestHost, _ policy: AccessPolicy) -> HelloRefusal?
  {
    guard case .replica = caller, !policy.accepts(memberToken: memberToken),
      host.replicaHost?.featureLevel ?? .first >= .demandsTokens
    else { return nil }
    return .unauthenticated("a member must show an admin's token; give all members the same one")
  }
}

/// The receiving side of a connection between members. It sends nothing: answers travel on the
/// connections in the other direction.
final class PeerConversation: Conversation {
  private let host: any Host
  private let caller: Callers.Caller
  private let lane: Hello.Lane
  private let callers: Callers
  private let meters: TransportMeters
  /// The number of the connection for messages, once it has begun.
  private var number: Int?

  init(
    host: any Host, _ caller: Callers.Caller, lane: Hello.Lane, callers: Callers,
    meters: TransportMeters
  ) {
    self.host = host
    self.caller = caller
    self.lane = lane
    self.callers = callers
    self.meters = meters
  }

  func began(on connection: Connection) {
    guard lane == .messages else { return }
    let loop = connection.channel.eventLoop
    let bound = NIOLoopBound(connection, eventLoop: loop)
    number = callers.began(
      Callers.Present(caller) { answer in loop.execute { bound.value.checkLife(answer) } })
    // The process will connect again. It is then refused if the other one is alive.
    if number == nil { connection.close(because: .refused(.sameReplica(caller.peer.replica))) }
  }

  func received(_ frame: Frame, on connection: Connection) throws(FrameFault) {
    guard frame.kind == .envelope else { throw .unexpected(frame.kind) }
    meters.receivedEnvelopes.add()
    meters.receivedEnvelopeBytes.add(UInt64(frame.payload.count))
    host.received(frame.payload, from: caller.peer.replica)
  }

  func ended(_ end: ConnectionEnd) {
    let peer = caller.peer.replica
    if let number, callers.ended(number, of: peer) { host.lost(peer) }
  }
}
