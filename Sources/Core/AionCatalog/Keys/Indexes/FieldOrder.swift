// The bytes of a field in an entry of an index. They sort as the values do, and the bytes of no
// value begin with those of another. THEY ARE FROZEN: snapshots and conditions have them.
//
//   10        false
//   11        true
//   20 …      a negative number: as 22, with every further byte inverted
//   21        zero, also -0 and 0e5
//   22 E D 00 the number 0.D × 10^E. E has 4 bytes, big-endian, plus 2³¹. D is its digits in ASCII,
//             without zeros at either end
//   30 S D 00 a date: S is the seconds since 1970 in 5 bytes, big-endian, plus 2³⁹. D is the digits
//             of its fraction, without zeros at the end
//   40 … 00 01  a string, with FF after each of its own zero bytes

package import AionModel

extension IndexDefinition {
  /// Why a value cannot be in an index. Part of refusals, so the texts never change.
  package struct Flaw: Error, Equatable {
    package let words: String
    /// The byte at which a value ceases to be JSON.
    var offset: Int?

    /// The reason that refusals give from feature level 9 on.
    var details: String { words + (offset.map { " (see byte \($0))" } ?? "") }
  }

  /// The fields of a value, with which its entry begins. Nil if it lacks an optional field.
  package func fieldBytes(of json: [UInt8]) throws(Flaw) -> [UInt8]? {
    try fieldBytes(of: ScannedValue(json, for: fields))
  }

  func fieldBytes(of value: ScannedValue) throws(Flaw) -> [UInt8]? {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(64)
    var isComplete = true
    for field in fields {
      let token = try value.token(of: field)
      if case .null = token {
        guard field.isOptional else {
          throw Flaw(words: "it lacks the field \(field.name.escaped)")
        }
        isComplete = false
      } else if !bytes.append(token, as: field.kind) {
        throw Flaw(words: "its field \(field.name.escaped) is no \(Self.scalars)")
      }
    }
    return isComplete ? bytes : nil
  }

  /// As `fieldBytes`, for a value that is written.
  ///
  /// - Parameter checksDates: Before feature level 9, a field with `:date` took any other scalar,
  ///   and sorted it before or after all dates.
  func checkedFields(
    of value: ScannedValue, at key: [UInt8], checksDates: Bool
  ) throws(Flaw) -> [UInt8]? {
    guard let bytes = try fieldBytes(of: value) else { return nil }
    let length = bytes.count + key.count - prefix.bytes.count
    guard length <= Limits.metadataKeyLength.bytes else {
      throw Flaw(words: "its fields and its key take \(length) bytes, and 1024 fit")
    }
    guard checksDates, hasDates, let field = bytes.withUnsafeBufferPointer(misplacedField) else {
      return bytes
    }
    throw Flaw(words: "its field \(field.name.escaped) is no \(Self.dates)")
  }

  var hasDates: Bool { fields.contains { $0.kind == .date } }

  /// The first field with `:date` for which this position has no date.
  func misplacedField(in position: UnsafeBufferPointer<UInt8>) -> Field? {
    var rest = position[...]
    for field in fields {
      guard let tag = rest.popFirst() else { return nil }
      if field.kind == .date, tag != 0x30 { return field }
      switch tag {
      case 0x20: rest = rest.dropFirst(4).drop { $0 != 0xFF }.dropFirst()
      case 0x22: rest = rest.dropFirst(4).drop { $0 != 0 }.dropFirst()
      case 0x30: rest = rest.dropFirst(5).drop { $0 != 0 }.dropFirst()
      case 0x40:
        repeat { rest = rest.drop { $0 != 0 }.dropFirst() } while rest.popFirst() == 0xFF
      default: break
      }
    }
    return nil
  }

  /// The JSON of a row's field with `:date`; nil if it is no string.
  package func date(ofField number: Int, in json: [UInt8]) -> [UInt8]? {
    guard case .string(let text)? = try? ScannedValue(json, for: fields).token(of: fields[number])
    else { return nil }
    return [UInt8(ascii: "\"")] + text + [UInt8(ascii: "\"")]
  }

  private static var scalars: String { "string, Boolean, or number with an exponent below 10^9" }
  private static var dates: String {
    #"time of RFC 3339, such as "2030-01-31T12:00:00Z" or "2030-01-31T13:00:00.25+01:00""#
  }

  /// The entries whose first fields have these values, and whose next field is within two bounds.
  /// All values are JSON, and those of `fixed` have commas between them.
  ///
  /// - Parameter skipsMissing: Whether the caller wants only the values that have all fields.
  package func entries(
    equalTo fixed: [UInt8], from lower: [UInt8]?, before upper: [UInt8]?, skipsMissing: Bool = false
  ) throws(ClusterError) -> IndexRange {
    func invalid(_ json: [UInt8]) -> ClusterError {
      Refusals.invalidArgument(
        "the bound \(json.escaped.cut(to: ByteCount(64))) is no JSON \(Self.scalars); write a "
          + "string in double quotes")
    }
    var start: [UInt8] = []
    var next = fields[...]
    func position(_ token: FieldScanner.Token, of json: [UInt8]) throws(ClusterError) -> [UInt8] {
      guard let field = next.first else {
        throw Refusals.invalidArgument("there are more bounds than fields in the \(words)")
      }
      var bytes = start
      guard bytes.append(token, as: field.kind) else { throw invalid(json) }
      guard field.kind != .date || bytes[start.count] == 0x30 else {
        throw Refusals.invalidArgument(
          "\(field.name.escaped) cannot be compared with \(json.escaped.cut(to: ByteCount(64))); "
            + "write a \(Self.dates)")
      }
      return bytes
    }
    func bound(_ json: [UInt8]) throws(ClusterError) -> [UInt8] {
      guard let tokens = FieldScanner.tokens(ofList: json), tokens.count == 1 else {
        throw invalid(json)
      }
      return try position(tokens[0], of: json)
    }
    guard let tokens = FieldScanner.tokens(ofList: fixed) else { throw invalid(fixed) }
    for token in tokens {
      start = try position(token, of: fixed)
      next.removeFirst()
    }
    var range = MetadataRange(under: MetadataKey(database: .cluster, bytes: start))
    if let lower { range = range.from(try bound(lower)) }
    if let upper { range = range.before(try bound(upper)) }
    // To list by an optional first field is to ask for the values that have it.
    let isNextMeant = lower != nil || upper != nil || tokens.isEmpty
    if !skipsMissing, let field = next.dropFirst(isNextMeant ? 1 : 0).first(where: \.isOptional) {
      throw Refusals.invalidArgument(
        "the \(words) leaves out the values without \(field.name.escaped); bound that field, use "
          + "an index without it, or accept that with skippingMissingFields(), --skip-missing or "
          + "skipMissing=true")
    }
    return IndexRange(range, of: self)
  }

  /// The bytes of a row's entry: its fields, and its key without the prefix.
  package func position(of row: MetadataEntry) -> [UInt8]? {
    (try? fieldBytes(of: row.value)).map { $0 + row.key.dropFirst(prefix.bytes.count) }
  }
}

/// The fields of one value for all its indexes, so that it is scanned once.
struct ScannedValue {
  private let fields: [IndexDefinition.Field]
  private let tokens: Result<[FieldScanner.Token], FieldScanner.Stop>

  init(_ json: [UInt8], for fields: [IndexDefinition.Field]) {
    self.fields = fields
    tokens = Result { () throws(FieldScanner.Stop) in try FieldScanner.tokens(of: fields, in: json)
    }
  }

  init(_ json: [UInt8], for indexes: [IndexRecord]) {
    let isOne = indexes.count == 1
    self.init(
      json, for: isOne ? indexes[0].definition.fields : indexes.flatMap(\.definition.fields))
  }

  fileprivate func token(
    of field: IndexDefinition.Field
  ) throws(IndexDefinition.Flaw) -> FieldScanner.Token {
    switch tokens {
    case .success(let tokens):
      return fields.firstIndex { $0.name == field.name }.map { tokens[$0] } ?? .null
    case .failure(let stop):
      throw IndexDefinition.Flaw(words: "it is no JSON object", offset: stop.offset)
    }
  }
}

extension [UInt8] {
  /// - Returns: False for a value that has no order.
  fileprivate mutating func append(
    _ token: FieldScanner.Token, as kind: IndexDefinition.Field.Kind
  ) -> Bool {
    switch token {
    case .null, .container: return false
    case .flag(let flag): append(flag ? 0x11 : 0x10)
    case .number(let text): return append(number: text)
    case .string(let text):
      if kind == .date, append(date: text) { return true }
      append(0x40)
      for byte in text {
        let isCapital = kind == .uuid && byte &- UInt8(ascii: "A") < 26
        append(isCapital ? byte | 0x20 : byte)
        if byte == 0 { append(0xFF) }
      }
      append(0)
      append(1)
    }
    return true
  }

  private mutating func append(number text: ArraySlice<UInt8>) -> Bool {
    let zero = UInt8(ascii: "0")
    let mantissa = text.prefix { $0 | 0x20 != UInt8(ascii: "e") }
    let digits = mantissa.filter { $0 >= zero }
    guard let first = digits.firstIndex(where: { $0 != zero }),
      let last = digits.lastIndex(where: { $0 != zero })
    else {
      append(0x21)
      return true
    }
    let power = text[mantissa.endIndex...].dropFirst()
    let written = power.drop { $0 <= zero }
    guard written.count <= 9 else { return false }
    let exponent = written.reduce(0) { 10 * $0 + Int($1 - zero) }
    let whole = mantissa.prefix { $0 != UInt8(ascii: ".") }.count { $0 >= zero }
    let isNegative = text.first == UInt8(ascii: "-")
    append(isNegative ? 0x20 : 0x22)
    let start = count
    let signed = power.first == UInt8(ascii: "-") ? -exponent : exponent
    append(bigEndian: 1 << 31 + signed + whole - first, length: 4)
    self += digits[first...last]
    append(0)
    if isNegative { for place in start..<count { self[place] = ~self[place] } }
    return true
  }

  /// - Returns: False unless the text is a `date-time` of RFC 3339. Nothing is appended then.
  private mutating func append(date text: [UInt8]) -> Bool {
    func number(at place: Int, length: Int = 2, upTo most: Int, then mark: String = "") -> Int? {
      guard place + length + Swift.min(mark.utf8.count, 1) <= text.count,
        text[place..<place + length].allSatisfy(\.isDigit),
        mark.isEmpty || mark.utf8.contains(text[place + length])
      else { return nil }
      let number = text[place..<place + length].reduce(0) { 10 * $0 + Int($1 & 15) }
      return number <= most ? number : nil
    }
    guard let year = number(at: 0, length: 4, upTo: 9_999, then: "-"),
      let month = number(at: 5, upTo: 12, then: "-"), month > 0,
      let day = number(at: 8, upTo: 31, then: "Tt "),
      let hour = number(at: 11, upTo: 23, then: ":"),
      let minute = number(at: 14, upTo: 59, then: ":"), let second = number(at: 17, upTo: 60),
      case let days = Gregorian.daysSince1970(Int64(year), Int64(month), Int64(day)),
      Gregorian.date(days).day == day, text.count > 19
    else { return false }
    var fraction: ArraySlice<UInt8> =
      text[19] == UInt8(ascii: ".") ? text[20...].prefix(while: \.isDigit) : []
    let zone = fraction.isEmpty ? 19 : fraction.endIndex
    var minutes = 60 * hour + minute
    if text.count != zone + 1 || text[zone] | 0x20 != UInt8(ascii: "z") {
      guard text.count == zone + 6, "+-".utf8.contains(text[zone]),
        let hours = number(at: zone + 1, upTo: 23, then: ":"),
        let rest = number(at: zone + 4, upTo: 59)
      else { return false }
      minutes -= (text[zone] == UInt8(ascii: "+") ? 1 : -1) * (60 * hours + rest)
    }
    while fraction.last == UInt8(ascii: "0") { fraction.removeLast() }
    append(0x30)
    append(bigEndian: 1 << 39 + Int(days) * 86_400 + 60 * minutes + second, length: 5)
    self += fraction
    append(0)
    return true
  }

  private mutating func append(bigEndian number: Int, length: Int) {
    for byte in (0..<length).reversed() { append(UInt8(truncatingIfNeeded: number >> (8 * byte))) }
  }
}

extension UInt8 {
  fileprivate var isDigit: Bool { self &- UInt8(ascii: "0") < 10 }
}
