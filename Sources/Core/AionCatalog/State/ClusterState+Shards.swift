import AionModel

extension ClusterState {
  mutating func upsert(_ shard: ShardDescriptor, at index: LogIndex) throws(ClusterError) {
    try shard.checkPlacements()
    let current = snapshot.shard(shard.key)
    if let current, current.hasSameTopology(as: shard) { return }
    put(shard.stamped(with: PlacementEpoch(index), keepingUnchangedOf: current))
  }

  mutating func removeShards(of table: TableKey) {
    remove(snapshot.run(of: table))
  }

  mutating func removeShard(_ key: ShardKey) throws(ClusterError) {
    try requireFeatureLevel(1)
    remove(try requireShard(key))
    snapshot.shardRemovals?.note(key.table, at: CatalogVersion(snapshot.applied))
  }

  mutating func updatePlacement(
    of key: ShardKey, to placements: [ShardPlacement], expecting expected: [ShardPlacement]?,
    at index: LogIndex
  ) throws(ClusterError) {
    let shard = ShardDescriptor(key: key, placements: placements)
    let isKnown = try replaceShard(key) { current throws(ClusterError) in
      try shard.checkPlacements()
      if let expected {
        let expectedShard = ShardDescriptor(key: key, placements: expected)
        guard current.hasSameTopology(as: expectedShard) else {
          throw .placementChanged(key, expected: expected, current: current.placements)
        }
      }
      return current.hasSameTopology(as: shard) ? nil : shard.stamped(with: PlacementEpoch(index))
    }
    guard isKnown else { throw .unknownShard(.key(key)) }
  }

  mutating func transferLeadership(
    of key: ShardKey, to node: NodeID, at index: LogIndex
  ) throws(ClusterError) {
    let current = try requireShard(key)
    try snapshot.requireLiveQuorum(of: current)
    guard let target = current.placement(on: node) else { throw .notAReplica(key, node) }
    guard target.role.isVoting else { throw .notAVoter(key, node) }
    guard snapshot.isLive(node) else { throw .nodeDown(node) }
    if target.role == .leader { return }
    let placements = current.placements.map { placement in
      var changed = placement
      if placement.role.isVoting { changed.role = placement.node == node ? .leader : .follower }
      return changed
    }
    put(ShardDescriptor(key: key, sorted: placements).stamped(with: PlacementEpoch(index)))
  }

  private func requireShard(_ key: ShardKey) throws(ClusterError) -> ShardDescriptor {
    guard let shard = snapshot.shard(key) else { throw .unknownShard(.key(key)) }
    return shard
  }
}

extension ShardDescriptor {
  /// The rules of Docs/Semantics.md, "Placements valid".
  func checkPlacements() throws(ClusterError) {
    guard placements.count <= Limits.placementsPerShard else {
      throw .limitExceeded(
        .placementsPerShard, asked: placements.count, allowed: Limits.placementsPerShard)
    }
    if let problem = placementProblem { throw .invalidPlacement(key, problem) }
  }

  var placementProblem: PlacementProblem? {
    guard !placements.isEmpty else { return .empty }
    var leaders = 0
    for index in placements.indices {
      // Placements are sorted by node, so duplicates are neighbours.
      if index > 0, placements[index - 1].node == placements[index].node {
        return .duplicateNode(placements[index].node)
      }
      if placements[index].role == .leader { leaders += 1 }
    }
    guard leaders == 1 else { return .leaders(count: leaders) }
    return placements.first { $0.shard != key.shard }.map { .otherShard($0.shard) }
  }

  /// Whether both have the same nodes in the same roles. Placements are sorted by node.
  func hasSameTopology(as other: ShardDescriptor) -> Bool {
    placements.count == other.placements.count
      && placements.indices.allSatisfy { placements[$0].hasSameTopology(as: other.placements[$0]) }
  }

  /// The shard with `epoch` in every placement. A placement that is unchanged since `current` keeps
  /// its epoch.
  func stamped(
    with epoch: PlacementEpoch, keepingUnchangedOf current: ShardDescriptor? = nil
  ) -> ShardDescriptor {
    let stamped = placements.map { placement in
      var written = placement
      written.leaseEpoch = epoch
      if let old = current?.placement(on: placement.node), old.hasSameTopology(as: placement) {
        written.leaseEpoch = old.leaseEpoch
      }
      return written
    }
    return ShardDescriptor(key: key, sorted: stamped)
  }
}
