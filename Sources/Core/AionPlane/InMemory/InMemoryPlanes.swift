public import AionCatalog
public import AionModel

/// A control plane in memory. Several of them may share one `InMemoryLog`.
@_documentation(visibility: internal)
public protocol InMemoryPlane: CommandProposer {
  /// The log for reading and writing.
  var log: InMemoryLog { get }
}

extension InMemoryPlane {
  public var now: WallTime { log.now }

  public func propose(_ batch: CommandBatch) throws(ClusterError) -> Applied {
    do { return try log.propose(batch) } catch { throw error.forEmbedder }
  }

  public func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) throws(ClusterError) -> Answer {
    try log.read(body)
  }

  public func snapshot() -> ClusterSnapshot { log.snapshot() }

  public func changePage(from index: LogIndex) async throws(ClusterError) -> ChangePage {
    guard !Task.isCancelled else { throw .cancelled }
    return try await feed.page(from: index)
  }

  package var feed: ChangeFeed { log.feed }

  /// Not for use outside this package.
  public var _parts: _PlaneParts { log._parts }

  /// For tests: moves this control plane's clock ahead, and returns once the keys are gone that
  /// expire in that time. Nothing is renewed meanwhile, so scopes and holds end as if their
  /// processes had died.
  public func advanceTime(by time: Duration) async { await log.expirer.advanceTime(by: time) }
}

extension InMemoryLog {
  /// An empty log that takes times from the machine's clock.
  public static func byWallClock() -> InMemoryLog {
    InMemoryLog(clock: { .now })
  }
}

/// A volatile control plane with all contracts, for tests and for engines that run alone.
public final class InMemoryControlPlane: ControlPlane, ClusterCatalog, TxnCoordinator,
  InMemoryPlane, ChangeSource
{
  public let log: InMemoryLog

  /// - Parameter log: Pass that of another control plane in memory to share its state.
  public init(log: InMemoryLog = .byWallClock()) { self.log = log }
}

/// A volatile catalog of databases and roles.
public final class InMemoryClusterCatalog: ClusterCatalog, InMemoryPlane, ChangeSource {
  public let log: InMemoryLog

  /// - Parameter log: Pass that of another control plane in memory to share its state.
  public init(log: InMemoryLog = .byWallClock()) { self.log = log }
}

/// A volatile transaction coordinator. If it shares the log of a control plane, it takes the
/// leaders of shards from there. If not, the participants must name them.
public final class InMemoryTxnCoordinator: TxnCoordinator, InMemoryPlane, ChangeSource {
  public let log: InMemoryLog

  /// - Parameter log: Pass that of another control plane in memory to share its state.
  public init(log: InMemoryLog = .byWallClock()) { self.log = log }
}
