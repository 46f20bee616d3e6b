import AionModel
import AionRPC
import Logging

/// A listener beside the one for members and clients. The package's traits decide which are built.
protocol Door: AnyObject, Sendable {
  var address: Address { get }

  /// Reads the TLS files again, for new connections.
  func renew(_ security: TransportSecurity, _ policy: AccessPolicy) throws(ServerFault)
  func close() async
}

/// A listener for clients of the catalog.
protocol APIDoor: Door {
  /// As `Keyring.nodeExpiries`.
  var nodeExpiries: [String: CertificateLife] { get }
  func serve(_ service: ReplicaService)
  func addMetrics(to page: inout MetricsPage, of applied: LogIndex)
}

/// The listener for PostgreSQL clients.
protocol PostgresDoor: APIDoor {
  /// The counters of clients that follow the catalog.
  var streams: ServiceStatus.Streams { get }

  func followers(of applied: LogIndex) -> [StatusPage.Follower]
}

extension PostgresDoor {
  var nodeExpiries: [String: CertificateLife] { [:] }
}

extension ServerConfiguration {
  /// Starts the server of the pages, if one is configured.
  func pageServer(
    source: @escaping @Sendable (String) -> Page
  ) async throws(ServerFault) -> (any Door)? {
    guard let pages else { return nil }
    #if HTTP
      return try await PageServer(at: pages, security: security, connections: pageConnections) {
        source($0)
      }
    #else
      throw .needsTrait("HTTP", for: "pages = \(pages)")
    #endif
  }

  /// Starts the server of the HTTP interface, if one is configured.
  func apiServer(logger: Logger) async throws(ServerFault) -> (any APIDoor)? {
    guard let api else { return nil }
    #if HTTP
      return try await APIListener(at: api, self, logger: logger)
    #else
      throw .needsTrait("HTTP", for: "api = \(api)")
    #endif
  }

  /// Starts the server for PostgreSQL clients, if one is configured.
  func postgresServer(logger: Logger) async throws(ServerFault) -> (any PostgresDoor)? {
    guard let postgres else { return nil }
    #if PostgreSQL
      return try await PostgresListener(at: postgres, self, logger: logger)
    #else
      throw .needsTrait("PostgreSQL", for: "postgres = \(postgres)")
    #endif
  }
}
