import AionModel

/// Shard keys in ascending order, delta-encoded in a few bytes each.
struct ShardKeyList: Sequence, Sendable {
  private var bytes: [UInt8] = []
  private var count = 0
  private var last = ShardKey(database: 0, relation: 0, shard: 0)
  /// Pending insertions (true) and removals (false) that `bytes` does not reflect.
  private var changes: [ShardKey: Bool] = [:]

  private static let mostChanges = 64

  /// - Parameter key: Higher than all other keys. No changes may be pending.
  mutating func append(_ key: ShardKey) {
    if count > 0, key.table == last.table {
      write(UInt64(key.shard.rawValue - last.shard.rawValue))
    } else {
      write(0)
      if count > 0, key.database == last.database {
        write(key.table.relation.rawValue - last.table.relation.rawValue)
      } else {
        write(0)
        write(UInt64(key.database.rawValue - last.database.rawValue))
        write(key.table.relation.rawValue)
      }
      write(UInt64(key.shard.rawValue))
    }
    last = key
    count += 1
  }

  /// Adds or removes a key in amortized constant time.
  mutating func change(_ key: ShardKey, isThere: Bool) {
    changes[key] = isThere
    // At this threshold, re-encoding the list costs no more than the changes did.
    guard changes.count > Self.mostChanges, changes.count > count / 8 else { return }
    var list = ShardKeyList()
    for key in self { list.append(key) }
    self = list
  }

  /// Writes a varint: seven bits a byte, lowest first.
  private mutating func write(_ number: UInt64) {
    var rest = number
    while rest >= 0x80 {
      bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    bytes.append(UInt8(rest))
  }

  // MARK: - Reading

  func makeIterator() -> Iterator { Iterator(bytes, changes) }

  /// Decodes one key at a time from the shared bytes, because a cursor may stay open for long.
  struct Iterator: IteratorProtocol {
    private let bytes: [UInt8]
    private var place = 0
    private var (database, relation, shard) = (UInt32(0), UInt64(0), UInt32(0))
    /// The next encoded key, or nil at the end.
    private var written: ShardKey?
    /// In key order.
    private let changes: [(key: ShardKey, isThere: Bool)]
    private var nextChange = 0

    fileprivate init(_ bytes: [UInt8], _ changes: [ShardKey: Bool]) {
      self.bytes = bytes
      self.changes = changes.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
      written = read()
    }

    mutating func next() -> ShardKey? {
      while nextChange < changes.count {
        let change = changes[nextChange]
        if let written, written < change.key { break }
        nextChange += 1
        if written == change.key { written = read() }
        if change.isThere { return change.key }
      }
      defer { written = read() }
      return written
    }

    private mutating func read() -> ShardKey? {
      guard place < bytes.count else { return nil }
      let distance = number()
      if distance > 0 {
        shard += UInt32(distance)
      } else {
        let tables = number()
        if tables > 0 {
          relation += tables
        } else {
          database += UInt32(number())
          relation = number()
        }
        shard = UInt32(number())
      }
      return ShardKey(
        database: DatabaseID(database), relation: RelationID(relation), shard: ShardID(shard))
    }

    private mutating func number() -> UInt64 {
      var (number, shift) = (UInt64(0), UInt64(0))
      while true {
        let byte = bytes[place]
        place += 1
        number |= UInt64(byte & 0x7F) << shift
        if byte < 0x80 { return number }
        shift += 7
      }
    }
  }
}
