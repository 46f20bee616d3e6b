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

  func totals(of snapshot: ClusterSnapshot) -> ReplicationTotals {
    let lost = watch.latest.lostNodes
    return counted.withLock { counted in
      counted.update(to: snapshot, lost: lost)
      return counted
    }
  }

  /// - Parameter observer: The watch that has looked at this state; nil: the latest one.
  func health(of snapshot: ClusterSnapshot, by observer: ClusterWatch? = nil) -> ShardHealth {
    var survey = ShardSurvey(of: snapshot, by: observer ?? watch.latest)
    var health = survey.health(with: totals(of: snapshot))
    if let problem = watch.standbys?.problem {
      health.warnings.append("PostgreSQL: \(problem)")
    }
    return health
  }

  /// The status of the first `limit` shards.
  func shards(of snapshot: ClusterSnapshot, atMost limit: Int) -> [ShardReplicationStatus] {
    ShardReplicationStatus.all(
      of: Array(snapshot.shards().prefix(limit)), in: snapshot, settings: sharding.policy)
  }

  /// The nodes that have voters although they lack a required attribute.
  func misplacedVoters(in snapshot: ClusterSnapshot) -> [MisplacedVoters] {
    MisplacedVoters.all(in: snapshot, policy: sharding.policy) { totals(of: snapshot) }
  }

  /// The nodes that are being drained and are not empty.
  func drains(in snapshot: ClusterSnapshot) -> [DrainStatus] {
    // Count the shards only if a node is being drained.
    guard snapshot.nodes().contains(where: \.isDraining) else { return [] }
    return totals(of: snapshot)
      .drains(
        in: snapshot, configuration: sharding, maintains: watch.maintenanceOff == nil,
        needsAgents: watch.standbys == nil, withoutPositions: watch.latest.nodesWithoutPositions)
  }
}
