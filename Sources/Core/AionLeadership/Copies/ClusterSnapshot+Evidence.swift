import AionCatalog
import AionModel

/// What the catalog says about a copy that a host has listed.
enum CopyStanding {
  case assigned
  /// It waits for its adoption, or for the purge of its dropped table.
  case waiting
  /// There is evidence for deleting it.
  case garbage
  case orphan
}

extension HeldCopy {
  init(_ listed: ListedCopy) {
    self.init(shard: listed.shard, position: listed.position, start: listed.start)
  }

  var table: TableIdentity { TableIdentity(shard.table, created: facts?.tableCreated ?? .zero) }

  /// Without facts, only the epoch tells the tables of one id apart.
  func isOfTable(created: LogIndex) -> Bool {
    facts.map { $0.tableCreated == created }
      ?? (position == .zero || position.epoch.index >= created)
  }
}

extension ClusterSnapshot {
  func standing(of copy: HeldCopy, on node: NodeID) -> CopyStanding {
    guard let table = assignedTable(copy.shard.table), table.leadership != .recorded,
      copy.isOfTable(created: table.created)
    else {
      return wasPurged(copy) ? .garbage : .orphan
    }
    let isKept = self.table(table.key) == nil
    guard let shard = assignedShard(copy.shard),
      copy.facts == nil || table.ranges.range(of: copy.shard.shard)?.start ?? [] == copy.start
    else {
      // It may come from a split of a shard that is still withheld.
      if isKept || hasWithheldShard(table.key) { return .waiting }
      return wasPurged(copy) ? .garbage : .orphan
    }
    if shard.record.guards.isWithheld { return .waiting }
    if shard.replica(on: node) != nil { return .assigned }
    if hasMoved(copy, of: shard) || wasPurged(copy) { return .garbage }
    return isKept ? .waiting : .orphan
  }

  private func hasWithheldShard(_ table: TableKey) -> Bool {
    for (key, stored) in leadershipRecords.elements(
      fromRank: leadershipRecords.rank(of: ShardKey(table: table, shard: 0)))
    {
      guard key.table == table else { break }
      if stored.record.guards.isWithheld { return true }
    }
    return false
  }

  private func wasPurged(_ copy: HeldCopy) -> Bool {
    purges(of: copy.shard.table).contains {
      copy.isOfTable(created: $0.key.created) && copy.version < $0.index
    }
  }

  /// Only the catalog that has assigned a copy knows that the other voters have its writes. A
  /// restored one may have elected without it.
  private func hasMoved(_ copy: HeldCopy, of shard: HostedShard) -> Bool {
    guard copy.facts?.label.restored == cluster.restored, !shard.record.isWithoutGrant else {
      return false
    }
    return shard.kind == .reported
      || isGranteeRunning(shard) && shard.leader.leaseEpoch >= copy.position.epoch
  }

  /// Whether the node's host has no inventory, and its orphans of the last restore are not known.
  func needsList(of node: NodeID) -> Bool {
    guard cluster.restored > .zero, let details = host(of: node)?.details else { return false }
    return !details.traits.hasInventory && details.listed < cluster.restored
  }

  /// A host without an inventory deletes each copy that has no assignment. So its orphans get one.
  func parkedOrphans(on node: NodeID) -> [ShardKey: ShardAssignment] {
    var parked: [ShardKey: ShardAssignment] = [:]
    for copy in cluster.restored == .zero ? [] : host(of: node)?.details.orphans ?? [] {
      parked[copy.shard] = .parking(
        copy.shard, on: node, routing: assignedTable(copy.shard.table)?.routing ?? .hash,
        range: ShardRange(shard: copy.shard.shard, start: copy.start, end: nil),
        at: min(copy.position.epoch, PlacementEpoch(applied)))
    }
    return parked
  }

  /// An assignment for a withheld shard on a host without an inventory. The host may have created
  /// the copy after its last list, and would delete it.
  func parkedReplica(of key: ShardKey, on node: NodeID) -> ShardAssignment? {
    guard host(of: node)?.details.traits.hasInventory == false, let shard = hostedShard(key),
      shard.kind == .granted, let table = table(key.table),
      // The replica of an adopted table or split only stands in for the real ones.
      let replica = shard.replica(on: node), replica.placing.index < cluster.restored
    else { return nil }
    let range =
      table.ranges.range(of: key.shard) ?? ShardRange(shard: key.shard, start: [], end: nil)
    var assignment = ShardAssignment.parking(
      key, on: node, routing: table.routing, range: range, at: shard.leader.leaseEpoch)
    assignment.tableCreated = table.created
    assignment.origin = shard.record.origin
    return assignment
  }
}
