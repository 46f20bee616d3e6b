extension Compiler {
  /// The SQL that calls one of our functions.
  static func call(_ name: String, _ arguments: [String]) -> String {
    "\(ScalarFunction.sqliteName(name))(\(arguments.joined(separator: ", ")))"
  }

  /// Passes doubles as text, because SQLite misreads some literals: 9093.159267 as
  /// 9093.159266999999.
  static func literal(_ value: SQLValue) -> String {
    guard case .real(let number) = value, number.isFinite else { return value.literal }
    return call("real", ["'\(number)'"])
  }

  mutating func expressions(_ list: [Expression]) throws(PostgresError) -> [Term] {
    var terms: [Term] = []
    for expression in list { terms.append(try self.expression(expression)) }
    return terms
  }

  /// Limits the output: some constructs compile an operand twice, so nesting grows it
  /// exponentially.
  mutating func expression(_ expression: Expression) throws(PostgresError) -> Term {
    expressionCount += 1
    guard expressionCount <= Self.mostExpressions else { throw Self.tooComplex }
    let term = grouped(
      try nested { compiler throws(PostgresError) in try compiler.term(expression) })
    guard term.sql.utf8.count <= Self.longestText else { throw Self.tooComplex }
    return term
  }

  /// In bytes; several times the longest client message.
  private static let longestText = 16_000_000
  private static let mostExpressions = 500_000
  private static let tooComplex = PostgresError(
    .statementTooComplex, "the statement is too complex")

  private mutating func term(_ expression: Expression) throws(PostgresError) -> Term {
    switch expression {
    case .null:
      var term = Term("NULL", .unknown)
      term.origin = .null
      return term
    case .bool(let truth): return Term(truth ? "1" : "0", .bool)
    case .number(let digits): return try Self.number(digits)
    case .string(let text):
      var term = Term(SQLValue.text(text).literal, .unknown)
      term.origin = .string(text)
      return term
    case .parameter(let number, _): return parameter(number)
    case .column(let parts, let place): return try column(parts, at: place)
    case .prefix(let sign, let value, let place): return try prefix(sign, value, at: place)
    case .infix(let sign, let left, let right, let place):
      return try infix(sign, left, right, at: place)
    case .cast(let value, let name): return try cast(value, name)
    case .call(let call): return try self.call(call)
    case .choice(let subject, let branches, let otherwise):
      return try choice(of: subject, branches, otherwise)
    case .test(let value, let test, let isNegated): return try self.test(value, test, isNegated)
    case .distinct(let left, let right, let isNegated, let place):
      let (one, other) = try matched(
        try self.expression(left), try self.expression(right), "IS DISTINCT FROM", at: place)
      return Term(
        "(\(one.sql) IS \(isNegated ? "" : "NOT ")\(other.sql))", .bool, of: [one, other])
    case .pattern(let pattern): return try self.pattern(pattern)
    case .between(let value, let low, let high, let isNegated, let place):
      let from = try comparison(">=", value, low, at: place)
      let to = try comparison("<=", value, high, at: place)
      return Term("(\(isNegated ? "NOT " : "")(\(from.sql) AND \(to.sql)))", .bool, of: [from, to])
    case .isOneOf(let value, let list, let isNegated, let place):
      return try membership(value, list, isNegated, at: place)
    case .isIn, .quantified, .exists, .query, .arrayOfQuery: return try subquery(expression)
    case .array(let elements, let place): return try array(elements, at: place)
    case .element(let array, let index, let place):
      return try element(of: array, index, at: place)
    case .row(_, let place):
      throw .notOffered("rows are offered in comparisons only", at: place)
    }
  }

  private static func number(_ digits: String) throws(PostgresError) -> Term {
    if let number = Int64(digits) {
      return Term("\(number)", Int32(exactly: number) == nil ? .int8 : .int4)
    }
    guard let value = Decimal(digits)?.value else { throw PostgresError.tooManyDigits }
    return Term(Self.literal(value), .numeric).scaled(scale(ofLiteral: digits))
  }

  // MARK: - Columns

  private func column(_ parts: [String], at place: Int) throws(PostgresError) -> Term {
    let name = parts[parts.count - 1]
    let table = parts.count > 1 ? parts[parts.count - 2] : nil
    for level in scopes.indices.reversed() {
      let scope = scopes[level]
      let found = scope.columns.filter {
        $0.name == name && (table == nil ? $0.isPlain : $0.table == table)
      }
      guard found.count <= 1 else {
        throw PostgresError(
          .ambiguousColumn, "column reference \"\(name)\" is ambiguous", position: place)
      }
      if let column = found.first { return term(of: column, at: level, place) }
      if let table, scope.tables.contains(table) {
        throw PostgresError(
          .undefinedColumn, "column \(table).\(name) does not exist", position: place)
      }
    }
    if let table { throw noTable(table, at: place) }
    guard !scopes.contains(where: { $0.tables.contains(name) }) else {
      throw .notOffered(
        "whole rows are not offered as values here",
        hint: "Name their columns, or write \(name).*.", at: place)
    }
    throw PostgresError(.undefinedColumn, "column \"\(name)\" does not exist", position: place)
  }

  func noTable(_ table: String, at place: Int) -> PostgresError {
    PostgresError(
      .undefinedTable, "missing FROM-clause entry for table \"\(table)\"", position: place)
  }

  // MARK: - Choices and tests

  private mutating func choice(
    of subject: Expression?, _ branches: [Expression.Branch], _ otherwise: Expression?
  ) throws(PostgresError) -> Term {
    var conditions: [Term] = []
    for branch in branches {
      if let subject {
        conditions.append(try comparison("=", subject, branch.condition, at: 0))
      } else {
        conditions.append(try truth(try expression(branch.condition), "CASE/WHEN"))
      }
    }
    // PostgreSQL considers `ELSE` first, for both the type and the column name.
    let results = try expressions((otherwise.map { [$0] } ?? []) + branches.map(\.result))
    let (joined, type) = try joined(results, "CASE")
    var sql = "(CASE"
    for (condition, result) in zip(conditions, joined.suffix(branches.count)) {
      sql += " WHEN \(condition.sql) THEN \(result.sql)"
    }
    if otherwise != nil { sql += " ELSE \(joined[0].sql)" }
    let name = otherwise?.givesName == true ? results[0].name : "case"
    return Term("\(sql) END)", type, name: name, of: conditions + joined).scaled(like: joined)
  }

  private mutating func test(
    _ value: Expression, _ test: Expression.Test, _ isNegated: Bool
  ) throws(PostgresError) -> Term {
    var term = try expression(value)
    let wanted: String
    switch test {
    case .null: wanted = "NULL"
    case .unknown:
      term = try truth(term, "IS UNKNOWN")
      wanted = "NULL"
    case .bool(let truth):
      term = try self.truth(term, truth ? "IS TRUE" : "IS FALSE")
      wanted = truth ? "1" : "0"
    }
    return Term("(\(term.sql) IS \(isNegated ? "NOT " : "")\(wanted))", .bool, of: [term])
  }

  private mutating func membership(
    _ value: Expression, _ list: [Expression], _ isNegated: Bool, at place: Int
  ) throws(PostgresError) -> Term {
    let isRow = if case .row = value { true } else { false }
    guard !isRow else {
      var terms: [Term] = []
      for item in list { terms.append(try comparison("=", value, item, at: place)) }
      let any = terms.map(\.sql).joined(separator: " OR ")
      return Term("(\(isNegated ? "NOT " : "")(\(any)))", .bool, of: terms)
    }
    var first = try expression(value)
    var items: [Term] = []
    for item in list {
      let (one, other) = try matched(first, try expression(item), "=", at: place)
      first = one
      items.append(other)
    }
    // A later item may have converted the value to a double.
    let all = items.map { Self.comparable($0, with: first).sql }.joined(separator: ", ")
    return Term(
      "(\(first.sql) \(isNegated ? "NOT " : "")IN (\(all)))", .bool, of: [first] + items)
  }

  private mutating func pattern(
    _ pattern: Expression.Pattern
  ) throws(PostgresError) -> Term {
    let escape: Term? = try pattern.escape.map { escape throws(PostgresError) in
      try expression(escape)
    }
    let (value, text) = try matched(
      try adapted(expression(pattern.value), to: .text), try expression(pattern.pattern), "~~",
      at: pattern.place)
    guard value.type.kind == .text else {
      throw noOperator("~~", [value, text], at: pattern.place)
    }
    let name =
      switch pattern.kind {
      case .like: "like"
      case .ilike: "ilike"
      case .similar: "similar"
      }
    let parts = [value, text] + (escape.map { [$0] } ?? [])
    let call = Self.call(name, parts.map(\.sql))
    return Term(pattern.isNegated ? "(NOT \(call))" : call, .bool, of: parts)
  }

  // MARK: - Arrays

  private mutating func array(
    _ elements: [Expression], at place: Int
  ) throws(PostgresError) -> Term {
    let (terms, type) = try joined(try expressions(elements), "ARRAY", at: place)
    guard let array = type.array else {
      throw PostgresError.notOffered("arrays of \(type.title) are not offered here")
    }
    return Term(Self.array(of: terms.map(\.sql)[...]), array, name: "array", of: terms)
      .scaled(like: terms)
  }

  /// Builds a long array in parts, because an SQLite function takes at most 127 arguments.
  private static func array(of elements: ArraySlice<String>) -> String {
    guard elements.count > 100 else { return call("array", Array(elements)) }
    let length = max(100, (elements.count + 99) / 100)
    let starts = stride(from: elements.startIndex, to: elements.endIndex, by: length)
    return call("joined", starts.map { array(of: elements[$0...].prefix(length)) })
  }

  private mutating func element(
    of array: Expression, _ index: Expression, at place: Int
  ) throws(PostgresError) -> Term {
    let array = try expression(array)
    let index = try adapted(try expression(index), to: .int4)
    guard let element = array.type.element, index.type.kind == .integer else {
      throw PostgresError(
        .datatypeMismatch, "cannot subscript type \(array.type.title)", position: place)
    }
    let first = array.type.isVector ? 0 : 1
    return Term(
      Self.call("element", [array.sql, "\(index.sql) - \(first)"]), element, name: array.name,
      of: [array, index])
  }
}
