package import AionModel
import AionWire

/// What a listing has yet to show. It tells whether a later state has the same there.
package protocol ListedRange: Sendable {
  /// Each page computes it, so it must be cheap.
  func fingerprint(in state: ClusterSnapshot) -> UInt64

  /// Whether there is a change that the fingerprint does not show. It may take long, because only
  /// a listing that has lost its state asks.
  func hasWrite(after index: LogIndex, in state: ClusterSnapshot) -> Bool
}

/// A write gives its key a higher index, and a deletion without a write lowers the count.
extension MetadataRange: ListedRange {
  package func fingerprint(in state: ClusterSnapshot) -> UInt64 {
    var writer = WireWriter()
    encode(into: &writer)
    writer.varint(4, UInt64(state.metadataRecords.elements(in: self).count))
    return writer.fingerprint
  }

  package func hasWrite(after index: LogIndex, in state: ClusterSnapshot) -> Bool {
    state.metadataRecords.elements(in: self).highestIndex > index
  }
}

/// An entry has the log index of its key, so the same holds for rows.
extension IndexRange: ListedRange {
  package func fingerprint(in state: ClusterSnapshot) -> UInt64 {
    var writer = WireWriter()
    encode(into: &writer)
    writer.varint(4, UInt64(entries(in: state)?.count ?? 0))
    return writer.fingerprint
  }

  package func hasWrite(after index: LogIndex, in state: ClusterSnapshot) -> Bool {
    entries(in: state)?.highestIndex ?? .zero > index
  }
}

/// A whole list of the catalog. Its items also show parts of other records, as a node shows its
/// number of replicas, so the fingerprint covers those. Long trees count by their version.
package enum CatalogRange: ListedRange {
  case databases, roles, policies, transactions, tables, nodes
  /// Of one table, or all.
  case shards(TableKey?)

  package func fingerprint(in state: ClusterSnapshot) -> UInt64 {
    var writer = WireWriter()
    func add(_ number: UInt64) { writer.alwaysVarint(1, number) }
    func add<Key, Stored: StoredRecord>(_ run: OrderedTree<Key, Stored>.Elements) {
      var digest = StateDigest.empty
      run.forEachValue { digest.add($0.hash) }
      add(UInt64(truncatingIfNeeded: digest.rawValue))
    }
    switch self {
    case .databases:
      add(state.databaseRecords.elements)
      add(state.policyAttachments.elements)
    case .roles: add(state.roleRecords.elements)
    case .policies: add(state.policyRecords.elements)
    case .transactions: add(state.txnRecords.elements)
    case .tables:
      add(state.catalogVersion.rawValue)
      add(state.policyAttachments.elements)
    case .nodes:
      add(state.placementEpoch.rawValue)
      add(state.nodeAttributeRecords.elements)
    case .shards(nil):
      add(state.catalogVersion.rawValue)
      add(state.placementEpoch.rawValue)
    case .shards(let table?):
      let first = ShardKey(table: table, shard: 0)
      let last = ShardKey(table: table, shard: ShardID(.max))
      add(state.tableRecords.elements(from: table, through: table))
      add(state.shardRecords.elements(from: first, through: last))
      add(state.leadershipRecords.elements(from: first, through: last))
    }
    return writer.fingerprint
  }

  package func hasWrite(after index: LogIndex, in state: ClusterSnapshot) -> Bool { false }
}

extension WireWriter {
  /// Members of different releases compare it.
  fileprivate var fingerprint: UInt64 {
    UInt64(truncatingIfNeeded: withUnsafeBytes(StateDigest.init(of:)).rawValue)
  }
}
