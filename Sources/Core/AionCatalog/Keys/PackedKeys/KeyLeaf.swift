import AionModel

/// The keys of the metadata with their values.
package typealias KeyTree = BTree<KeyLeaf>

/// A leaf of keys, packed into one buffer with their small values.
///
/// Each write copies its leaf. So a large value stays outside, where the copy shares it.
package struct KeyLeaf: TreeLeaf {
  package typealias Value = Digested<MetadataRecord>

  /// A longer value is kept outside, which costs about 60 bytes more.
  static let longestPackedValue = 192

  private(set) var records: PackedRecords
  /// The value at each place that is kept outside, and else an empty one. Usually the leaf has no
  /// such value, and then this array is empty.
  private var outside: [[UInt8]]

  init(_ records: PackedRecords, outside: [[UInt8]]) {
    self.records = records
    self.outside = outside.allSatisfy(\.isEmpty) ? [] : outside
  }

  package init(_ entries: [TreeEntry<MetadataKey, Value>]) {
    records = PackedRecords(count: entries.count) { Self.packed(entries[$0].value) }
    let hasLarge = entries.contains { Self.isLarge($0.value) }
    outside = hasLarge ? entries.map { Self.outside($0.value) } : []
  }

  package static var capacity: Int { 64 }
  package static func bound(of key: MetadataKey) -> KeyBound { KeyBound(key) }
  package static func trimmed(_ bound: KeyBound) -> KeyBound { bound.trimmed }

  package var count: Int { records.count }

  package func search(_ bound: KeyBound) -> (place: Int, isFound: Bool) {
    records.search(bound.key)
  }

  package func key(at place: Int) -> MetadataKey { records.key(at: place) }
  func index(at place: Int) -> LogIndex { records.head(at: place).index }

  func value(at place: Int) -> [UInt8] { largeValue(at: place) ?? records.value(at: place) }

  /// Nil for a value that is packed.
  func largeValue(at place: Int) -> [UInt8]? {
    outside.isEmpty || outside[place].isEmpty ? nil : outside[place]
  }

  /// Gets the bytes of a key and its value, which it must not keep. It returns whether to go on.
  package typealias Borrower = (
    _ key: UnsafeBufferPointer<UInt8>, _ value: UnsafeBufferPointer<UInt8>
  ) -> Bool

  @inline(__always)
  func lend(at places: StrideTo<Int>, omitsValues: Bool, to body: Borrower) {
    records.lend(at: places) { place, key, value in
      let key = key.assumingMemoryBound(to: UInt8.self)
      guard !omitsValues else { return body(key, UnsafeBufferPointer(start: nil, count: 0)) }
      return largeValue(at: place)?.withUnsafeBufferPointer { body(key, $0) }
        ?? body(key, value.assumingMemoryBound(to: UInt8.self))
    }
  }

  /// The sums of all hashes and lengths.
  var totals: (digest: StateDigest, length: Int) { records.totals }
  /// Its memory, without the large values.
  var size: Int { records.size + outside.count * MemoryLayout<[UInt8]>.stride }

  package func element(at place: Int) -> (key: MetadataKey, value: Value) {
    let key = key(at: place)
    return (key, stored(at: place, of: key))
  }

  package func read<Part>(at place: Int, _ part: (Value) -> Part) -> Part {
    part(element(at: place).value)
  }

  private func stored(at place: Int, of key: MetadataKey) -> Value {
    let head = records.head(at: place)
    let entry = MetadataRecord.Entry(
      database: key.database, key: key.bytes, value: value(at: place), index: head.index)
    return Digested(record: MetadataRecord(entry: entry), hash: head.hash)
  }

  package func slice(_ places: Range<Int>) -> KeyLeaf {
    KeyLeaf(
      PackedRecords(records, at: places), outside: outside.isEmpty ? [] : Array(outside[places]))
  }

  package func isStored(with other: KeyLeaf) -> Bool { records.isStored(with: other.records) }
}

// MARK: - Changing

extension KeyLeaf {
  package mutating func insert(_ value: Value, for _: KeyBound, at place: Int) {
    replace(place..<place, with: value)
  }

  package mutating func replace(at place: Int, with value: Value, for bound: KeyBound) -> Value {
    defer { replace(place..<place + 1, with: value) }
    return stored(at: place, of: bound.key)
  }

  package mutating func change(at place: Int, _ change: (inout Value) -> Void) {
    var value = element(at: place).value
    change(&value)
    replace(place..<place + 1, with: value)
  }

  package mutating func remove(at place: Int) -> Value {
    defer { replace(place..<place + 1, with: nil) }
    return element(at: place).value
  }

  package mutating func removeSubrange(_ places: Range<Int>) {
    // What a split leaves may have a longer prefix.
    guard places.upperBound < count else { return self = slice(0..<places.lowerBound) }
    replace(places, with: nil)
  }

  package mutating func append(_ upper: KeyLeaf) {
    self = KeyLeaf(
      PackedRecords(records, at: 0..<count, before: upper.records),
      outside: allOutside + upper.allOutside)
  }

  /// - Parameter value: If it replaces a record, it has the key of that.
  private mutating func replace(_ places: Range<Int>, with value: Value?) {
    if !outside.isEmpty || value.map(Self.isLarge) == true {
      if outside.isEmpty { outside = allOutside }
      outside.replaceSubrange(places, with: value.map { [Self.outside($0)] } ?? [])
      if outside.allSatisfy(\.isEmpty) { outside = [] }
    }
    records.replace(places, with: value.map(Self.packed))
  }

  private var allOutside: [[UInt8]] {
    outside.isEmpty ? Array(repeating: [], count: count) : outside
  }

  private static func isLarge(_ stored: Value) -> Bool {
    stored.record.entry.value.count > longestPackedValue
  }

  private static func outside(_ stored: Value) -> [UInt8] {
    isLarge(stored) ? stored.record.entry.value : []
  }

  private static func packed(_ stored: Value) -> PackedRecords.Unpacked {
    let entry = stored.record.entry
    let head = PackedRecords.Head(
      hash: stored.hash, index: entry.index, database: entry.database, length: stored.record.length)
    return (head, entry.key, isLarge(stored) ? [] : entry.value)
  }
}

extension KeyTree.Elements {
  /// Zero if there is no key.
  var highestIndex: LogIndex {
    var highest = LogIndex.zero
    forEachLeaf { leaf, places in
      for place in places { highest = Swift.max(highest, leaf.index(at: place)) }
    }
    return highest
  }
}
