public import AionModel
import AionText

// Keeps the entries of indexes equal to their keys. A change of a key never fails here. It notes
// what is wrong, and the batch is refused and rolled back after its last command. So two keys can
// swap their unique values.

/// What a batch has done to indexes so far.
struct IndexEffects {
  /// The most entries that one batch may change.
  static var mostChanges: Int { 65_536 }
  /// The most keys that a batch may delete by ranges that leave other keys of their prefix.
  static var mostRangeDeletions: Int { 10_000 }

  /// The first reason to refuse the batch.
  var refusal: ClusterError?
  var changes = 0
  var rangeDeletions = 0
  /// In bytes of the room.
  var growth = 0
  /// The values that must be unique at the end, each with the key that has got it.
  var uniques: [(index: IndexRecord, fields: [UInt8], key: MetadataKey, isOfBuild: Bool)] = []
}

extension ClusterSnapshot {
  /// Whether indexes could refuse these commands after they have changed the state. An expiry is
  /// never refused.
  func mayRefuseForIndexes(_ commands: [Command]) -> Bool {
    guard !indexedPrefixes.isEmpty else { return commands.contains(where: \.buildsIndex) }
    return commands.contains { command in
      switch command.keys {
      case .writes(.expire), .writes(.renew): false
      case .writes(let write): !indexedPrefixes(in: write.span).isEmpty
      case .changesIndex: true
      case .bookkeeping, .catalog, .reads, .dropsDatabase, .undropsDatabase, .purgesDatabase,
        .drawsNumbers:
        false
      }
    }
  }
}

extension ClusterState {
  @inline(never)
  mutating func updateIndexes(from old: MetadataRecord?, to new: MetadataRecord?) {
    guard let key = (new ?? old)?.key else { return }
    let indexes = snapshot.indexes(over: key)
    guard !indexes.isEmpty else { return }
    let before = old.map { ($0, ScannedValue($0.entry.value, for: indexes)) }
    let after = new.map { ($0, ScannedValue($0.entry.value, for: indexes)) }
    for index in indexes where index.covers(key) { update(index, from: before, to: after) }
  }

  typealias ScannedRecord = (record: MetadataRecord, value: ScannedValue)

  mutating func update(
    _ index: IndexRecord, from old: ScannedRecord?, to new: ScannedRecord?, isOfBuild: Bool = false
  ) {
    let before = old.flatMap { try? index.definition.fieldBytes(of: $0.value) }
    let after = new.flatMap { fields(of: $0, in: index, replacing: old?.record) }
    var isChanged = false
    if let old = old?.record, let before, before != after {
      let key = IndexEntry(of: index, fields: before, for: old.entry).key
      if let removed = snapshot.indexEntries.removeValue(forKey: key) {
        forget(removed)
        isChanged = true
      }
    }
    if let new = new?.record, let after {
      let entry = IndexEntry(of: index, fields: after, for: new.entry)
      let stored = entry.stored(with: entry.hash(using: &scratch))
      addToDigest(stored.hash)
      countIndexBytes(entry.record.length)
      if let replaced = snapshot.indexEntries.updateValue(stored, forKey: entry.key) {
        forget(replaced)
      }
      if index.definition.isUnique, before != after {
        indexEffects.uniques.append((index, after, new.key, isOfBuild))
      }
      isChanged = true
    }
    if isChanged { indexEffects.changes += 1 }
  }

  /// Nil if the key gets no entry.
  private mutating func fields(
    of new: ScannedRecord, in index: IndexRecord, replacing old: MetadataRecord?
  ) -> [UInt8]? {
    let (definition, key) = (index.definition, new.record.key)
    let isGuarded = snapshot.featureLevel >= .guardsIndexes
    do throws(IndexDefinition.Flaw) {
      // A misplaced row must survive a renewal of its key.
      return try definition.checkedFields(
        of: new.value, at: key.bytes,
        checksDates: isGuarded && old?.entry.value != new.record.entry.value)
    } catch {
      refuse(
        isGuarded
          ? definition.refusal(of: key, for: error)
          : Refusals.notIndexable((key.words, definition.words, error.words, "")))
      return nil
    }
  }

  private mutating func forget(_ entry: Digested<MetadataRecord>) {
    removeFromDigest(entry.hash)
    countIndexBytes(-entry.record.length)
  }

  private mutating func countIndexBytes(_ growth: Int) {
    snapshot.countKeys(growth, of: .cluster)
    indexEffects.growth += growth
  }

  private mutating func refuse(_ refusal: @autoclosure () -> ClusterError) {
    if indexEffects.refusal == nil { indexEffects.refusal = refusal() }
  }

  /// Call it before the keys of the range are removed.
  @inline(never)
  mutating func removeIndexEntries(ofKeysIn range: MetadataRange) {
    for prefix in snapshot.indexedPrefixes(in: .range(range)) {
      let all = MetadataRange(under: prefix)
      let count = snapshot.metadataRecords.elements(in: range.clamped(to: all)).count
      guard count < snapshot.metadataRecords.elements(in: all).count else {
        for index in snapshot.indexes(over: prefix) { removeEntries(of: index) }
        continue
      }
      indexEffects.rangeDeletions += count
      guard indexEffects.rangeDeletions <= IndexEffects.mostRangeDeletions else {
        return refuse(Refusals.tooManyIndexedKeys(prefix.bytes.escaped))
      }
      for (_, stored) in snapshot.metadataRecords.elements(in: range.clamped(to: all)) {
        updateIndexes(from: stored.record, to: nil)
      }
    }
  }

  mutating func removeEntries(of index: IndexRecord) {
    let ranks = snapshot.indexEntries.elements(under: index.entryKey([])).indices
    removeIndexEntries(at: ranks)
  }

  mutating func removeIndexEntries(at ranks: Range<Int>) {
    guard !ranks.isEmpty else { return }
    let entries = snapshot.indexEntries.extract(ranks: ranks)
    countIndexBytes(-discard(entries))
  }

  /// The checks that no later command can make pass. From feature level 9 on they follow each
  /// command, so that an oversized batch ends early. Before, a later command decides the refusal.
  func checkIndexChanges() throws(ClusterError) {
    if let refusal = indexEffects.refusal { throw refusal }
    try require(indexEffects.changes, atMost: IndexEffects.mostChanges, ClusterError.indexChanges)
  }

  /// Call it after the last command of a batch.
  ///
  /// - Parameter length: What all metadata took before the batch.
  func checkIndexes(since length: ByteCount) throws(ClusterError) {
    try checkIndexChanges()
    for (index, fields, key, isOfBuild) in indexEffects.uniques {
      let equal = snapshot.indexEntries.elements(under: index.entryKey(fields))
      guard equal.count > 1 else { continue }
      // A writer may have no right to learn the other key.
      let keys = equal.prefix(2).map { _, stored in
        let entry = stored.record.entry
        let bytes = IndexEntry.key(
          at: entry.key, value: entry.value, under: index.definition.prefix)
        return MetadataKey(database: .cluster, bytes: bytes).words
      }
      let named = isOfBuild ? keys : [key.words, "another key"]
      throw Refusals.duplicate((named.joined(separator: " and "), index.definition.words))
    }
    if indexEffects.growth > 0, snapshot.metadataLength > length {
      try require(
        snapshot.metadataLength.bytes, atMost: snapshot.metadataRoom.bytes, ClusterError.allMetadata
      )
    }
  }
}

extension Refusals {
  /// Two keys would have the same fields in a unique index.
  public static let duplicate = NamedRefusal("ZA147") {
    (duplicate: (keys: String, index: String)) in
    "\(duplicate.keys) would have the same value in the \(duplicate.index)"
  }

  /// A value under an indexed prefix is no JSON object, or has no usable value in a field.
  public static let notIndexable = NamedRefusal("ZA148") {
    (value: (key: String, index: String, reason: String, advice: String)) in
    "\(value.key) does not fit the \(value.index), because \(value.reason); change the value, or "
      + "drop the index\(value.advice)"
  }

  /// The deletion of a range would have to find too many index entries one by one.
  package static let tooManyIndexedKeys = NamedRefusal("ZA150") { (prefix: String) in
    "a batch may delete 10000 of the indexed keys under \"\(prefix)\" by ranges, or all of them; "
      + "delete smaller ranges, or drop the index meanwhile"
  }
}

extension IndexDefinition {
  /// A session stores it from feature level 9 on, so the text never changes.
  func refusal(of key: MetadataKey, for flaw: Flaw) -> ClusterError {
    let advice =
      ": give dropIndex the declaration with these very fields, or run aionctl metadata index "
      + "drop \(arguments)"
    return Refusals.notIndexable((key.words, words, flaw.details, advice))
  }
}

extension ClusterError {
  static let indexChanges = "index entries of a batch"

  /// Whether a batch changes more rows of indexes than one may.
  package var isOfTooManyRows: Bool {
    Refusals.tooManyIndexedKeys ~= self
      || Refusals.overLimit ~= self && message.hasPrefix(Self.indexChanges)
  }
}
