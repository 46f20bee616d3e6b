public import AionModel
public import AionWire

/// Decodes the output of `SnapshotEncoder`, chunk by chunk, in O(n).
///
///     var decoder = SnapshotDecoder()
///     for chunk in chunks { try decoder.read(chunk) }
///     let snapshot = try decoder.finish(appliedThrough: index)
///
/// It refuses impossible states: records out of order, duplicate records or names, and invalid
/// placements. The caller has to compare the digest of the result with the stored one.
public struct SnapshotDecoder: Sendable {
  private var snapshot = ClusterSnapshot()
  private var hasCounters = false
  private var databases = RecordTree<DatabaseID, DatabaseDescriptor>.Builder()
  private var roles = RecordTree<FoldedName, ClusterRoleDescriptor>.Builder()
  private var nodes = RecordTree<NodeID, NodeDescriptor>.Builder()
  private var shards = ShardTree.Builder()
  private var txns = RecordTree<TxnID, TxnRecord>.Builder()
  private var sessions = SessionReading()
  private var places: [ShardPlace] = []
  /// The replicas on each node. `finish` puts them into a tree.
  private var replicaCounts: [NodeID: ReplicaCounts] = [:]
  private var shardChunks = ShardChunkReader()
  private var scratch = WireWriter(reservingCapacity: 512)

  /// A decoder for one snapshot.
  public init() {}

  /// Decodes complete records. After an error the decoder cannot be used any more.
  public mutating func read(_ chunk: [UInt8]) throws(WireError) {
    try read(chunk, shards: shardChunks.read(chunk))
  }

  /// Decodes a chunk.
  ///
  /// - Parameter shards: The result of a `ShardChunkReader`, which may have read this chunk on
  ///   another thread.
  package mutating func read(_ chunk: [UInt8], shards: ShardChunk?) throws(WireError) {
    if let shards, append(shards) { return }
    try WireReader.reading(chunk) { reader throws(WireError) in try read(&reader) }
  }

  /// The decoded state. Its digest is computed from the records.
  ///
  /// - Parameter index: The log index of the snapshot.
  /// - Throws: `missingField` if the counters are missing; `valueOutOfRange` if a counter would let
  ///   an id be assigned again.
  public mutating func finish(
    appliedThrough index: LogIndex
  ) throws(WireError) -> ClusterSnapshot {
    snapshot.applied = index
    snapshot.databaseRecords = databases.finish()
    snapshot.roleRecords = roles.finish()
    snapshot.nodeRecords = nodes.finish()
    snapshot.shardRecords = shards.finish()
    snapshot.txnRecords = txns.finish()
    try sessions.finish(into: &snapshot)
    try checkCounters()
    for (node, counts) in replicaCounts.sorted(by: { $0.key < $1.key }) {
      snapshot.nodeCounts.updateValue(counts, forKey: node)
    }
    places.sortByShard()
    var placesBuilder = OrderedTree<ShardPlace, Void>.Builder()
    for place in places { _ = placesBuilder.append(place, ()) }
    snapshot.shardPlaces = placesBuilder.finish()
    return snapshot
  }

  /// - Returns: false if the first shard is not above the last one before it. Nothing is appended
  ///   then.
  private mutating func append(_ chunk: ShardChunk) -> Bool {
    for (key, row) in chunk.shards {
      guard shards.append(key, row) else { return false }
      places.append(ShardPlace(key))
    }
    for (node, counts) in chunk.replicaCounts {
      replicaCounts[node] = counts + (replicaCounts[node] ?? ReplicaCounts())
    }
    snapshot.recordDigest.add(chunk.digest)
    return true
  }

  private func checkCounters() throws(WireError) {
    guard hasCounters else { throw WireError(.missingField(SnapshotField.counters), at: 0) }
    let database = snapshot.databaseRecords.last?.key ?? .default
    let txn = snapshot.txnRecords.last?.key ?? 0
    let session = snapshot.sessionRecords.last?.key ?? 0
    guard max(database, .default) <= snapshot.lastDatabaseID, txn <= snapshot.lastTxnID,
      snapshot.lastTxnID < TxnID(.max), session <= snapshot.lastSessionID,
      snapshot.lastSessionID < SessionID(.max)
    else { throw WireError(.valueOutOfRange(field: SnapshotField.counters), at: 0) }
  }

  private mutating func read(_ reader: inout WireReader) throws(WireError) {
    while let field = try reader.next() {
      switch field.number {
      case SnapshotField.counters: try readCounters(field, from: &reader)
      case SnapshotField.database: try readDatabase(field, from: &reader)
      case SnapshotField.role: try readRole(field, from: &reader)
      case SnapshotField.node: try readNode(field, from: &reader)
      case SnapshotField.shard: try readShard(field, from: &reader)
      case SnapshotField.txn: try readTxn(field, from: &reader)
      case SnapshotField.session: try readSession(field, from: &reader)
      case SnapshotField.sessionReply: try readReply(field, from: &reader)
      default: try reader.skip(field)
      }
    }
  }

  private mutating func readCounters(
    _ field: WireReader.Field, from reader: inout WireReader
  ) throws(WireError) {
    hasCounters = true
    var nested = try reader.message(field)
    while let field = try nested.next() {
      switch field.number {
      case 1: snapshot.catalogVersion = CatalogVersion(try nested.uint64(field))
      case 2: snapshot.placementEpoch = PlacementEpoch(try nested.uint64(field))
      case 3: snapshot.lastDatabaseID = DatabaseID(try nested.uint32(field))
      case 4: snapshot.lastTxnID = TxnID(try nested.uint64(field))
      case 5: snapshot.lastSessionID = SessionID(try nested.uint64(field))
      case 6:
        snapshot.featureLevel = FeatureLevel(try nested.uint32(field))
        guard snapshot.featureLevel <= .newest else { throw nested.outOfRange(field) }
      default: try nested.skip(field)
      }
    }
  }

  private mutating func readDatabase(
    _ field: WireReader.Field, from reader: inout WireReader
  ) throws(WireError) {
    var nested = try reader.message(field)
    let database = try DatabaseDescriptor(from: &nested)
    let name = FoldedName(database.name)
    guard snapshot.databaseNames.updateValue(database.id, forKey: name) == nil,
      databases.append(database.id, digested(database))
    else { throw reader.outOfRange(field) }
  }

  private mutating func readRole(
    _ field: WireReader.Field, from reader: inout WireReader
  ) throws(WireError) {
    var nested = try reader.message(field)
    let role = try ClusterRoleDescriptor(from: &nested)
    guard roles.append(FoldedName(role.name), digested(role)) else {
      throw reader.outOfRange(field)
    }
  }

  private mutating func readNode(
    _ field: WireReader.Field, from reader: inout WireReader
  ) throws(WireError) {
    var nested = try reader.message(field)
    let node = try NodeDescriptor(from: &nested, names: &shardChunks.names)
    guard nodes.append(node.id, digested(node)) else { throw reader.outOfRange(field) }
  }

  private mutating func readShard(
    _ field: WireReader.Field, from reader: inout WireReader
  ) throws(WireError) {
    var nested = try reader.message(field)
    let shard = try ShardDescriptor(from: &nested, names: &shardChunks.names)
    let row = ShardRow(shard, hash: shard.hash(using: &scratch))
    guard shard.placementProblem == nil, shards.append(shard.key, row)
    else { throw reader.outOfRange(field) }
    places.append(ShardPlace(shard.key))
    for placement in shard.placements {
      replicaCounts[placement.node, default: ReplicaCounts()].count(placement.role, by: 1)
    }
    snapshot.recordDigest.add(row.hash)
  }

  private mutating func readTxn(
    _ field: WireReader.Field, from reader: inout WireReader
  ) throws(WireError) {
    var nested = try reader.message(field)
    let txn = try TxnRecord(from: &nested, names: &shardChunks.names)
    guard txns.append(txn.id, digested(txn)) else { throw reader.outOfRange(field) }
    if !txn.status.isDecided { snapshot.undecidedTxns.updateValue((), forKey: txn.id) }
  }

  private mutating func readSession(
    _ field: WireReader.Field, from reader: inout WireReader
  ) throws(WireError) {
    var nested = try reader.message(field)
    let session = digested(try SessionRecord(from: &nested))
    guard sessions.append(session) else { throw reader.outOfRange(field) }
  }

  private mutating func readReply(
    _ field: WireReader.Field, from reader: inout WireReader
  ) throws(WireError) {
    var nested = try reader.message(field)
    let reply = digested(try SessionReply(from: &nested))
    guard sessions.append(reply) else { throw reader.outOfRange(field) }
  }

  /// Adds a record to the digest.
  private mutating func digested<Record>(_ record: Record) -> Digested<Record> {
    let digested = Digested(record, using: &scratch)
    snapshot.recordDigest.add(digested.hash)
    return digested
  }
}
