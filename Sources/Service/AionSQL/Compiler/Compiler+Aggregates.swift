extension Compiler {
  static let aggregates: Set<String> = [
    "count", "sum", "avg", "min", "max", "bool_and", "bool_or", "every", "array_agg", "string_agg",
  ]

  /// PostgreSQL's aggregates that are unsupported here.
  static let otherAggregates: Set<String> = [
    "bit_and", "bit_or", "bit_xor", "corr", "covar_pop", "covar_samp", "json_agg",
    "json_object_agg", "jsonb_agg", "jsonb_object_agg", "range_agg", "range_intersect_agg",
    "regr_avgx", "regr_avgy", "regr_count", "regr_intercept", "regr_r2", "regr_slope", "regr_sxx",
    "regr_sxy", "regr_syy", "stddev", "stddev_pop", "stddev_samp", "var_pop", "var_samp",
    "variance", "xmlagg",
  ]

  mutating func aggregate(_ call: FunctionCall) throws(PostgresError) -> Term {
    var terms = try expressions(call.arguments)
    try checkChoice(call, terms)
    guard !terms.contains(where: \.hasAggregate) else {
      throw PostgresError(
        .groupingError, "aggregate function calls cannot be nested", position: call.place)
    }
    let condition = try filter(call)
    let suffix = condition.map { " FILTER (WHERE \($0.sql))" } ?? ""
    let sql: String
    let type: SQLType
    if call.isOfAll {
      guard call.name == "count" else { throw noFunction(call, terms) }
      (sql, type) = ("count(*)\(suffix)", .int8)
    } else {
      let isList = call.name == "array_agg" || call.name == "string_agg"
      guard terms.count == (call.name == "string_agg" ? 2 : 1) else {
        throw noFunction(call, terms)
      }
      terms[0] = try adapted(terms[0], to: .text)
      (sql, type) =
        try isList ? collection(call, &terms, suffix) : number(call, terms[0], suffix)
    }
    var term = Term(sql, type, name: call.name, of: terms + (condition.map { [$0] } ?? []))
    term.uses.removeAll { $0.level == level }
    term.hasAggregate = true
    return term.scaled(Self.scale(of: call, terms))
  }

  private mutating func filter(_ call: FunctionCall) throws(PostgresError) -> Term? {
    guard let filter = call.filter else { return nil }
    return try condition(filter, "FILTER")
  }

  /// - Parameter suffix: The `FILTER` and `OVER` clauses.
  private func number(
    _ call: FunctionCall, _ term: Term, _ suffix: String
  ) throws(PostgresError) -> (String, SQLType) {
    let kind = term.type.kind
    if term.type.isIdentity, ["sum", "avg"].contains(call.name) { throw noFunction(call, [term]) }
    let distinct = call.isDistinct ? "DISTINCT " : ""
    let plain = { (name: String) in "\(name)(\(distinct)\(term.sql))\(suffix)" }
    let exact = { (name: String) in plain(ScalarFunction.sqliteName(name)) }
    switch call.name {
    case "count" where kind == .span && call.isDistinct:
      return ("count(DISTINCT \(Self.call("length", [term.sql])))\(suffix)", .int8)
    case "count": return (plain("count"), .int8)
    case "min" where kind != .bool && kind != .span, "max" where kind != .bool && kind != .span:
      return (
        "\(call.name)(\(term.sql)\(term.type.collateClause))\(suffix)",
        kind == .registered ? .oid : term.type
      )
    case "bool_and" where kind == .bool, "every" where kind == .bool:
      return ("min(\(term.sql))\(suffix)", .bool)
    case "bool_or" where kind == .bool: return ("max(\(term.sql))\(suffix)", .bool)
    case "sum" where kind == .integer:
      return (plain("sum"), [.int2, .int4].contains(term.type) ? .int8 : .numeric)
    case "sum" where term.type == .numeric: return (exact("sum_decimal"), .numeric)
    case "sum" where kind == .float: return (Self.checked(plain("sum"), term.type), term.type)
    case "avg" where kind == .integer || term.type == .numeric:
      return (exact("avg_decimal"), .numeric)
    case "avg" where kind == .float: return (Self.checked(plain("avg"), .float8), .float8)
    case "sum" where term.type.isDuration && !call.isDistinct: return (spans(term, suffix), .span)
    case "avg" where term.type.isDuration && !call.isDistinct:
      let count = "nullif(count(\(term.sql))\(suffix), 0)"
      return (Self.call("span_ratio", [spans(term, suffix), count]), .span)
    default: throw noFunction(call, [term])
    }
  }

  /// Sums intervals: months, days and times separately.
  private func spans(_ term: Term, _ suffix: String) -> String {
    let parts = (0..<3).map { "sum(\(Self.call("span_part", [term.sql, "\($0)"])))\(suffix)" }
    return Self.call("span", parts)
  }

  /// `array_agg` and `string_agg` sort their own input. SQLite can do that only from 3.44 on.
  private mutating func collection(
    _ call: FunctionCall, _ terms: inout [Term], _ suffix: String
  ) throws(PostgresError) -> (String, SQLType) {
    let type: SQLType
    var separator = "NULL"
    if call.name == "string_agg" {
      terms[1] = try adapted(terms[1], to: .text)
      guard terms[0].type.kind == .text, terms[1].type.kind == .text else {
        throw noFunction(call, terms)
      }
      separator = terms[1].sql
      type = .text
    } else {
      guard let array = terms[0].type.array else { throw noFunction(call, terms) }
      type = array
    }
    var directions = call.isDistinct ? "!" : ""
    var keys: [String] = []
    for key in call.order {
      let term = try expression(key.expression)
      terms.append(term)
      keys.append(term.type.kind == .span ? Self.call("length", [term.sql]) : term.sql)
      let direction = key.isDescending ? "d" : "a"
      // Nulls sort as the largest values by default.
      let isUsual = key.nullsFirst.map { $0 == key.isDescending } ?? true
      directions += isUsual ? direction : direction.uppercased()
    }
    let arguments = [terms[0].sql, separator, "'\(directions)'"] + keys
    return (Self.call(call.name, arguments) + suffix, type)
  }

  // MARK: - Windows

  mutating func windowed(_ call: FunctionCall) throws(PostgresError) -> Term {
    guard let window = call.window else { preconditionFailure("\(call.name) has no window") }
    if !scopes.isEmpty { scopes[level].hasWindow = true }
    var terms = try expressions(call.arguments)
    try checkChoice(call, terms)
    var others: [Term] = []
    var suffix = ""
    if let condition = try filter(call) {
      guard Self.aggregates.contains(call.name) else {
        throw .notOffered(
          "FILTER is not implemented for non-aggregate window functions", at: call.place)
      }
      others.append(condition)
      suffix = " FILTER (WHERE \(condition.sql))"
    }
    suffix += " OVER (\(try definition(of: window, &others)))"
    let (sql, type): (String, SQLType)
    switch (call.name, terms.count) {
    case ("row_number", 0), ("rank", 0), ("dense_rank", 0):
      (sql, type) = ("\(call.name)()\(suffix)", .int8)
    case ("percent_rank", 0), ("cume_dist", 0):
      (sql, type) = ("\(call.name)()\(suffix)", .float8)
    case ("ntile", 1):
      let count = try rowCount(terms, at: 0, call)
      let tile = "ntile(\(Self.positive(count, call)))\(suffix)"
      // PostgreSQL takes the first non-null count in each partition.
      guard count.uses.isEmpty, !count.hasAggregate else {
        throw .notOffered("ntile takes the same number for all rows here", at: call.place)
      }
      (sql, type) = (Self.unlessNull(count, tile), .int4)
    case ("lag", 1...3), ("lead", 1...3), ("first_value", 1), ("last_value", 1), ("nth_value", 2):
      guard !terms[0].isOpen || terms.count == 3 else {
        throw PostgresError(
          .datatypeMismatch,
          "could not determine polymorphic type because input has type unknown",
          position: call.place)
      }
      (sql, type) = try otherRow(call, terms, suffix)
    case ("count", 0) where call.isOfAll: (sql, type) = ("count(*)\(suffix)", .int8)
    case ("count", 1), ("sum", 1), ("avg", 1), ("min", 1), ("max", 1):
      guard !call.isDistinct else {
        throw .notOffered("DISTINCT is not implemented for window functions", at: call.place)
      }
      terms[0] = try adapted(terms[0], to: .text)
      (sql, type) = try number(call, terms[0], suffix)
    case ("array_agg", 1), ("string_agg", 2), ("bool_and", 1), ("bool_or", 1), ("every", 1):
      throw .notOffered("\(call.name) is not offered with OVER here", at: call.place)
    default: throw noFunction(call, terms)
    }
    return Term(sql, type, name: call.name, of: terms + others).scaled(Self.scale(of: call, terms))
  }

  /// `lag` and the other functions that read a value in another row.
  private mutating func otherRow(
    _ call: FunctionCall, _ terms: [Term], _ suffix: String
  ) throws(PostgresError) -> (String, SQLType) {
    let (values, type) = try joined(
      [terms[0]] + terms.dropFirst(2), call.name.uppercased(), at: call.place)
    guard terms.count > 1 else { return (Self.list(call.name, values) + suffix, type) }
    let count = try rowCount(terms, at: 1, call)
    var (name, distance) = (call.name, count.sql)
    if name == "nth_value" { distance = Self.positive(count, call) }
    // SQLite's `lag` cannot reach later rows, but its `lead` reaches the whole partition.
    if name == "lag", count.constant ?? -1 < 0 { (name, distance) = ("lead", "(- \(count.sql))") }
    let arguments: [String] = [values[0].sql, distance] + values.dropFirst().map(\.sql)
    return (Self.unlessNull(count, "\(name)(\(arguments.joined(separator: ", ")))\(suffix)"), type)
  }

  private mutating func rowCount(
    _ terms: [Term], at place: Int, _ call: FunctionCall
  ) throws(PostgresError) -> Term {
    let count = try adapted(terms[place], to: .int4)
    guard count.type.kind == .integer, !count.type.isIdentity else { throw noFunction(call, terms) }
    return count
  }

  /// SQLite refuses a null count, so 1 stands in and `unlessNull` discards the result.
  private static func positive(_ count: Term, _ call: FunctionCall) -> String {
    Self.call("positive", ["coalesce(\(count.sql), 1)", "'\(call.name)'"])
  }

  private static func unlessNull(_ count: Term, _ sql: String) -> String {
    count.constant != nil ? sql : "(CASE WHEN \(count.sql) IS NOT NULL THEN \(sql) END)"
  }

  private mutating func definition(
    of window: FunctionCall.Window, _ terms: inout [Term]
  ) throws(PostgresError) -> String {
    var parts: [String] = []
    if !window.partition.isEmpty {
      let keys = try expressions(window.partition)
      terms += keys
      parts.append("PARTITION BY \(keys.map(\.key).joined(separator: ", "))")
    }
    if !window.order.isEmpty {
      var keys: [String] = []
      for key in window.order {
        let term = try expression(key.expression)
        terms.append(term)
        keys.append(term.key + term.type.collateClause + key.direction)
      }
      parts.append("ORDER BY \(keys.joined(separator: ", "))")
    }
    return parts.joined(separator: " ")
  }
}
