// A running query holds a `numeric` as an integer or a double, so 1.50 and 1.5 are one value. Its
// text needs the scale, which the compiler derives by PostgreSQL's rules where the statement fixes
// it.

extension Term {
  /// As in `numeric(1000, 1000)`.
  private static let largestScale = 1_000

  /// The term's scale as a `numeric`.
  var knownScale: Int? { (type.element ?? type).kind == .integer || sql == "NULL" ? 0 : scale }

  func scaled(_ scale: Int?) -> Term {
    var scaled = self
    scaled.scale = scale.flatMap { $0 <= Self.largestScale ? max($0, 0) : nil }
    return scaled
  }

  /// Takes the scale of `choices` if they all have the same one.
  func scaled(like choices: [Term]) -> Term {
    let scales = Set(choices.filter { $0.sql != "NULL" }.map(\.knownScale))
    return scaled(scales.count == 1 ? scales.first ?? nil : nil)
  }
}

extension Compiler {
  /// 2 for `1.50`, 3 for `1.5e-2`.
  static func scale(ofLiteral text: String) -> Int? {
    let parts = text.trimmed.split { $0 == "e" || $0 == "E" }
    guard let digits = parts.first, let exponent = parts.count > 1 ? Int16(parts[1]) : 0 else {
      return nil
    }
    return digits.drop { $0 != "." }.dropFirst().count - Int(exponent)
  }

  /// The scale of a quotient depends on the values, so it is nil.
  static func scale(of sign: String, _ one: Term, _ other: Term) -> Int? {
    guard let first = one.knownScale, let second = other.knownScale else { return nil }
    return sign == "*" ? first + second : sign == "/" ? nil : max(first, second)
  }

  static func scale(of call: FunctionCall, _ terms: [Term]) -> Int? {
    switch call.name {
    case "abs", "sum", "min", "max", "array_agg", "first_value", "last_value", "nth_value":
      return terms.first?.knownScale
    case "lag", "lead": return terms.count < 3 ? terms.first?.knownScale : nil
    case "round", "trunc": return terms.count == 2 ? terms[1].constant : 0
    case "floor", "ceil", "ceiling", "sign": return 0
    case "extract":
      guard terms.count == 2, case .string(let unit) = call.arguments[0] else { return nil }
      return terms[1].type == .date ? 0 : unitScales[unit.lowercased()]
    default: return nil
    }
  }

  private static let unitScales = [
    "epoch": 6, "second": 6, "milliseconds": 3, "microseconds": 0, "minute": 0, "hour": 0, "day": 0,
    "dow": 0, "isodow": 0, "doy": 0, "week": 0, "month": 0, "quarter": 0, "year": 0, "isoyear": 0,
  ]

  /// Converts a `numeric` to text, or an array of them to an array of texts.
  static func written(_ term: Term) throws(PostgresError) -> Term {
    guard let scale = term.knownScale else {
      throw PostgresError.notOffered(
        "a numeric becomes text here only where the statement fixes its digits behind the point",
        hint: "Write round(x, 2), x::numeric(10, 2) or x::float8 in its place.")
    }
    let isArray = term.type.kind == .array
    return Term(
      call(isArray ? "decimal_texts" : "decimal_text", [term.sql, "\(scale)"]),
      isArray ? SQLType.text.array ?? .text : .text, name: term.name, of: [term])
  }
}
