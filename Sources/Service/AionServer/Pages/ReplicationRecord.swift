import AionCatalog
import AionModel
import AionPlacement
import Synchronization

/// Counts how well shards are replicated. Keeps the totals, so that the next page only has to count
/// the changes.
final class ReplicationRecord: Sendable {
  let sharding: ShardingConfiguration
  private let watch: NodeWatch
  private let counted: Mutex<ReplicationTotals>

  init(_ sharding: ShardingConfiguration, _ watch: NodeWatch) {
    self.sharding = sharding
    self.watch = watch
    counted = Mutex(ReplicationTotals(policy: sharding.policy))
  }

  /// By the nodes of the replicas alone.
  private func totals(of snapshot: ClusterSnapshot, by observer: ClusterWatch) -> ReplicationTotals
  {
    counted.withLock { counted in
      counted.update(to: snapshot, by: observer)
      return counted
    }
  }

  /// - Parameter observer: The watch that has looked at this state; nil: the latest one.
  func count(
    _ snapshot: ClusterSnapshot, by observer: ClusterWatch? = nil
  ) -> (health: ShardHealth, totals: ReplicationTotals) {
    let observer = observer ?? watch.latest
    var counts = ShardSurvey(of: snapshot, by: observer).count(
      from: totals(of: snapshot, by: observer))
    if let problem = watch.standbys?.problem {
      counts.health.warn("PostgreSQL: \(problem)")
    }
    return counts
  }

  /// The status of the first `limit` shards.
  func shards(of snapshot: ClusterSnapshot, atMost limit: Int) -> [ShardReplicationStatus] {
    ShardSurvey(of: snapshot, by: watch.latest).statuses(of: Array(snapshot.shards().prefix(limit)))
  }

  /// The nodes that have voters although they lack a required attribute.
  func misplacedVoters(in snapshot: ClusterSnapshot) -> [MisplacedVoters] {
    MisplacedVoters.all(in: snapshot, policy: sharding.policy) {
      totals(of: snapshot, by: watch.latest)
    }
  }

  /// The nodes that are being drained and are not empty.
  func drains(in snapshot: ClusterSnapshot) -> [DrainStatus] {
    // Count the shards only if a node is being drained.
    guard snapshot.nodes().contains(where: \.isDraining) else { return [] }
    let observer = watch.latest
    return totals(of: snapshot, by: observer)
      .drains(
        in: snapshot, configuration: sharding, maintains: watch.maintenanceOff == nil,
        onlyKeepsVoters: watch.onlyKeepsVoters, needsAgents: watch.standbys == nil,
        withoutPositions: observer.nodesWithoutPositions,
        stalled: observer.stalledDrains, withoutRoom: observer.shardsWithoutRoom(in: snapshot))
  }
}
