import AionCatalog
import AionErrors
public import AionModel
public import AionPlacement

/// Opens a control plane, runs `body` with it, and closes it.
nonisolated(nonsending) public func withDurableControlPlane<Answer>(
  at path: String, configuration: DurableConfiguration = DurableConfiguration(),
  _ body: nonisolated(nonsending) (DurableControlPlane) async throws -> Answer
) async throws -> Answer {
  let plane = try await DurableControlPlane.open(at: path, configuration: configuration)
  return try await withCleanup {
    try await body(plane)
  } cleanup: {
    await plane.close()
  }
}

extension DurableControlPlane {
  /// Waits until the task is cancelled or the control plane is closed, and closes it.
  public func run() async throws(ClusterError) {
    try await run(maintaining: ShardingConfiguration())
  }

  /// As `run()`, and meanwhile repairs and balances the shards of every database, if the settings
  /// turn sharding and auto-rebalance on.
  ///
  /// - Parameters:
  ///   - interval: The time between two passes. A pass also runs when a node changes.
  ///   - caughtUp: The learners that may become voters; asked before each pass.
  /// - Throws: The error of a pass that a later one would get, too: `storageFailed`.
  public func run(
    maintaining settings: ShardingConfiguration, every interval: Duration = .seconds(10),
    caughtUp: () async -> Set<ReplicaCatchupKey> = { [] }
  ) async throws(ClusterError) {
    let (due, signal) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    let isMaintained = settings.isEnabled && settings.autoRebalance
    let watching = Task {
      await untilClosed(notingNodes: isMaintained, to: signal)
      signal.finish()
    }
    let timing = Task {
      repeat { signal.yield() } while (try? await Task.sleep(for: interval)) != nil
    }
    try await withCleanup { () throws(ClusterError) in
      for await _ in due where isMaintained {
        try await maintain(by: settings, promoting: await caughtUp())
      }
    } cleanup: {
      for task in [watching, timing] { task.cancel() }
      await self.close()
    }
  }

  private func maintain(
    by settings: ShardingConfiguration, promoting learners: Set<ReplicaCatchupKey>
  ) async throws(ClusterError) {
    let maintainer = ReplicationMaintainer(plane: self, configuration: settings)
    for database in Set(snapshot().shards().lazy.map(\.key.database)).sorted() {
      do throws(ClusterError) {
        try await maintainer.maintain(database, caughtUpLearners: learners)
      } catch {
        if case .storageFailed = error { throw error }
      }
    }
  }

  private func untilClosed(notingNodes: Bool, to signal: AsyncStream<Void>.Continuation) async {
    var known = snapshot()
    while !Task.isCancelled {
      // No entry has the last index, so that only the closing ends that wait.
      let next = notingNodes ? known.applied.next : LogIndex(.max)
      do throws(ClusterError) { _ = try await feed.page(from: next) } catch {
        guard case .compacted = error else { return }
      }
      let old = exchange(&known, with: snapshot())
      if !known.differences(of: NodeDescriptor.self, since: old).isEmpty { signal.yield() }
    }
  }
}
