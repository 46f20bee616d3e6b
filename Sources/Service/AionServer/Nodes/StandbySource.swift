import AionCatalog
import AionModel
import AionPlacement
import AionRPC

/// The progress of PostgreSQL standbys on nodes, as their primary reports it.
protocol StandbySource: Sendable {
  /// The reason why no learner is promoted by the primary's word.
  var problem: String? { get }
  var status: ServiceStatus.Primary { get }
  /// Nil unless there is exactly one.
  var primary: (node: NodeID, timeline: UInt64)? { get }

  /// Asks the primary. Its answer replaces the previous one.
  func read(in state: ClusterSnapshot) async

  /// Closes the connection and discards the report, because this process is not the leader or shuts
  /// down.
  func rest() async

  /// The learners that may be promoted: these, and those on nodes whose standbys have caught up.
  /// None while there are two primaries.
  func caughtUp(
    adding others: Set<ReplicaCatchupKey>, among shards: [ShardDescriptor],
    on nodes: [NodeDescriptor]
  ) -> Set<ReplicaCatchupKey>
}
