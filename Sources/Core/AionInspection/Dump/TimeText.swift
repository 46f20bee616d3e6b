import AionModel

/// Writes times as `WallTime.description` does, between two columns. Reuses the text for times in
/// the same second.
struct TimeText {
  private var second = Int64.min
  /// A space, the mark before the time, the time and two spaces.
  private var text: [UInt8] = []

  mutating func write(after mark: UInt8, _ time: WallTime, to bytes: inout [UInt8]) {
    guard time.nanosecondsSince1970 >= 0 else {
      return bytes.append(contentsOf: " \(Character(UnicodeScalar(mark)))\(time)  ".utf8)
    }
    let (second, rest) = time.nanosecondsSince1970.quotientAndRemainder(dividingBy: 1_000_000_000)
    if second != self.second {
      self.second = second
      text = Array("  \(time)  ".utf8)
    }
    text[1] = mark
    // Three digits before a Z and two spaces.
    let (milliseconds, units) = (Int(rest / 1_000_000), text.count - 4)
    text[units - 2] = UInt8(ascii: "0") + UInt8(milliseconds / 100)
    text[units - 1] = UInt8(ascii: "0") + UInt8(milliseconds / 10 % 10)
    text[units] = UInt8(ascii: "0") + UInt8(milliseconds % 10)
    bytes.append(contentsOf: text)
  }
}
