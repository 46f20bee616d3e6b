// aion.v1.Index (Docs/schema/aion/v1/catalog.proto), and IndexEntry (snapshot.proto)

import AionModel
package import AionText
package import AionWire

/// An index, and how far it is built.
///
/// An index is another order of the keys under a prefix. Its entries are hidden, and a read of it
/// returns the keys with their values. So watches, history and exports know nothing of indexes. The
/// state machine changes the entries together with their keys, so they are right for every writer.
///
/// The invariant is that the entries are exactly those that `IndexDefinition.position` gives for
/// the keys from `builtFrom` on. An index is built from the highest key down, so that a program
/// which appends keys cannot outrun it.
package struct IndexRecord: StateRecord {
  /// Its entries have this number in place of a database.
  package let key: UInt32
  package let definition: IndexDefinition
  /// The lowest key that is indexed. Once the index is built, it is the prefix.
  package var builtFrom: [UInt8]

  package var isBuilt: Bool { builtFrom == definition.prefix.bytes }

  /// Its share of the room for metadata.
  package var length: Int {
    definition.fields.reduce(definition.prefix.bytes.count + MetadataRecord.overhead) {
      $0 + $1.name.count
    }
  }

  func covers(_ key: MetadataKey) -> Bool {
    isBuilt || !(key < MetadataKey(database: .cluster, bytes: builtFrom))
  }

  func entryKey(_ bytes: [UInt8]) -> MetadataKey {
    MetadataKey(database: DatabaseID(key), bytes: bytes)
  }

  /// - Parameter range: Of entries, in any database.
  func entries(in range: MetadataRange, of state: ClusterSnapshot) -> KeyTree.Elements {
    state.indexEntries.elements(
      in: MetadataRange(in: DatabaseID(key), from: range.start, before: range.end))
  }
}

extension IndexRecord: UnwatchedRecord {
  package static let kind = RecordKind(
    name: "index", plural: "indexes", field: 28, level: .keepsIndexes, moves: nil, shown: .compared)
  package static var tree: TreePath<UInt32, Digested<Self>> { \.indexRecords }
  package static var parent: RecordParent<Self> { .cluster }

  package func encode(into writer: inout WireWriter) {
    writer.varint(1, key)
    writer.message(2) { definition.encode(into: &$0) }
    writer.bytes(3, builtFrom)
  }

  package init(from reader: inout WireReader, names: inout NodeNames) throws(WireError) {
    let message = try MessageFields(consuming: &reader)
    self.init(
      key: try message.number32(1), definition: try IndexDefinition(message.required(2)),
      builtFrom: try message.bytes(3))
    guard (try? definition.check()) != nil else { throw reader.missing(2) }
  }

  package var title: String { definition.words }
  package var words: String { title + (isBuilt ? "" : ", built from \"\(builtFrom.escaped)\" on") }

  package var properties: JSONFields {
    [
      "prefix": .text(definition.prefix.bytes.escaped), "by": .text(definition.fieldList),
      "unique": .flag(definition.isUnique), "built": .flag(isBuilt),
    ]
  }

  package func addToIndexes(of snapshot: inout ClusterSnapshot) -> Bool {
    snapshot.countKeys(length, of: .cluster)
    let others = snapshot.indexedPrefixes[definition.prefix] ?? []
    snapshot.indexedPrefixes[definition.prefix] = (others + [self]).sorted { $0.key < $1.key }
    return !others.contains { $0.definition == definition }
  }

  package func removeFromIndexes(of snapshot: inout ClusterSnapshot) {
    snapshot.countKeys(-length, of: .cluster)
    let others = snapshot.indexedPrefixes[definition.prefix]?.filter { $0.key != key } ?? []
    snapshot.indexedPrefixes[definition.prefix] = others.isEmpty ? nil : others
  }
}

/// The entry of one key in one index. It is stored as a key is: its database is the number of the
/// index, its key is `IndexDefinition.position`, and it has the log index of its key. Its value is
/// the length of the fields in that position, in two bytes.
package struct IndexEntry: StateRecord {
  package var record: MetadataRecord
}

extension IndexEntry: UnwatchedRecord {
  package static let kind = RecordKind(
    name: "index_entry", plural: "index_entries", field: 29, level: .keepsIndexes, moves: nil,
    shown: .hidden)
  package static var tree: WritableKeyPath<ClusterSnapshot, KeyTree> { \.indexEntries }
  package static var parent: RecordParent<Self> { .cluster }
  package var key: MetadataKey { record.key }

  package init(_ key: MetadataKey, _ stored: Digested<MetadataRecord>) { record = stored.record }
  package func stored(with hash: RecordHash) -> Digested<MetadataRecord> {
    record.stored(with: hash)
  }

  package func encode(into writer: inout WireWriter) { record.encode(into: &writer) }

  package init(from reader: inout WireReader, names: inout NodeNames) throws(WireError) {
    record = try MetadataRecord(from: &reader, names: &names)
  }

  package var title: String { "entry \(record.entry.key.hexadecimal) of index \(key.database)" }
  package var words: String { "\(title), log index \(record.entry.index)" }
  package var properties: JSONFields { record.properties }

  package func addToIndexes(of snapshot: inout ClusterSnapshot) -> Bool {
    snapshot.countKeys(record.length, of: .cluster)
    return record.isPossible && record.entry.value.count == 2
  }

  package func removeFromIndexes(of snapshot: inout ClusterSnapshot) {
    snapshot.countKeys(-record.length, of: .cluster)
  }

  /// It moves whole subtrees, because an index may have millions of entries.
  package static func remove(_ run: KeyTree.Elements, from state: inout ClusterState) {
    state.removeIndexEntries(at: run.indices)
  }

  /// A new index would otherwise find entries under its number.
  package static func finishDecoding(_ snapshot: inout ClusterSnapshot) throws(WireError) {
    for range in snapshot.indexEntries.databases
    where !snapshot.indexRecords.contains(range.database.rawValue) {
      throw WireError(.valueOutOfRange(field: kind.field), at: 0)
    }
  }
}

extension IndexEntry {
  init(of index: IndexRecord, fields: [UInt8], for stored: MetadataRecord.Entry) {
    let position = fields + stored.key.dropFirst(index.definition.prefix.bytes.count)
    let length = [
      UInt8(truncatingIfNeeded: fields.count >> 8), UInt8(truncatingIfNeeded: fields.count),
    ]
    record = MetadataRecord(
      entry: .init(
        database: DatabaseID(index.key), key: position, value: length, index: stored.index))
  }

  /// The key to which an entry with this position and this value belongs.
  static func key(
    at position: some Collection<UInt8>, value: some Collection<UInt8>, under prefix: MetadataKey
  ) -> [UInt8] {
    prefix.bytes + position.dropFirst(value.reduce(0) { $0 << 8 | Int($1) })
  }
}

extension ClusterSnapshot {
  /// The indexes whose prefix this key has. Indexed prefixes do not nest, so there is at most one.
  package func indexes(over key: MetadataKey) -> [IndexRecord] {
    guard key.database.isCluster, case let before = indexedPrefixes.rank(after: key), before > 0,
      case let (prefix, indexes) = indexedPrefixes.element(at: before - 1), key.starts(with: prefix)
    else { return [] }
    return indexes
  }

  /// The indexed prefixes that have keys of this span.
  func indexedPrefixes(in span: KeySpan) -> [MetadataKey] {
    if case .key(let key) = span { return indexes(over: key).prefix(1).map(\.definition.prefix) }
    return indexedPrefixes.elements.map(\.key).filter { span.overlaps(.prefix($0)) }
  }

  /// A built index with the rows of this definition. Uniqueness does not change those.
  package func builtIndex(like definition: IndexDefinition) -> IndexRecord? {
    indexedPrefixes[definition.prefix]?.first {
      $0.isBuilt && $0.definition.fields == definition.fields
    }
  }

  /// The first difference between the entries, and entries that are computed afresh from the keys.
  package var flawOfIndexes: String? {
    var count = 0
    for (_, stored) in indexRecords.elements {
      let index = stored.record
      var uniques: Set<[UInt8]> = []
      for (key, row) in metadataRecords.elements(under: index.definition.prefix)
      where index.covers(key) {
        do throws(IndexDefinition.Flaw) {
          guard let fields = try index.definition.fieldBytes(of: row.record.entry.value) else {
            continue
          }
          let entry = IndexEntry(of: index, fields: fields, for: row.record.entry)
          guard indexEntries[entry.key]?.record == entry.record,
            !index.definition.isUnique || uniques.insert(fields).inserted
          else { return "the \(index.title) is wrong for \(key.words)" }
          count += 1
        } catch {
          return "the \(index.title) has \(key.words), although \(error.words)"
        }
      }
    }
    return count == indexEntries.count
      ? nil : "\(indexEntries.count - count) index entries have no key"
  }
}
