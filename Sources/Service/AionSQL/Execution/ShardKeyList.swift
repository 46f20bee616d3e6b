import AionModel

/// Keys of shards in ascending order, in a few bytes each: a key is written as its distance from
/// the one before it.
struct ShardKeyList: Sequence, Sendable {
  private var bytes: [UInt8] = []
  private var count = 0
  private var last = ShardKey(database: 0, relation: 0, shard: 0)
  /// What changed since the bytes were written: whether the list has the key.
  private var changes: [ShardKey: Bool] = [:]

  private static let mostChanges = 64

  /// - Parameter key: Higher than all others, of which none has changed.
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

  /// Adds or removes a key, in a time that does not depend on the length of the list.
  mutating func change(_ key: ShardKey, isThere: Bool) {
    changes[key] = isThere
    // Then writing them costs no more than the changes did.
    guard changes.count > Self.mostChanges, changes.count > count / 8 else { return }
    var list = ShardKeyList()
    for key in self { list.append(key) }
    self = list
  }

  /// Seven bits a byte, the lowest first; the last byte is below 128.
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

  /// Reads one key at a time out of the bytes, which all share: a query may stay open for long.
  struct Iterator: IteratorProtocol {
    private let bytes: [UInt8]
    private var place = 0
    private var (database, relation, shard) = (UInt32(0), UInt64(0), UInt32(0))
    /// The next one that was written; nil: there is none.
    private var written: ShardKey?
    /// In the order of the keys.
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
