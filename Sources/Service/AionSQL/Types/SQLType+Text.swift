/// The session settings that affect the text of values.
package struct TextStyle {
  /// Whether intervals are written in ISO 8601.
  package var isISO = false
  /// Tables in these schemas are written without a prefix.
  var schemas: [Relation.Schema] = [.catalog, .tables]

  package static let standard = TextStyle()
}

extension SQLType {
  /// Parses a value in the text format.
  package func value(of text: String) throws(PostgresError) -> SQLValue {
    switch kind {
    // The type "char" holds one character.
    case .text where self == .char:
      return .text(String(String.UnicodeScalarView(text.unicodeScalars.prefix(1))))
    case .text, .unknown: return .text(text)
    case .bool:
      guard let truth = Self.truth(text) else { throw invalid(text) }
      return SQLValue(truth)
    case .integer:
      guard let number = Int64(text.trimmed) else { throw invalid(text) }
      guard range.contains(number) else { throw outOfRange(text) }
      return .integer(number)
    case .registered: return .integer(try Registry.number(of: text, as: self))
    case .float: return try number(text.trimmed)
    case .time: return .integer(try Timestamp.read(text, as: self))
    case .interval: return .integer(try Interval(text).length())
    case .span: return try Interval(text).value
    case .array:
      let texts =
        isVector ? text.split(separator: " ").map(String.init) : ArrayText.elements(of: text)
      guard let texts, let element else { throw invalid(text) }
      var values: [SQLValue] = []
      for text in texts {
        values.append(
          try text.map { text throws(PostgresError) in try element.value(of: text) } ?? .null)
      }
      return .text(JSONList.text(of: values))
    }
  }

  /// Formats a value in the text format. Returns nil for null.
  package func text(
    of value: SQLValue, in style: TextStyle = .standard
  ) throws(PostgresError) -> String? {
    if value == .null { return nil }
    switch kind {
    case .text, .unknown:
      switch value {
      case .text(let text): return text
      case .real(let number): return Self.text(of: number)
      default: return value.integer.map(String.init)
      }
    case .bool: return value.integer == 0 ? "f" : "t"
    case .float where self == .numeric:
      if case .integer(let number) = value { return "\(number)" }
      return value.real.flatMap { Decimal($0)?.text ?? Self.text(of: $0) }
    case .float: return value.real.map { size == 4 ? Self.text(of: Float($0)) : Self.text(of: $0) }
    case .integer:
      guard case .integer(let number) = value, range.contains(number) else {
        throw outOfRange(value.literal)
      }
      return "\(number)"
    case .registered:
      return value.integer.map { Registry.name(of: $0, as: self, in: style.schemas) }
    case .time: return value.integer.map { Timestamp.text(of: $0, as: self) }
    case .interval, .span: return style.isISO ? Interval(value)?.isoText : Interval(value)?.text
    case .array:
      guard let text = value.text, let values = JSONList.values(of: text), let element else {
        throw PostgresError(.internalError, "no array: \(value)")
      }
      var texts: [String?] = []
      for value in values { texts.append(try element.text(of: value, in: style)) }
      return ArrayText.text(of: texts, isVector: isVector)
    }
  }

  private func number(_ text: String) throws(PostgresError) -> SQLValue {
    guard let number = self == .float4 ? Float(text).map(Double.init) : Double(text) else {
      throw invalid(text)
    }
    // SQLite would turn NaN into null.
    guard !number.isNaN else { throw PostgresError.notOffered("NaN is not offered here") }
    let digits = text.prefix { $0 != "e" && $0 != "E" }.filter(\.isNumber)
    guard digits.isEmpty || number.isFinite && (number != 0 || digits.allSatisfy { $0 == "0" })
    else { throw outOfRange(text) }
    guard self == .numeric else { return .real(number) }
    guard let value = Decimal(text)?.value else { throw PostgresError.tooManyDigits }
    return value
  }

  /// True for `int2vector` and `oidvector`.
  var isVector: Bool { kind == .array && !name.hasPrefix("_") }

  /// The values of an integer type.
  var range: ClosedRange<Int64> {
    switch (name, size) {
    case ("oid", _), ("xid", _): 0...Int64(UInt32.max)
    case (_, 2): Int64(Int16.min)...Int64(Int16.max)
    case (_, 4): Int64(Int32.min)...Int64(Int32.max)
    default: .min ... .max
    }
  }

  private func outOfRange(_ text: String) -> PostgresError {
    PostgresError(.numericValueOutOfRange, "value \"\(text)\" is out of range for type \(title)")
  }

  static func truth(_ text: String) -> Bool? {
    let word = text.trimmed.lowercased()
    guard !word.isEmpty else { return nil }
    if "true".hasPrefix(word) || "yes".hasPrefix(word) || ["on", "1"].contains(word) {
      return true
    }
    if "false".hasPrefix(word) || "no".hasPrefix(word) || ["off", "of", "0"].contains(word) {
      return false
    }
    return nil
  }

  /// The shortest text that parses to the same number. As in PostgreSQL, it has an exponent below
  /// 1e-4 and from 1e15 on (1e6 for `real`).
  static func text(of number: some BinaryFloatingPoint & LosslessStringConvertible) -> String {
    if number.isNaN { return "NaN" }
    if number.isInfinite { return number > 0 ? "Infinity" : "-Infinity" }
    let size = Double(number.magnitude)
    let text = "\(number)"
    if size == 0 || size >= 1e-4 && size < (number is Float ? 1e6 : 1e15) {
      return text.hasSuffix(".0") ? String(text.dropLast(2)) : text
    }
    if text.contains("e") { return text.replacing(".0e", with: "e") }
    let sign = number < 0 ? "-" : ""
    let parts = text.drop { $0 == "-" }.split(separator: ".")
    var rest = parts.joined(separator: "").dropFirst()
    while rest.last == "0" { rest.removeLast() }
    let exponent = Timestamp.pad(Int64(parts[0].count - 1), 2)
    return "\(sign)\(parts[0].prefix(1))\(rest.isEmpty ? "" : "." + rest)e+\(exponent)"
  }
}

extension PostgresError {
  /// A `numeric` value cannot be represented exactly.
  static let tooManyDigits = PostgresError(
    .featureNotSupported, "numeric has \(Decimal.digits) digits here",
    hint: "Double precision takes more, and rounds them: x::float8.")
}
