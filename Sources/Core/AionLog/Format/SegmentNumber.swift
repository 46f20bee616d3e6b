/// The name of a segment: the index of its first entry.
///
/// If entries were overwritten back to an index below an earlier segment's name, the new segment
/// takes the next number after that name instead. The order of the names is therefore always the
/// order in which the segments were written.
package struct SegmentNumber: Hashable, Comparable, Sendable, CustomStringConvertible {
  package var rawValue: UInt64

  package init(rawValue: UInt64) { self.rawValue = rawValue }

  static let fileExtension = ".log"

  package static func < (left: SegmentNumber, right: SegmentNumber) -> Bool {
    left.rawValue < right.rawValue
  }

  /// `00000000000000000001.log`
  package var fileName: String { indexedFileName(rawValue, Self.fileExtension) }

  /// Parses a file name; nil if it is not the name of a segment.
  package init?(fileName: String) {
    guard let number = numberInFileName(fileName, Self.fileExtension), number > 0 else {
      return nil
    }
    self.init(rawValue: number)
  }

  package var description: String { fileName }
}

/// Pads a number to 20 digits, so that names sort like numbers.
func indexedFileName(_ number: UInt64, _ fileExtension: String) -> String {
  let digits = String(number)
  let zeros = [UInt8](repeating: UInt8(ascii: "0"), count: 20 - digits.utf8.count)
  return String(decoding: zeros + digits.utf8 + fileExtension.utf8, as: UTF8.self)
}

func numberInFileName(_ name: String, _ fileExtension: String) -> UInt64? {
  guard name.utf8.count == 20 + fileExtension.utf8.count, name.hasSuffix(fileExtension) else {
    return nil
  }
  let digits = name.utf8.prefix(20)
  guard digits.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }) else {
    return nil
  }
  return UInt64(name.prefix(20))
}
