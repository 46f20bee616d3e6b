package import AionCatalog
package import AionModel
import AionWire

/// Keys with the times at which they are due.
///
/// A heap of a million keys would take 100 MiB. So only the newest are in a heap. Once there are
/// enough, they are sorted and packed into a *run*, in which each entry has only what differs from
/// the one before. That is a few bytes for the keys of one transaction. A second heap orders the
/// runs by their first entries.
package struct DueQueue: Sendable {
  package struct Due: Comparable, Sendable {
    /// By a monotonic clock, in whole nanoseconds.
    package let time: Duration
    package let key: MetadataKey
    /// `ExpiryRecord.since` when the time was computed.
    package let since: LogIndex

    package init(time: Duration, key: MetadataKey, since: LogIndex) {
      self.time = time
      self.key = key
      self.since = since
    }

    package static func < (left: Due, right: Due) -> Bool {
      left.time != right.time ? left.time < right.time : left.key < right.key
    }
  }

  private let runLength: Int
  private var newest = MinimumHeap<Due>()
  private var runs = MinimumHeap<Run>()
  package private(set) var count = 0

  package init(runLength: Int = 4_096) { self.runLength = runLength }

  package mutating func insert(_ due: Due) {
    newest.insert(due)
    count += 1
    guard newest.count == runLength else { return }
    runs.insert(Run(newest.elements.sorted()))
    newest = MinimumHeap()
  }

  /// Removes the keys that are due, and calls `body` with each. They come run by run, because the
  /// keys of a run are often neighbours, which are then found in the CPU's cache.
  package mutating func removeAll(dueBy now: Duration, _ body: (Due) -> Void) {
    while let due = newest.elements.first, due.time <= now {
      _ = newest.removeFirst()
      count -= 1
      body(due)
    }
    while let earliest = runs.elements.first, earliest.first.time <= now {
      var rest = runs.removeFirst()
      while let run = rest, run.first.time <= now {
        rest = run.withoutFirst
        count -= 1
        body(run.first)
      }
      if let rest { runs.insert(rest) }
    }
  }

  package func filter(_ isIncluded: (Due) -> Bool) -> DueQueue {
    var kept = DueQueue(runLength: runLength)
    for run in runs.elements {
      for rest in sequence(first: run, next: \.withoutFirst) where isIncluded(rest.first) {
        kept.insert(rest.first)
      }
    }
    for due in newest.elements where isIncluded(due) { kept.insert(due) }
    return kept
  }
}

extension DueQueue {
  /// Entries in ascending order. Each but the first is a sequence of wire fields:
  ///
  ///     1  the nanoseconds since the entry before
  ///     2  `since`, XORed with the previous `since`
  ///     3  the database, in the same way
  ///     4  the length of the prefix that the key shares with the one before
  ///     5  the rest of the key, which ends the entry
  private struct Run: Comparable, Sendable {
    private(set) var first: Due
    private let bytes: [UInt8]
    /// Where the entry after `first` begins.
    private var place = 0

    init(_ entries: [Due]) {
      var writer = WireWriter()
      for (before, due) in zip(entries, entries.dropFirst()) {
        let shared = zip(before.key.bytes, due.key.bytes).prefix { $0 == $1 }.count
        writer.varint(
          1, UInt64(bitPattern: due.time.wholeNanoseconds &- before.time.wholeNanoseconds))
        writer.varint(2, due.since.rawValue ^ before.since.rawValue)
        writer.varint(3, due.key.database.rawValue ^ before.key.database.rawValue)
        writer.varint(4, UInt64(shared))
        writer.alwaysBytes(5, Array(due.key.bytes[shared...]))
      }
      first = entries[0]
      // The writer's own buffer has room to spare.
      bytes = writer.withUnsafeBytes { [UInt8]($0) }
    }

    /// Nil if there is no other entry.
    var withoutFirst: Run? {
      guard place < bytes.count else { return nil }
      var rest = self
      bytes.withUnsafeBytes { bytes in
        var reader = WireReader(unsafe: UnsafeRawBufferPointer(rebasing: bytes[place...]))
        guard let due = try? entry(from: &reader) else { preconditionFailure("a run is damaged") }
        rest.first = due
        rest.place += reader.offset
      }
      return rest
    }

    private func entry(from reader: inout WireReader) throws(WireError) -> Due {
      var (time, since) = (first.time.wholeNanoseconds, first.since.rawValue)
      var database = first.key.database.rawValue
      var key: [UInt8] = []
      while let field = try reader.next() {
        switch field.number {
        case 1: time &+= Int64(bitPattern: try reader.uint64(field))
        case 2: since ^= try reader.uint64(field)
        case 3: database ^= try reader.uint32(field)
        case 4: key = Array(first.key.bytes.prefix(Int(try reader.uint32(field))))
        default:
          key += try reader.borrowedBytes(field)
          return Due(
            time: .nanoseconds(time), key: MetadataKey(database: DatabaseID(database), bytes: key),
            since: LogIndex(since))
        }
      }
      throw reader.missing(5)
    }

    static func < (left: Run, right: Run) -> Bool { left.first.time < right.first.time }
    static func == (left: Run, right: Run) -> Bool { left.first.time == right.first.time }
  }
}
