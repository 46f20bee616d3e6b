extension Compiler {
  mutating func prefix(
    _ sign: String, _ value: Expression, at place: Int
  ) throws(PostgresError) -> Term {
    let term = try expression(value)
    if sign == "not" {
      let truth = try truth(term, "NOT")
      return Term("(NOT \(truth.sql))", .bool, of: [truth])
    }
    guard sign == "+" || !term.isOpen else { throw noOperator(sign, [term], at: place) }
    let number = try adapted(term, to: .float8)
    guard number.type.isNumber && !number.type.isIdentity || number.type.isDuration && sign == "-"
    else { throw noOperator(sign, [number], at: place) }
    if sign == "-", number.type.kind == .span {
      return Term(Self.call("span_product", [number.sql, "-1"]), .span, of: [number])
    }
    if sign == "+" { return number }
    return Term("(-\(number.sql))", number.type, of: [number]).scaled(number.scale)
  }

  mutating func infix(
    _ sign: String, _ left: Expression, _ right: Expression, at place: Int
  ) throws(PostgresError) -> Term {
    switch sign {
    case "and", "or":
      let one = try truth(try expression(left), sign.uppercased())
      let other = try truth(try expression(right), sign.uppercased())
      return Term("(\(one.sql) \(sign.uppercased()) \(other.sql))", .bool, of: [one, other])
    case "=", "<>", "<", ">", "<=", ">=": return try comparison(sign, left, right, at: place)
    case "+", "-", "*", "/", "%", "^": return try arithmetic(sign, left, right, at: place)
    case "||": return try concatenation(left, right, at: place)
    case "~", "~*", "!~", "!~*", "~~", "!~~", "~~*", "!~~*":
      return try match(sign, left, right, at: place)
    case "@>", "<@", "&&": return try arrays(sign, left, right, at: place)
    case "&", "|", "<<", ">>":
      var (one, other) = (try expression(left), try expression(right))
      guard !one.isOpen || !other.isOpen else { throw noOperator(sign, [one, other], at: place) }
      let isShift = sign == "<<" || sign == ">>"
      one = try adapted(one, to: other.type)
      other = try adapted(other, to: isShift ? .int4 : one.type)
      guard one.type.kind == .integer, other.type.kind == .integer, !one.type.isIdentity,
        !other.type.isIdentity, !isShift || other.type.size <= 4,
        let type = isShift ? one.type : one.type.joined(with: other.type)
      else { throw noOperator(sign, [one, other], at: place) }
      return Term("(\(one.sql) \(sign) \(other.sql))", type, of: [one, other])
    default:
      throw .notOffered("operator \(sign) is not offered here", at: place)
    }
  }

  /// Rows are compared column by column.
  mutating func comparison(
    _ sign: String, _ left: Expression, _ right: Expression, at place: Int
  ) throws(PostgresError) -> Term {
    guard case .row(let first, _) = left, case .row(let second, _) = right else {
      let (one, other) = try matched(
        try expression(left), try expression(right), sign, at: place)
      let order = one.type.collateClause
      let comparison = "(\(one.sql)\(order) \(sign) \(other.sql))"
      // Without the reset, the array collation would propagate to the enclosing expression.
      return Term(
        order.isEmpty ? comparison : "(\(comparison) COLLATE BINARY)", .bool, of: [one, other])
    }
    guard first.count == second.count else {
      throw PostgresError(
        .syntaxError, "unequal number of entries in row expressions", position: place)
    }
    var pairs: ([Term], [Term]) = ([], [])
    for (one, other) in zip(first, second) {
      let pair = try matched(try expression(one), try expression(other), sign, at: place)
      pairs = (pairs.0 + [pair.0], pairs.1 + [pair.1])
    }
    let row = { (terms: [Term]) in "(\(terms.map(\.sql).joined(separator: ", ")))" }
    return Term("(\(row(pairs.0)) \(sign) \(row(pairs.1)))", .bool, of: pairs.0 + pairs.1)
  }

  mutating func arithmetic(
    _ sign: String, _ left: Expression, _ right: Expression, at place: Int
  ) throws(PostgresError) -> Term {
    var (one, other) = (try expression(left), try expression(right))
    // Next to a time or an interval, an untyped operand is an interval or a factor.
    let isTime = { (term: Term) in term.type.kind == .time || term.type.isDuration }
    let beside: (SQLType) -> SQLType = { type in
      if type.isDuration, sign == "*" || sign == "/" { return .float8 }
      return type.kind == .time && sign == "+" ? .interval : type
    }
    // Ambiguous: either days or an interval can be added to a date.
    if sign == "+", one.isOpen && other.type == .date || other.isOpen && one.type == .date {
      throw noOperator(sign, [one, other], at: place, isVague: true)
    }
    if one.isOpen, other.isOpen {
      guard sign == "^" else { throw noOperator(sign, [one, other], at: place) }
      one = try adapted(one, to: .float8)
    }
    one = try adapted(one, to: beside(other.type))
    other = try adapted(other, to: beside(one.type))
    if isTime(one) || isTime(other) { return try span(sign, one, other, at: place) }
    guard [one, other].allSatisfy({ $0.type.isNumber && !$0.type.isIdentity }) else {
      throw noOperator(sign, [one, other], at: place)
    }
    let isWhole = one.type.kind != .float && other.type.kind != .float
    let common = one.type.joined(with: other.type) ?? .float8
    let type = sign == "^" && common != .numeric ? SQLType.float8 : common
    guard sign != "%" || isWhole || type == .numeric else {
      throw noOperator(sign, [one, other], at: place)
    }
    let whole = ["/": "quotient", "%": "remainder"]
    let exact = ["+": "plus", "-": "minus", "*": "times", "/": "share", "%": "rest"]
    let parts = [one.sql, other.sql]
    if let function = isWhole ? whole[sign] : type == .numeric ? exact[sign] : nil {
      return Term(Self.call(function, parts), type, of: [one, other])
        .scaled(Self.scale(of: sign, one, other))
    }
    if sign == "/" || sign == "^" {
      let result = Self.call(sign == "/" ? "ratio" : "power", parts)
      return Term(Self.checked(result, type), type, of: [one, other])
    }
    let result = "(\(one.sql) \(sign) \(other.sql))"
    return Term(isWhole ? result : Self.checked(result, type), type, of: [one, other])
  }

  /// Arithmetic on times and intervals.
  private func span(
    _ sign: String, _ one: Term, _ other: Term, at place: Int
  ) throws(PostgresError) -> Term {
    let parts = [one.sql, other.sql]
    let ahead = sign == "+" || sign == "-" ? sign + "1" : ""
    switch (one.type.kind, sign, other.type.kind) {
    case (.time, "-", .time):
      let areDates = one.type == .date && other.type == .date
      let unit = areDates ? Timestamp.day : 1
      return Term(
        Self.call("since", parts + ["\(unit)"]), areDates ? .int4 : .interval, of: [one, other])
    case (.time, "+", .integer) where one.type == .date,
      (.time, "-", .integer) where one.type == .date:
      return Self.later(one, sign, other, by: Timestamp.day, .date)
    case (.integer, "+", .time) where other.type == .date:
      return Self.later(other, sign, one, by: Timestamp.day, .date)
    // A date plus an interval is a timestamp.
    case (.time, "+", .interval), (.time, "-", .interval), (.time, "+", .span),
      (.time, "-", .span):
      return Self.shifted(one, sign, other)
    case (.interval, "+", .time), (.span, "+", .time): return Self.shifted(other, sign, one)
    case _ where one.type.isDuration && other.type.isDuration && !ahead.isEmpty:
      return Term(Self.call("span_sum", parts + [ahead]), .span, of: [one, other])
    case _ where one.type.isDuration && other.type.isNumber && sign == "*":
      return Term(Self.call("span_product", parts), .span, of: [one, other])
    case _ where one.type.isNumber && other.type.isDuration && sign == "*":
      return Term(Self.call("span_product", parts.reversed()), .span, of: [one, other])
    case _ where one.type.isDuration && other.type.isNumber && sign == "/":
      return Term(Self.call("span_ratio", parts), .span, of: [one, other])
    default: throw noOperator(sign, [one, other], at: place)
    }
  }

  private static func shifted(_ time: Term, _ sign: String, _ span: Term) -> Term {
    let type = time.type == .timestamptz ? SQLType.timestamptz : .timestamp
    if span.type.kind == .interval { return later(time, sign, span, by: 1, type) }
    return Term(call("shifted", [time.sql, span.sql, "\(sign)1"]), type, of: [time, span])
  }

  /// - Parameter length: The unit of `count`, in microseconds.
  private static func later(
    _ time: Term, _ sign: String, _ count: Term, by length: Int64, _ type: SQLType
  ) -> Term {
    let number = sign == "-" ? "(- \(count.sql))" : count.sql
    return Term(call("later", [time.sql, number, "\(length)"]), type, of: [time, count])
  }

  private mutating func concatenation(
    _ left: Expression, _ right: Expression, at place: Int
  ) throws(PostgresError) -> Term {
    var (one, other) = (try expression(left), try expression(right))
    if one.type.kind == .array || other.type.kind == .array {
      (one, other) = (try adapted(one, to: other.type), try adapted(other, to: one.type))
      let known = one.type.kind == .array ? one.type : other.type
      let elements = [one, other].map { $0.type.element ?? $0.type }
      guard let element = elements[0].joined(with: elements[1]),
        let array = element == known.element ? known : element.array
      else { throw noOperator("||", [one, other], at: place) }
      // A scalar operand becomes an array of one element.
      let parts = [one, other].map { term in
        term.type.kind == .array ? term.sql : Self.call("array", [term.sql])
      }
      return Term(Self.call("joined", parts), array, of: [one, other])
    }
    guard one.isOpen || other.isOpen || one.type.kind == .text || other.type.kind == .text else {
      throw noOperator("||", [one, other], at: place)
    }
    (one, other) = (try cast(one, to: .text), try cast(other, to: .text))
    return Term("(\(one.sql) || \(other.sql))", .text, of: [one, other])
  }

  private mutating func match(
    _ sign: String, _ left: Expression, _ right: Expression, at place: Int
  ) throws(PostgresError) -> Term {
    let one = try adapted(try expression(left), to: .text)
    let other = try adapted(try expression(right), to: .text)
    guard one.type.kind == .text, other.type.kind == .text else {
      throw noOperator(sign, [one, other], at: place)
    }
    let plain = sign.hasPrefix("!") ? String(sign.dropFirst()) : sign
    let names = ["~": "matches", "~*": "imatches", "~~": "like", "~~*": "ilike"]
    let call = Self.call(names[plain] ?? plain, [one.sql, other.sql])
    return Term(plain == sign ? call : "(NOT \(call))", .bool, of: [one, other])
  }

  private mutating func arrays(
    _ sign: String, _ left: Expression, _ right: Expression, at place: Int
  ) throws(PostgresError) -> Term {
    let terms = (try expression(left), try expression(right))
    guard !terms.0.isOpen || !terms.1.isOpen else {
      throw noOperator(sign, [terms.0, terms.1], at: place)
    }
    let (one, other) = try matched(terms.0, terms.1, sign, at: place)
    guard one.type.kind == .array else { throw noOperator(sign, [one, other], at: place) }
    let pair = sign == "<@" ? [other.sql, one.sql] : [one.sql, other.sql]
    return Term(Self.call(sign == "&&" ? "overlaps" : "contains", pair), .bool, of: [one, other])
  }

  // MARK: - Casts

  mutating func cast(_ value: Expression, _ name: TypeName) throws(PostgresError) -> Term {
    guard let plain = SQLType.named(name.name), let type = name.isArray ? plain.array : plain else {
      throw PostgresError(
        .undefinedObject, "type \"\(name.name)\(name.isArray ? "[]" : "")\" does not exist here",
        hint: "SELECT typname FROM pg_type lists those that do.", position: name.place)
    }
    var term: Term
    if case .number(let digits) = value, type.kind == .float, type != .numeric {
      // Skips `numeric`, which holds fewer digits than double precision.
      term = Term(Self.literal(try type.value(of: digits)), type)
    } else {
      term = try expression(value)
    }
    if type == .json, term.type != .json, term.sql != "NULL" {
      throw PostgresError.notOffered("json is offered as what json_build_object gives only")
    }
    let isNamed = value.givesName && term.name != "?column?"
    do throws(PostgresError) {
      term = try Self.limited(try cast(term, to: type), to: name)
      return term.named(isNamed ? term.name : type.name)
    } catch {
      var located = error
      located.position = located.position ?? name.place
      throw located
    }
  }

  private static func limited(
    _ term: Term, to name: TypeName
  ) throws(PostgresError) -> Term {
    guard let limit = name.limits.first else { return term }
    try check(name.limits, of: term.type)
    var limited = term
    switch term.type.kind {
    case .text where term.type != .bpchar || limit == 1:
      limited.sql = "substr(\(term.sql), 1, \(limit))"
    case .float where term.type == .numeric:
      limited.sql = call("fitted", [term.sql, "\(limit)", "\(name.limits.dropFirst().first ?? 0)"])
      limited = limited.scaled(name.limits.dropFirst().first ?? 0)
    case .time: limited.sql = call("rounded_time", [term.sql, "\(limit)"])
    // A precision of up to 24 bits would mean `real`.
    case .float where (25...53).contains(limit): break
    default:
      throw PostgresError.notOffered(
        "\(name.name)(\(limit)) is not offered here", hint: "Leave out the number in brackets.")
    }
    return limited
  }

  /// Refuses the type modifiers that PostgreSQL refuses.
  private static func check(_ limits: [Int], of type: SQLType) throws(PostgresError) {
    let (first, title) = (limits[0], type == .bpchar ? "char" : type.name)
    let complaint: String? =
      switch type.kind {
      case _ where type.kind != .float && limits.count > 1: "invalid type modifier"
      case .float where type == .numeric:
        if !(1...1_000).contains(first) {
          "NUMERIC precision \(first) must be between 1 and 1000"
        } else if limits.count > 1, !(-1_000...1_000).contains(limits[1]) {
          "NUMERIC scale \(limits[1]) must be between -1000 and 1000"
        } else {
          limits.count > 2 ? "invalid NUMERIC type modifier" : nil
        }
      case .text where type != .varchar && type != .bpchar:
        "type modifier is not allowed for type \"\(title)\""
      case .text where first < 1: "length for type \(title) must be at least 1"
      case .text where first > 10_485_760: "length for type \(title) cannot exceed 10485760"
      case .time where first < 0: "\(title)(\(first)) precision must not be negative"
      default: nil
      }
    if let complaint { throw PostgresError(.invalidParameterValue, complaint) }
  }

  mutating func cast(_ term: Term, to type: SQLType) throws(PostgresError) -> Term {
    if term.isOpen { return try adapted(term, to: type) }
    let from = term.type
    if (from.element ?? from) == .numeric, (type.element ?? type).kind == .text,
      from.kind == .array || type.kind != .array
    {
      return try cast(try Self.written(term), to: type)
    }
    var (sql, result) = (term.sql, type)
    let converted = Self.call("cast", [term.sql, "\(from.id)", "\(type.id)"])
    switch (from.kind, type.kind) {
    case _ where from.isDuration && type.isDuration: result = from
    case (.text, .text): if type == .char { sql = "substr(\(sql), 1, 1)" }
    case (.integer, .integer): if type.size < from.size { sql = converted }
    case (.registered, .integer), (.integer, .registered), (.bool, .bool), (.bool, .integer),
      (.registered, .registered):
      break
    case (.time, .time) where type != .date || from == .date: break
    case (.integer, .float), (.float, .float):
      if type == .numeric {
        if from.kind == .float, from != .numeric {
          sql = Self.call(from == .float4 ? "single_decimal" : "decimal", [sql])
        }
      } else {
        if from.kind == .integer || from == .numeric { sql = "CAST(\(sql) AS REAL)" }
        if type == .float4, from != .float4 { sql = Self.call("single", [sql]) }
      }
    case (.integer, .text): sql = "CAST(\(sql) AS TEXT)"
    case (.integer, .bool): sql = "(\(sql) <> 0)"
    case (.text, _) where type.isDuration: (sql, result) = (converted, .span)
    case (_, .text), (.text, _), (.float, .integer), (.array, .array), (.time, .time):
      sql = converted
    default:
      throw PostgresError("42846", "cannot cast type \(from.title) to \(type.title)")
    }
    let isExact = (from.element ?? from).kind == .integer || (from.element ?? from) == .numeric
    return Term(sql, result, name: term.name, of: [term]).scaled(isExact ? term.knownScale : nil)
  }
}
