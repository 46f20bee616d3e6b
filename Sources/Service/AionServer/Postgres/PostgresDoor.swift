import AionModel
import AionPostgres
import AionRPC
import AionSQL
import Logging
import Synchronization

extension ReplicaService: PostgresSource {
  var cluster: ClusterID { switchboard.cluster }
  var isLeading: Bool { (try? switchboard.leading()) != nil }
}

extension ServerConfiguration {
  /// Starts the server for PostgreSQL clients, if one is configured.
  func postgresServer(logger: Logger) async throws(ServerFault) -> PostgresServer? {
    guard let postgres else { return nil }
    var setup = PostgresServer.Setup(address: postgres)
    setup.security = security
    setup.policy = policy
    setup.limits.connections = postgresConnections
    setup.slotsFile = "\(directory)/followers"
    let refusals = PostgresRefusals(logger: logger)
    setup.refused = { refusals.note($0, $1, $2) }
    do throws(ListenFault) { return try await PostgresServer.start(setup) } catch {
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
