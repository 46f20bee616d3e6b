// The bytes of a leaf of keys. They exist only in memory, so numbers have the machine's byte order.
//
//   size  the leaf
//     16  the sum of the records' hashes
//      4  the sum of their lengths, as the room for metadata counts them
//      2  their number
//      2  the length of the prefix
//         the prefix, with which all keys begin
//   4 × n where each record ends, counted from the start of the first
//         the records
//
//   size  a record
//     16  its hash
//      8  its log index
//      4  its database
//      4  its length, as above
//      2  the length of its key without the prefix
//         that part of its key
//         its value; nothing for a value that is kept outside

import AionModel
import AionWire

/// Up to a few dozen records of keys in one buffer, in ascending order.
///
/// A million keys as objects take 250 MiB, and each comparison of a search misses the cache. Packed
/// they take about their own bytes, and a search stays within a few kilobytes. All unsafe code for
/// that is here. No function changes a buffer: each change makes a new one of the exact size, so
/// there is no slack, and a snapshot of the state keeps the old one.
struct PackedRecords: Sendable {
  typealias Bytes = UnsafeRawBufferPointer

  /// A record whose bytes are borrowed. Its key is `prefix` and then `suffix`.
  private struct Record {
    let head: Head
    let prefix: Bytes
    let suffix: Bytes
    let value: Bytes

    var keyLength: Int { prefix.count + suffix.count }
  }

  /// The parts of a record that have a fixed size.
  struct Head {
    let hash: RecordHash
    let index: LogIndex
    let database: DatabaseID
    let length: Int
  }

  private static let headerSize = 24
  private static let headSize = 34

  /// Empty if there is no record.
  private let bytes: [UInt8]

  init() { bytes = [] }

  var count: Int { bytes.isEmpty ? 0 : reading(\.count) }
  /// The memory of the buffer.
  var size: Int { bytes.count }

  /// The sums of all hashes and lengths.
  var totals: (digest: StateDigest, length: Int) {
    bytes.isEmpty ? (.empty, 0) : reading { ($0.digest, $0.length) }
  }

  func isStored(with other: Self) -> Bool { bytes.isStored(with: other.bytes) }

  func head(at place: Int) -> Head { reading { $0[place].head } }
  func value(at place: Int) -> [UInt8] { reading { [UInt8]($0[place].value) } }

  func key(at place: Int) -> MetadataKey {
    reading { leaf in
      let record = leaf[place]
      return MetadataKey(database: record.head.database, bytes: Self.key(of: record))
    }
  }

  /// The number of keys below this one, and whether the next key is this one.
  func search(_ key: MetadataKey) -> (place: Int, isFound: Bool) {
    guard !bytes.isEmpty else { return (0, false) }
    return key.bytes.withUnsafeBytes { wanted in
      reading { $0.search(wanted, in: key.database) }
    }
  }

  @inline(__always)
  private func reading<Result>(_ body: (Reader) -> Result) -> Result {
    precondition(!bytes.isEmpty, "an empty leaf has no record")
    return bytes.withUnsafeBytes { body(Reader($0)) }
  }

  private static func key(of record: Record) -> [UInt8] {
    buffer(of: record.keyLength) { key in
      key.put(contentsOf: record.prefix, at: 0)
      key.put(contentsOf: record.suffix, at: record.prefix.count)
    }
  }

  /// - Parameter fill: Must write every byte.
  @inline(__always)
  private static func buffer(
    of size: Int, _ fill: (UnsafeMutableRawBufferPointer) -> Void
  ) -> [UInt8] {
    [UInt8](unsafeUninitializedCapacity: size) { buffer, count in
      fill(UnsafeMutableRawBufferPointer(rebasing: UnsafeMutableRawBufferPointer(buffer)[..<size]))
      count = size
    }
  }
}

// MARK: - Making buffers

extension PackedRecords {
  /// - Parameter entry: The head, the key, and the value that the record keeps inside.
  init(count: Int, _ entry: (Int) -> (head: Head, key: [UInt8], value: [UInt8])) {
    guard count > 0 else {
      self.init()
      return
    }
    let (first, last) = (entry(0), entry(count - 1))
    // Within one database, the keys between two others have what those two have in common.
    let prefix =
      first.head.database == last.head.database ? first.key.commonPrefix(with: last.key) : []
    var size = 0
    for place in 0..<count {
      let (_, key, value) = entry(place)
      size += Self.headSize + key.count - prefix.count + value.count
    }
    self.init(count: count, prefix: prefix, recordsSize: size) { writer in
      for place in 0..<count {
        let (head, key, value) = entry(place)
        writer.append(head, key: key, value: value)
      }
    }
  }

  /// The records at some places of one leaf, and then all of another.
  init(_ lower: Self, at places: Range<Int>, before upper: Self = Self()) {
    let runs = [(lower, places), (upper, 0..<upper.count)].filter { !$1.isEmpty }
    guard let (firstLeaf, firstPlaces) = runs.first, let (lastLeaf, lastPlaces) = runs.last else {
      self.init()
      return
    }
    let first = firstLeaf.key(at: firstPlaces.lowerBound)
    let last = lastLeaf.key(at: lastPlaces.upperBound - 1)
    self.init(
      runs,
      prefix: first.database == last.database ? first.bytes.commonPrefix(with: last.bytes) : [])
  }

  /// - Precondition: All these keys begin with `prefix`.
  private init(_ runs: [(leaf: Self, places: Range<Int>)], prefix: [UInt8]) {
    var size = 0
    for (leaf, places) in runs {
      size += leaf.reading {
        $0.records(at: places).count + places.count * ($0.prefix.count - prefix.count)
      }
    }
    self.init(count: runs.reduce(0) { $0 + $1.places.count }, prefix: prefix, recordsSize: size) {
      writer in
      for (leaf, places) in runs {
        leaf.reading { reader in for place in places { writer.append(reader[place]) } }
      }
    }
  }

  /// The same records without those at `places`, and with a new one there if one is given.
  func replacing(
    _ places: Range<Int>, with new: (head: Head, key: [UInt8], value: [UInt8])?
  ) -> Self {
    let count = count
    guard places.count < count else {
      return new.map { new in Self(count: 1) { _ in new } } ?? Self()
    }
    if let key = new?.key, !reading({ reader in key.withUnsafeBytes(reader.isPrefix(of:)) }) {
      let prefix = reading { [UInt8]($0.prefix) }.commonPrefix(with: key)
      return Self([(self, 0..<count)], prefix: prefix).replacing(places, with: new)
    }
    return reading { old in
      let added = new.map { Self.headSize + $0.key.count - old.prefix.count + $0.value.count } ?? 0
      let size = old.records(at: 0..<count).count - old.records(at: places).count + added
      let total = count - places.count + (new == nil ? 0 : 1)
      return Self(count: total, prefix: old.prefix, recordsSize: size) { writer in
        writer.copy(0..<places.lowerBound, of: old)
        if let new { writer.append(new.head, key: new.key, value: new.value) }
        writer.copy(places.upperBound..<count, of: old)
        writer.count(all: old, without: places)
      }
    }
  }

  private init(count: Int, prefix: [UInt8], recordsSize: Int, _ fill: (inout Writer) -> Void) {
    self = prefix.withUnsafeBytes { Self(count: count, prefix: $0, recordsSize: recordsSize, fill) }
  }

  private init(count: Int, prefix: Bytes, recordsSize: Int, _ fill: (inout Writer) -> Void) {
    bytes = Self.buffer(of: Self.headerSize + prefix.count + 4 * count + recordsSize) { buffer in
      var writer = Writer(buffer, count: count, prefix: prefix)
      fill(&writer)
      writer.finish()
    }
  }
}

// MARK: - The layout

extension PackedRecords {
  private struct Reader {
    private let buffer: Bytes
    let count: Int
    let prefix: Bytes
    private let endsStart: Int
    private let recordsStart: Int

    @inline(__always)
    init(_ buffer: Bytes) {
      self.buffer = buffer
      count = Int(buffer.number(at: 20) as UInt16)
      endsStart = headerSize + Int(buffer.number(at: 22) as UInt16)
      prefix = Bytes(rebasing: buffer[headerSize..<endsStart])
      recordsStart = endsStart + 4 * count
    }

    var digest: StateDigest { StateDigest(rawValue: buffer.number(at: 0)) }
    var length: Int { Int(buffer.number(at: 16) as UInt32) }

    /// Counted from the start of the first record. With `count`, it is the end of the last one.
    @inline(__always)
    func start(of place: Int) -> Int {
      precondition(place >= 0 && place <= count, "a place outside its leaf")
      return place == 0 ? 0 : Int(buffer.number(at: endsStart + 4 * (place - 1)) as UInt32)
    }

    @inline(__always)
    func records(at places: Range<Int>) -> Bytes {
      let (start, end) = (start(of: places.lowerBound), start(of: places.upperBound))
      return Bytes(rebasing: buffer[recordsStart + start..<recordsStart + end])
    }

    @inline(__always)
    subscript(place: Int) -> Record {
      let bytes = records(at: place..<place + 1)
      let keyEnd = headSize + Int(bytes.number(at: 32) as UInt16)
      let head = Head(
        hash: bytes.number(at: 0), index: LogIndex(bytes.number(at: 16) as UInt64),
        database: DatabaseID(bytes.number(at: 24) as UInt32),
        length: Int(bytes.number(at: 28) as UInt32))
      return Record(
        head: head, prefix: prefix, suffix: Bytes(rebasing: bytes[headSize..<keyEnd]),
        value: Bytes(rebasing: bytes[keyEnd...]))
    }

    func isPrefix(of key: Bytes) -> Bool {
      compareBytes(prefix, Bytes(rebasing: key.prefix(prefix.count))) == 0
    }

    func search(_ key: Bytes, in database: DatabaseID) -> (place: Int, isFound: Bool) {
      let orderOfPrefix = compareBytes(prefix, Bytes(rebasing: key.prefix(prefix.count)))
      let rest = Bytes(rebasing: key.dropFirst(prefix.count))
      var (low, high) = (0, count)
      while low < high {
        let middle = (low + high) / 2
        let record = self[middle]
        let order =
          record.head.database != database
          ? (record.head.database < database ? -1 : 1)
          : orderOfPrefix != 0 ? orderOfPrefix : compareBytes(record.suffix, rest)
        if order == 0 { return (middle, true) }
        if order < 0 { low = middle + 1 } else { high = middle }
      }
      return (low, false)
    }
  }

  private struct Writer {
    private let buffer: UnsafeMutableRawBufferPointer
    private let prefixLength: Int
    private let recordsStart: Int
    /// Where the end of the next record is written, and where that record begins.
    private var nextEnd: Int
    private var offset: Int
    private var digest = StateDigest.empty
    private var length = 0

    init(_ buffer: UnsafeMutableRawBufferPointer, count: Int, prefix: Bytes) {
      self.buffer = buffer
      buffer.put(UInt16(count), at: 20)
      buffer.put(UInt16(prefix.count), at: 22)
      buffer.put(contentsOf: prefix, at: headerSize)
      prefixLength = prefix.count
      nextEnd = headerSize + prefix.count
      recordsStart = nextEnd + 4 * count
      offset = recordsStart
    }

    mutating func append(_ head: Head, key: [UInt8], value: [UInt8]) {
      key.withUnsafeBytes { key in
        value.withUnsafeBytes { value in
          append(Record(head: head, prefix: Bytes(start: nil, count: 0), suffix: key, value: value))
        }
      }
    }

    mutating func append(_ record: Record) {
      buffer.put(record.head.hash, at: offset)
      buffer.put(record.head.index.rawValue, at: offset + 16)
      buffer.put(record.head.database.rawValue, at: offset + 24)
      buffer.put(UInt32(record.head.length), at: offset + 28)
      buffer.put(UInt16(record.keyLength - prefixLength), at: offset + 32)
      offset += headSize
      add(Bytes(rebasing: record.prefix.dropFirst(prefixLength)))
      add(Bytes(rebasing: record.suffix.dropFirst(max(prefixLength - record.prefix.count, 0))))
      add(record.value)
      addEnd(offset - recordsStart)
      digest.add(record.head.hash)
      length += record.head.length
    }

    /// Copies records of a leaf with the same prefix as they are. It does not count them.
    mutating func copy(_ places: Range<Int>, of old: Reader) {
      let shift = offset - recordsStart - old.start(of: places.lowerBound)
      for place in places { addEnd(old.start(of: place + 1) + shift) }
      add(old.records(at: places))
    }

    mutating func count(all old: Reader, without places: Range<Int>) {
      digest.add(old.digest)
      length += old.length
      for place in places {
        digest.subtract(old[place].head.hash)
        length -= old[place].head.length
      }
    }

    func finish() {
      precondition(nextEnd == recordsStart && offset == buffer.count, "a leaf is not filled")
      buffer.put(digest.rawValue, at: 0)
      buffer.put(UInt32(length), at: 16)
    }

    private mutating func add(_ bytes: Bytes) {
      buffer.put(contentsOf: bytes, at: offset)
      offset += bytes.count
    }

    @inline(__always)
    private mutating func addEnd(_ end: Int) {
      buffer.put(UInt32(truncatingIfNeeded: end), at: nextEnd)
      nextEnd += 4
    }
  }
}

extension UnsafeRawBufferPointer {
  @inline(__always)
  fileprivate func number<Number: BitwiseCopyable>(at offset: Int) -> Number {
    loadUnaligned(fromByteOffset: offset, as: Number.self)
  }
}

// Writes are checked in optimised builds, too.
extension UnsafeMutableRawBufferPointer {
  @inline(__always)
  fileprivate func put<Number: BitwiseCopyable>(_ number: Number, at offset: Int) {
    precondition(offset + MemoryLayout<Number>.size <= count, "a write beyond a leaf")
    storeBytes(of: number, toByteOffset: offset, as: Number.self)
  }

  @inline(__always)
  fileprivate func put(contentsOf bytes: UnsafeRawBufferPointer, at offset: Int) {
    precondition(offset + bytes.count <= count, "a write beyond a leaf")
    guard let source = bytes.baseAddress, let start = baseAddress else { return }
    (start + offset).copyMemory(from: source, byteCount: bytes.count)
  }
}
