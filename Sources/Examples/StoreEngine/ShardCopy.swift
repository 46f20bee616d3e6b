public import AionModel

/// The rows of a shard, and the end of its log.
public struct ShardCopy: Hashable, Sendable {
  public var routing: TableRouting
  public var range: ShardRange
  /// The rows at `applied`.
  public var rows: [String: String] = [:]
  /// The position before the first of `entries`.
  public var base = ReplicaPosition.zero
  public var entries: [StoreEntry] = []
  public var applied: UInt64 = 0

  /// An empty copy.
  public init(routing: TableRouting, range: ShardRange) {
    (self.routing, self.range) = (routing, range)
  }

  public var last: ReplicaPosition { position(at: base.offset + UInt64(entries.count)) ?? base }

  /// nil for an entry that is not there yet, or no longer.
  public func position(at offset: UInt64) -> ReplicaPosition? {
    guard offset > base.offset else { return offset == base.offset ? base : nil }
    guard case let place = Int(offset - base.offset) - 1, place < entries.count else { return nil }
    return ReplicaPosition(epoch: entries[place].epoch, offset: offset)
  }

  /// Two logs with the same position are the same up to it.
  public func contains(_ other: ReplicaPosition) -> Bool { position(at: other.offset) == other }

  func entries(after offset: UInt64) -> ArraySlice<StoreEntry> {
    entries.dropFirst(Int(offset - base.offset))
  }

  mutating func replaceEntries(after offset: UInt64, with new: some Collection<StoreEntry>) {
    entries.replaceSubrange(Int(offset - base.offset)..., with: new)
  }

  /// Applies entries to the rows.
  ///
  /// - Parameter done: Called with each write's offset, and the value of its row.
  public mutating func apply(through offset: UInt64, done: (UInt64, String?) -> Void = { _, _ in })
  {
    while applied < offset {
      let change = entries[Int(applied - base.offset)].change
      applied += 1
      switch change {
      case .write(let operation):
        if case .put(let key, let value) = operation { rows[key] = value }
        if case .add(let key, let amount) = operation {
          rows[key] = String((rows[key].flatMap { Int64($0) } ?? 0) &+ amount)
        }
        done(applied, rows[operation.key])
      case .mark(let narrowed):
        if narrowed != range { narrow(to: narrowed) }
      }
    }
  }

  mutating func narrow(to narrowed: ShardRange) {
    range = narrowed
    rows = rows.filter { [routing] in narrowed.contains(Array($0.key.utf8), by: routing) }
  }

  /// Forgets applied entries, but for about so many.
  mutating func shorten(keeping count: UInt64) {
    guard applied - base.offset >= 2 * count, let start = position(at: applied - count) else {
      return
    }
    entries.removeFirst(Int(start.offset - base.offset))
    base = start
  }
}
