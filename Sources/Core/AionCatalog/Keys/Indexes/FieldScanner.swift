/// Finds the top-level fields of a stored JSON value (RFC 8259).
///
/// IT IS FROZEN, like a format of the log: it decides which writes are refused, and what the
/// entries of an index are. So it uses no other parser, and no floating point. Of a repeated name,
/// the first field counts, as for `JSONDecoder`. Bytes above ASCII are not validated.
struct FieldScanner {
  enum Token {
    case null
    case flag(Bool)
    /// The text, which is a valid number.
    case number(ArraySlice<UInt8>)
    /// Without its escapes.
    case string([UInt8])
    /// An object or an array.
    case container
  }

  private static var deepest: Int { 512 }

  private let json: [UInt8]
  private var place = 0

  /// The value of each name; `null` for one that is missing. Nil unless it is one JSON object.
  static func tokens(of fields: [IndexDefinition.Field], in json: [UInt8]) -> [Token]? {
    var scanner = Self(json: json)
    var found = [Token?](repeating: nil, count: fields.count)
    guard scanner.take("{") else { return nil }
    if !scanner.take("}") {
      repeat {
        guard let name = scanner.string(), scanner.take(":") else { return nil }
        let wanted = fields.indices.first {
          found[$0] == nil && scanner.has(fields[$0].name, at: name)
        }
        guard let token = scanner.value(isWanted: wanted != nil) else { return nil }
        if let wanted { found[wanted] = token }
      } while scanner.take(",")
      guard scanner.take("}") else { return nil }
    }
    return scanner.next == nil ? found.map { $0 ?? .null } : nil
  }

  /// Nil unless it is JSON values with commas between them, or empty.
  static func tokens(ofList json: [UInt8]) -> [Token]? {
    var scanner = Self(json: json)
    var tokens: [Token] = []
    while scanner.next != nil {
      guard tokens.isEmpty || scanner.take(","), let token = scanner.value(isWanted: true) else {
        return nil
      }
      tokens.append(token)
    }
    return tokens
  }

  /// The next byte that is no white space.
  private var next: UInt8? {
    mutating get {
      while place < json.count {
        let byte = json[place]
        guard byte == 32 || byte == 10 || byte == 13 || byte == 9 else { return byte }
        place += 1
      }
      return nil
    }
  }

  private mutating func take(_ mark: Unicode.Scalar) -> Bool { next != nil && takeHere(mark) }

  private mutating func takeHere(_ mark: Unicode.Scalar) -> Bool {
    guard place < json.count, json[place] == UInt8(ascii: mark) else { return false }
    place += 1
    return true
  }

  private mutating func value(isWanted: Bool) -> Token? {
    guard next == UInt8(ascii: "{") || next == UInt8(ascii: "[") else { return scalar(isWanted) }
    return skipContainer() ? .container : nil
  }

  /// It has no recursion, so that no value can overflow the stack.
  private mutating func skipContainer() -> Bool {
    var ends: [Unicode.Scalar] = []
    repeat {
      if ends.last == "}", string() == nil || !take(":") { return false }
      if let end: Unicode.Scalar = take("{") ? "}" : take("[") ? "]" : nil {
        guard ends.count + 2 <= Self.deepest else { return false }
        if !take(end) {
          ends.append(end)
          continue
        }
      } else if scalar(false) == nil {
        return false
      }
      while let end = ends.last, !take(",") {
        guard take(end) else { return false }
        ends.removeLast()
      }
    } while !ends.isEmpty
    return true
  }

  private mutating func scalar(_ isWanted: Bool) -> Token? {
    switch next {
    case UInt8(ascii: "\""): string().map { isWanted ? .string(unescaped($0)) : .null }
    case UInt8(ascii: "t"): take(word: "true") ? .flag(true) : nil
    case UInt8(ascii: "f"): take(word: "false") ? .flag(false) : nil
    case UInt8(ascii: "n"): take(word: "null") ? .null : nil
    default: number().map { isWanted ? .number(json[$0]) : .null }
    }
  }

  private mutating func take(word: String) -> Bool {
    word.unicodeScalars.allSatisfy { takeHere($0) }
  }

  private mutating func number() -> Range<Int>? {
    let start = place
    _ = takeHere("-")
    guard takeHere("0") || takeDigits() else { return nil }
    if takeHere("."), !takeDigits() { return nil }
    if takeHere("e") || takeHere("E") {
      _ = takeHere("+") || takeHere("-")
      guard takeDigits() else { return nil }
    }
    return start..<place
  }

  private mutating func takeDigits() -> Bool {
    let start = place
    while place < json.count, json[place] &- UInt8(ascii: "0") < 10 { place += 1 }
    return place > start
  }
}

// MARK: - Strings

extension FieldScanner {
  /// The places between its quotes.
  private mutating func string() -> Range<Int>? {
    guard take("\"") else { return nil }
    let start = place
    while place < json.count, json[place] >= 0x20 {
      if takeHere("\"") { return start..<place - 1 }
      guard json[place] == UInt8(ascii: "\\") else {
        place += 1
        continue
      }
      guard let end = escape(at: place)?.end else { return nil }
      place = end
    }
    return nil
  }

  private func has(_ name: [UInt8], at places: Range<Int>) -> Bool {
    guard places.count >= name.count else { return false }
    let isEscaped = places.contains { json[$0] == UInt8(ascii: "\\") }
    return isEscaped ? unescaped(places) == name : json[places].elementsEqual(name)
  }

  private func unescaped(_ places: Range<Int>) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(places.count)
    var place = places.lowerBound
    while place < places.upperBound {
      if json[place] == UInt8(ascii: "\\"), let (scalar, end) = escape(at: place) {
        bytes += scalar.utf8
        place = end
      } else {
        bytes.append(json[place])
        place += 1
      }
    }
    return bytes
  }

  /// Nil for an unknown escape, and for half of a surrogate pair.
  private func escape(at start: Int) -> (scalar: Unicode.Scalar, end: Int)? {
    guard start + 1 < json.count else { return nil }
    let letters = zip(#""\/bfnrt"#.utf8, [0x22, 0x5C, 0x2F, 8, 12, 10, 13, 9] as [UInt8])
    if let (_, byte) = letters.first(where: { $0.0 == json[start + 1] }) {
      return (Unicode.Scalar(byte), start + 2)
    }
    guard let first = codeUnit(at: start) else { return nil }
    if let scalar = Unicode.Scalar(first) { return (scalar, start + 6) }
    guard first < 0xDC00, let second = codeUnit(at: start + 6), (0xDC00..<0xE000).contains(second)
    else { return nil }
    return Unicode.Scalar(0x10000 + (first & 0x3FF) << 10 + second & 0x3FF).map { ($0, start + 12) }
  }

  private func codeUnit(at start: Int) -> UInt32? {
    guard start + 6 <= json.count, json[start] == UInt8(ascii: "\\"),
      json[start + 1] == UInt8(ascii: "u")
    else { return nil }
    var unit: UInt32 = 0
    for byte in json[start + 2..<start + 6] {
      let (digit, letter) = (byte &- UInt8(ascii: "0"), (byte | 0x20) &- UInt8(ascii: "a"))
      guard digit < 10 || letter < 6 else { return nil }
      unit = unit << 4 | UInt32(digit < 10 ? digit : letter + 10)
    }
    return unit
  }
}
