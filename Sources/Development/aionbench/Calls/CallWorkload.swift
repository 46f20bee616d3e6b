import AionCluster
import ArgumentParser
import Foundation

/// The keys and values of `aionbench calls`. Keys are numbered from 0, and their names sort as
/// their numbers do, so each answer can be checked without a copy of the store.
struct CallWorkload {
  enum Order: String, CaseIterable, ExpressibleByArgument { case random, ordered }

  static let defaultCount = 1_000_000
  static let defaultValueSize = 40
  /// With the prefix, a key has 30 bytes.
  static let nameLength = 23
  private static let digits = 14
  /// The number of different texts. No compression looks back over so many letters.
  private static let texts = 1 << 20

  let count: Int
  /// The bytes of a value's JSON, at version 0.
  let valueSize: Int
  private let letters: [UInt8]

  /// - Parameter keys: Is cut to what fits the largest room.
  init(keys: Int, valueSize: Int) {
    // The room counts 128 bytes more for each entry. A raised version has up to 6 more digits.
    let entrySize = CallRecord.prefix.utf8.count + Self.nameLength + valueSize + 128 + 6
    count = min(keys, Limits.largestMetadataRoom.bytes / entrySize)
    self.valueSize = valueSize
    var random = SplitMix64(seed: 1)
    letters = (0..<Self.texts + valueSize).map { _ in .random(in: 97...122, using: &random) }
  }

  /// A thousand, or fewer if they would fill more than half of a log entry.
  var putsPerTransaction: Int {
    min(1_000, count, Limits.commandBatchLength.bytes / 2 / valueSize)
  }

  var tally: RecordTally {
    var tally = RecordTally()
    for number in 0..<count {
      tally.add(nameLength: Self.nameLength, checksum: checksum(number))
    }
    return tally
  }

  /// The numbers of all keys, divided into the transactions that load them.
  func transactions(in order: Order) -> [ArraySlice<Int>] {
    var numbers = Array(0..<count)
    var random = SplitMix64(seed: 2)
    if order == .random { numbers.shuffle(using: &random) }
    return stride(from: 0, to: count, by: putsPerTransaction).map {
      numbers[$0...].prefix(putsPerTransaction)
    }
  }

  func name(_ number: Int) -> String {
    let digits = String(number)
    return "customer-" + String(repeating: "0", count: Self.digits - digits.utf8.count) + digits
  }

  /// The name that comes so many places after another.
  func name(_ distance: Int, after other: String) -> String {
    name((Int(other.suffix(Self.digits)) ?? 0) + distance)
  }

  func checksum(_ number: Int) -> Int { number % 7 }

  func record(_ number: Int, version: Int = 0) -> CallRecord {
    // An odd step reaches every start, and this one is longer than most texts.
    let start = number * 104_729 % Self.texts
    let text = letters[start..<start + valueSize - CallRecord.smallestSize]
    return CallRecord(
      checksum: checksum(number), text: String(decoding: text, as: UTF8.self), version: version)
  }

  /// Writes all entries as `aionctl metadata export` does, but in this order.
  func export(in order: Order, to path: String) throws {
    try Data().write(to: URL(filePath: path))
    let file = try FileHandle(forWritingTo: URL(filePath: path))
    for numbers in transactions(in: order) {
      var lines = Data()
      for number in numbers {
        let text = String(decoding: try record(number).json(), as: UTF8.self)
        lines += try CallRecord.encoder.encode([
          "key": CallRecord.prefix + name(number), "text": text,
        ])
        lines.append(UInt8(ascii: "\n"))
      }
      try file.write(contentsOf: lines)
    }
    try file.close()
  }
}
