package import AionModel

// Changes of many keys at once. They run on the member's thread, which answers nobody meanwhile. So
// they move whole subtrees, and another thread frees the memory.
extension ClusterState {
  /// An undrop writes up to so many keys anew, so that their watchers get each of them.
  static var mostRewrittenKeys: Int { 1_024 }

  mutating func removeKeys(under prefix: MetadataKey) {
    removeKeys(in: MetadataRange(under: prefix), sharing: prefix.bytes)
  }

  /// - Parameter prefix: One that all keys of the range have; by default the longest.
  mutating func removeKeys(in range: MetadataRange, sharing prefix: [UInt8]? = nil) {
    let ranks = snapshot.metadataRecords.elements(in: range).indices
    // The expiries of a database whose keys are hidden must stay.
    guard !ranks.isEmpty else { return }
    removeExpiries(in: range)
    if !snapshot.indexedPrefixes.isEmpty { removeIndexEntries(ofKeysIn: range) }
    guard !effects.draft.hasRoom(forEntries: ranks.count) else {
      return MetadataRecord.remove(snapshot.metadataRecords.elements(in: range), from: &self)
    }
    let keys = snapshot.metadataRecords.extract(ranks: ranks)
    let shared = (keys.first?.key.bytes ?? []).commonPrefix(with: keys.last?.key.bytes ?? [])
    // A full summary would make the watchers of all other prefixes list again.
    note(.manyEntries(range.database, prefix: prefix ?? shared))
    let length = discard(consume keys)
    snapshot.countKeys(-length, of: range.database)
  }

  private mutating func removeExpiries(in range: MetadataRange) {
    guard !snapshot.expiries.isEmpty else { return }
    let ranks = snapshot.expiries.elements(in: range).indices
    guard ranks.count > Self.mostRewrittenKeys else {
      return ExpiryRecord.remove(snapshot.expiries.elements(in: range), from: &self)
    }
    let removed = snapshot.expiries.extract(ranks: ranks)
    var digest = snapshot.recordDigest
    removed.elements.forEachLeaf { leaf, _ in digest.subtract(leaf.records.totals.digest) }
    snapshot.recordDigest = digest
    releaseElsewhere(removed)
  }

  mutating func hideKeys(of database: DatabaseID) {
    let all = MetadataKey(database: database, bytes: [])
    let keys = snapshot.metadataRecords.extract(
      ranks: snapshot.metadataRecords.elements(under: all).indices)
    if effects.draft.hasRoom(forEntries: keys.count) {
      for (key, _) in keys.elements { effects.draft.note(key: key.bytes, value: nil, in: database) }
    } else {
      note(.manyEntries(database))
    }
    snapshot.hiddenKeys.insert(run: keys)
    let length = snapshot.lengthOfKeys(in: database)
    snapshot.metadataLength -= length
    snapshot.keptKeysLength += length
  }

  mutating func revealKeys(of database: DatabaseID) {
    let keys = takeHiddenKeys(of: database)
    guard !keys.isEmpty else { return }
    let length = snapshot.lengthOfKeys(in: database)
    snapshot.keptKeysLength -= length
    snapshot.metadataLength += length
    snapshot.metadataRecords.insert(run: keys)
    guard keys.count <= Self.mostRewrittenKeys else { return note(.manyEntries(database)) }
    for (_, stored) in keys.elements {
      var record = stored.record
      record.entry.index = index
      put(record)
    }
  }

  mutating func purgeHiddenKeys(of database: DatabaseID) {
    if !snapshot.hasMetadata(in: database) {
      removeExpiries(in: MetadataRange(in: database, from: [], before: nil))
    }
    snapshot.countKeptKeys(-discard(takeHiddenKeys(of: database)), of: database)
  }

  private mutating func takeHiddenKeys(
    of database: DatabaseID
  ) -> KeyTree {
    let all = MetadataKey(database: database, bytes: [])
    return snapshot.hiddenKeys.extract(ranks: snapshot.hiddenKeys.elements(under: all).indices)
  }

  /// Takes keys out of the digest that have left their tree.
  ///
  /// - Returns: The sum of their lengths.
  mutating func discard(_ keys: consuming KeyTree) -> Int {
    guard !keys.isEmpty else { return 0 }
    var (length, digest) = (0, snapshot.recordDigest)
    keys.elements.forEachLeaf { leaf, _ in
      let totals = leaf.totals
      length += totals.length
      digest.subtract(totals.digest)
    }
    snapshot.recordDigest = digest
    effects.changedRecords = true
    releaseElsewhere(keys)
    return length
  }
}

extension ClusterSnapshot {
  /// What the keys of a database take of the room, or would take after its undrop.
  package func lengthOfKeys(in database: DatabaseID) -> ByteCount {
    ByteCount(keyLengths[database] ?? 0)
  }

  var keyCount: Int { metadataRecords.count + hiddenKeys.count }

  /// - Parameter growth: In bytes; negative for keys that are removed.
  @inline(__always)
  mutating func countKeys(_ growth: Int, of database: DatabaseID) {
    metadataLength = ByteCount(metadataLength.bytes + growth)
    if !database.isCluster { add(growth, toLengthOf: database) }
  }

  mutating func countKeptKeys(_ growth: Int, of database: DatabaseID) {
    keptKeysLength = ByteCount(keptKeysLength.bytes + growth)
    add(growth, toLengthOf: database)
  }

  private mutating func add(_ growth: Int, toLengthOf database: DatabaseID) {
    let length = (keyLengths[database] ?? 0) + growth
    keyLengths[database] = length == 0 ? nil : length
  }
}
