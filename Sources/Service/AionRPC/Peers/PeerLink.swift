import AionModel
import NIOCore
import Synchronization

/// Sends to one member over one connection, which it makes anew when it breaks.
///
/// Messages to a member that cannot be reached, or reads too slowly, are dropped: Raft sends again
/// what still matters.
final class PeerLink: Sendable {
  /// The parameters of a link.
  struct Terms: Sendable {
    var host: any Host
    /// `Hello.process`.
    var process: UInt64
    var keyring: Keyring
    var limits: ConnectionLimits
    var meters: TransportMeters
    /// Called when a message was dropped, so that Raft does not wait for it.
    var dropped: @Sendable (ReplicaID) -> Void
    /// Called when an open connection has ended.
    var lost: @Sendable (ReplicaID) -> Void
    /// Called once for each reason why there is no connection.
    var notReached: @Sendable (ReplicaID, ConnectionEnd) -> Void
  }

  private enum Phase {
    case resting
    case dialing
    case open(Outbox)
    case closed
  }

  private struct State {
    var phase = Phase.resting
    /// Tried one after the other, the likeliest first.
    var addresses: [Address]
    /// Which one was dialled last, or is next.
    var place = 0
    /// Which of the member's tokens is shown next, and the one that was shown last.
    var token: (place: Int, shown: String?) = (0, nil)
    var backoff: Backoff
    var pace: Pace
    /// The link shares its thread with the member, so a welcome may wait for some slow syncs.
    var helloTime: AdaptiveTimeout
    var lastEnd: ConnectionEnd?
    var hasBeenOpen = false
    /// The member's certificate, and the authorities that have verified it.
    var certificate: Certificate?
    var authorities = Authorities()
  }

  let peer: ReplicaID
  private let lane: Hello.Lane
  private let terms: Terms
  private let loop: any EventLoop
  private let state: Mutex<State>

  init(
    to peer: ReplicaID, at addresses: [Address], lane: Hello.Lane, on loop: any EventLoop,
    seed: UInt64,
    terms: Terms
  ) {
    self.peer = peer
    self.lane = lane
    self.loop = loop
    self.terms = terms
    state = Mutex(
      State(
        addresses: addresses, backoff: Backoff(seed: seed, within: terms.limits.redialPauses),
        pace: Pace(bytesPerSecond: terms.limits.snapshotBytesPerSecond),
        helloTime: AdaptiveTimeout(terms.limits.helloTime...terms.limits.helloTime * 4)))
  }

  /// Sends the message, or drops it. Chunks of snapshots are delayed to their pace.
  func send(_ envelope: [UInt8]) {
    let delay = state.withLock { state -> TimeAmount in
      guard lane == .snapshots, case .open = state.phase else { return .zero }
      return state.pace.delay(of: ByteCount(envelope.count), at: .now())
    }
    guard delay > .zero else { return sendNow(envelope) }
    // The delayed bytes are limited by the sender, which has one chunk in flight to a follower.
    loop.scheduleTask(in: delay) { [self] in sendNow(envelope) }
  }

  private func sendNow(_ envelope: [UInt8]) {
    let outbox = state.withLock { state -> Outbox? in
      if case .open(let outbox) = state.phase { outbox } else { nil }
    }
    if let outbox, outbox.send(Frame(.envelope, payload: envelope), atOnce: lane == .messages) {
      terms.meters.sentEnvelopes.add()
      terms.meters.sentEnvelopeBytes.add(UInt64(envelope.count))
    } else {
      terms.meters.droppedEnvelopes.add()
      terms.dropped(peer)
    }
  }

  /// Connects, unless it does already.
  func start() {
    let address = state.withLock { state -> Address? in
      guard case .resting = state.phase else { return nil }
      state.phase = .dialing
      return state.addresses[state.place]
    }
    if let address { dial(address) }
  }

  /// Sets the addresses at which the member may be reached from now on.
  func move(to addresses: [Address]) {
    state.withLock { state in
      guard state.addresses != addresses else { return }
      let last = state.addresses[state.place]
      state.addresses = addresses
      // The address at which the member was reached is tried first, if it is still in the list.
      state.place = state.hasBeenOpen ? addresses.firstIndex(of: last) ?? 0 : 0
    }
  }

  func close() {
    let outbox = state.withLock { state -> Outbox? in
      defer { state.phase = .closed }
      if case .open(let outbox) = state.phase { return outbox }
      return nil
    }
    outbox?.close()
  }

  /// Closes the connection if the member's certificate holds no more.
  func review() {
    let (phase, certificate, authorities) = state.withLock {
      ($0.phase, $0.certificate, $0.authorities)
    }
    guard case .open(let outbox) = phase else { return }
    do throws(HelloRefusal) {
      try terms.keyring.current.check(certificate, verifiedBy: authorities, at: .now)
    } catch {
      outbox.close()
    }
    // Below that level, the other member has accepted any token, and must see a corrected one.
    let (tokens, shown) = (terms.keyring.policy.memberTokens, state.withLock { $0.token.shown })
    if terms.host.featureLevel < .demandsTokens, tokens.first != shown { outbox.close() }
  }

  /// Whether a connection is there, and if not, why the last one ended.
  var standing: (isOpen: Bool, lastEnd: ConnectionEnd?) {
    state.withLock { state in
      if case .open = state.phase { (true, nil) } else { (false, state.lastEnd) }
    }
  }
}

// MARK: Connecting

extension PeerLink {
  private func dial(_ address: Address) {
    terms.meters.startedSessions.add()
    var hello = Hello(
      cluster: terms.host.cluster, addressee: .replica(peer),
      caller: .replica(terms.host.identity, lane), frameLimit: terms.limits.frame)
    hello.process = terms.process
    hello.settings = terms.host.settings
    let keys = terms.keyring.current
    hello.memberToken = state.withLock { state in
      let tokens = keys.policy.memberTokens
      state.token.shown = tokens.dropFirst(state.token.place).first ?? tokens.first
      return state.token.shown
    }
    var limits = terms.limits
    limits.helloTime = state.withLock { $0.helloTime.current }
    let dialer = Dialer(limits: limits, keys: keys)
    dialer.dial(address, outbox: terms.limits.peerOutbox, on: loop) {
      [self, hello, revoked = dialer.revoked] in
      CallerConversation(
        hello, revoked: revoked, checksUser: address.isLoopback && keys.policy.checksUsersOfMembers
      ) { self.settle($0, by: keys.authorities) }
    }.whenFailure { [self] error in ended(ConnectionEnd(error)) }
  }

  private func settle(
    _ outcome: CallerConversation.Outcome, by authorities: Authorities
  ) -> (any Conversation)? {
    switch outcome {
    case .admitted(let welcome, let connection):
      let certificate = connection.peerCertificate
      let (isWanted, isFirst) = state.withLock { state in
        if case .closed = state.phase { return (false, false) }
        defer { state.hasBeenOpen = true }
        state.phase = .open(connection.outbox)
        (state.certificate, state.authorities) = (certificate, authorities)
        state.lastEnd = nil
        state.backoff.succeeded()
        return (true, !state.hasBeenOpen)
      }
      // The keys may have changed during the handshake.
      review()
      terms.meters.succeededSessions.add()
      if isWanted, !isFirst { terms.meters.reconnects.add() }
      if case .replica(let host) = welcome.host { terms.host.met(host) }
      for peer in welcome.peers where .replica(peer) != welcome.host { terms.host.heard(of: peer) }
      return isWanted ? SendingConversation { [self] in ended($0) } : nil
    case .ended(let end):
      ended(end)
      return nil
    }
  }

  private func ended(_ end: ConnectionEnd) {
    let (pause, wasOpen, isNews) = state.withLock { state -> (TimeAmount?, Bool, Bool) in
      let wasOpen: Bool
      switch state.phase {
      case .closed: return (nil, false, false)
      case .open: wasOpen = true
      case .resting, .dialing: wasOpen = false
      }
      if !wasOpen { terms.meters.failedSessions.add() }
      state.phase = .resting
      if !wasOpen, end == .fault(.silent) {
        state.helloTime.noteTimeout(after: state.helloTime.current)
      } else {
        state.helloTime.noteAnswer(after: .zero)
      }
      // While tokens are changed, the other member may know only one of them.
      if !wasOpen, case .refused(.unauthenticated) = end,
        state.token.place + 1 < terms.keyring.policy.memberTokens.count
      {
        state.token.place += 1
        return (.zero, false, false)
      }
      state.token.place = 0
      if !wasOpen {
        state.place = (state.place + 1) % state.addresses.count
        // A failed attempt is reported only after all addresses were tried.
        guard state.place == 0 else { return (.zero, false, false) }
      }
      defer { state.lastEnd = end }
      return (TimeAmount(state.backoff.next()), wasOpen, state.lastEnd != end)
    }
    // There are two connections to a member. It is enough to report the end of one.
    if wasOpen, lane == .messages { terms.lost(peer) }
    if isNews, lane == .messages { terms.notReached(peer, end) }
    if let pause { loop.scheduleTask(in: pause) { [self] in start() } }
  }
}

/// The sending side of a connection between members: it receives nothing.
private final class SendingConversation: Conversation {
  private let tell: (ConnectionEnd) -> Void

  init(_ tell: @escaping (ConnectionEnd) -> Void) { self.tell = tell }

  func began(on connection: Connection) {}

  func received(_ frame: Frame, on connection: Connection) throws(FrameFault) {
    throw .unexpected(frame.kind)
  }

  func ended(_ end: ConnectionEnd) { tell(end) }
}

/// Limits the rate of a flow, so that snapshots leave bandwidth for other messages.
struct Pace {
  private let bytesPerSecond: Int
  /// The time at which everything sent so far will have left at that speed.
  private var free = NIODeadline.uptimeNanoseconds(0)

  init(bytesPerSecond: Int) { self.bytesPerSecond = bytesPerSecond }

  /// How long the next bytes must wait for earlier ones.
  mutating func delay(of count: ByteCount, at now: NIODeadline) -> TimeAmount {
    let start = max(free, now)
    let duration = Double(count.bytes) / Double(bytesPerSecond) * 1_000_000_000
    free = start + .nanoseconds(Int64(duration))
    return start - now
  }
}
