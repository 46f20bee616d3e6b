import AionModel

extension ReplicaPass {
  /// The causes for new voters, one for each, the most urgent first: missing voters, then voters
  /// that are down, then voters on nodes that all replicas must leave. Followers come before the
  /// leader.
  func causes(of shard: Int, _ tally: ShardTally) -> [RepairCause] {
    let staying = table[shard].count { $0.isVoting && stays($0) }
    let missing = max(0, factor - tally.voters)
    let causes =
      Array(repeating: RepairCause.missingVoter(has: tally.voters, asked: factor), count: missing)
      + leaving(shard)
    return Array(causes.prefix(max(0, factor - staying)))
  }

  /// The causes for removing voters: first those that are down, then those on nodes that are being
  /// drained or lack a required attribute. Followers come before the leader.
  func leaving(_ shard: Int) -> [RepairCause] {
    let voters = table[shard].filter { $0.isVoting && !stays($0) }
    let inOrder = voters.filter { !$0.isLeader } + voters.filter(\.isLeader)
    let down = inOrder.filter { !nodes.isLive[$0.node] || $0.isSick }
    let live = inOrder.filter { nodes.isLive[$0.node] && !$0.isSick }
    return down.map { .downVoter(nodes.ids[$0.node]) }
      + live.map { .drainingVoter(nodes.ids[$0.node]) }
  }

  /// The number of the node that the cause names.
  func node(of cause: RepairCause) -> Int? { cause.node.flatMap { nodes.number(of: $0) } }

  /// The required attribute that the cause's node lacks; nil if replicas leave it because of a
  /// drain.
  func missingAttribute(_ cause: RepairCause) -> NodeAttributeConstraint? {
    switch cause {
    case .drainingVoter, .drainingLearner:
      node(of: cause).flatMap { nodes.isDraining[$0] ? nil : nodes.missingAttribute(of: $0) }
    case .missingVoter, .downVoter, .unevenLoad, .narrowSpread: nil
    }
  }

  /// Whether a voter may be replaced in one step. The remaining voters must be a live quorum of the
  /// new placements by themselves, because the new voter has no data yet.
  func canReplace(_ voter: Int, in shard: Int) -> Bool {
    var staying = ShardEdit(table[shard])
    staying.remove(voter)
    return staying.liveVoters(in: nodes) >= quorum(of: staying.voters + 1)
  }
}
