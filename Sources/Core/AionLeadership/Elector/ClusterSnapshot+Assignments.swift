import AionCatalog
import AionModel

extension HostedShard {
  /// Whether the hosts report the positions of its replicas.
  var isWatched: Bool { record.isBusy || present != voters }
}

extension ClusterSnapshot {
  /// Nil if the node has no replica of the shard.
  func assignment(of key: ShardKey, on node: NodeID) -> ShardAssignment? {
    guard let shard = hostedShard(key), let replica = shard.replica(on: node),
      let table = table(key.table)
    else { return nil }
    let leads = node == shard.leader.node && (shard.kind == .reported || isGranteeRunning(shard))
    var assignment = ShardAssignment(
      shard: key, routing: table.routing,
      range: table.ranges.range(of: key.shard) ?? ShardRange(shard: key.shard, start: [], end: nil),
      replica: replica, duty: leads ? .lead : .follow, epoch: shard.leader.leaseEpoch,
      leader: shard.leader.node, voters: shard.voters)
    switch shard.record.stage {
    case .serving: break
    case .changingVoters(let next): assignment.nextVoters = next
    case .revoked: assignment.duty = leads ? .feed : .follow
    case .sealed(let epoch, _):
      assignment.duty = .follow
      assignment.epoch = epoch.fencingToken
      assignment.leader = nil
    }
    assignment.learners = shard.learners
    for each in shard.present {
      assignment.addresses[each.node] = self.node(each.node)?.rpcEndpoint
    }
    assignment.origin = shard.record.origin
    assignment.wish = shard.kind == .reported ? shard.record.goal : nil
    assignment.revision = shard.record.revision
    assignment.isWatched = shard.isWatched
    assignment.isUrgent = shard.record.isBusy
    assignment.tableCreated = table.created
    return assignment
  }
}
