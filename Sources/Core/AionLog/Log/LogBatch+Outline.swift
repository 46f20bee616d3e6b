import AionModel
import AionRaft
import AionWire

extension LogBatch {
  /// Decodes a batch for a reader that only verifies the log. Of the entries with commands, only
  /// the first and the last entry of the batch are kept, without their commands. All other entries
  /// are kept.
  ///
  /// Nil unless every entry is valid and follows the one before. The caller then decodes the
  /// entries one by one to find the reason, which takes several times as long.
  init?(outlineOf payload: UnsafeRawBufferPointer, _ header: PayloadHeader) {
    var records = RecordReader(payload)
    var (next, term) = (header.firstIndex.rawValue, UInt64(0))
    let following = next &+ UInt64(header.count)
    while !records.isAtEnd {
      let start = records.place
      let found: (index: UInt64, term: UInt64)
      if let command = records.command() {
        found = command
        if found.index == header.firstIndex.rawValue || found.index &+ 1 == following {
          guard let (entry, _) = records.entry(at: start) else { return nil }
          entries.append(entry)
        }
      } else if let (entry, end) = records.entry(at: start) {
        found = (entry.index.rawValue, entry.term.rawValue)
        entries.append(entry)
        records.place = end
      } else if let (state, end) = records.hardState(at: start) {
        hardState = state
        records.place = end
        continue
      } else {
        return nil
      }
      guard found.index == next, found.term >= term else { return nil }
      (next, term) = (next &+ 1, found.term)
      // The last entry is kept, too.
      if following > next { next += records.passCommands(next..<(following - 1), term) }
    }
    guard next == following, (hardState != nil) == header.hasHardState else { return nil }
  }
}

/// Reads what `RecordWriter` writes. Of an entry with a command, it reads only the position: a log
/// has millions of them.
private struct RecordReader {
  private let bytes: UnsafeRawBufferPointer
  private let count: Int
  /// The offset of the next entry or hard state.
  var place = 0

  init(_ bytes: UnsafeRawBufferPointer) {
    self.bytes = bytes
    count = bytes.count
  }

  var isAtEnd: Bool { place == count }

  /// Passes an entry whose fields are in order, with the command last. If there is none, the
  /// position does not change.
  @inline(__always)
  mutating func command() -> (index: UInt64, term: UInt64)? {
    let start = place
    guard let end = message(0x0A), let index = number(0x08), let term = number(0x10),
      passNumber(0x18), message(0x22) == end, index > 0, term > 0
    else {
      place = start
      return nil
    }
    place = end
    return (index, term)
  }

  /// Passes the entries with these indexes, as long as they have this term and a command. Stops at
  /// an entry of unusual form.
  ///
  /// Such entries begin with the same bytes, except for the index. So most of them need one
  /// comparison instead of several numbers.
  ///
  /// - Returns: The number of entries passed.
  mutating func passCommands(_ indexes: Range<UInt64>, _ term: UInt64) -> UInt64 {
    var index = indexes.lowerBound
    while index < indexes.upperBound, var start = EntryStart(index, term) {
      // Until then, only the first byte of the index changes.
      let end = min(indexes.upperBound, (index | 0x7F) + 1)
      while index < end, passCommand(beginningWith: start) {
        start.bytes &+= 1 << 8
        index += 1
      }
      if index < end { break }
    }
    return index - indexes.lowerBound
  }

  /// Passes an entry with a command if its fields begin like this.
  @inline(__always)
  private mutating func passCommand(beginningWith start: EntryStart) -> Bool {
    guard count - place >= EntryStart.longestHead, let fields = shortMessage(0x0A, at: place)
    else { return false }
    let time = fields.lowerBound + start.length
    // Times between 1972 and 2115 have nine bytes.
    guard (bytes.load(UInt128.self, at: fields.lowerBound) ^ start.bytes) & start.mask == 0,
      bytes.load(UInt64.self, at: time) & 0x8080_8080_8080_8080 == 0x8080_8080_8080_8080,
      bytes[time + 8] < 0x80, let command = shortMessage(0x22, at: time + 9),
      command.upperBound == fields.upperBound, fields.upperBound <= count
    else { return false }
    place = fields.upperBound
    return true
  }

  /// The content of a message of less than 16 KiB; nil if there is another tag, or a longer one.
  @inline(__always)
  private func shortMessage(_ tag: UInt32, at place: Int) -> Range<Int>? {
    let word = bytes.load(UInt32.self, at: place)
    let hasTwoBytes = word >> 15 & 1
    guard word & 0xFF == tag, hasTwoBytes & word >> 23 == 0 else { return nil }
    let length = word >> 8 & 0x7F | (word >> 16 & 0x7F) << 7 * hasTwoBytes
    let start = place + 2 + Int(hasTwoBytes)
    return start..<(start + Int(length))
  }

  /// The entry at `start` without its command, and its end; nil if there is no valid one.
  func entry(at start: Int) -> (Entry, end: Int)? {
    guard let range = content(at: start, 0x0A) else { return nil }
    var reader = WireReader(unsafe: UnsafeRawBufferPointer(rebasing: bytes[range]))
    return (try? Entry(from: &reader, leavingOutCommands: true)).map { ($0, range.upperBound) }
  }

  /// The hard state at `start`, and its end; nil if there is no valid one.
  func hardState(at start: Int) -> (HardState, end: Int)? {
    guard let range = content(at: start, 0x12) else { return nil }
    var reader = WireReader(unsafe: UnsafeRawBufferPointer(rebasing: bytes[range]))
    return (try? HardState(from: &reader)).map { ($0, range.upperBound) }
  }

  private func content(at start: Int, _ tag: UInt8) -> Range<Int>? {
    var reader = self
    reader.place = start
    guard let end = reader.message(tag) else { return nil }
    return reader.place..<end
  }

  /// Reads a tag and a length, and returns the end of that message. If there is no valid message,
  /// the position does not change.
  @inline(__always)
  private mutating func message(_ tag: UInt8) -> Int? {
    let start = place
    guard let length = number(tag), length <= UInt64(count - place) else {
      place = start
      return nil
    }
    return place + Int(length)
  }

  /// Passes over the number after `tag`, as `number` reads it: eight bytes at once, because a time
  /// has nine.
  @inline(__always)
  private mutating func passNumber(_ tag: UInt8) -> Bool {
    guard count - place > 9, bytes[place] == tag else { return number(tag) != nil }
    let word = UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: place + 1, as: UInt64.self))
    // A byte without its highest bit is the last one.
    let ends = ~word & 0x8080_8080_8080_8080
    guard ends == 0 else {
      place += ends.trailingZeroBitCount / 8 + 2
      return true
    }
    guard bytes[place + 9] < 0x80 else { return false }
    place += 10
    return true
  }

  /// Reads the number after `tag`; nil if it has more than nine bytes. If there is another tag, the
  /// position does not change.
  @inline(__always)
  private mutating func number(_ tag: UInt8) -> UInt64? {
    guard place < count, bytes[place] == tag else { return nil }
    place += 1
    var (value, shift) = (UInt64(0), UInt64(0))
    while place < count, shift < 63 {
      let byte = bytes[place]
      place += 1
      value |= UInt64(byte & 0x7F) << shift
      if byte < 0x80 { return value }
      shift += 7
    }
    return nil
  }
}

/// The first fields of an entry, which are the same for all entries of a term but for the index.
private struct EntryStart {
  /// The maximum length of all fields up to the command, with some bytes to spare.
  static let longestHead = 48

  /// Tag and index, tag and term, and the tag of the time, the first byte lowest.
  var bytes: UInt128 = 0
  private(set) var length = 0
  /// Covers `length` bytes.
  private(set) var mask: UInt128 = 0

  /// Nil if the numbers are too long.
  init?(_ index: UInt64, _ term: UInt64) {
    append(0x08)
    append(number: index)
    append(0x10)
    append(number: term)
    append(0x18)
    guard length <= 16 else { return nil }
    mask = .max >> UInt128(128 - 8 * length)
  }

  private mutating func append(_ byte: UInt64) {
    bytes |= UInt128(byte) << UInt128(8 * length)
    length += 1
  }

  private mutating func append(number: UInt64) {
    var rest = number
    while rest > 0x7F {
      append(rest & 0x7F | 0x80)
      rest >>= 7
    }
    append(rest)
  }
}
