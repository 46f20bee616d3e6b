package import AionLeadership
package import AionModel

/// The settings by which the leader of a control plane maintains shards.
package struct MaintenanceRules: Hashable, Sendable {
  package var policy = ReplicaPlacementPolicy()
  package var options = ReplicationMaintenanceOptions()
  package var marks = SpaceMarks()
  package var elections = ElectorRules()
  package var replaceAfter = ClusterObservations().replaceAfter
  package var settlingTime = ClusterObservations().settlingTime
  /// How long a learner may make no progress before another node is tried. It doubles with each
  /// attempt, because some engines report nothing until they have copied a whole shard.
  package var learnerTimeout = Duration.seconds(900)
  /// Whether a shard keeps its leader, even one that is down, if none of its nodes reports a
  /// position.
  package var keepsUnreportedLeaders = false
  /// False for a control plane without a network. Silence then says nothing about a node, so no
  /// node expires, and no shard is sealed.
  package var getsHeartbeats = true

  /// The time between two maintenance passes that no event has asked for; nil for no passes at all.
  package var passInterval: Duration? = .seconds(10)
  /// The setting that keeps the leader from moving replicas by itself; nil if there is none.
  package var maintenanceOff: String?
  /// Whether it adds and replaces the voters of hosted shards in spite of `maintenanceOff`. Their
  /// hosts copy the rows, so the catalog cannot name a voter that has none.
  package var onlyKeepsVoters = false

  /// As `CopyBudget.places`.
  package var largeCopies = 4
  /// Whether granted shards change their leaders for balance as fast as the hand-overs finish.
  package var pacesLeaders = false
  /// The most shards with news that one pass takes from the queue, and the most hand-overs.
  package var sliceLimit = 1_024
  /// The shards that the patrol reads at each interval. A million take ten minutes.
  package var patrolLimit = 16_384

  package init() {}

  /// Nil if the leader repairs shards of this kind by itself.
  package func settingThatHalts(_ kind: LeadershipKind) -> String? {
    onlyKeepsVoters && kind != .recorded ? nil : maintenanceOff
  }

  var repairsAnyShard: Bool { maintenanceOff == nil || onlyKeepsVoters }

  /// How long a learner may make no progress before its shard counts as stuck.
  var stuckAfter: Duration { min(.seconds(60), learnerTimeout / 2) }

  var ofElector: ElectorRules {
    var all = elections
    all.replaceAfter = replaceAfter
    all.learnerTimeout = learnerTimeout
    all.rebuildsFailedCopies = maintenanceOff == nil
    return all
  }
}
