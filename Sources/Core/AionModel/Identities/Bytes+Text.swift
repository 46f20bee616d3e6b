extension [UInt8] {
  package init(bigEndian number: UInt64) {
    self = Swift.withUnsafeBytes(of: number.bigEndian) { Array($0) }
  }

  /// Two digits for each byte.
  package var hexadecimal: String {
    String(unsafeUninitializedCapacity: 2 * count) { text in
      for (place, byte) in enumerated() {
        (text[2 * place], text[2 * place + 1]) = HexDigits.lowercase.digits(of: byte)
      }
      return 2 * count
    }
  }

  /// Nil unless the text is two digits for each byte, in either case.
  package init?(hexadecimal text: some Collection<UInt8>) {
    let capitals = UInt8(ascii: "A")...UInt8(ascii: "F")
    let lowercased = text.map { capitals.contains($0) ? $0 | 0x20 : $0 }
    guard let bytes = lowercased.withUnsafeBufferPointer(HexDigits.lowercase.bytes) else {
      return nil
    }
    self = bytes
  }

  /// As in a URI (RFC 3986, section 2.1). Unreserved characters and the slash stay as they are.
  package var percentEncoded: String {
    map { byte in
      let character = Character(Unicode.Scalar(byte))
      let isPlain =
        character.isASCII
        && (character.isLetter || character.isNumber || "-._~/".contains(character))
      return isPlain ? String(character) : "%" + [byte].hexadecimal.uppercased()
    }.joined()
  }

  /// Nil if a percent sign is not followed by two hexadecimal digits.
  package init?(percentEncoded text: ArraySlice<UInt8>) {
    self.init()
    reserveCapacity(text.count)
    var rest = text
    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "%") else {
        append(byte)
        continue
      }
      guard let coded = [UInt8](hexadecimal: rest.prefix(2))?.first else { return nil }
      append(coded)
      rest = rest.dropFirst(2)
    }
  }

  /// The bytes as text on one line, from which `init(escaped:)` gets them back. A backslash is
  /// doubled. Unless all is visible UTF-8, each byte outside visible ASCII becomes `\xNN`.
  package var escaped: String {
    if hasOnly(0x20...0x7E, without: UInt8(ascii: "\\")) {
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
    self.init(text.utf8)
    guard contains(UInt8(ascii: "\\")) else { return }
    var rest = self[...]
    self = []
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
      guard kind == UInt8(ascii: "x"), let number = [UInt8](hexadecimal: rest.prefix(2))?.first
      else { return nil }
      append(number)
      rest = rest.dropFirst(2)
    }
  }
}

extension UnsignedInteger {
  /// In lower case, with zeros in front up to that many digits.
  package func hexadecimal(width: Int) -> String {
    let digits = String(self, radix: 16)
    return String(repeating: "0", count: Swift.max(0, width - digits.count)) + digits
  }
}
