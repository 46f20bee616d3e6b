public import AionModel

/// The complete replicated state at one log index: an immutable value, copied in O(1).
///
/// All reads from it see the same version, without a lock, while writes go on. Snapshots share the
/// records that are the same in both. A snapshot that is kept also keeps the old versions of
/// changed records in memory.
public struct ClusterSnapshot: Sendable {
  /// The last log entry that this state includes. It is not compared and not part of the digest,
  /// because an entry that changes nothing moves it, too.
  public package(set) var applied = LogIndex.zero
  /// The index of the last entry that changed databases, roles or tables, or added or removed a
  /// shard.
  public package(set) var catalogVersion = CatalogVersion.zero
  /// The index of the last entry that changed nodes or shards.
  public package(set) var placementEpoch = PlacementEpoch.zero
  /// The feature level that the group has agreed to use.
  public package(set) var featureLevel = FeatureLevel.first

  /// The highest id ever given to a database; ids are never reused.
  package var lastDatabaseID = DatabaseID.default
  /// The highest id ever given to a transaction.
  package var lastTxnID = TxnID(0)
  /// The highest id ever given to a session.
  package var lastSessionID = SessionID(0)

  package var databaseRecords = RecordTree<DatabaseID, DatabaseDescriptor>()
  package var roleRecords = RecordTree<FoldedName, ClusterRoleDescriptor>()
  package var nodeRecords = RecordTree<NodeID, NodeDescriptor>()
  package var shardRecords = ShardTree()
  package var txnRecords = RecordTree<TxnID, TxnRecord>()
  package var sessionRecords = RecordTree<SessionID, SessionRecord>()
  package var sessionReplies = RecordTree<SessionReplyKey, SessionReply>()
  package var tableRecords = RecordTree<TableKey, TableDescriptor>()
  package var policyRecords = RecordTree<FoldedName, PlacementPolicy>()
  package var policyAttachments = RecordTree<DatabaseID, PolicyAttachment>()
  package var nodeAttributeRecords = RecordTree<NodeID, NodeAttributes>()
  package var metadataRecords = KeyTree()
  package var txnStarts = RecordTree<TxnID, TxnStart>()
  package var clusterRecords = RecordTree<DatabaseID, ClusterRecord>()
  package var hostRecords = RecordTree<NodeID, HostRecord>()
  package var leadershipRecords = RecordTree<ShardKey, ShardLeadership>()
  package var keyedWrites = RecordTree<MetadataKey, IdempotentWrite>()
  package var keptRecords = RecordTree<KeptRecord.Key, KeptRecord>()
  package var purgeRecords = RecordTree<TableIdentity, PurgeRecord>()
  package var timelines = RecordTree<LogIndex, Timeline>()
  package var diskRecords = RecordTree<NodeID, DiskEvidence>()
  package var keyClaims = RecordTree<IdempotencyClaim.Key, IdempotencyClaim>()
  package var hiddenKeys = KeyTree()
  package var expiries = ExpiryTree()
  package var sequences = RecordTree<MetadataKey, SequenceRecord>()
  package var indexRecords = RecordTree<UInt32, IndexRecord>()
  package var indexEntries = KeyTree()

  /// The kind of each tree above, in the order of the field numbers.
  package static let recordKinds: [any StateRecord.Type] = [
    DatabaseDescriptor.self, ClusterRoleDescriptor.self, NodeDescriptor.self, ShardDescriptor.self,
    TxnRecord.self, SessionRecord.self, SessionReply.self, TableDescriptor.self,
    PlacementPolicy.self, PolicyAttachment.self, NodeAttributes.self, MetadataRecord.self,
    TxnStart.self, ClusterRecord.self, HostRecord.self, ShardLeadership.self, IdempotentWrite.self,
    KeptRecord.self, PurgeRecord.self, Timeline.self, DiskEvidence.self, IdempotencyClaim.self,
    HiddenKey.self, ExpiryRecord.self, SequenceRecord.self, IndexRecord.self, IndexEntry.self,
  ]

  // Derived from the records above, and never encoded.
  package var databaseNames = OrderedTree<FoldedName, DatabaseID>()
  package var shardPlaces = OrderedTree<ShardPlace, Void>()
  package var nodeCounts = OrderedTree<NodeID, ReplicaCounts>()
  package var undecidedTxns = OrderedTree<TxnID, Void>()
  package var sessionUses = OrderedTree<SessionUse, Void>()
  package var tableNames = OrderedTree<TableNameKey, Void>()
  package var keyedOrder = OrderedTree<LogIndex, MetadataKey>()
  package var indexedPrefixes = OrderedTree<MetadataKey, [IndexRecord]>()
  package var keyedLength = ByteCount.zero
  var claimOrder = OrderedTree<LogIndex, IdempotencyClaim.Key>()
  /// The sum of `IdempotencyClaim.length`, and the same for each owner.
  package var claimedLength = 0
  var claimedLengths = OrderedTree<UInt32, Int>()
  /// The part of `metadataRoom` that is in use.
  package var metadataLength = ByteCount.zero
  /// The same for the keys of the databases that are dropped and kept. They take none of the room.
  package var keptKeysLength = ByteCount.zero
  /// The part of either that belongs to each database, except the cluster's own keys.
  var keyLengths = OrderedTree<DatabaseID, Int>()
  /// The digest of all records, without that of the counters.
  package var recordDigest = StateDigest.empty

  /// The entries that conditions have gone through since this state was loaded, also in refused
  /// batches. A replay has to do that work again.
  package var checkedEntryTotal = 0
  /// Whether this is the state of a copied directory that has yet to skip. It is not stored.
  package var awaitsSkip = false

  /// Nil until a `ClusterState` applies changes to this state.
  var shardRemovals: ShardRemovals?
  /// Likewise.
  var assignmentVersions: AssignmentVersions?

  /// The state of a new, empty cluster.
  public init() {}

  package var recordCount: Int { Self.recordKinds.reduce(0) { $0 + $1.count(in: self) } }

  /// The numbers of records, for people. A kind appears once the state has its feature level.
  package func recordCounts() -> [(kind: RecordKind, count: Int)] {
    Self.recordKinds.filter { $0.kind.shown == .counted && $0.kind.level <= featureLevel }
      .map { ($0.kind, $0.count(in: self)) }
  }
}

/// The key by which databases and roles are found by name. ASCII letters compare without case,
/// everything else by its bytes, so that the order does not depend on a version of Unicode.
package struct FoldedName: Hashable, Comparable, Sendable {
  private let text: String

  package init(_ name: String) { text = name.asciiLowercased }

  package static func == (left: FoldedName, right: FoldedName) -> Bool {
    left.text.compareByBytes(right.text) == 0
  }

  package static func < (left: FoldedName, right: FoldedName) -> Bool {
    left.text.compareByBytes(right.text) < 0
  }
}

/// A shard's key with the shard's number first, to find all tables that have a shard of that
/// number.
package struct ShardPlace: Hashable, Comparable, Sendable {
  let shard: ShardID
  let table: TableKey

  package init(_ key: ShardKey) {
    shard = key.shard
    table = key.table
  }

  package var key: ShardKey { ShardKey(table: table, shard: shard) }

  package static func < (left: ShardPlace, right: ShardPlace) -> Bool {
    left.shard != right.shard ? left.shard < right.shard : left.table < right.table
  }
}
