package import AionModel

/// The settings by which the leader of a control plane maintains shards.
package struct MaintenanceRules: Sendable {
  package var policy = ReplicaPlacementPolicy()
  package var options = ReplicationMaintenanceOptions()
  package var replaceAfter = ClusterObservations().replaceAfter
  package var settlingTime = ClusterObservations().settlingTime
  /// How long a learner may make no progress before another node is tried. It doubles with each
  /// attempt, because some engines report nothing until they have copied a whole shard.
  package var learnerTimeout = Duration.seconds(900)
  /// Whether a shard keeps its leader, even one that is down, if none of its nodes reports a
  /// position.
  package var keepsUnreportedLeaders = false

  package init() {}

  /// How long a learner may make no progress before its shard counts as stuck.
  var stuckAfter: Duration { min(.seconds(60), learnerTimeout / 2) }
}
