package import AionModel
import AionWire

// Only these functions change records, and those of ClusterState+Keys.swift. Each also updates the
// derived indexes, the digest, and the summary for watchers.

extension ClusterState {
  /// Adds a record, or replaces the one with its key.
  mutating func put<Record: StateRecord>(_ record: Record) where Record.Stored == Digested<Record> {
    let new = record.stored(with: record.hash(using: &scratch))
    addToDigest(new.hash)
    let old = snapshot[keyPath: Record.tree].updateValue(new, forKey: record.key)
    if let old { unlist(old.record, old.hash) }
    if let scope = Record.assignments(changedFrom: old?.record, to: record) {
      noteChange(in: scope)
    }
    Record.summarize(from: old?.record, to: record, in: &self)
    _ = record.addToIndexes(of: &snapshot)
    move(Record.kind.moves)
  }

  /// Removes the record with the key of this one, if there is one.
  mutating func remove<Record: StateRecord>(_ record: Record)
  where Record.Stored == Digested<Record> {
    remove(Record.self, forKey: record.key)
  }

  /// Also removes the records that belong to the database.
  mutating func remove(_ database: DatabaseDescriptor) {
    removeKeys(under: MetadataKey(database: database.id, bytes: []))
    for records in ClusterSnapshot.recordKinds { removeAll(records, in: database.id) }
    remove(DatabaseDescriptor.self, forKey: database.id)
  }

  /// - Parameter database: Nil for all records of the kind.
  mutating func removeAll<Record: StateRecord>(_: Record.Type, in database: DatabaseID? = nil) {
    let run = database.map { Record.run(in: $0, of: snapshot) }
    Record.remove(run ?? snapshot[keyPath: Record.tree].elements, from: &self)
  }

  mutating func remove<Record: StateRecord>(_: Record.Type, forKey key: Record.Key) {
    guard let old = snapshot[keyPath: Record.tree].removeValue(forKey: key) else { return }
    forget(Record(key, old), old.hash)
    move(Record.kind.moves)
  }

  /// For a record that no other replaces.
  fileprivate mutating func forget<Record: StateRecord>(_ record: Record, _ hash: RecordHash) {
    unlist(record, hash)
    Record.summarize(from: record, to: nil, in: &self)
    if let scope = Record.assignments(changedFrom: record, to: nil) { noteChange(in: scope) }
  }

  /// For a record that leaves its tree.
  private mutating func unlist(_ record: some StateRecord, _ hash: RecordHash) {
    removeFromDigest(hash)
    record.removeFromIndexes(of: &snapshot)
  }

  fileprivate mutating func move(_ version: RecordKind.Version?) {
    switch version {
    case .catalogVersion: effects.changedCatalog = true
    case .placementEpoch: effects.changedPlacement = true
    case nil: break
    }
  }

  mutating func put(_ shard: ShardDescriptor) {
    let row = ShardRow(shard, hash: shard.hash(using: &scratch))
    let old = snapshot.shardRecords.updateValue(row, forKey: shard.key)
    noteChange(in: shard.key.table, from: old, to: row)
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
    if let rows { noteChange(in: key.table, from: rows.old, to: rows.new) }
    return isKnown
  }

  @inline(__always)
  private mutating func noteChange(in table: TableKey, from old: ShardRow?, to new: ShardRow) {
    effects.draft.note(table, from: old?.placements ?? [], to: new.placements)
    addToDigest(new.hash)
    removeFromDigest(old?.hash)
    snapshot.countReplicas(from: old?.placements ?? [], to: new.placements)
    noteChange(on: old?.placements ?? [])
    noteChange(on: new.placements)
    effects.changedPlacement = true
  }

  mutating func remove(_ shard: ShardDescriptor) {
    removeFromDigest(snapshot.shardRecords.removeValue(forKey: shard.key)?.hash)
    snapshot.shardPlaces.removeValue(forKey: ShardPlace(shard.key))
    snapshot.countReplicas(from: shard.placements, to: [])
    noteChange(on: shard.placements)
    ShardDescriptor.summarize(from: shard, to: nil, in: &self)
    effects.changedCatalog = true
    effects.changedPlacement = true
  }

  /// Does nothing if the reply's session is not open.
  mutating func keep(_ reply: SessionReply) {
    let isOpen = snapshot.sessionRecords.changeValue(forKey: reply.key.session) {
      $0.record.keptLength += ByteCount(reply.encoded.count)
    }
    if isOpen { put(reply) }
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
  package mutating func raiseFeatureLevel(to level: FeatureLevel) {
    guard level > snapshot.featureLevel else { return }
    snapshot.featureLevel = level
    continueTableIDs(from: index)
    effects.changedRecords = true
  }

  func requireFeatureLevel(_ needed: FeatureLevel) throws(ClusterError) {
    guard snapshot.featureLevel >= needed else {
      throw .needsFeatureLevel(needed, current: snapshot.featureLevel)
    }
  }

  mutating func addToDigest(_ hash: RecordHash) {
    effects.changedRecords = true
    snapshot.recordDigest.add(hash)
  }

  /// - Parameter hash: The hash of a record that was replaced or removed; nil if there was none.
  mutating func removeFromDigest(_ hash: RecordHash?) {
    guard let hash else { return }
    effects.changedRecords = true
    snapshot.recordDigest.subtract(hash)
  }
}

extension StateRecord {
  package static func remove(
    _ run: BTree<Leaf>.Elements, from state: inout ClusterState
  ) {
    guard let first = run.first?.key, let last = run.last?.key else { return }
    for (key, stored) in run { state.forget(Self(key, stored), stored.hash) }
    state.snapshot[keyPath: tree].removeAll(in: first...last) { _ in }
    state.move(kind.moves)
  }
}

extension ClusterSnapshot {
  /// Updates the counts of the nodes that are new, gone, or have another role. Most changes leave
  /// most nodes as they are. Both lists are sorted by node.
  mutating func countReplicas(from old: [ShardPlacement], to new: [ShardPlacement]) {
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
    let isKnown = nodeCounts.changeValue(forKey: node) { counts in
      if let old { counts.count(old, by: -1) }
      if let new { counts.count(new, by: 1) }
      isEmpty = counts.isEmpty
    }
    if isEmpty { nodeCounts.removeValue(forKey: node) }
    if !isKnown, let new {
      var counts = ReplicaCounts()
      counts.count(new, by: 1)
      nodeCounts.updateValue(counts, forKey: node)
    }
  }

  mutating func setCounts(_ counts: ReplicaCounts, on node: NodeID) {
    if counts.isEmpty {
      nodeCounts.removeValue(forKey: node)
    } else {
      nodeCounts.updateValue(counts, forKey: node)
    }
  }
}
