import AionModel
import AionWire

// Only these functions change records. Each also updates the derived indexes and the digest.

extension ClusterState {
  mutating func put(_ database: DatabaseDescriptor) {
    if let old = snapshot.databaseRecords.updateValue(database, forKey: database.id) {
      removeFromDigest(old)
      snapshot.databaseNames.removeValue(forKey: FoldedName(old.name))
    }
    snapshot.databaseNames.updateValue(database.id, forKey: FoldedName(database.name))
    addToDigest(database)
    effects.changedCatalog = true
  }

  mutating func remove(_ database: DatabaseDescriptor) {
    snapshot.databaseRecords.removeValue(forKey: database.id)
    snapshot.databaseNames.removeValue(forKey: FoldedName(database.name))
    removeFromDigest(database)
    effects.changedCatalog = true
  }

  mutating func put(_ role: ClusterRoleDescriptor) {
    let old = snapshot.roleRecords.updateValue(role, forKey: FoldedName(role.name))
    if let old { removeFromDigest(old) }
    addToDigest(role)
    effects.changedCatalog = true
  }

  mutating func remove(_ role: ClusterRoleDescriptor) {
    snapshot.roleRecords.removeValue(forKey: FoldedName(role.name))
    removeFromDigest(role)
    effects.changedCatalog = true
  }

  mutating func put(_ node: NodeDescriptor) {
    if let old = snapshot.nodeRecords.updateValue(node, forKey: node.id) { removeFromDigest(old) }
    addToDigest(node)
    effects.changedPlacement = true
  }

  mutating func remove(_ node: NodeDescriptor) {
    snapshot.nodeRecords.removeValue(forKey: node.id)
    removeFromDigest(node)
    effects.changedPlacement = true
  }

  mutating func put(_ shard: ShardDescriptor) {
    let row = ShardRow(shard, hash: addToDigest(shard))
    if let old = snapshot.shardRecords.updateValue(row, forKey: shard.key) {
      countReplicas(from: old.placements, to: shard.placements)
      removeFromDigest(old)
    } else {
      snapshot.shardPlaces.updateValue((), forKey: ShardPlace(shard.key))
      countReplicas(from: [], to: shard.placements)
      effects.changedCatalog = true
    }
    effects.changedPlacement = true
  }

  /// Like `put` for a shard that exists, with one search of the tree instead of two.
  ///
  /// - Parameter replacement: Gets the shard, and returns the new one; nil: it stays as it is.
  /// - Returns: false if there is no such shard.
  @inline(__always)
  mutating func replaceShard(
    _ key: ShardKey, by replacement: (ShardDescriptor) throws(ClusterError) -> ShardDescriptor?
  ) throws(ClusterError) -> Bool {
    var rows: (old: ShardRow, new: ShardRow)?
    var refusal: ClusterError?
    let isKnown = snapshot.shardRecords.changeValue(forKey: key) { row in
      do throws(ClusterError) {
        guard let shard = try replacement(row.shard(key)) else { return }
        let new = ShardRow(shard, hash: shard.digest(using: &scratch))
        rows = (exchange(&row, with: new), new)
      } catch {
        refusal = error
      }
    }
    if let refusal { throw refusal }
    guard let rows else { return isKnown }
    snapshot.recordDigest.add(rows.new.hash)
    removeFromDigest(rows.old)
    countReplicas(from: rows.old.placements, to: rows.new.placements)
    effects.changedPlacement = true
    return true
  }

  mutating func remove(_ shard: ShardDescriptor) {
    if let row = snapshot.shardRecords.removeValue(forKey: shard.key) { removeFromDigest(row) }
    snapshot.shardPlaces.removeValue(forKey: ShardPlace(shard.key))
    countReplicas(from: shard.placements, to: [])
    effects.changedCatalog = true
    effects.changedPlacement = true
  }

  mutating func put(_ txn: TxnRecord) {
    if let old = snapshot.txnRecords.updateValue(txn, forKey: txn.id) { removeFromDigest(old) }
    if txn.status.isDecided {
      snapshot.undecidedTxns.removeValue(forKey: txn.id)
    } else {
      snapshot.undecidedTxns.updateValue((), forKey: txn.id)
    }
    addToDigest(txn)
  }

  mutating func remove(_ txn: TxnRecord) {
    snapshot.txnRecords.removeValue(forKey: txn.id)
    snapshot.undecidedTxns.removeValue(forKey: txn.id)
    removeFromDigest(txn)
  }

  mutating func put(_ session: SessionRecord) {
    if let old = snapshot.sessionRecords.updateValue(session, forKey: session.id) {
      snapshot.sessionUses.removeValue(forKey: SessionUse(old))
      removeFromDigest(old)
    }
    snapshot.sessionUses.updateValue((), forKey: SessionUse(session))
    addToDigest(session)
  }

  mutating func remove(_ session: SessionRecord) {
    snapshot.sessionRecords.removeValue(forKey: session.id)
    snapshot.sessionUses.removeValue(forKey: SessionUse(session))
    removeFromDigest(session)
  }

  mutating func keep(_ reply: SessionReply, in session: SessionRecord) {
    snapshot.sessionReplies.updateValue(reply, forKey: reply.key)
    var changed = session
    changed.keptLength += ByteCount(reply.encoded.count)
    // `keptLength` is not encoded, so the digest stays the same.
    snapshot.sessionRecords.updateValue(changed, forKey: session.id)
    addToDigest(reply)
  }

  /// - Returns: The length of the outcomes that were removed.
  @discardableResult
  mutating func forgetReplies(
    of session: SessionID, through last: SequenceNumber
  ) -> ByteCount {
    var freed = ByteCount.zero
    let keys = SessionReplyKey.all(of: session, through: last)
    while let (_, reply) = snapshot.sessionReplies.removeFirst(in: keys) {
      freed += ByteCount(reply.encoded.count)
      removeFromDigest(reply)
    }
    return freed
  }

  /// Does nothing if the state has reached the level already.
  mutating func raiseFeatureLevel(to level: FeatureLevel) {
    guard level > snapshot.featureLevel else { return }
    snapshot.featureLevel = level
    effects.changedRecords = true
  }

  func requireFeatureLevel(_ needed: FeatureLevel) throws(ClusterError) {
    guard snapshot.featureLevel >= needed else {
      throw .needsFeatureLevel(needed, current: snapshot.featureLevel)
    }
  }

  /// Updates the counts of the nodes that are new, gone, or have another role. Most changes leave
  /// most nodes as they are. Both lists are sorted by node.
  private mutating func countReplicas(from old: [ShardPlacement], to new: [ShardPlacement]) {
    var next = 0
    for placement in new {
      while next < old.count, old[next].node < placement.node {
        count(on: old[next].node, from: old[next].role, to: nil)
        next += 1
      }
      if next < old.count, old[next].node == placement.node {
        if old[next].role != placement.role {
          count(on: placement.node, from: old[next].role, to: placement.role)
        }
        next += 1
      } else {
        count(on: placement.node, from: nil, to: placement.role)
      }
    }
    for place in next..<old.count { count(on: old[place].node, from: old[place].role, to: nil) }
  }

  private mutating func count(on node: NodeID, from old: ReplicaRole?, to new: ReplicaRole?) {
    var isEmpty = false
    let isKnown = snapshot.nodeCounts.changeValue(forKey: node) { counts in
      if let old { counts.count(old, by: -1) }
      if let new { counts.count(new, by: 1) }
      isEmpty = counts.isEmpty
    }
    if isEmpty { snapshot.nodeCounts.removeValue(forKey: node) }
    if !isKnown, let new {
      var counts = ReplicaCounts()
      counts.count(new, by: 1)
      snapshot.nodeCounts.updateValue(counts, forKey: node)
    }
  }

  mutating func setCounts(_ counts: ReplicaCounts, on node: NodeID) {
    if counts.isEmpty {
      snapshot.nodeCounts.removeValue(forKey: node)
    } else {
      snapshot.nodeCounts.updateValue(counts, forKey: node)
    }
  }
}

extension ClusterState {
  /// - Returns: The digest of the record alone.
  @discardableResult
  private mutating func addToDigest(_ record: some StateRecord) -> StateDigest {
    effects.changedRecords = true
    let hash = record.digest(using: &scratch)
    snapshot.recordDigest.add(hash)
    return hash
  }

  private mutating func removeFromDigest(_ record: some StateRecord) {
    effects.changedRecords = true
    snapshot.recordDigest.subtract(record.digest(using: &scratch))
  }

  mutating func removeFromDigest(_ row: ShardRow) {
    effects.changedRecords = true
    snapshot.recordDigest.subtract(row.hash)
  }
}
