import AionFiles
import AionModel
import AionPasswords
package import AionRPC
import NIOCore
import NIOPosix
import NIOSSL

/// A connection to a PostgreSQL server, for statements with small results. It closes when the
/// object is released.
package final class PostgresClient: Sendable {
  private let channel: any Channel
  /// The settings that the server reported at the login.
  package let settings: [String: String]

  private init(_ channel: any Channel, settings: [String: String]) {
    self.channel = channel
    self.settings = settings
  }

  deinit { channel.close(promise: nil) }

  /// Connects to one address of the target, and logs in.
  ///
  /// - Parameter timeLimit: Applies to connecting, to the login and to each statement.
  package static func open(
    _ target: PostgresTarget, at address: Address, timeLimit: Duration
  ) async throws(ClientFault) -> PostgresClient {
    let password: String?
    do throws(TextFileFault) { password = try target.password(at: address) } catch {
      throw .unfit("passfile: \(error)")
    }
    var terms = PrimarySession.Terms(
      user: target.user, database: target.database, password: password,
      nonce: Base64.encode(.random(18)))
    let protection = try target.clientProtection(at: address)
    terms.asksForTLS = protection != nil
    terms.needsTLS = target.protection != .prefer
    let bootstrap = ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .connectTimeout(TimeAmount(timeLimit))
      .channelInitializer { [terms] channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(
            ClientHandler(terms, protection, timeLimit: timeLimit))
        }
      }
    let connecting =
      if let socket = address.socketPath {
        bootstrap.connect(unixDomainSocketPath: socket)
      } else {
        bootstrap.connect(host: address.host, port: address.port)
      }
    let channel: any Channel
    do { channel = try await connecting.get() } catch {
      throw .unreachable(systemReason(of: error))
    }
    let reported = try await Self.answer(to: nil, over: channel).map { ($0[0] ?? "", $0[1] ?? "") }
    return PostgresClient(channel, settings: Dictionary(reported) { $1 })
  }

  /// Executes one statement. Calls must not overlap.
  package func rows(of statement: String) async throws(ClientFault) -> [PrimarySession.Row] {
    try await Self.answer(to: statement, over: channel)
  }

  private static func answer(
    to statement: String?, over channel: any Channel
  ) async throws(ClientFault) -> [PrimarySession.Row] {
    let answer = channel.eventLoop.makePromise(of: [PrimarySession.Row].self)
    channel.writeAndFlush(ClientHandler.Question(statement, answer: answer))
      .whenFailure { answer.fail($0 as? ClientFault ?? ClientFault.closed) }
    do { return try await answer.futureResult.get() } catch {
      throw error as? ClientFault ?? .closed
    }
  }

  /// Closes the connection. A statement in progress fails.
  package func close() { channel.close(promise: nil) }
}

extension Address {
  /// The path of PostgreSQL's Unix socket, if the host is a directory.
  fileprivate var socketPath: String? {
    host.hasPrefix("/") ? "\(host)/.s.PGSQL.\(port)" : nil
  }
}

extension PostgresTarget {
  /// nil for a connection without TLS, such as over a Unix socket.
  fileprivate func clientProtection(
    at address: Address
  ) throws(ClientFault) -> ClientHandler.Protection? {
    guard protection != .disable, address.socketPath == nil else { return nil }
    var configuration = TLSConfiguration.makeClientConfiguration()
    configuration.minimumTLSVersion = .tlsv12
    configuration.certificateVerification =
      switch protection {
      case .verifyHost: .fullVerification
      case .verifyAuthority: .noHostnameVerification
      case .disable, .prefer, .require: .none
      }
    do {
      if let authority {
        configuration.trustRoots = .certificates(try NIOSSLCertificate.fromPEMFile(authority))
      }
      return ClientHandler.Protection(
        context: try NIOSSLContext(configuration: configuration), host: address.tlsName)
    } catch {
      throw .unfit("sslrootcert: \(authority ?? "") is no certificate in PEM, or cannot be read")
    }
  }
}
