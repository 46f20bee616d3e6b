import AionErrors
public import AionLeadership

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
nonisolated(nonsending) public func withShardHost<Answer>(
  _ configuration: ShardHost.Configuration, engine: any ShardEngine, on plane: RemoteControlPlane,
  _ body: nonisolated(nonsending) (ShardHost) async throws -> Answer
) async throws -> Answer {
  let host = try await ShardHost.start(configuration, engine: engine, on: plane)
  return try await withCleanup {
    try await body(host)
  } cleanup: {
    await host.stop()
  }
}

/// Starts an agent, runs `body` with it, and says goodbye.
nonisolated(nonsending) public func withNodeAgent<Answer>(
  _ configuration: NodeAgent.Configuration, on plane: RemoteControlPlane,
  _ body: nonisolated(nonsending) (NodeAgent) async throws -> Answer
) async throws -> Answer {
  let agent = try await NodeAgent.start(configuration, on: plane)
  return try await withCleanup {
    try await body(agent)
  } cleanup: {
    await agent.stop(.goodbye)
  }
}
