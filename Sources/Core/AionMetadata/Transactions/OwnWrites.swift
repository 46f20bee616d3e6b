package import AionCatalog
import AionModel

/// What a transaction has written to the metadata so far. A read of the transaction looks here
/// first, and uses the stored value only for a key that the transaction has not written.
package struct OwnWrites {
  /// All entries of a part of a range, in the order of their query.
  typealias Listed = (entries: [MetadataEntry], extent: MetadataRange)

  /// The keys that were put or deleted one by one; nil stands for a deletion. They take precedence
  /// over `deleted`, because deleting a range removes the earlier values in it.
  private var values = KeyedValues<[UInt8]?>()
  /// The ranges that the transaction has deleted. No two of them overlap.
  private var deleted: [MetadataRange] = []

  package init() {}

  /// - Returns: Whether the transaction has written this very key before.
  @discardableResult
  package mutating func set(_ key: MetadataKey, to value: [UInt8]?) -> Bool {
    let count = values.entries.count
    values.set(key, to: value)
    return values.entries.count == count
  }

  mutating func deleteAll(in range: MetadataRange) {
    guard !range.isEmpty else { return }
    values.removeAll(in: range)
    let joined = deleted.filter(range.overlaps).reduce(range) { $0.spanning($1) }
    deleted = deleted.filter { !range.overlaps($0) } + [joined]
  }

  /// Whether it puts or deletes this very key.
  func names(_ key: MetadataKey) -> Bool { values.value(of: key) != nil }

  /// The value that the transaction has given the key, or `.some(nil)` if it has deleted the key.
  /// Nil if it has not touched the key, so that the stored value counts.
  func value(of key: MetadataKey) -> [UInt8]?? {
    values.value(of: key) ?? (isInDeletedRange(key) ? .some(nil) : nil)
  }

  func touches(_ range: MetadataRange) -> Bool {
    values.entries.contains { range.contains($0.key) } || deleted.contains(where: range.overlaps)
  }

  private func isInDeletedRange(_ key: MetadataKey) -> Bool {
    deleted.contains { $0.contains(key) }
  }
}

// MARK: - Listing

extension OwnWrites {
  /// Cuts the query's range where a deleted range begins or ends, and returns the first part. That
  /// part either lies wholly in a deleted range, and needs no stored keys, or overlaps none.
  func firstPart(of query: RangeQuery) -> (query: RangeQuery, isDeleted: Bool) {
    var part = query
    for range in deleted where range.overlaps(query.range) {
      let gone = query.range.clamped(to: range)
      if query.isReversed ? gone.end == query.range.end : gone.start == query.range.start {
        part.range = gone
        return (part, true)
      }
      part.range = query.isReversed ? part.range.from(gone.end) : part.range.before(gone.start)
    }
    return (part, false)
  }

  /// Raises the query's limit by the number of keys that the transaction has deleted in its range.
  /// To list 10 entries after deleting 2, it must fetch 12.
  func widening(_ query: RangeQuery) -> RangeQuery {
    let deletions = values.entries.count { $0.value == nil && query.range.contains($0.key) }
    var wider = query
    wider.limit = min(query.limit, .max - deletions) + deletions
    return wider
  }

  /// A page of stored entries as these writes change it, up to the limit of the query.
  func overlaying(_ page: MetadataPage, of query: RangeQuery) -> Listed {
    let extent = query.extent(through: page.next)
    var entries = page.entries
    if touches(extent) {
      entries.removeAll { value(of: MetadataKey(of: $0)) != nil }
      for case (let key, let value?) in values.entries where extent.contains(key) {
        entries.append(
          MetadataEntry(database: key.database, key: key.bytes, value: value, index: .zero))
      }
      entries.sort { MetadataKey(of: $0) < MetadataKey(of: $1) }
      if query.isReversed { entries.reverse() }
    }
    guard entries.count >= query.limit else { return (entries, extent) }
    entries.removeLast(entries.count - query.limit)
    return (entries, query.extent(through: entries.last?.key))
  }
}

// MARK: - Counting

extension OwnWrites {
  /// The parts of a range whose stored keys the transaction has deleted or overwritten. They do not
  /// overlap, so a count can subtract the stored keys of each.
  func replacedParts(of range: MetadataRange) -> [MetadataRange] {
    let keys = values.entries.map(\.key).filter { range.contains($0) && !isInDeletedRange($0) }
    return deleted.filter(range.overlaps).map(range.clamped)
      + keys.sorted().map(MetadataRange.init(only:))
  }

  func countOfPuts(in range: MetadataRange) -> Int {
    values.entries.count { $0.value != nil && range.contains($0.key) }
  }
}

extension MetadataKey {
  init(of entry: MetadataEntry) { self.init(database: entry.database, bytes: entry.key) }
}
