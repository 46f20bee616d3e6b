import AionModel
import AionWire

// Only these functions change records. Each also updates the derived indexes and the digest.

extension ClusterState {
  mutating func put(_ database: DatabaseDescriptor) {
    if let old = snapshot.databaseRecords.updateValue(digested(database), forKey: database.id) {
      removeFromDigest(old.hash)
      snapshot.databaseNames.removeValue(forKey: FoldedName(old.record.name))
    }
    snapshot.databaseNames.updateValue(database.id, forKey: FoldedName(database.name))
    effects.changedCatalog = true
  }

  mutating func remove(_ database: DatabaseDescriptor) {
    removeFromDigest(snapshot.databaseRecords.removeValue(forKey: database.id)?.hash)
    snapshot.databaseNames.removeValue(forKey: FoldedName(database.name))
    effects.changedCatalog = true
  }

  mutating func put(_ role: ClusterRoleDescriptor) {
    let old = snapshot.roleRecords.updateValue(digested(role), forKey: FoldedName(role.name))
    removeFromDigest(old?.hash)
    effects.changedCatalog = true
  }

  mutating func remove(_ role: ClusterRoleDescriptor) {
    removeFromDigest(snapshot.roleRecords.removeValue(forKey: FoldedName(role.name))?.hash)
    effects.changedCatalog = true
  }

  mutating func put(_ node: NodeDescriptor) {
    removeFromDigest(snapshot.nodeRecords.updateValue(digested(node), forKey: node.id)?.hash)
    effects.changedPlacement = true
  }

  mutating func remove(_ node: NodeDescriptor) {
    removeFromDigest(snapshot.nodeRecords.removeValue(forKey: node.id)?.hash)
    effects.changedPlacement = true
  }

  mutating func put(_ shard: ShardDescriptor) {
    let row = ShardRow(shard, hash: shard.hash(using: &scratch))
    let old = snapshot.shardRecords.updateValue(row, forKey: shard.key)
    noteChange(from: old, to: row)
    guard old == nil else { return }
    snapshot.shardPlaces.updateValue((), forKey: ShardPlace(shard.key))
    effects.changedCatalog = true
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
        let new = ShardRow(shard, hash: shard.hash(using: &scratch))
        rows = (exchange(&row, with: new), new)
      } catch {
        refusal = error
      }
    }
    if let refusal { throw refusal }
    if let rows { noteChange(from: rows.old, to: rows.new) }
    return isKnown
  }

  @inline(__always)
  private mutating func noteChange(from old: ShardRow?, to new: ShardRow) {
    addToDigest(new.hash)
    removeFromDigest(old?.hash)
    countReplicas(from: old?.placements ?? [], to: new.placements)
    effects.changedPlacement = true
  }

  mutating func remove(_ shard: ShardDescriptor) {
    removeFromDigest(snapshot.shardRecords.removeValue(forKey: shard.key)?.hash)
    snapshot.shardPlaces.removeValue(forKey: ShardPlace(shard.key))
    countReplicas(from: shard.placements, to: [])
    effects.changedCatalog = true
    effects.changedPlacement = true
  }

  mutating func put(_ txn: TxnRecord) {
    removeFromDigest(snapshot.txnRecords.updateValue(digested(txn), forKey: txn.id)?.hash)
    if txn.status.isDecided {
      snapshot.undecidedTxns.removeValue(forKey: txn.id)
    } else {
      snapshot.undecidedTxns.updateValue((), forKey: txn.id)
    }
  }

  mutating func remove(_ txn: TxnRecord) {
    removeFromDigest(snapshot.txnRecords.removeValue(forKey: txn.id)?.hash)
    snapshot.undecidedTxns.removeValue(forKey: txn.id)
  }

  mutating func put(_ session: SessionRecord) {
    if let old = snapshot.sessionRecords.updateValue(digested(session), forKey: session.id) {
      snapshot.sessionUses.removeValue(forKey: SessionUse(old.record))
      removeFromDigest(old.hash)
    }
    snapshot.sessionUses.updateValue((), forKey: SessionUse(session))
  }

  mutating func remove(_ session: SessionRecord) {
    removeFromDigest(snapshot.sessionRecords.removeValue(forKey: session.id)?.hash)
    snapshot.sessionUses.removeValue(forKey: SessionUse(session))
  }

  /// Does nothing if the reply's session is not open.
  mutating func keep(_ reply: SessionReply) {
    let isOpen = snapshot.sessionRecords.changeValue(forKey: reply.key.session) {
      $0.record.keptLength += ByteCount(reply.encoded.count)
    }
    if isOpen { snapshot.sessionReplies.updateValue(digested(reply), forKey: reply.key) }
  }

  /// - Returns: The length of the outcomes that were removed.
  @discardableResult
  mutating func forgetReplies(
    of session: SessionID, through last: SequenceNumber
  ) -> ByteCount {
    var (freed, digest) = (ByteCount.zero, snapshot.recordDigest)
    snapshot.sessionReplies.removeAll(in: SessionReplyKey.all(of: session, through: last)) {
      freed += ByteCount($0.record.encoded.count)
      digest.subtract($0.hash)
      effects.changedRecords = true
    }
    snapshot.recordDigest = digest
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
  /// Adds a record to the digest. The caller must store the result.
  private mutating func digested<Record>(_ record: Record) -> Digested<Record> {
    let digested = Digested(record, using: &scratch)
    addToDigest(digested.hash)
    return digested
  }

  private mutating func addToDigest(_ hash: RecordHash) {
    effects.changedRecords = true
    snapshot.recordDigest.add(hash)
  }

  /// - Parameter hash: That of a record which was replaced or removed; nil if there was none.
  mutating func removeFromDigest(_ hash: RecordHash?) {
    guard let hash else { return }
    effects.changedRecords = true
    snapshot.recordDigest.subtract(hash)
  }
}
