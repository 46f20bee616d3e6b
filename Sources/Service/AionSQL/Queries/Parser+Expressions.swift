extension Parser {
  mutating func expressions() throws(PostgresError) -> [Expression] {
    var expressions = [try expression()]
    while accept(sign: ",") { expressions.append(try expression()) }
    return expressions
  }

  mutating func expression() throws(PostgresError) -> Expression {
    try nested { parser throws(PostgresError) in try parser.disjunction() }
  }

  private mutating func disjunction() throws(PostgresError) -> Expression {
    try chain(of: "or") { parser throws(PostgresError) in try parser.conjunction() }
  }

  private mutating func conjunction() throws(PostgresError) -> Expression {
    try chain(of: "and") { parser throws(PostgresError) in try parser.negation() }
  }

  /// Builds a balanced tree, because programs generate chains that would nest too deeply.
  private mutating func chain(
    of word: String, _ part: (inout Parser) throws(PostgresError) -> Expression
  ) throws(PostgresError) -> Expression {
    let outside = depth
    var parts = [(place: token.place, expression: try part(&self))]
    while isAt(word) {
      depth = outside
      let place = token.place
      advance()
      parts.append((place, try part(&self)))
    }
    func joined(_ range: Range<Int>) -> Expression {
      guard range.count > 1 else { return parts[range.lowerBound].expression }
      let middle = range.lowerBound + range.count / 2
      return .infix(
        word, joined(range.lowerBound..<middle), joined(middle..<range.upperBound),
        place: parts[middle].place)
    }
    return joined(parts.indices)
  }

  private mutating func negation() throws(PostgresError) -> Expression {
    let place = token.place
    guard accept("not") else { return try test() }
    return .prefix(
      "not", try nested { parser throws(PostgresError) in try parser.negation() }, place: place)
  }

  private mutating func test() throws(PostgresError) -> Expression {
    var left = try comparison()
    while isAt("isnull") || isAt("notnull") || isAt("is") {
      let place = token.place
      try deepen()
      if accept("isnull") {
        left = .test(left, .null, isNegated: false)
      } else if accept("notnull") {
        left = .test(left, .null, isNegated: true)
      } else {
        advance()
        let isNegated = accept("not")
        if accept("null") {
          left = .test(left, .null, isNegated: isNegated)
        } else if accept("unknown") {
          left = .test(left, .unknown, isNegated: isNegated)
        } else if accept("distinct", "from") {
          left = .distinct(left, try comparison(), isNegated: isNegated, place: place)
        } else if isAt("true") || isAt("false") {
          left = .test(left, .bool(accept("true")), isNegated: isNegated)
          _ = accept("false")
        } else if case .word(let word) = token.kind, Self.otherTests.contains(word) {
          throw notOffered("IS \(word.uppercased())")
        } else {
          throw unexpected()
        }
      }
    }
    return left
  }

  private static let otherTests = ["document", "normalized", "nfc", "nfd", "nfkc", "nfkd"]
  private static let comparisons: Set<String> = ["=", "<>", "!=", "<", ">", "<=", ">="]

  private mutating func comparison() throws(PostgresError) -> Expression {
    var left = try range()
    while case .sign(let sign) = token.kind, Self.comparisons.contains(sign) {
      let place = token.place
      advance()
      try deepen()
      left = try compared(left, sign == "!=" ? "<>" : sign, at: place)
    }
    return left
  }

  /// Parses the right side of a comparison: `ANY (…)`, `ALL (…)`, or a value.
  private mutating func compared(
    _ left: Expression, _ sign: String, at place: Int
  ) throws(PostgresError) -> Expression {
    let isAll = isAt("all")
    guard isAll || isAt("any") || isAt("some") else {
      return .infix(sign, left, try range(), place: place)
    }
    advance()
    try expect(sign: "(")
    defer { _ = accept(sign: ")") }
    guard isQuery() else {
      let array = try expression()
      guard isAt(sign: ")") else { throw unexpected() }
      return .quantified(left, sign, isAll: isAll, array, place: place)
    }
    let query = try query()
    guard isAt(sign: ")") else { throw unexpected() }
    guard sign == (isAll ? "<>" : "=") else {
      throw .notOffered(
        "\(sign) \(isAll ? "ALL" : "ANY") of a subquery is not offered here",
        hint: "Compare with its min() or max().", at: place)
    }
    return .isIn(left, query, isNegated: isAll, place: place)
  }

  /// `BETWEEN`, `IN`, `LIKE`, `ILIKE` and `SIMILAR TO`.
  private mutating func range() throws(PostgresError) -> Expression {
    var left = try operation()
    while true {
      let place = token.place
      let isNegated =
        isAt("not")
        && [.word("in"), .word("like"), .word("ilike"), .word("similar"), .word("between")]
          .contains(ahead())
      if isNegated { advance() }
      if accept("between") {
        try deepen()
        if isAt("symmetric") {
          throw notOffered("BETWEEN SYMMETRIC", hint: "Use least() and greatest() of the bounds.")
        }
        _ = accept("asymmetric")
        let low = try operation()
        try expect("and")
        left = .between(left, low, try operation(), isNegated: isNegated, place: place)
      } else if accept("in") {
        try deepen()
        left = try membership(of: left, isNegated, at: place)
      } else if let kind = patternKind() {
        try deepen()
        try refuseQuantifier()
        let pattern = try operation()
        left = .pattern(
          .init(
            kind: kind, value: left, pattern: pattern,
            escape: accept("escape") ? try operation() : nil, isNegated: isNegated, place: place))
      } else if isAt("overlaps"), ahead() == .sign("(") {
        throw notOffered("OVERLAPS", hint: "Compare the ends with < and >.")
      } else {
        return left
      }
    }
  }

  private func refuseQuantifier() throws(PostgresError) {
    guard case .word(let word) = token.kind, ["any", "some", "all"].contains(word) else { return }
    throw notOffered(
      "\(word.uppercased()) with this operator",
      hint: "It goes with =, <>, <, <=, > and >=. Join other conditions with OR or AND.")
  }

  private mutating func patternKind() -> Expression.Pattern.Kind? {
    if accept("like") { return .like }
    if accept("ilike") { return .ilike }
    return accept("similar", "to") ? .similar : nil
  }

  private mutating func membership(
    of left: Expression, _ isNegated: Bool, at place: Int
  ) throws(PostgresError) -> Expression {
    try expect(sign: "(")
    let result: Expression =
      isQuery()
      ? .isIn(left, try query(), isNegated: isNegated, place: place)
      : .isOneOf(left, try expressions(), isNegated: isNegated, place: place)
    try expect(sign: ")")
    return result
  }

  private static let otherSigns: Set<String> = [
    "||", "~", "~*", "!~", "!~*", "~~", "!~~", "~~*", "!~~*", "->", "->>", "#>", "#>>", "@>", "<@",
    "&&", "&", "|", "#", "<<", ">>",
  ]

  /// Operators that have no precedence level of their own.
  private mutating func operation() throws(PostgresError) -> Expression {
    var left = try sum()
    while true {
      let place = token.place
      if case .sign(let sign) = token.kind, Self.otherSigns.contains(sign) {
        advance()
        try deepen()
        try refuseQuantifier()
        left = .infix(sign, left, try sum(), place: place)
      } else if isAt("operator"), ahead() == .sign("(") {
        advance()
        advance()
        if accept("pg_catalog") { try expect(sign: ".") }
        guard case .sign(let sign) = token.kind else { throw unexpected() }
        advance()
        try expect(sign: ")")
        try deepen()
        try refuseQuantifier()
        left = .infix(sign == "!=" ? "<>" : sign, left, try sum(), place: place)
      } else {
        return left
      }
    }
  }

  private mutating func sum() throws(PostgresError) -> Expression {
    var left = try product()
    while isAt(sign: "+") || isAt(sign: "-") {
      let (sign, place) = (isAt(sign: "+") ? "+" : "-", token.place)
      advance()
      try deepen()
      left = .infix(sign, left, try product(), place: place)
    }
    return left
  }

  private mutating func product() throws(PostgresError) -> Expression {
    var left = try power()
    while case .sign(let sign) = token.kind, ["*", "/", "%"].contains(sign) {
      let place = token.place
      advance()
      try deepen()
      left = .infix(sign, left, try power(), place: place)
    }
    return left
  }

  private mutating func power() throws(PostgresError) -> Expression {
    var left = try signed()
    while isAt(sign: "^") {
      let place = token.place
      advance()
      try deepen()
      left = .infix("^", left, try signed(), place: place)
    }
    return left
  }

  private mutating func signed() throws(PostgresError) -> Expression {
    let place = token.place
    for sign in ["-", "+"] where accept(sign: sign) {
      return .prefix(
        sign, try nested { parser throws(PostgresError) in try parser.signed() }, place: place)
    }
    for sign in ["~", "@"] where isAt(sign: sign) { throw notOffered("prefix operator \(sign)") }
    for sign in ["|", "||"] where isAt(sign: sign) && ahead() == .sign("/") {
      throw notOffered("prefix operator \(sign)/", hint: "sqrt() and power() give roots.")
    }
    return try operand()
  }

  /// A value with its suffixes: casts, subscripts and a collation.
  mutating func operand() throws(PostgresError) -> Expression {
    var value = try primary()
    while true {
      let place = token.place
      if accept(sign: "::") {
        try deepen()
        value = .cast(value, try typeName())
      } else if accept(sign: "[") {
        try deepen()
        let index = isAt(sign: ":") ? .null : try expression()
        if isAt(sign: ":") { throw notOffered("a slice of an array") }
        try expect(sign: "]")
        value = .element(of: value, index, place: place)
      } else if accept("collate") {
        // Text is compared byte by byte under every collation.
        _ = try label()
        if accept(sign: ".") { _ = try label() }
      } else if accept("at", "time", "zone") {
        try deepen()
        value = .call(
          FunctionCall(name: "timezone", arguments: [try primary(), value], place: place))
      } else {
        return value
      }
    }
  }

  mutating func typeName() throws(PostgresError) -> TypeName {
    let place = token.place
    if accept("pg_catalog") { try expect(sign: ".") }
    var isQuoted = false
    if case .name = token.kind { isQuoted = true }
    var type = TypeName(name: try label(), place: place)
    if !isQuoted {
      if type.name == "double" { try expect("precision") }
      if type.name == "character" || type.name == "char" {
        // The default length is 1.
        (type.name, type.limits) = accept("varying") ? ("varchar", []) : ("bpchar", [1])
      }
    }
    if accept(sign: "(") {
      type.limits = []
      repeat { type.limits.append(try wholeNumber()) } while accept(sign: ",")
      try expect(sign: ")")
    }
    if !isQuoted, type.name == "timestamp" || type.name == "time" {
      if accept("with") {
        try expect("time", "zone")
        type.name += "tz"
      } else if accept("without") {
        try expect("time", "zone")
      }
    }
    while accept(sign: "[") {
      if !isAt(sign: "]") { _ = try wholeNumber() }
      try expect(sign: "]")
      type.isArray = true
    }
    return type
  }
}
