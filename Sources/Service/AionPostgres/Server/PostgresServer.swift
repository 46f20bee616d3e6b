package import AionRPC
package import AionSQL
import NIOCore
import NIOPosix
import NIOSSL
import Synchronization

/// A server of PostgreSQL's protocol (version 3), on an event loop of its own.
package final class PostgresServer: Sendable {
  /// The configuration of a server.
  package struct Setup: Sendable {
    /// The address to listen on; port 0 lets the system choose.
    package var address: Address
    /// With certificates, connections without TLS are refused.
    package var security = TransportSecurity.plaintext()
    package var policy = AccessPolicy.trustful
    package var limits = PostgresLimits()
    /// Where slots of clients that follow changes are kept; nil: only in memory.
    package var slotsFile: String?
    /// Called with the client's address, the error that it was sent and the reason for the log,
    /// when a login fails; from any thread.
    package var refused: @Sendable (_ client: String, PostgresError, String?) -> Void = {
      _, _, _ in
    }

    package init(address: Address) { self.address = address }
  }

  /// The address that it listens on, with the actual port.
  package let address: Address
  private let channel: any Channel
  private let group: MultiThreadedEventLoopGroup
  private let shared: SharedState

  private init(
    _ channel: any Channel, at address: Address, _ group: MultiThreadedEventLoopGroup,
    _ shared: SharedState
  ) {
    self.channel = channel
    self.address = address
    self.group = group
    self.shared = shared
  }

  /// Begins to listen. Logins are refused with `cannotConnectNow` until `serve` is called.
  ///
  /// - Throws: `ListenFault`; the server is closed again.
  package static func start(_ setup: Setup) async throws(ListenFault) -> PostgresServer {
    if case .plaintext(beyondLoopback: false) = setup.security, !setup.address.isLoopback {
      throw .plaintextBeyondLoopback(setup.address)
    }
    let shared: SharedState
    do throws(TLSFault) { shared = try SharedState(setup) } catch { throw .tls(error) }
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let limits = setup.limits
    let bootstrap = ServerBootstrap(group: group)
      .accepting(atMost: limits.connections + limits.standingRoom)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .childChannelOption(.socketOption(.so_keepalive), value: 1)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(PostgresHandler(shared))
        }
      }
    do {
      let (host, port) = (setup.address.host, setup.address.port)
      let channel = try await bootstrap.bind(host: host, port: port).get()
      let address = Address(host: host, port: channel.localAddress?.port ?? port)
      group.next().scheduleRepeatedTask(initialDelay: .minutes(1), delay: .minutes(1)) { _ in
        Task {
          // That may free an old version of all shards, for which no connection is to wait.
          shared.readers.nodes.forget(unusedSince: .now - limits.indexMemory)
          await shared.tidySlots()
        }
      }
      return PostgresServer(channel, at: address, group, shared)
    } catch {
      await shared.readers.close()
      try? await group.shutdownGracefully()
      throw .bind(setup.address, systemReason(of: error))
    }
  }

  /// What followers of changes got.
  package var meters: ReplicationMeters { shared.meters }
  /// The followers of changes, by the names of their slots.
  package var slots: [SlotStatus] { shared.slots.all }

  /// Accepts logins from now on.
  package func serve(_ source: any PostgresSource) { shared.source = source }

  /// Reads the files of TLS again, and lets in by another policy. Connections that are made from
  /// now on go by that; an open one ends if its certificate or anonymous access holds no more.
  ///
  /// - Throws: Why the files are of no use; everything stays as it was then.
  package func renew(
    _ security: TransportSecurity, _ policy: AccessPolicy
  ) throws(TLSFault) {
    try shared.renew(security, policy)
    for entry in shared.sessions.all { entry.review() }
  }

  /// Takes no more clients, and ends the connections of those that there are.
  package func close() async {
    try? await channel.close()
    let error = PostgresError(
      .adminShutdown, "terminating connection: this member shuts down", isFatal: true)
    for entry in shared.sessions.all { entry.end(error) }
    await shared.readers.close()
    try? await group.shutdownGracefully()
    shared.saveSlots()
  }
}

/// State shared by the connections of a server.
final class SharedState: Sendable {
  let keyring: Keyring
  let sessions: PostgresSessions
  let readers: QueryReaders
  let limits: PostgresLimits
  let slots: ReplicationSlots
  let slotsFile: String?
  let meters = ReplicationMeters()
  let drops = RoleDrops()
  let refused: @Sendable (_ client: String, PostgresError, String?) -> Void

  private let changing: Mutex<(source: (any PostgresSource)?, binding: [UInt8]?)>

  init(_ setup: PostgresServer.Setup) throws(TLSFault) {
    keyring = try Keyring(setup.security, setup.policy)
    changing = Mutex((nil, try setup.security.endPointBinding()))
    sessions = PostgresSessions(limit: setup.limits.connections)
    readers = QueryReaders(threads: setup.limits.readers, limits: setup.limits.queries)
    limits = setup.limits
    slots = ReplicationSlots(limit: setup.limits.slots)
    slotsFile = setup.slotsFile
    if let slotsFile { slots.load(slotsFile) }
    refused = setup.refused
  }

  /// nil until the member has started.
  var source: (any PostgresSource)? {
    get { changing.withLock { $0.source } }
    set { changing.withLock { $0.source = newValue } }
  }

  /// The channel binding of the current certificate.
  var binding: [UInt8]? { changing.withLock { $0.binding } }

  func renew(_ security: TransportSecurity, _ policy: AccessPolicy) throws(TLSFault) {
    let binding = try security.endPointBinding()
    try keyring.renew(security, policy)
    changing.withLock { $0.binding = binding }
  }
}

extension TransportSecurity {
  fileprivate func endPointBinding() throws(TLSFault) -> [UInt8]? {
    guard case .tls(let files) = self, let identity = files.identity else { return nil }
    return ServerEndPoint.binding(try identity.encodedCertificate())
  }
}
