package import AionCatalog
import AionModel

/// What a transaction has written to the metadata so far. A read of the transaction looks here
/// first, and uses the stored value only for a key that the transaction has not written.
package struct OwnWrites {
  /// All entries of a part of a range, in the order of their query.
  typealias Listed = (entries: [MetadataEntry], extent: MetadataRange)

  /// The keys that were put or deleted one by one; nil stands for a deletion. They take precedence
  /// over `deleted`, because deleting a range removes the earlier values in it.
  private var values = OrderedTree<MetadataKey, [UInt8]?>()
  /// The ranges that the transaction has deleted.
  private var deleted = DisjointRanges()
  /// The rows that the puts have in each index which was read after a write, by their positions.
  private var rows: [(index: IndexDefinition, puts: OrderedTree<MetadataKey, MetadataEntry>)] = []
  var pickStarts = PickStarts()

  /// So many further entries does a read fetch at first, for those that these writes hide.
  static var fewHidden: Int { 16 }

  package init() {}

  /// - Returns: Whether the transaction has written this very key before.
  @discardableResult
  package mutating func set(_ key: MetadataKey, to value: [UInt8]?) -> Bool {
    let earlier = values.updateValue(value, forKey: key)
    for place in rows.indices where key.starts(with: rows[place].index.prefix) {
      let index = rows[place].index
      if let old = index.row(of: earlier ?? nil, at: key) { rows[place].puts[old.position] = nil }
      if let new = index.row(of: value, at: key) { rows[place].puts[new.position] = new.entry }
    }
    if let value { pickStarts.notePut(of: value, at: key) }
    return earlier != nil
  }

  mutating func deleteAll(in range: MetadataRange) {
    values.removeAll(in: range)
    deleted.insert(range)
  }

  /// Whether it puts or deletes this very key.
  func names(_ key: MetadataKey) -> Bool { values.contains(key) }

  /// The value that the transaction has given the key, or `.some(nil)` if it has deleted the key.
  /// Nil if it has not touched the key, so that the stored value counts.
  func value(of key: MetadataKey) -> [UInt8]?? {
    values[key] ?? (deleted.contains(key) ? .some(nil) : nil)
  }

  func touches(_ range: MetadataRange) -> Bool {
    !values.elements(in: range).isEmpty || !deleted.overlapping(range).isEmpty
  }
}

// MARK: - Listing

extension OwnWrites {
  /// Cuts the query's range where a deleted range begins or ends, and returns the first part. That
  /// part either lies wholly in a deleted range, and needs no stored keys, or overlaps none.
  func firstPart(of query: RangeQuery) -> (query: RangeQuery, isDeleted: Bool) {
    let ranges = deleted.overlapping(query.range)
    guard let nearest = query.isReversed ? ranges.last : ranges.first else { return (query, false) }
    let (whole, gone) = (query.range, query.range.clamped(to: nearest))
    let isDeleted = query.isReversed ? gone.end == whole.end : gone.start == whole.start
    var part = query
    part.range =
      isDeleted ? gone : query.isReversed ? whole.from(gone.end) : whole.before(gone.start)
    return (part, isDeleted)
  }

  /// Raises the query's limit by the number of keys that the transaction has deleted in its range.
  /// To list 10 entries after deleting 2, it must fetch 12.
  func widening(_ query: RangeQuery) -> RangeQuery {
    let deletions = values.elements(in: query.range).count { $0.value == nil }
    var wider = query
    wider.limit = min(query.limit, .max - deletions) + deletions
    return wider
  }

  /// The same in constant time, for a caller that goes on if the page has too few entries.
  func wideningSlightly(_ query: RangeQuery) -> RangeQuery {
    var wider = query
    wider.limit += min(values.elements(in: query.range).count, Self.fewHidden)
    return wider
  }

  /// A page of stored entries as these writes change it, up to the limit of the query.
  func overlaying(_ page: MetadataPage, of query: RangeQuery) -> Listed {
    let extent = query.extent(through: page.next)
    var entries = page.entries
    if touches(extent) {
      entries.removeAll { value(of: MetadataKey(of: $0)) != nil }
      entries += firstPuts(in: extent, of: query)
      entries.sort { MetadataKey(of: $0) < MetadataKey(of: $1) }
      if query.isReversed { entries.reverse() }
    }
    guard entries.count >= query.limit else { return (entries, extent) }
    entries.removeLast(entries.count - query.limit)
    return (entries, query.extent(through: entries.last?.key))
  }

  /// In the order of the query, and up to its limit.
  private func firstPuts(in range: MetadataRange, of query: RangeQuery) -> [MetadataEntry] {
    var written = values.elements(in: range)[...]
    var puts: [MetadataEntry] = []
    while puts.count < query.limit,
      let (key, value) = query.isReversed ? written.popLast() : written.popFirst()
    {
      guard let value else { continue }
      puts.append(MetadataEntry(database: key.database, key: key.bytes, value: value, index: .zero))
    }
    return puts
  }
}

// MARK: - Indexes

extension OwnWrites {
  func isUntouched(under prefix: MetadataKey) -> Bool { !touches(MetadataRange(under: prefix)) }

  /// The keys that were put or deleted one by one.
  func count(under prefix: MetadataKey) -> Int { values.elements(under: prefix).count }

  /// The rows of the puts, by their positions. Nil if a range of the keys was deleted.
  mutating func rows(of index: IndexDefinition) -> OrderedTree<MetadataKey, MetadataEntry>? {
    guard deleted.overlapping(MetadataRange(under: index.prefix)).isEmpty else { return nil }
    if let known = rows.first(where: { $0.index == index }) { return known.puts }
    var puts = OrderedTree<MetadataKey, MetadataEntry>()
    for (key, value) in values.elements(under: index.prefix) {
      if let row = index.row(of: value, at: key) { puts[row.position] = row.entry }
    }
    rows.append((index, puts))
    return puts
  }
}

extension IndexDefinition {
  /// The row of a put that is not committed yet; nil if the value has none.
  func row(
    of value: [UInt8]?, at key: MetadataKey
  ) -> (position: MetadataKey, entry: MetadataEntry)? {
    guard let value else { return nil }
    let entry = MetadataEntry(database: key.database, key: key.bytes, value: value, index: .zero)
    return position(of: entry).map { (MetadataKey(database: .cluster, bytes: $0), entry) }
  }
}

// MARK: - Counting

extension OwnWrites {
  /// The parts of a range whose stored keys the transaction has deleted or overwritten. They do not
  /// overlap, so a count can subtract the stored keys of each.
  func replacedParts(of range: MetadataRange) -> [MetadataRange] {
    let keys = values.elements(in: range).map(\.key).filter { !deleted.contains($0) }
    return deleted.overlapping(range).map(range.clamped) + keys.map(MetadataRange.init(only:))
  }

  func countOfPuts(in range: MetadataRange) -> Int {
    values.elements(in: range).count { $0.value != nil }
  }
}

extension MetadataKey {
  init(of entry: MetadataEntry) { self.init(database: entry.database, bytes: entry.key) }
}
