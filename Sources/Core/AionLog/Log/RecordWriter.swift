import AionModel
import AionRaft

/// Writes the hard state and the entries of a log batch into a buffer that is large enough.
///
/// The bytes are the same as those of `Entry.encode(into:)`. The length of a command is known
/// before it is written, so no bytes have to be moved or checked one by one. This is the only loop
/// that runs for every entry.
struct RecordWriter {
  private let memory: UnsafeMutableRawBufferPointer
  private var count = 0

  /// - Precondition: `memory` has room for the sum of `longestEncoding` of everything that is
  ///   written.
  init(_ memory: UnsafeMutableRawBufferPointer) { self.memory = memory }

  var written: UnsafeRawBufferPointer { UnsafeRawBufferPointer(rebasing: memory[..<count]) }

  /// Writes an entry as an element of `LogFile.entry`. Returns false, and writes nothing, for an
  /// entry without a command.
  mutating func append(_ entry: Entry) -> Bool {
    guard case .command(let command) = entry.payload else { return false }
    let time = entry.proposedAt.nanosecondsSince1970
    let zigZag = UInt64(bitPattern: (time << 1) ^ (time >> 63))
    let length =
      fieldLength(entry.index.rawValue) + fieldLength(entry.term.rawValue) + fieldLength(zigZag)
      + 1 + varintLength(UInt64(command.count)) + command.count
    byte(0x0A)
    varint(UInt64(length))
    field(0x08, entry.index.rawValue)
    field(0x10, entry.term.rawValue)
    field(0x18, zigZag)
    byte(0x22)
    varint(UInt64(command.count))
    command.withBytes { append($0) }
    return true
  }

  mutating func append(_ bytes: UnsafeRawBufferPointer) {
    let target = UnsafeMutableRawBufferPointer(rebasing: memory[count..<(count + bytes.count)])
    target.copyMemory(from: bytes)
    count += bytes.count
  }

  private mutating func field(_ tag: UInt8, _ value: UInt64) {
    guard value != 0 else { return }
    byte(tag)
    varint(value)
  }

  private mutating func byte(_ value: UInt8) {
    memory[count] = value
    count += 1
  }

  private mutating func varint(_ value: UInt64) {
    var rest = value
    while rest >= 0x80 {
      byte(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    byte(UInt8(truncatingIfNeeded: rest))
  }

  private func fieldLength(_ value: UInt64) -> Int { value == 0 ? 0 : 1 + varintLength(value) }

  private func varintLength(_ value: UInt64) -> Int {
    (70 - (value | 1).leadingZeroBitCount) / 7
  }
}

extension HardState {
  /// The maximum length: two tags and lengths, and three fields of at most eleven bytes.
  static let longestEncoding = 40
}

extension Entry {
  /// An upper bound of the encoded length.
  var longestEncoding: Int {
    switch payload {
    case .empty: 48
    case .command(let bytes): 64 + bytes.count
    case .configuration(let change): 128 + change.steps.count * 16 + change.context.count
    }
  }
}
