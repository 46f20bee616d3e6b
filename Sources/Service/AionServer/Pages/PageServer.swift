#if HTTP
  import AionHTTP
  import AionRPC
  import NIOCore
  import NIOHTTP1
  import NIOSSL
  import Synchronization

  /// Serves pages over HTTP/1.1 to GET and HEAD requests. Of a request it uses only the method and
  /// the path.
  final class PageServer: Door {
    typealias Source = @Sendable (_ path: String) async -> Page

    private let server: WebServer
    private let protection: PageProtection

    var address: Address { server.address }

    /// Starts the server.
    ///
    /// Beyond loopback it serves pages over TLS, or without encryption if that is explicitly
    /// allowed.
    ///
    /// - Parameter connections: As for `WebServer`.
    init(
      at address: Address, security: TransportSecurity, connections: Int, source: @escaping Source
    ) async throws(ServerFault) {
      let protection = PageProtection(try Self.tlsContext(for: address, security))
      self.protection = protection
      do throws(ListenFault) {
        server = try await WebServer(at: address, connections: connections) { channel in
          if let context = protection.context {
            try channel.pipeline.syncOperations.addHandler(NIOSSLServerHandler(context: context))
          }
          return { Self.admit($0, to: source) }
        }
      } catch {
        throw .listen(error)
      }
    }

    private static func admit(_ head: HTTPRequestHead, to source: @escaping Source) -> Reception {
      let hasBody =
        head.headers.contains(name: "transfer-encoding")
        || head.headers["content-length"].contains { $0 != "0" }
      guard head.method == .GET || head.method == .HEAD, !hasBody else {
        var refusal = Reply(Page(status: .methodNotAllowed, body: "only GET and HEAD\n"))
        refusal.headers.add(name: "allow", value: "GET, HEAD")
        return .refused(refusal)
      }
      let path = String(head.uri.prefix { $0 != "?" })
      return .accepted { _, _ in
        await withTaskExecutorPreference(globalConcurrentExecutor) { Reply(await source(path)) }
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
      await server.close()
    }
  }

  extension Reply {
    fileprivate init(_ page: Page) {
      self.init(page.status.rawValue, type: page.type, Array(page.body.utf8))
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
