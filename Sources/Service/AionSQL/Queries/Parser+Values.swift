extension Parser {
  /// A literal, a column, a call, or a parenthesized expression.
  mutating func primary() throws(PostgresError) -> Expression {
    let place = token.place
    switch token.kind {
    case .string(let text):
      advance()
      return .string(text)
    case .number(let digits):
      try checkEnd(ofNumber: digits)
      advance()
      return .number(digits)
    case .parameter(let number):
      advance()
      return .parameter(number, place: place)
    case .sign("("): return try bracket()
    case .name: return try columnOrCall()
    case .word(let word):
      if let value = try special(word) { return value }
      return try columnOrCall()
    default: throw unexpected()
    }
  }

  private mutating func bracket() throws(PostgresError) -> Expression {
    let place = token.place
    if isQuery(at: 1) { return .query(try subquery(), place: place) }
    advance()
    let values = try expressions()
    try expect(sign: ")")
    return values.count == 1 ? values[0] : .row(values, place: place)
  }

  /// Parses keywords that are values or have their own syntax.
  private mutating func special(_ word: String) throws(PostgresError) -> Expression? {
    let place = token.place
    switch word {
    case "null":
      advance()
      return .null
    case "true", "false":
      advance()
      return .bool(word == "true")
    case "case": return try choice()
    case "exists" where ahead() == .sign("("):
      advance()
      return .exists(try subquery())
    case "array":
      advance()
      return try array(at: place)
    case "row" where ahead() == .sign("("):
      advance()
      advance()
      let values = try expressions()
      try expect(sign: ")")
      return .row(values, place: place)
    case "cast":
      advance()
      try expect(sign: "(")
      let value = try expression()
      try expect("as")
      let type = try typeName()
      try expect(sign: ")")
      return .cast(value, type)
    case "current_user", "session_user", "user", "current_role", "current_catalog",
      "current_schema",
      "current_timestamp", "current_date", "localtimestamp":
      guard ahead() != .sign("("), ahead() != .sign(".") else { return nil }
      advance()
      return .call(FunctionCall(name: word, arguments: [], place: place))
    case "extract", "substring", "position", "trim", "overlay":
      guard ahead() == .sign("(") else { return nil }
      return try wordyCall(word)
    case "date" where ahead() == .sign("("): return nil
    case "interval", "timestamp", "timestamptz", "date", "time":
      return try typedLiteral()
    case "current_time", "localtime":
      throw notOffered(word.uppercased(), hint: "now() gives the date and the time.")
    case "b", "x":
      guard case .string = ahead() else { return nil }
      throw notOffered("a bit string", hint: "Write the number in decimal digits.")
    default:
      guard case .string = ahead(), SQLType.named(word) != nil else { return nil }
      return try typedLiteral()
    }
  }

  /// `interval '1 hour'`, `timestamp with time zone '…'`
  private mutating func typedLiteral() throws(PostgresError) -> Expression? {
    let start = self
    let type = try typeName()
    guard case .string(let text) = token.kind else {
      self = start
      return nil
    }
    advance()
    let units = ["year", "month", "day", "hour", "minute", "second"]
    guard type.name == "interval", case .word(let unit) = token.kind, units.contains(unit) else {
      return .cast(.string(text), type)
    }
    guard Double(text) != nil else {
      throw .notOffered(
        "\(unit) behind an interval is offered with a number only",
        hint: "Write the units into the quotation marks, and AS before a name.", at: token.place)
    }
    advance()
    return .cast(.string("\(text) \(unit)"), type)
  }

  private mutating func array(at place: Int) throws(PostgresError) -> Expression {
    if isAt(sign: "(") { return .arrayOfQuery(try subquery(), place: place) }
    try expect(sign: "[")
    let elements = isAt(sign: "]") ? [] : try expressions()
    try expect(sign: "]")
    return .array(elements, place: place)
  }

  private mutating func choice() throws(PostgresError) -> Expression {
    advance()
    let subject = isAt("when") ? nil : try expression()
    var branches: [Expression.Branch] = []
    while accept("when") {
      let condition = try expression()
      try expect("then")
      branches.append(.init(condition: condition, result: try expression()))
    }
    guard !branches.isEmpty else { throw unexpected() }
    let otherwise = accept("else") ? try expression() : nil
    try expect("end")
    return .choice(of: subject, branches, otherwise: otherwise)
  }

  private mutating func columnOrCall() throws(PostgresError) -> Expression {
    let place = token.place
    // The reserved words `left` and `right` are function names before a parenthesis.
    var parts: [String] = []
    if case .word(let word) = token.kind, ahead() == .sign("("), ["left", "right"].contains(word) {
      advance()
      parts = [word]
    } else {
      parts = [try name()]
    }
    while isAt(sign: "."), ahead() != .sign("*") {
      advance()
      if case .word(let word) = token.kind {
        advance()
        parts.append(word)
      } else {
        parts.append(try name())
      }
    }
    guard isAt(sign: "(") else { return .column(parts, place: place) }
    guard parts.count == 1 || parts.count == 2 && parts[0] == "pg_catalog" else {
      throw PostgresError(
        .undefinedFunction, "function \(parts.joined(separator: ".")) does not exist",
        position: place)
    }
    return .call(try call(parts[parts.count - 1], at: place))
  }

  /// Parses the arguments of a function, with `FILTER` and `OVER`.
  mutating func call(_ name: String, at place: Int) throws(PostgresError) -> FunctionCall {
    var call = FunctionCall(name: name, arguments: [], place: place)
    try expect(sign: "(")
    if accept(sign: "*") {
      call.isOfAll = true
    } else if !isAt(sign: ")") {
      if accept("distinct") { call.isDistinct = true } else { _ = accept("all") }
      _ = accept("variadic")
      call.arguments = try expressions()
      if accept("order", "by") { call.order = try sortKeys() }
    }
    if isAt(sign: "."), ahead() == .sign("*") {
      throw notOffered("a whole row as an argument", hint: "Name a column, such as the key.")
    }
    if isAt(sign: "=>") || isAt(sign: ":=") { throw notOffered("an argument by name") }
    try expect(sign: ")")
    if isAt("within", "group") { throw notOffered("WITHIN GROUP") }
    if accept("filter") {
      try expect(sign: "(")
      try expect("where")
      call.filter = try expression()
      try expect(sign: ")")
    }
    if accept("over") { call.window = try window() }
    return call
  }

  private mutating func window() throws(PostgresError) -> FunctionCall.Window {
    var window = FunctionCall.Window()
    guard accept(sign: "(") else {
      throw .notOffered("named windows are not offered here", at: token.place)
    }
    if accept("partition", "by") { window.partition = try expressions() }
    if accept("order", "by") { window.order = try sortKeys() }
    if !isAt(sign: ")") {
      throw .notOffered("frames of windows are not offered here", at: token.place)
    }
    advance()
    return window
  }

  /// Parses functions that have keywords between their arguments.
  private mutating func wordyCall(_ name: String) throws(PostgresError) -> Expression {
    let place = token.place
    advance()
    try expect(sign: "(")
    var call = FunctionCall(name: name, arguments: [], place: place)
    switch name {
    case "extract":
      if case .string(let field) = token.kind { call.arguments = [.string(field)] }
      if case .word(let field) = token.kind { call.arguments = [.string(field)] }
      advance()
      try expect("from")
      call.arguments.append(try expression())
    case "position":
      let part = try operand()
      try expect("in")
      call.arguments = [try expression(), part]
    case "trim":
      let words = ["leading": "ltrim", "trailing": "rtrim", "both": "btrim"]
      call.name = "btrim"
      for (word, function) in words.sorted(by: { $0.key < $1.key }) where accept(word) {
        call.name = function
      }
      let first = isAt("from") ? nil : try expression()
      if accept("from") {
        call.arguments = [try expression()] + (first.map { [$0] } ?? [])
      } else if let first {
        call.arguments = [first]
        if accept(sign: ",") { call.arguments.append(try expression()) }
      }
    default: call.arguments = try part()
    }
    try expect(sign: ")")
    return .call(call)
  }

  /// `text FROM start FOR length`, in either order, or the same with commas.
  private mutating func part() throws(PostgresError) -> [Expression] {
    var arguments = [try expression()]
    while accept(sign: ",") { arguments.append(try expression()) }
    var (start, length): (Expression?, Expression?)
    while arguments.count == 1, isAt("from") || isAt("for") {
      if accept("from") {
        start = try expression()
      } else {
        advance()
        length = try expression()
      }
    }
    if let first = start ?? length.map({ _ in .number("1") }) { arguments.append(first) }
    if let length { arguments.append(length) }
    return arguments
  }
}
