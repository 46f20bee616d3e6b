import AionModel
import AionWire

/// Up to a few dozen records of keys in one buffer, in ascending order.
///
/// A million keys as objects take 250 MiB, and each comparison of a search misses the cache. Packed
/// they take about their own bytes, and a search stays within a few kilobytes. All unsafe code for
/// that is in this type. A change of size makes a new buffer, so there is no slack. A snapshot of
/// the state keeps the old one.
struct PackedRecords: Sendable {
  typealias Bytes = UnsafeRawBufferPointer
  /// The head, the key, and the value that the record keeps inside.
  typealias Unpacked = (head: Head, key: [UInt8], value: [UInt8])

  /// A record whose bytes are borrowed. Its key is `prefix` and then `suffix`.
  struct Record {
    let head: Head
    let prefix: Bytes
    let suffix: Bytes
    var value: Bytes

    var keyLength: Int { prefix.count + suffix.count }
  }

  /// The parts of a record that have a fixed size.
  struct Head {
    let hash: RecordHash
    let index: LogIndex
    let database: DatabaseID
    let length: Int
  }

  static let headerSize = 24
  static let headSize = 34

  /// Empty if there is no record.
  private var bytes: [UInt8]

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
      var key: [UInt8] = []
      key.reserveCapacity(record.keyLength)
      key.add(record.prefix)
      key.add(record.suffix)
      return MetadataKey(database: record.head.database, bytes: key)
    }
  }

  /// Lends the whole key and the inner value at each place, for as long as `body` returns true.
  @inline(__always)
  func lend(at places: StrideTo<Int>, to body: (Int, _ key: Bytes, _ value: Bytes) -> Bool) {
    withUnsafeTemporaryAllocation(byteCount: Limits.metadataKeyLength.bytes, alignment: 8) { key in
      reading { leaf in
        key.put(contentsOf: leaf.prefix, at: 0)
        for place in places {
          let record = leaf[place]
          key.put(contentsOf: record.suffix, at: leaf.prefix.count)
          guard body(place, Bytes(rebasing: key[..<record.keyLength]), record.value) else { return }
        }
      }
    }
  }

  /// Replaces the contents of two arrays, and so allocates nothing if they have room.
  func read(at place: Int, key: inout [UInt8], value: inout [UInt8], omitsValue: Bool) -> Head {
    reading { leaf in
      let record = leaf[place]
      key.removeAll(keepingCapacity: true)
      key.reserveCapacity(record.keyLength)
      key.add(record.prefix)
      key.add(record.suffix)
      if !omitsValue {
        value.removeAll(keepingCapacity: true)
        value.add(record.value)
      }
      return record.head
    }
  }

  /// Lends the value that a record keeps inside.
  @inline(__always)
  func withValue<Result>(at place: Int, _ body: (Bytes) -> Result) -> Result {
    reading { body($0[place].value) }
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
}

// MARK: - Making buffers

extension PackedRecords {
  init(count: Int, _ entry: (Int) -> Unpacked) {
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

  /// - Parameter records: At least one, each with its whole key as `suffix`.
  init(_ records: [Record]) {
    let (first, last) = (records[0], records[records.count - 1])
    let shared = zip(first.suffix, last.suffix).prefix { $0 == $1 }.count
    let prefix = Bytes(
      rebasing: first.suffix[..<(first.head.database == last.head.database ? shared : 0)])
    let size = records.reduce(0) { $0 + Self.headSize + $1.keyLength + $1.value.count }
    self.init(
      count: records.count, prefix: prefix, recordsSize: size - records.count * prefix.count
    ) { writer in for record in records { writer.append(record) } }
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

  /// Removes the records at `places`, and puts a new one there if one is given. A value of the
  /// length of the old one is written within the buffer.
  ///
  /// - Parameter new: If it replaces a record, it has the key of that.
  mutating func replace(_ places: Range<Int>, with new: Unpacked?) {
    let place = places.lowerBound
    guard let new, places.count == 1, withValue(at: place, \.count) == new.value.count else {
      return self = replacing(places, with: new)
    }
    bytes.withUnsafeMutableBytes { buffer in
      new.value.withUnsafeBytes {
        Writer.overwrite(at: place, in: buffer, with: new.head, value: $0)
      }
    }
  }

  private func replacing(_ places: Range<Int>, with new: Unpacked?) -> Self {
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
    let size = Self.headerSize + prefix.count + 4 * count + recordsSize
    bytes = [UInt8](unsafeUninitializedCapacity: size) { memory, filled in
      let buffer = UnsafeMutableRawBufferPointer(start: memory.baseAddress, count: size)
      var writer = Writer(buffer, count: count, prefix: prefix)
      fill(&writer)
      writer.finish()
      filled = size
    }
  }
}

extension [UInt8] {
  @inline(__always)
  fileprivate mutating func add(_ bytes: UnsafeRawBufferPointer) {
    append(contentsOf: bytes.assumingMemoryBound(to: UInt8.self))
  }
}
