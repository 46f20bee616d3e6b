// The value of a packed expiry. It exists only in memory.
//
//   size
//      8  the deadline, in the machine's byte order; `WallTime.last` if there is none
//    1–6  the TTL in milliseconds × 8, plus the flags; little-endian, without the high zero bytes

package import AionModel

/// Each subtree knows its earliest deadline, so a read finds an overdue key without a scan.
package typealias ExpiryTree = BTree<ExpiryLeaf>

package struct EarliestDeadline: TreeSummary {
  /// Nil if no key has a deadline.
  package private(set) var time: WallTime?

  package init() {}

  package mutating func add(_ value: borrowing Digested<ExpiryRecord>) {
    lower(to: value.record.expiry.deadline)
  }

  package mutating func merge(_ other: Self) { lower(to: other.time) }

  fileprivate mutating func lower(to other: WallTime?) {
    if let other, other < time ?? .last { time = other }
  }

  func isReached(at now: WallTime) -> Bool { time.map { $0 <= now } == true }
}

/// A leaf of expiries, packed into one buffer as the keys are. The index of a record is its
/// `since`.
package struct ExpiryLeaf: TreeLeaf {
  package typealias Value = Digested<ExpiryRecord>

  private(set) var records: PackedRecords

  private init(_ records: PackedRecords) { self.records = records }

  package init(_ entries: [TreeEntry<MetadataKey, Value>]) {
    let unpacked = entries.map { Self.packed($0.value) }
    records = PackedRecords(count: unpacked.count) { unpacked[$0] }
  }

  package static var capacity: Int { 64 }
  package static func bound(of key: MetadataKey) -> KeyBound { KeyBound(key) }
  package static func trimmed(_ bound: KeyBound) -> KeyBound { bound.trimmed }

  package var count: Int { records.count }

  package var summary: EarliestDeadline {
    var summary = EarliestDeadline()
    for place in 0..<count {
      summary.lower(to: records.withValue(at: place, WallTime.init(packed:)))
    }
    return summary
  }

  package func search(_ bound: KeyBound) -> (place: Int, isFound: Bool) {
    records.search(bound.key)
  }

  package func key(at place: Int) -> MetadataKey { records.key(at: place) }
  func expiry(at place: Int) -> KeyExpiry { records.withValue(at: place, KeyExpiry.init(packed:)) }

  package func element(at place: Int) -> (key: MetadataKey, value: Value) {
    let key = key(at: place)
    return (key, stored(at: place, of: key))
  }

  package func read<Part>(at place: Int, _ part: (Value) -> Part) -> Part {
    part(element(at: place).value)
  }

  fileprivate func stored(at place: Int, of key: MetadataKey) -> Value {
    let head = records.head(at: place)
    let record = ExpiryRecord(key: key, expiry: expiry(at: place), since: head.index)
    return Digested(record: record, hash: head.hash)
  }

  package func slice(_ places: Range<Int>) -> Self { Self(PackedRecords(records, at: places)) }
  package func isStored(with other: Self) -> Bool { records.isStored(with: other.records) }

  package func hasSameElement(at place: Int, as other: Self, at otherPlace: Int) -> Bool {
    records.head(at: place).hash == other.records.head(at: otherPlace).hash
  }
}

extension ExpiryTree {
  /// Unlike the subscript, it makes no copy of the key.
  package func record(of key: MetadataKey) -> ExpiryRecord? {
    find(key) { $0.stored(at: $1, of: key).record }
  }
}

// MARK: - Changing

extension ExpiryLeaf {
  package mutating func insert(_ value: Value, for _: KeyBound, at place: Int) {
    records.replace(place..<place, with: Self.packed(value))
  }

  package mutating func replace(at place: Int, with value: Value, for bound: KeyBound) -> Value {
    defer { records.replace(place..<place + 1, with: Self.packed(value)) }
    return stored(at: place, of: bound.key)
  }

  package mutating func change(at place: Int, _ change: (inout Value) -> Void) {
    var value = element(at: place).value
    change(&value)
    records.replace(place..<place + 1, with: Self.packed(value))
  }

  package mutating func remove(at place: Int) -> Value {
    defer { records.replace(place..<place + 1, with: nil) }
    return element(at: place).value
  }

  package mutating func removeSubrange(_ places: Range<Int>) {
    // What a split leaves may have a longer prefix.
    guard places.upperBound < count else { return self = slice(0..<places.lowerBound) }
    records.replace(places, with: nil)
  }

  package mutating func append(_ upper: Self) {
    records = PackedRecords(records, at: 0..<count, before: upper.records)
  }

  private static func packed(_ stored: Value) -> PackedRecords.Unpacked {
    let record = stored.record
    let head = PackedRecords.Head(
      hash: stored.hash, index: record.since, database: record.key.database, length: 0)
    return (head, record.key.bytes, record.expiry.packed)
  }
}

extension WallTime {
  @inline(__always)
  fileprivate init(packed bytes: PackedRecords.Bytes) {
    precondition(bytes.count > 8, "a packed expiry has \(bytes.count) bytes")
    self.init(nanosecondsSince1970: bytes.loadUnaligned(as: Int64.self))
  }
}

extension KeyExpiry {
  private enum Flag {
    static var hasDeadline: Int64 { 1 }
    static var needsRenewal: Int64 { 2 }
    static var isHold: Int64 { 4 }
  }

  /// - Precondition: It has passed `checkForLog`, so a TTL is not zero.
  fileprivate var packed: [UInt8] {
    var rest = (ttlMillis ?? 0) * 8
    if deadline != nil { rest |= Flag.hasDeadline }
    if needsRenewal { rest |= Flag.needsRenewal }
    if isHold { rest |= Flag.isHold }
    let length = max(8 - rest.leadingZeroBitCount / 8, 1)
    let numbers = ((deadline ?? .last).nanosecondsSince1970, rest.littleEndian)
    return withUnsafeBytes(of: numbers) { [UInt8]($0[..<(8 + length)]) }
  }

  fileprivate init(packed bytes: PackedRecords.Bytes) {
    let deadline = WallTime(packed: bytes)
    let rest = bytes[8...].reversed().reduce(0) { $0 << 8 | Int64($1) }
    self.init(
      ttlMillis: rest < 8 ? nil : rest / 8, deadline: rest & Flag.hasDeadline == 0 ? nil : deadline,
      needsRenewal: rest & Flag.needsRenewal != 0)
    isHold = rest & Flag.isHold != 0
  }
}
