#if PostgreSQL
  import AionModel
  import AionPostgres
  import AionRPC
  import AionSQL
  import Logging
  import Synchronization

  extension ReplicaService: PostgresSource {
    var isLeading: Bool { (try? switchboard.leading()) != nil }
  }

  /// The server for PostgreSQL clients.
  final class PostgresListener: PostgresDoor {
    private let server: PostgresServer

    var address: Address { server.address }
    var streams: ServiceStatus.Streams { ServiceStatus.Streams(server.meters) }

    func serve(_ service: ReplicaService) { server.serve(service) }
    func close() async { await server.close() }

    func renew(_ security: TransportSecurity, _ policy: AccessPolicy) throws(ServerFault) {
      do throws(TLSFault) { try server.renew(security, policy) } catch {
        throw .listen(.tls(error))
      }
    }

    func followers(of applied: LogIndex) -> [StatusPage.Follower] {
      server.slots.map { StatusPage.Follower($0, of: applied) }
    }

    func addMetrics(to page: inout MetricsPage, of applied: LogIndex) {
      page.addFollowers(server, of: applied)
    }

    init(
      at address: Address, _ configuration: ServerConfiguration, logger: Logger
    ) async throws(ServerFault) {
      var setup = PostgresServer.Setup(address: address)
      setup.security = configuration.security
      setup.policy = configuration.policy
      setup.limits.connections = configuration.postgresConnections
      setup.slotsFile = "\(configuration.directory)/followers"
      let refusals = PostgresRefusals(logger: logger)
      setup.refused = { refusals.note($0, $1, $2) }
      do throws(ListenFault) { server = try await PostgresServer.start(setup) } catch {
        throw .listen(error)
      }
    }
  }

  /// Logs refused logins, throttled.
  private final class PostgresRefusals: Sendable {
    private let logger: Logger
    private let throttle = Mutex(LogThrottle(interval: .seconds(10)))

    init(logger: Logger) { self.logger = logger }

    func note(_ client: String, _ error: PostgresError, _ reason: String?) {
      guard let kept = throttle.withLock({ $0.pass(at: .now) }) else { return }
      var metadata: Logger.Metadata = ["from": "\(client)", "reason": "\(error.message)"]
      if let reason { metadata["because"] = "\(reason)" }
      if kept > 0 { metadata["before"] = "\(kept) more" }
      logger.warning("a client of PostgreSQL was not let in", metadata: metadata)
    }
  }
#endif
