public import AionModel

extension ClusterSnapshot {
  /// The leader of every shard of the table, in shard order.
  ///
  /// - Throws: `leaderDown`, `quorumLost` for the first shard that cannot be read.
  public func resolveReadShards(of table: TableKey) throws(ClusterError) -> [ShardPlacement] {
    var leaders: [ShardPlacement] = []
    for (key, row) in run(of: table) {
      leaders.append(try routableLeader(of: row.shard(key)))
    }
    return leaders
  }

  /// The leader of the shard that holds `key`, by the table's `TableRouting`. Without a table
  /// record that is FNV-1a-64(key) mod the number of shards, counted in shard order.
  ///
  /// - Throws: `tableWithoutShards`, `leaderDown`, `quorumLost`.
  public func resolveWriteShard(
    of table: TableKey, key: [UInt8]
  ) throws(ClusterError) -> ShardPlacement {
    try routableLeader(of: shard(of: table, holding: key))
  }

  @inline(__always)
  package func shard(
    of table: TableKey, holding key: [UInt8]
  ) throws(ClusterError) -> ShardDescriptor {
    if let id = tableRecords.read(table, { $0.record.shard(holding: key) }) ?? nil {
      guard let shard = shard(ShardKey(table: table, shard: id)) else {
        preconditionFailure("\(id) of table \(table) has a range and no record")
      }
      return shard
    }
    let run = run(of: table)
    guard !run.isEmpty else { throw .tableWithoutShards(table) }
    let number = Int(fnv1a(key) % UInt64(run.count))
    let (shard, row) = run[run.startIndex + number]
    return row.shard(shard)
  }

  /// The leader of a shard; nil for an unknown shard.
  ///
  /// - Throws: `ambiguousShard`, `leaderDown`, `quorumLost`.
  public func leader(of reference: ShardReference) throws(ClusterError) -> ShardPlacement? {
    guard let key = try key(of: reference), let shard = shard(key) else { return nil }
    return try routableLeader(of: shard)
  }

  /// The lease of a shard's leader; nil for an unknown shard, and between two grants. Throws the
  /// same errors as `leader(of:)`.
  public func currentLease(of reference: ShardReference) throws(ClusterError) -> EpochLease? {
    guard let key = try key(of: reference), let shard = shard(key) else { return nil }
    guard leadershipRecords.read(key, { $0.record.isWithoutGrant }) != true else { return nil }
    let leader = try routableLeader(of: shard)
    return EpochLease(shard: key, leader: leader.node, epoch: leader.leaseEpoch)
  }

  private func routableLeader(of shard: ShardDescriptor) throws(ClusterError) -> ShardPlacement {
    guard let leader = shard.leader else {
      preconditionFailure("\(shard.key) has no leader: \(shard.placements)")
    }
    guard isLive(leader.node) else { throw .leaderDown(shard.key, leader: leader.node) }
    try requireLiveQuorum(of: shard, knowingLive: leader.node)
    return leader
  }

  /// - Throws: `quorumLost` unless more than half of the shard's voters are live.
  package func requireLiveQuorum(
    of shard: ShardDescriptor, knowingLive known: NodeID? = nil
  ) throws(ClusterError) {
    let voters = shard.placements.count(where: \.role.isVoting)
    var live = 0
    // To look up a node takes longer than all the rest, so it stops at a majority.
    for placement in shard.placements where placement.role.isVoting && live <= voters / 2 {
      if placement.node == known || isLive(placement.node) { live += 1 }
    }
    guard live >= voters / 2 + 1 else {
      throw .quorumLost(shard.key, liveVoters: live, voters: voters)
    }
  }
}
