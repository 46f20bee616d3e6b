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

  /// The value is no JSON object.
  struct Stop: Error {
    /// Of the first byte that could not be read.
    let offset: Int
  }

  private static var deepest: Int { 512 }

  private let json: [UInt8]
  private var place = 0
  /// Whether the last string that was read has an escape.
  private var hasEscape = false

  /// The value of each field; `null` for one that is missing. Several fields may have one name.
  static func tokens(of fields: [IndexDefinition.Field], in json: [UInt8]) throws(Stop) -> [Token] {
    var scanner = Self(json: json)
    guard let tokens = scanner.object(with: fields) else { throw Stop(offset: scanner.place) }
    return tokens
  }

  private mutating func object(with fields: [IndexDefinition.Field]) -> [Token]? {
    var found = [Token?](repeating: nil, count: fields.count)
    guard take("{") else { return nil }
    if !take("}") {
      repeat {
        guard let places = string(), take(":") else { return nil }
        let name = hasEscape ? unescaped(places)[...] : json[places]
        func isWanted(_ number: Int) -> Bool {
          fields[number].name.count == name.count && found[number] == nil
            && name.elementsEqual(fields[number].name)
        }
        let first = fields.indices.first(where: isWanted)
        guard let token = value(isWanted: first != nil) else { return nil }
        guard let first else { continue }
        for number in first..<fields.count where isWanted(number) { found[number] = token }
      } while take(",")
      guard take("}") else { return nil }
    }
    return next == nil ? found.map { $0 ?? .null } : nil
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
    hasEscape = false
    while true {
      place =
        json[place...].firstIndex {
          $0 < 0x20 || $0 == UInt8(ascii: "\"") || $0 == UInt8(ascii: "\\")
        }
        ?? json.count
      if takeHere("\"") { return start..<place - 1 }
      guard place < json.count, json[place] >= 0x20, let end = escape(at: place)?.end else {
        return nil
      }
      hasEscape = true
      place = end
    }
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
