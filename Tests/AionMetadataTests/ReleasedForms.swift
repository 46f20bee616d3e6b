import Foundation

/// How release 0.8.0 wrote and read key parts, integers and dates. The stored forms never change,
/// so this code stays as it is.
enum ReleasedForms {
  private static let digitsEnd: Int128 = 100_000_000_000_000_000_000
  private static let secondsTo2001 = 978_307_200
  private static let escape = UInt8(ascii: ",")
  private static let wholeSeconds = Date.ISO8601FormatStyle()

  static func text(of integer: some FixedWidthInteger) -> String {
    let number = Int128(integer)
    return number < 0 ? "-\(digitsEnd + number)" : String(String(digitsEnd + number).dropFirst())
  }

  static func integer<Number: FixedWidthInteger>(in text: String) -> Number? {
    guard text.utf8.count <= 21, let written = Int128(text),
      let number = Number(exactly: written < 0 ? -written - digitsEnd : written),
      self.text(of: number) == text
    else { return nil }
    return number
  }

  static func text(of date: Date) -> String {
    let time = min(max(-1e18, date.timeIntervalSinceReferenceDate), 1e18)
    let whole = time.rounded(.down)
    let rounded = [1_000_000, 1_000, 1].map { unit in
      Int(((time - whole) * 1e9 / Double(unit)).rounded()) * unit
    }
    let nanoseconds = rounded.first { whole + Double($0) / 1e9 == time } ?? rounded[2]
    let seconds = Int(whole) + secondsTo2001 + nanoseconds / 1_000_000_000
    return text(of: seconds) + "." + String(1_000_000_000 + nanoseconds % 1_000_000_000).dropFirst()
  }

  static func date(in text: String) -> Date? {
    let parts = text.split(separator: ".")
    guard parts.count == 2, let seconds: Int = integer(in: String(parts[0])),
      let nanoseconds = UInt32(parts[1])
    else { return nil }
    let whole = Double(seconds) - Double(secondsTo2001)
    return Date(timeIntervalSinceReferenceDate: whole + Double(nanoseconds) / 1e9)
  }

  static func text(of data: Data) -> String {
    data.map { String(0x100 + Int($0), radix: 16).dropFirst() }.joined()
  }

  static func data(in text: String) -> Data? {
    let digits = text.utf8.compactMap { Character(Unicode.Scalar($0)).hexDigitValue }
    guard digits.count == text.utf8.count, digits.count.isMultiple(of: 2) else { return nil }
    let places = stride(from: 0, to: digits.count, by: 2)
    return Data(places.map { UInt8(digits[$0] << 4 | digits[$0 + 1]) })
  }

  static func key(of texts: [String]) -> String {
    texts.map { text in
      let bytes = text.utf8.flatMap { byte -> [UInt8] in
        guard byte <= escape else { return [byte] }
        return [escape] + String(0x100 + Int(byte), radix: 16, uppercase: true).utf8.dropFirst()
      }
      return String(decoding: bytes, as: UTF8.self)
    }.joined(separator: ",/")
  }

  static func texts(in key: String) -> [String]? {
    var parts: [[UInt8]] = [[]]
    var rest = Array(key.utf8)[...]
    while var byte = rest.popFirst() {
      if byte == escape, rest.first == UInt8(ascii: "/") {
        rest.removeFirst()
        parts.append([])
        continue
      } else if byte == escape {
        let digits = String(decoding: rest.prefix(2), as: UTF8.self)
        guard rest.count >= 2, let written = UInt8(digits, radix: 16) else { return nil }
        rest.removeFirst(2)
        byte = written
      }
      parts[parts.count - 1].append(byte)
    }
    return parts.map { String(decoding: $0, as: UTF8.self) }
  }

  static func integer(json value: [UInt8]) -> Int? {
    func isSpace(_ byte: UInt8) -> Bool { byte == 32 || byte == 10 || byte == 13 || byte == 9 }
    var digits = value.drop(while: isSpace)
    while digits.last.map(isSpace) == true { digits.removeLast() }
    guard digits.count <= 20, case let text = String(decoding: digits, as: UTF8.self),
      let number = Int(text), String(number) == text
    else { return nil }
    return number
  }

  static func json(of date: Date) -> String {
    let interval = date.timeIntervalSinceReferenceDate
    let seconds = interval.rounded(.down)
    let nanoseconds = min(Int(((interval - seconds) * 1e9).rounded()), 999_999_999)
    var digits = String(1_000_000_000 + nanoseconds).dropFirst()
    while digits.last == "0" { digits.removeLast() }
    let whole = wholeSeconds.format(Date(timeIntervalSinceReferenceDate: seconds))
    return digits.isEmpty ? whole : "\(whole.dropLast()).\(digits)Z"
  }

  static func date(json: String) -> Date? {
    var text = json
    let part = text.drop { $0 != "." }.prefix { $0 == "." || $0.isNumber }
    text.removeSubrange(part.startIndex..<part.endIndex)
    guard let fraction = Double("0" + part), let whole = try? wholeSeconds.parse(text) else {
      return nil
    }
    return whole + fraction
  }
}
