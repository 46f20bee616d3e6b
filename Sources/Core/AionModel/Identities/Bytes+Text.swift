extension [UInt8] {
  package init(bigEndian number: UInt64) {
    self = Swift.withUnsafeBytes(of: number.bigEndian) { Array($0) }
  }

  /// Two digits for each byte.
  package var hexadecimal: String {
    let digits = Array("0123456789abcdef".utf8)
    return String(
      decoding: flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 15)]] }, as: UTF8.self)
  }

  /// The bytes as text on one line, from which `init(escaped:)` gets them back. A backslash is
  /// doubled. Unless all is visible UTF-8, each byte outside visible ASCII becomes `\xNN`.
  package var escaped: String {
    if allSatisfy({ $0 >= 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "\\") }) {
      return String(decoding: self, as: UTF8.self)
    }
    let text = String(validating: self, as: UTF8.self)
    let isVisible = text.map { !$0.unicodeScalars.contains(where: \.isHidden) } ?? false
    let digits = Array("0123456789abcdef".utf8)
    var result: [UInt8] = []
    result.reserveCapacity(count)
    for byte in self {
      if byte == UInt8(ascii: "\\") {
        result += [byte, byte]
      } else if isVisible || 0x20..<0x7F ~= byte {
        result.append(byte)
      } else {
        result.append(UInt8(ascii: "\\"))
        result.append(UInt8(ascii: "x"))
        result.append(digits[Int(byte >> 4)])
        result.append(digits[Int(byte & 15)])
      }
    }
    return String(decoding: result, as: UTF8.self)
  }

  /// Nil if a backslash is followed by neither a backslash nor `xNN`.
  package init?(escaped text: String) {
    self.init()
    var rest = Array(text.utf8)[...]
    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "\\") else {
        append(byte)
        continue
      }
      let kind = rest.popFirst()
      if kind == byte {
        append(byte)
        continue
      }
      let digits = String(decoding: rest.prefix(2), as: UTF8.self)
      guard kind == UInt8(ascii: "x"), digits.count(where: \.isHexDigit) == 2,
        let number = UInt8(digits, radix: 16)
      else { return nil }
      append(number)
      rest = rest.dropFirst(2)
    }
  }
}
