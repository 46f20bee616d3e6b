package import AionModel
package import AionWire

/// Decodes the output of `SnapshotEncoder`, chunk by chunk, in O(n).
///
///     var decoder = SnapshotDecoder()
///     for chunk in chunks { try decoder.read(chunk) }
///     let snapshot = try decoder.finish(appliedThrough: index)
///
/// It refuses impossible states: records out of order, duplicate records or names, and invalid
/// placements. The caller has to compare the digest of the result with the stored one.
package struct SnapshotDecoder: Sendable {
  /// The records that the result has. The others are decoded all the same, and count in its digest.
  package enum Kept: Sendable {
    case all, allButKeys, nothing

    fileprivate func includes(_ kind: RecordKind) -> Bool {
      // An expiry without its key would make the state impossible.
      let ofKeys = [MetadataRecord.kind, HiddenKey.kind, ExpiryRecord.kind, IndexEntry.kind]
      return self == .all || self == .allButKeys && !ofKeys.contains { $0.field == kind.field }
    }
  }

  package var kept = Kept.all
  /// A state that the result will replace. The large values that both have take their memory once.
  package var former: ClusterSnapshot?
  private var snapshot = ClusterSnapshot()
  private var hasCounters = false
  /// The builders of the trees, by field number.
  private var builders: [UInt32: any Sendable] = [:]
  private var chunks = ChunkReader()
  private var scratch = WireWriter(reservingCapacity: 512)

  /// A decoder for one snapshot.
  package init() {}

  /// Decodes complete records. After an error the decoder cannot be used any more.
  package mutating func read(_ chunk: [UInt8]) throws(WireError) {
    try read(chunk, as: chunks.read(chunk))
  }

  /// Decodes a chunk.
  ///
  /// - Parameter plain: The result of a `ChunkReader`, which may have read this chunk on another
  ///   thread.
  package mutating func read(_ chunk: [UInt8], as plain: PlainChunk?) throws(WireError) {
    if case .shards(let shards) = plain, append(shards) { return }
    if case .keys(let keys) = plain, append(keys) { return }
    try WireReader.reading(chunk) { reader throws(WireError) in try read(&reader) }
  }

  /// The decoded state. Its digest is computed from the records.
  ///
  /// - Parameter index: The log index of the snapshot.
  /// - Throws: `missingField` if the counters are missing; `valueOutOfRange` if a counter would let
  ///   an id be assigned again.
  package mutating func finish(
    appliedThrough index: LogIndex
  ) throws(WireError) -> ClusterSnapshot {
    snapshot.applied = index
    for records in ClusterSnapshot.recordKinds { finishTree(of: records) }
    for records in ClusterSnapshot.recordKinds { try records.finishDecoding(&snapshot) }
    try checkCounters()
    return snapshot
  }

  /// - Returns: false if the first shard is not above the last one before it. Nothing is appended
  ///   then.
  private mutating func append(_ chunk: ShardChunk) -> Bool {
    guard kept.includes(ShardDescriptor.kind) else {
      snapshot.recordDigest.add(chunk.digest)
      return true
    }
    var builder = takeBuilder(of: ShardDescriptor.self)
    defer { builders[ShardDescriptor.kind.field] = builder }
    for (key, row) in chunk.shards {
      guard builder.append(key, row) else { return false }
    }
    for (node, counts) in chunk.replicaCounts {
      snapshot.setCounts(snapshot.replicaCounts(on: node) + counts, on: node)
    }
    snapshot.recordDigest.add(chunk.digest)
    return true
  }

  /// The same for keys. It also returns false for values that may be shared with `former`.
  private mutating func append(_ chunk: KeyChunk) -> Bool {
    guard former == nil || !chunk.hasLargeValues else { return false }
    if kept.includes(MetadataRecord.kind) {
      var builder = takeBuilder(of: MetadataRecord.self)
      defer { builders[MetadataRecord.kind.field] = builder }
      for leaf in chunk.leaves {
        guard builder.append(leaf) else { return false }
      }
      for (database, length) in chunk.lengths { snapshot.countKeys(length, of: database) }
    }
    for leaf in chunk.leaves { snapshot.recordDigest.add(leaf.totals.digest) }
    return true
  }

  private func checkCounters() throws(WireError) {
    guard hasCounters else { throw WireError(.missingField(SnapshotField.counters), at: 0) }
    let database = snapshot.databaseRecords.last?.key ?? .default
    let txn = snapshot.txnRecords.last?.key ?? 0
    let session = snapshot.sessionRecords.elements.map(\.key).last(where: isCounted) ?? 0
    guard max(database, .default) <= snapshot.lastDatabaseID, txn <= snapshot.lastTxnID,
      snapshot.lastTxnID < TxnID(.max), session <= snapshot.lastSessionID,
      snapshot.lastSessionID < SessionID(.max)
    else { throw WireError(.valueOutOfRange(field: SnapshotField.counters), at: 0) }
  }

  private func isCounted(_ session: SessionID) -> Bool {
    !session.isRandom || snapshot.featureLevel < .hasRandomSessions
  }

  private mutating func read(_ reader: inout WireReader) throws(WireError) {
    while let field = try reader.next() {
      if let records = ClusterSnapshot.recordKinds.first(where: { $0.kind.field == field.number }) {
        try records.decode(field, from: &reader, into: &self)
      } else if field.number == SnapshotField.counters {
        try readCounters(field, from: &reader)
      } else {
        try reader.skip(field)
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

  fileprivate mutating func readRecords<Record: StateRecord>(
    _: Record.Type, _ first: WireReader.Field, from reader: inout WireReader
  ) throws(WireError) {
    var builder = takeBuilder(of: Record.self)
    var next = Optional(first)
    let isKept = kept.includes(Record.kind)
    let known = former?[keyPath: Record.tree]
    while let field = next {
      var nested = try reader.message(field)
      var record = try Record(from: &nested, names: &chunks.shards.names)
      let hash = record.hash(using: &scratch)
      if Record.Leaf.self == KeyLeaf.self, scratch.count > KeyLeaf.longestPackedValue,
        let same = known?[record.key], same.hash == hash
      {
        record = Record(record.key, same)
      }
      if isKept {
        guard builder.append(record.key, record.stored(with: hash)),
          record.addToIndexes(of: &snapshot)
        else { throw reader.outOfRange(field) }
      }
      snapshot.recordDigest.add(hash)
      next = try reader.next(like: field)
    }
    builders[first.number] = builder
  }

  private mutating func finishTree<Record: StateRecord>(of _: Record.Type) {
    var builder = takeBuilder(of: Record.self)
    snapshot[keyPath: Record.tree] = builder.finish()
  }

  /// Removes the builder from the dictionary, so that appending does not copy it.
  private mutating func takeBuilder<Record: StateRecord>(
    of _: Record.Type
  ) -> BTree<Record.Leaf>.Builder {
    typealias Builder = BTree<Record.Leaf>.Builder
    return builders.removeValue(forKey: Record.kind.field) as? Builder ?? Builder()
  }
}

extension StateRecord {
  package static func decode(
    _ first: WireReader.Field, from reader: inout WireReader, into decoder: inout SnapshotDecoder
  ) throws(WireError) {
    try decoder.readRecords(Self.self, first, from: &reader)
  }
}

extension WireReader {
  /// The next field if it has the number of `field`. Otherwise nothing is read.
  fileprivate mutating func next(like field: Field) throws(WireError) -> Field? {
    var ahead = self
    guard let next = try ahead.next(), next.number == field.number else { return nil }
    self = ahead
    return next
  }
}
