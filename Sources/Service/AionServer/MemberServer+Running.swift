import AionCluster
import AionMetadata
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
          do {
            try await server.untilReady()
            return try await body(server)
          } catch {
            // The body may meet the failure first.
            throw server.fate.failure.value?.map { $0 } ?? error
          }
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
  /// Waits for a graceful shutdown, a cancellation or `close`, and closes the member.
  ///
  /// Hosts and agents that use `client` are stopped first. They need it to hand their shards over,
  /// and a `ServiceGroup` cancels all its services at once.
  ///
  /// - Throws: The `ServerFault` if the member cannot go on. It is closed then, too.
  public func run() async throws {
    try await withCleanup {
      try await cancelWhenGracefulShutdown { try await self.untilFailed() }
    } cleanup: {
      await self.client.stopNodes()
      await self.close()
    }
  }

  /// Waits until the group has a leader, this member has every acknowledged write, and a new or old
  /// group has its feature level. Founders wait for each other, and a member that joins or rejoins
  /// waits until it votes, as `/readyz` does.
  ///
  /// - Throws: `cancelled`, `closed`; code 58030 if the member's disk has failed, and 57P01 if it
  ///   was removed from its group or could not rejoin it.
  public func untilReady() async throws(ClusterError) {
    while !isClosing {
      try fate.check()
      let member = member
      if !member.isBelowFloor, (try? await member.confirmRead()) != nil,
        let health = switchboard.health, health.unreadiness == nil
      {
        return
      }
      guard (try? await Task.sleep(for: .milliseconds(10))) != nil else { throw .cancelled }
    }
    try fate.check()
    throw .closed
  }

  /// Routes by this member's own state, so that the process needs no cache. Once the member has
  /// failed or was removed, the router throws as `untilReady` does.
  public var router: ShardRouter {
    ShardRouter { [self] in
      try fate.check()
      return member.state
    } waitForEntry: { [self] index in
      await Enclosure.$current.withValue(nil) {
        (try? await member.snapshot(atLeast: index)) != nil
      }
    } catchUp: { [self] in
      _ = try? await member.confirmRead()
    }
  }
}

extension Switchboard {
  /// The client for the application in this process.
  func ownClient(
    of member: ReplicatedControlPlane, _ configuration: ServerConfiguration, at listening: Address,
    logger: Logger
  ) -> RemoteControlPlane {
    let stated = Address(identity.address).flatMap { $0.isUnspecified ? nil : $0 }
    let own = stated ?? Address(host: "localhost", port: listening.port)
    var remote = RemoteConfiguration(addresses: [own], name: configuration.name.name)
    let loopback = Address(
      host: listening.host.contains(":") ? "::1" : "127.0.0.1", port: listening.port)
    remote.ownMember = (own, listening.isUnspecified ? loopback : listening)
    remote.ownFeed = member.feed
    remote.cluster = cluster
    remote.limits = configuration.limits
    remote.notice = { logger.notice("\($0)") }
    remote.credentials = { [relay] in relay.credentials }
    return RemoteControlPlane(remote)
  }
}
