#if HTTP
  import AionRPC
  import NIOCore
  import NIOHTTP1
  import NIOPosix
  import NIOSSL
  import Synchronization

  /// Serves pages over HTTP/1.1 to GET and HEAD requests. Of a request it uses only the method and
  /// the path.
  final class PageServer: Door {
    typealias Source = @Sendable (_ path: String) async -> Page

    /// An idle connection is closed after this time.
    static let timeout = TimeAmount.seconds(30)

    let address: Address
    private let channel: any Channel
    private let group: MultiThreadedEventLoopGroup
    private let protection: PageProtection

    private init(
      _ channel: any Channel, at address: Address, group: MultiThreadedEventLoopGroup,
      _ protection: PageProtection
    ) {
      self.channel = channel
      self.address = address
      self.group = group
      self.protection = protection
    }

    /// Starts the server.
    ///
    /// Beyond loopback it serves pages over TLS, or without encryption if that is explicitly
    /// allowed.
    ///
    /// - Parameter connections: The maximum number of open connections. Further ones wait until one
    ///   ends.
    static func start(
      at address: Address, security: TransportSecurity, connections: Int, source: @escaping Source
    ) async throws(ServerFault) -> PageServer {
      let protection = PageProtection(try tlsContext(for: address, security))
      let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
      let bootstrap = ServerBootstrap(group: group)
        .accepting(atMost: connections)
        .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
        // A client may close its sending side after its request.
        .childChannelOption(.allowRemoteHalfClosure, value: true)
        .childChannelInitializer { channel in
          channel.eventLoop.makeCompletedFuture {
            let pipeline = channel.pipeline.syncOperations
            if let context = protection.context {
              try pipeline.addHandler(NIOSSLServerHandler(context: context))
            }
            try pipeline.addHandler(IdleStateHandler(allTimeout: Self.timeout))
            try pipeline.configureHTTPServerPipeline(withErrorHandling: true)
            try pipeline.addHandler(PageHandler(source))
          }
        }
      do {
        let channel = try await bootstrap.bind(host: address.host, port: address.port).get()
        let port = channel.localAddress?.port ?? address.port
        return PageServer(
          channel, at: Address(host: address.host, port: port), group: group, protection)
      } catch {
        try? await group.shutdownGracefully()
        throw .listen(.bind(address, systemReason(of: error)))
      }
    }

    private static func tlsContext(
      for address: Address, _ security: TransportSecurity
    ) throws(ServerFault) -> NIOSSLContext? {
      if address.isLoopback { return nil }
      switch security {
      case .plaintext(beyondLoopback: true): return nil
      case .plaintext: throw .listen(.plaintextBeyondLoopback(address))
      case .tls(let files):
        do throws(TLSFault) { return try files.serverContext() } catch {
          throw .listen(.tls(error))
        }
      }
    }

    func renew(_ security: TransportSecurity, _: AccessPolicy) throws(ServerFault) {
      protection.context = try Self.tlsContext(for: address, security)
    }

    func close() async {
      try? await channel.close()
      try? await group.shutdownGracefully()
    }
  }

  /// The current TLS context of the pages.
  private final class PageProtection: Sendable {
    private let current: Mutex<NIOSSLContext?>

    init(_ context: NIOSSLContext?) { current = Mutex(context) }

    /// Nil for no encryption.
    var context: NIOSSLContext? {
      get { current.withLock { $0 } }
      set { current.withLock { $0 = newValue } }
    }
  }
#endif
