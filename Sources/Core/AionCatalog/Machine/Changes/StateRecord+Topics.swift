package import AionModel

// The watchers that each kind of record concerns.

extension ClusterState {
  mutating func note(_ topic: ChangeSummary.Topic) { effects.draft.note(topic) }
}

extension DatabaseDescriptor {
  package static func summarize(from old: Self?, to new: Self?, in state: inout ClusterState) {
    guard let id = (new ?? old)?.id else { return }
    state.note(new == nil ? .wholeDatabase(id) : .database(id))
  }
}

extension PolicyAttachment {
  package static func summarize(from old: Self?, to new: Self?, in state: inout ClusterState) {
    if let record = new ?? old { state.note(.database(record.key)) }
  }
}

extension TableDescriptor {
  package static func summarize(from old: Self?, to new: Self?, in state: inout ClusterState) {
    if let record = new ?? old { state.note(.table(record.key)) }
  }
}

extension ShardDescriptor {
  package static func summarize(from old: Self?, to new: Self?, in state: inout ClusterState) {
    guard let key = (new ?? old)?.key else { return }
    state.effects.draft.note(key.table, from: old?.placements ?? [], to: new?.placements ?? [])
  }
}

extension ShardLeadership {
  package static func summarize(from old: Self?, to new: Self?, in state: inout ClusterState) {
    guard let key = (new ?? old)?.key else { return }
    let placements = state.snapshot.shardRecords[key]?.placements ?? []
    state.effects.draft.note(key.table, from: [], to: placements)
  }
}

extension MetadataRecord {
  package static func summarize(from old: Self?, to new: Self?, in state: inout ClusterState) {
    guard let entry = (new ?? old)?.entry else { return }
    state.effects.draft.note(key: entry.key, value: new?.entry.value, in: entry.database)
    if !state.snapshot.indexedPrefixes.isEmpty { state.updateIndexes(from: old, to: new) }
  }
}

extension KeptRecord {
  package static func summarize(from old: Self?, to new: Self?, in state: inout ClusterState) {
    switch (new ?? old)?.key {
    case .database(let id): state.note(.wholeDatabase(id))
    case .table(let key): state.note(.table(key))
    case .shard, .metadata, nil: break
    }
  }
}

extension TxnRecord {
  package static func summarize(from old: Self?, to new: Self?, in state: inout ClusterState) {
    guard let record = new ?? old else { return }
    for shard in record.scope.shards { state.note(.table(shard.table)) }
    if case .multiShardWrite(let coordinator, _) = record.scope { state.note(.node(coordinator)) }
    for leader in record.participants.compactMap(\.leader) { state.note(.node(leader)) }
  }
}

extension TxnStart {
  package static func summarize(from old: Self?, to new: Self?, in state: inout ClusterState) {
    if let record = new ?? old { state.note(.node(record.coordinator)) }
  }
}

extension ClusterRecord {
  package static func summarize(from old: Self?, to new: Self?, in state: inout ClusterState) {
    guard old?.barredNodes != new?.barredNodes else { return }
    let changed = Set(old?.barredNodes ?? []).symmetricDifference(new?.barredNodes ?? [])
    for node in changed.sorted() { state.note(.node(node)) }
  }
}

/// A kind of record that describes one node.
package protocol RecordOfNode: StateRecord where Key == NodeID {}

extension RecordOfNode {
  package static func summarize(from old: Self?, to new: Self?, in state: inout ClusterState) {
    if let record = new ?? old { state.note(.node(record.key)) }
  }
}

extension NodeDescriptor: RecordOfNode {}
extension NodeAttributes: RecordOfNode {}
extension HostRecord: RecordOfNode {}

/// A kind of record that no filter asks for.
package protocol UnwatchedRecord: StateRecord {}

extension UnwatchedRecord {
  package static func summarize(from _: Self?, to _: Self?, in _: inout ClusterState) {}
}

extension ClusterRoleDescriptor: UnwatchedRecord {}
extension PlacementPolicy: UnwatchedRecord {}
extension SessionRecord: UnwatchedRecord {}
extension SessionReply: UnwatchedRecord {}
extension IdempotentWrite: UnwatchedRecord {}
extension IdempotencyClaim: UnwatchedRecord {}
extension HiddenKey: UnwatchedRecord {}
extension PurgeRecord: UnwatchedRecord {}
extension Timeline: UnwatchedRecord {}
extension DiskEvidence: UnwatchedRecord {}
