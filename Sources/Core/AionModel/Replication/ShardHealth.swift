/// The numbers of shards with each kind of problem (Docs/Operating/Nodes.md).
package struct ShardHealth: Hashable, Sendable, Codable {
  package var total = 0
  /// The leader's node is down, or the leader may have lost data.
  package var withoutLeader = 0
  package var withoutQuorum = 0
  /// Fewer live voters than the replication factor.
  package var underReplicated = 0
  package var badlySpread = 0
  /// A voter is needed, and no node can take it or its learner makes no progress.
  package var stuck = 0
  /// More voters than the replication factor.
  package var overReplicated = 0
  /// Replicas, not shards.
  package var unneededLearners = 0
  /// Replicas that may have lost data.
  package var suspectReplicas = 0
  /// The silent nodes whose replicas are not replaced, because too many nodes are silent.
  package var withheldNodes = 0
  /// The causes that an operator should look at, in words.
  package var warnings: [String] = []

  package init() {}
}

/// A shard and its problems, in words.
package struct ShardProblems: Hashable, Sendable {
  package var shard: ShardDescriptor
  package var problems: [String]

  package init(_ shard: ShardDescriptor, _ problems: [String]) {
    self.shard = shard
    self.problems = problems
  }
}
