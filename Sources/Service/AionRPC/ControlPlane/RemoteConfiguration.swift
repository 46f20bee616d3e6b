public import AionModel
package import AionPlane

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// How a client finds the members of a control plane, and its credentials.
public struct RemoteConfiguration: Sendable {
  /// Addresses of members; the first one that answers names the others.
  public var addresses: [Address]
  /// The cluster that they must be of, for ever. With nil the client keeps to the first cluster
  /// that it meets. It leaves that one only for a group that was restored from it, once no member
  /// of the old one answers.
  public var cluster: ClusterID?
  /// Gets a sentence for the application's log when the client passes over a server of another
  /// cluster, moves to a restored group, leaves a member that is cut off, or cannot use a changed
  /// certificate. Called by any thread. By default the sentence goes to standard error, as the
  /// notices of libpq do.
  public var notice: @Sendable (String) -> Void = { printNotice($0) }
  /// The cluster that an earlier run has met, and the addresses of its members then.
  package var remembered: (cluster: ClusterID, members: [Address])?
  /// Whether a client that is given no cluster refuses to write if the servers at its addresses
  /// belong to different ones.
  package var greetsAllBeforeWriting = false
  /// The client's name in the servers' logs.
  public var name: String
  /// The client's token; nil: none. Without TLS it is sent to loopback addresses only, unless
  /// `security` is `.plaintext(beyondLoopback: true)`.
  public var token: String?
  /// The client's certificate, and the authority that it trusts.
  public var security = TransportSecurity.plaintext()
  /// For the client inside a member: the address that the member advertises, and the one at which
  /// this machine reaches it. A machine often cannot reach its own public address.
  package var ownMember: (advertised: Address, local: Address)?
  /// That member's feed. By it the two know that they share transactions and holds.
  package var ownFeed: ChangeFeed?
  /// Replaces `security` and `token` for each new connection.
  package var credentials: (@Sendable () -> MemberCredentials)?
  /// Gets the result of each write.
  package var applied: (@Sendable (Applied) -> Void)?
  /// The limits of each connection.
  public var limits = ConnectionLimits()
  /// How long a call may take, with all its retries. The complete state may take longer, as long
  /// as its bytes never pause for this time.
  public var timeout = Duration.seconds(10)
  /// How long a member may take to answer before another is asked: a member that hangs, or whose
  /// disk does, stays connected. It doubles when it has proved too short, and shrinks with the
  /// next quick answer. `timeout` never grows.
  public var attemptTimeout = Duration.seconds(2)
  /// How often a client that makes calls or follows changes also asks for the members of the group:
  /// over time all members that it was given may be replaced. As often, it looks whether its
  /// certificate was renewed, and then connects again with the new one.
  public var discoveryInterval = Duration.seconds(30)
  /// Whether the client uses only the addresses that it was given, and the members there pass on,
  /// once, the requests that only the leader handles: for a forwarded port, or the one address of a
  /// load balancer. Without it a client finds the
  /// members by itself and asks the leader directly, which is faster. It is then relayed only
  /// while it cannot reach the leader.
  public var isRelayed = false
  /// A call fails after so many connections to each member that were closed without an answer; nil:
  /// when its time is over. If only one side speaks TLS, waiting does not help; a member without
  /// room for more connections has some later.
  package var hangUpLimit: Int?
  /// The seed for the jitter of the pauses before retries.
  public var seed: UInt64

  /// A client of plaintext connections that shows no token.
  public init(addresses: [Address], name: String, seed: UInt64) {
    self.addresses = addresses
    self.name = name
    self.seed = seed
  }

  /// The same with a random seed.
  public init(addresses: [Address], name: String) {
    self.init(addresses: addresses, name: name, seed: .random(in: 0...UInt64.max))
  }
}

private func printNotice(_ notice: String) {
  let line = "aion: \(notice)\n"
  _ = write(STDERR_FILENO, line, line.utf8.count)
}

/// The deadline of the current call. It applies to everything that is done for the call.
enum CallDeadline {
  /// The deadline of the current call, by the clock of its client.
  @TaskLocal static var current: ContinuousClock.Instant?

  /// The deadline of a new call: its own, or that of a surrounding call if this is earlier.
  static func earlier(than own: ContinuousClock.Instant) -> ContinuousClock.Instant {
    current.map { min($0, own) } ?? own
  }

  /// The rest of the deadline's time, or the default timeout of a call without one.
  static func left(
    at now: @autoclosure () -> ContinuousClock.Instant, else timeout: Duration
  ) -> Duration {
    current.map { max(.zero, $0 - now()) } ?? timeout
  }
}
