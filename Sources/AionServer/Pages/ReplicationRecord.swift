import AionCatalog
import AionModel
import AionPlacement
import Synchronization

/// Counts how well shards are replicated. Keeps the totals, so that the next page only has to count
/// the changes.
final class ReplicationRecord: Sendable {
  private let sharding: ShardingConfiguration
  private let maintains: Bool
  private let needsAgents: Bool
  private let counted: Mutex<ReplicationTotals>

  /// - Parameters:
  ///   - maintains: Whether this process maintains shards periodically when it is the leader.
  ///   - needsAgents: Whether only agents report which learners have caught up.
  init(_ sharding: ShardingConfiguration, maintains: Bool, needsAgents: Bool) {
    self.sharding = sharding
    self.maintains = maintains
    self.needsAgents = needsAgents
    counted = Mutex(ReplicationTotals(policy: sharding.policy))
  }

  func totals(of snapshot: ClusterSnapshot) -> ReplicationTotals {
    counted.withLock { counted in
      counted.update(to: snapshot)
      return counted
    }
  }

  /// The status of the first `limit` shards.
  func shards(of snapshot: ClusterSnapshot, atMost limit: Int) -> [ShardReplicationStatus] {
    ReplicationStatusSnapshot(
      of: Array(snapshot.shards().prefix(limit)), on: snapshot.nodes(),
      replicationFactor: sharding.replicationFactor
    ).shards
  }

  /// The nodes that have voters although they lack a required attribute.
  func misplacedVoters(in snapshot: ClusterSnapshot) -> [MisplacedVoters] {
    MisplacedVoters.all(in: snapshot, policy: sharding.policy)
  }

  /// The nodes that are being drained and are not empty.
  func drains(in snapshot: ClusterSnapshot) -> [DrainStatus] {
    // Count the shards only if a node is being drained.
    guard snapshot.nodes().contains(where: \.isDraining) else { return [] }
    return totals(of: snapshot)
      .drains(
        in: snapshot, configuration: sharding, maintains: maintains, needsAgents: needsAgents)
  }
}
