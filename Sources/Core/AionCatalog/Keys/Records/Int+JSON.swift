// The values of a `Keyspace<Int>`. `add` reads them when it is applied, so what they accept never
// changes.
extension Int {
  /// The shortest decimal form.
  package var json: [UInt8] { Array(String(self).utf8) }

  /// Nil unless it is written as `json` writes it, apart from white space around it.
  package init?(json value: [UInt8]) {
    guard let number = value.withUnsafeBufferPointer({ Int(json: $0) }) else { return nil }
    self = number
  }

  package init?(json value: UnsafeBufferPointer<UInt8>) {
    func isSpace(_ byte: UInt8) -> Bool { byte == 32 || byte == 10 || byte == 13 || byte == 9 }
    var (start, end) = (0, value.count)
    while start < end, isSpace(value[start]) { start += 1 }
    while start < end, isSpace(value[end - 1]) { end -= 1 }
    let isNegative = start < end && value[start] == UInt8(ascii: "-")
    if isNegative { start += 1 }
    // Nineteen digits are below the limit of a `UInt64`.
    guard (1...19).contains(end - start) else { return nil }
    if value[start] == UInt8(ascii: "0"), isNegative || end - start > 1 { return nil }
    var magnitude: UInt64 = 0
    for place in start..<end {
      let digit = value[place] &- UInt8(ascii: "0")
      guard digit < 10 else { return nil }
      magnitude = magnitude &* 10 &+ UInt64(digit)
    }
    self.init(exactly: isNegative ? -Int128(magnitude) : Int128(magnitude))
  }
}
