import AionCluster
import AionErrors
public import AionModel
public import AionRPC
public import Logging
public import ServiceLifecycle
import Synchronization

/// Starts a member, waits until its group is ready, runs `body`, and closes the member.
///
/// - Throws: The error of `body`. If the member fails, `body` is cancelled, and the `ServerFault`
///   is thrown.
public func withMemberServer<Answer: Sendable>(
  _ configuration: ServerConfiguration, logger: Logger = Logger(label: "aion"),
  _ body: @Sendable (MemberServer) async throws -> Answer
) async throws -> Answer {
  let server = try await MemberServer.start(configuration, logger: logger)
  return try await withCleanup {
    try await withoutActuallyEscaping(body) { body in
      try await withThrowingTaskGroup(of: Answer?.self) { group in
        group.addTask {
          try await server.untilFailed()
          return nil
        }
        group.addTask {
          try await server.untilReady()
          return try await body(server)
        }
        defer { group.cancelAll() }
        for try await case let answer? in group { return answer }
        throw ClusterError.cancelled
      }
    }
  } cleanup: {
    await server.close()
  }
}

extension MemberServer: Service {
  /// Waits for a graceful shutdown or a cancellation, and closes the member.
  ///
  /// - Throws: The `ServerFault` if the member cannot go on. It is closed then, too.
  public func run() async throws {
    try await withCleanup {
      try await cancelWhenGracefulShutdown { try await self.untilFailed() }
    } cleanup: {
      await self.close()
    }
  }

  /// Waits until the group has a leader, this member has every acknowledged write, and a new group
  /// has its feature level. Founders wait for each other.
  ///
  /// - Throws: `cancelled`, `closed`.
  public func untilReady() async throws(ClusterError) {
    while !switchboard.isLeaving {
      if switchboard.isFounded.load(ordering: .acquiring), (try? await member.confirmRead()) != nil
      {
        return
      }
      guard (try? await Task.sleep(for: .milliseconds(10))) != nil else { throw .cancelled }
    }
    throw .closed
  }

  /// Routes by this member's own state, so that the process needs no cache.
  public var router: ShardRouter {
    ShardRouter(state: member.snapshot) { [member] in
      (try? await member.snapshot(atLeast: $0)) != nil
    }
  }
}

extension Switchboard {
  /// The client for the application in this process.
  func ownClient(
    _ configuration: ServerConfiguration, at listening: Address, logger: Logger
  ) -> RemoteControlPlane {
    let stated = Address(identity.address).flatMap { $0.isUnspecified ? nil : $0 }
    let own = stated ?? Address(host: "localhost", port: listening.port)
    var remote = RemoteConfiguration(addresses: [own], name: configuration.name.name)
    remote.cluster = cluster
    remote.limits = configuration.limits
    remote.notice = { logger.notice("\($0)") }
    remote.credentials = { [relay] in (relay.credentials.security, relay.credentials.token) }
    return RemoteControlPlane(remote)
  }
}
