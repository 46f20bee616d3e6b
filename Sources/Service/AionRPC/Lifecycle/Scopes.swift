public import AionLeadership
import AionMetadata
import AionModel

/// Runs `body` with a client, and closes the client's session and connections.
nonisolated(nonsending) public func withRemoteControlPlane<Answer>(
  _ configuration: RemoteConfiguration,
  _ body: nonisolated(nonsending) (RemoteControlPlane) async throws -> Answer
) async throws -> Answer {
  let plane = RemoteControlPlane(configuration)
  return try await withCleanup {
    try await body(plane)
  } cleanup: {
    await plane.close()
  }
}

/// Starts a cache, runs `body` with it, and closes it. `remote` stays open.
nonisolated(nonsending) public func withCachedControlPlane<Answer>(
  _ remote: RemoteControlPlane,
  _ body: nonisolated(nonsending) (CachedControlPlane) async throws -> Answer
) async throws -> Answer {
  let cache = try await CachedControlPlane.start(remote)
  defer { cache.close() }
  return try await body(cache)
}

/// Starts a host, runs `body` with it, hands over the node's shards, and stops.
///
/// - Throws: The error of `body`. If another process takes the node's name, or the node is removed,
///   `body` is cancelled, and code 57P01 is thrown.
nonisolated(nonsending) public func withShardHost<Answer>(
  _ configuration: ShardHost.Configuration, engine: any ShardEngine, on plane: RemoteControlPlane,
  _ body: nonisolated(nonsending) (ShardHost) async throws -> Answer
) async throws -> Answer {
  let host = try await ShardHost.start(configuration, engine: engine, on: plane)
  return try await host.scope { try await body(host) }
}

/// Starts an agent, runs `body` with it, and says goodbye.
///
/// - Throws: The error of `body`. If another process takes the node's name, or the node is removed,
///   `body` is cancelled, and code 57P01 is thrown.
nonisolated(nonsending) public func withNodeAgent<Answer>(
  _ configuration: NodeAgent.Configuration, on plane: RemoteControlPlane,
  _ body: nonisolated(nonsending) (NodeAgent) async throws -> Answer
) async throws -> Answer {
  let agent = try await NodeAgent.start(configuration, on: plane)
  return try await agent.scope { try await body(agent) }
}

extension RunningNode {
  /// Runs `body` in a child task on the caller's actor, so that it can be cancelled without the
  /// caller's task.
  fileprivate func scope<Answer>(
    isolation: isolated (any Actor)? = #isolation,
    _ body: nonisolated(nonsending) () async throws -> Answer
  ) async throws -> Answer {
    try await withoutActuallyEscaping(body) { body in
      let call = LentCall(body)
      let standing = await withTaskGroup(of: NodeStanding?.self) { group in
        group.addTask { await self.untilEnded() }
        group.addTask {
          await call.run(on: isolation)
          return nil
        }
        defer { group.cancelAll() }
        // After `stop` the body goes on.
        while let ended = await group.next() {
          if ended != nil || call.hasEnded.value != nil { return ended }
        }
        return nil
      }
      await Task { await self.signOff() }.value
      try standing?.refuse()
      return try call.outcome.get()
    }
  }
}

// One child task uses it, on the caller's actor, while the caller waits for that task.
private final class LentCall<Answer>: @unchecked Sendable {
  let hasEnded = Latch<Void>()
  private(set) var outcome: Result<Answer, any Error> = .failure(ClusterError.cancelled)
  private var body: (nonisolated(nonsending) () async throws -> Answer)?

  init(_ body: nonisolated(nonsending) @escaping () async throws -> Answer) { self.body = body }

  func run(on _: isolated (any Actor)?) async {
    guard let body = body.take() else { return }
    do { outcome = .success(try await body()) } catch { outcome = .failure(error) }
    hasEnded.open(())
  }
}
