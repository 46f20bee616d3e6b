import AionMetadata
import AionModel
public import ServiceLifecycle

// Each `run` is for a `ServiceGroup`, or for a task that is cancelled at the end.

extension ShardHost: Service {
  /// Waits for a graceful shutdown or a cancellation, hands over the node's shards, and stops.
  ///
  /// - Throws: Code 57P01 if another process has taken the node's name, or the node was removed.
  public func run() async throws {
    try await withCleanup {
      try await cancelWhenGracefulShutdown { await self.untilEnded() }?.refuse()
    } cleanup: {
      await self.stop()
    }
  }
}

extension NodeAgent: Service {
  /// Waits for a graceful shutdown or a cancellation, and says goodbye.
  ///
  /// - Throws: Code 57P01 if another process has taken the node's name, or the node was removed.
  public func run() async throws {
    try await withCleanup {
      try await cancelWhenGracefulShutdown { await self.untilEnded() }?.refuse()
    } cleanup: {
      await self.stop(.goodbye)
    }
  }
}

extension CachedControlPlane: Service {
  /// Waits for a graceful shutdown, a cancellation or `close`, and stops following.
  public func run() async {
    await cancelWhenGracefulShutdown { await self.untilClosed() }
    close()
  }
}

extension NodeStanding {
  func refuse() throws(ClusterError) {
    throw .other(sqlState: "57P01", message: "this process no longer speaks for its node: \(self)")
  }
}
