/// The routing values that one shard owns. Values are compared byte by byte, and a value is below
/// every longer one that begins with it.
public struct ShardRange: Hashable, Sendable, Codable {
  public var shard: ShardID
  /// The lowest value; empty for the first range.
  public var start: [UInt8]
  /// The lowest value above the range; nil for the last range.
  public var end: [UInt8]?

  public init(shard: ShardID, start: [UInt8], end: [UInt8]?) {
    self.shard = shard
    self.start = start
    self.end = end
  }

  /// Whether the range has the key of a row. With `TableRouting.modulo` that cannot be told: true.
  public func contains(_ key: [UInt8], by routing: TableRouting) -> Bool {
    let value = routing == .hash ? [UInt8](bigEndian: TableRouting.hash(of: key)) : key
    return !value.lexicographicallyPrecedes(start)
      && end.map { value.lexicographicallyPrecedes($0) } ?? true
  }
}

/// The ranges of a table, in the order of their values. They have no gaps and no overlaps, because
/// only their starts are stored.
public struct TableRanges: Hashable, Sendable, RandomAccessCollection {
  private struct Entry: Hashable {
    let shard: ShardID
    /// Where its start ends in `starts`.
    let end: UInt32
  }

  private var entries: [Entry] = []
  /// All starts in one buffer: an array for each would take more memory than the shard.
  private var starts: [UInt8] = []

  package init(capacity: Int = 0) {
    entries.reserveCapacity(capacity)
    starts.reserveCapacity(capacity * 8)
  }

  public var startIndex: Int { 0 }
  public var endIndex: Int { entries.count }

  public subscript(place: Int) -> ShardRange {
    ShardRange(
      shard: entries[place].shard, start: Array(start(at: place)),
      end: place + 1 < count ? Array(start(at: place + 1)) : nil)
  }

  /// The range of a shard; nil if it has none.
  public func range(of shard: ShardID) -> ShardRange? {
    // Until a split, each shard is at the place of its number.
    let guess = Int(shard.rawValue)
    if guess < count, entries[guess].shard == shard { return self[guess] }
    return entries.firstIndex { $0.shard == shard }.map { self[$0] }
  }

  package func shard(at place: Int) -> ShardID { entries[place].shard }
  package func start(at place: Int) -> ArraySlice<UInt8> { starts[bounds(at: place)] }

  /// Adds a range at the end. `isValid` checks the order.
  package mutating func append(_ shard: ShardID, from start: some Collection<UInt8>) {
    starts += start
    entries.append(Entry(shard: shard, end: UInt32(truncatingIfNeeded: starts.count)))
  }

  /// Whether the starts ascend from the empty value, and the shards are numbered from 0 without a
  /// gap, in any order.
  package var isValid: Bool {
    guard let first = entries.first, first.end == 0 else { return false }
    var isUsed = [Bool](repeating: false, count: count)
    for (place, entry) in entries.enumerated() {
      let number = Int(entry.shard.rawValue)
      guard number < count, !isUsed[number],
        place == 0 || start(at: place - 1).lexicographicallyPrecedes(start(at: place))
      else { return false }
      isUsed[number] = true
    }
    return true
  }

  /// - Precondition: The ranges are valid.
  func shard(owning value: UnsafeRawBufferPointer) -> ShardID {
    starts.withUnsafeBytes { starts in
      var (low, high) = (0, count)
      while high - low > 1 {
        let middle = (low + high) / 2
        let start = UnsafeRawBufferPointer(rebasing: starts[bounds(at: middle)])
        if compareBytes(start, value) <= 0 { low = middle } else { high = middle }
      }
      return entries[low].shard
    }
  }

  private func bounds(at place: Int) -> Range<Int> {
    (place == 0 ? 0 : Int(entries[place - 1].end))..<Int(entries[place].end)
  }
}

extension ShardRange {
  /// The middle of the range, judged by the first eight bytes of its values.
  package var middle: [UInt8] {
    func number(_ value: [UInt8]) -> UInt128 {
      (0..<8).reduce(0) { $0 << 8 | UInt128($1 < value.count ? value[$1] : 0) }
    }
    return [UInt8](bigEndian: UInt64((number(start) + (end.map(number) ?? 1 << 64)) / 2))
  }
}
