package import AionCatalog
package import AionModel

extension HostedShard {
  /// Whether the hosts report the positions of its replicas.
  var isWatched: Bool { record.isBusy || present != voters || !suspects.isEmpty }
}

extension ClusterSnapshot {
  /// A hosted shard, also of a table that is dropped and kept.
  func assignedShard(_ key: ShardKey) -> HostedShard? { hostedShard(key) ?? keptShard(key) }

  func assignedTable(_ key: TableKey) -> TableDescriptor? { table(key) ?? kept(.table(key))?.table }

  private func label(of table: TableDescriptor) -> TableLabel {
    let database = database(table.key.database) ?? kept(.database(table.key.database))?.database
    var label = TableLabel()
    label.database = database?.name ?? ""
    label.owner = database?.owner ?? ""
    label.schema = table.schema
    label.name = table.name
    label.restored = cluster.restored
    label.isKept = kept(.table(table.key)) != nil
    return label
  }

  private func quorum(of shard: HostedShard, becoming next: [ShardReplica]) -> QuorumFacts {
    var quorum = QuorumFacts()
    guard shard.kind == .granted else {
      quorum.candidates = shard.learners.map(\.node)
      return quorum
    }
    quorum.floor = shard.record.guards.floor
    quorum.disks = shard.voters.map { old in
      let voter = next.first { $0.node == old.node } ?? old
      guard let host = host(of: voter.node) else { return 0 }
      if shard.present.contains(voter) { return host.disk }
      // The former disk takes its placing back if it returns.
      return shard.record.guards.renewals.contains { $0.node == voter.node } ? 0 : host.formerDisk
    }
    return quorum
  }

  /// Nil if the node has no replica of the shard, or the shard is withheld.
  package func assignment(of key: ShardKey, on node: NodeID) -> ShardAssignment? {
    guard let shard = assignedShard(key), !shard.record.guards.isWithheld,
      let replica = shard.replica(on: node), let table = assignedTable(key.table)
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
    assignment.label = label(of: table)
    assignment.quorum = quorum(of: shard, becoming: assignment.nextVoters)
    assignment.isSuspect = shard.suspects.contains(replica)
    if case .split(let point)? = shard.record.goal { assignment.plannedSplit = point }
    assignment.isWatched = shard.isWatched && !assignment.label.isKept
    assignment.isUrgent = shard.record.isBusy
    assignment.tableCreated = table.created
    return assignment
  }
}
