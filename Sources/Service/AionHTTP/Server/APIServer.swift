import AionModel
package import AionRPC
import HummingbirdCore
import Logging
import NIOCore
import NIOPosix

/// Serves the HTTP interface and the console (Docs/Building/HTTP.md).
package final class APIServer: Sendable {
  package struct Setup: Sendable {
    package var address: Address
    package var security: TransportSecurity
    package var policy: AccessPolicy
    /// The names by which clients may reach it without TLS, besides addresses and `localhost`.
    package var hosts: [String] = []
    /// Further connections wait.
    package var connections = 1_024

    package init(address: Address, security: TransportSecurity, policy: AccessPolicy) {
      (self.address, self.security, self.policy) = (address, security, policy)
    }
  }

  package let address: Address
  private let responder: Responder
  private let running: Task<Void, Never>

  private init(at address: Address, _ responder: Responder, _ running: Task<Void, Never>) {
    (self.address, self.responder, self.running) = (address, responder, running)
  }

  /// Begins to listen. Requests get 503 until `serve`.
  package static func start(_ setup: Setup) async throws(ListenFault) -> APIServer {
    if case .plaintext(beyondLoopback: false) = setup.security, !setup.address.isLoopback {
      throw .plaintextBeyondLoopback(setup.address)
    }
    let keyring: Keyring
    do throws(TLSFault) { keyring = try Keyring(setup.security, setup.policy) } catch {
      throw .tls(error)
    }
    let responder = Responder(
      keyring, hosts: setup.hosts + [setup.address.host], connections: setup.connections)
    let (outcome, report) = AsyncStream<Result<Int, any Error>>.makeStream()
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let running = Task {
      // On the thread of their connections, requests need not wake another one.
      await withTaskExecutorPreference(ServingLoop(group.next())) {
        do { try await run(setup, responder, on: group) { report.yield(.success($0)) } } catch {
          report.yield(.failure(error))
        }
      }
      report.finish()
      try? await group.shutdownGracefully()
    }
    // In a task of its own, so that a cancellation leaves no server behind.
    switch await Task(operation: { await outcome.first { _ in true } }).value {
    case .success(let port):
      return APIServer(at: Address(host: setup.address.host, port: port), responder, running)
    case .failure(let error): throw .bind(setup.address, systemReason(of: error))
    case nil: throw .bind(setup.address, "the server has ended")
    }
  }

  /// The server ends with this call, because its channel still needs the event loop then.
  private static func run(
    _ setup: Setup, _ responder: Responder, on group: any EventLoopGroup,
    listening: @escaping @Sendable (_ port: Int) -> Void
  ) async throws {
    // Its lines are about single connections.
    let silent = Logger(label: "http") { _ in SwiftLogNoOpLogHandler() }
    try await Server(
      childChannelSetup: APIChannel(responder: responder),
      configuration: .init(
        address: .hostname(setup.address.host, port: setup.address.port), backlog: 1_024,
        availableConnectionsDelegate: MaximumAvailableConnections(setup.connections, logger: silent)
      ),
      onServerRunning: { listening($0.localAddress?.port ?? setup.address.port) },
      eventLoopGroup: group, logger: silent
    ).run()
  }

  package func serve(_ source: any APISource) { responder.attach(source) }

  /// Reads the TLS files again, for new connections. The policy holds from the next request on.
  package func renew(_ security: TransportSecurity, _ policy: AccessPolicy) throws(TLSFault) {
    try responder.keyring.renew(security, policy)
  }

  /// Ends the requests that wait, and all connections.
  package func close() async {
    responder.attach(nil)
    running.cancel()
    await running.value
  }
}
