extension Compiler {
  mutating func subquery(_ expression: Expression) throws(PostgresError) -> Term {
    switch expression {
    case .exists(let query):
      let rows = try rows(of: query)
      return term("EXISTS (\(rows.sql))", .bool, "exists", rows)
    case .query(let query, let place):
      let rows = try column(of: query, at: place)
      let column = rows.columns[0]
      // SQLite would take the first of several rows, where PostgreSQL reports an error.
      let sql =
        rows.isSingle
        ? "(\(rows.sql))"
        : "(SELECT \(Self.call("only", ["column1"])) FROM (\(rows.sql)))"
      return term(sql, column.type, column.name, rows)
    case .arrayOfQuery(let query, let place):
      let rows = try column(of: query, at: place)
      guard let array = rows.columns[0].type.array else {
        throw PostgresError.notOffered(
          "arrays of \(rows.columns[0].type.title) are not offered here")
      }
      let elements = Self.call("array_agg", ["column1"])
      return term(
        "(SELECT coalesce(\(elements), '[]') FROM (\(rows.sql)))", array, "array", rows)
    case .isIn(let value, let query, let isNegated, let place):
      return try membership(value, query, isNegated, at: place)
    case .quantified(let value, let sign, let isAll, let array, let place):
      return try quantified(value, sign, isAll, array, at: place)
    default: preconditionFailure("\(expression) has no query in it")
    }
  }

  private func term(_ sql: String, _ type: SQLType, _ name: String, _ rows: Rows) -> Term {
    var term = Term(sql, type, name: name)
    term.uses = rows.uses
    return term
  }

  private mutating func column(
    of query: SelectQuery, at place: Int
  ) throws(PostgresError) -> Rows {
    let rows = try rows(of: query)
    guard rows.columns.count == 1 else {
      throw PostgresError(.syntaxError, "subquery must return only one column", position: place)
    }
    return rows
  }

  private mutating func membership(
    _ value: Expression, _ query: SelectQuery, _ isNegated: Bool, at place: Int
  ) throws(PostgresError) -> Term {
    var values = [value]
    if case .row(let parts, _) = value { values = parts }
    let rows = try rows(of: query)
    guard rows.columns.count == values.count else {
      throw PostgresError(
        .syntaxError,
        "subquery has too \(rows.columns.count > values.count ? "many" : "few") columns",
        position: place)
    }
    var (terms, items): ([Term], [String]) = ([], [])
    var isConverted = false
    for (value, column) in zip(values, rows.columns) {
      guard column.type.kind != .span else { throw PostgresError.computedIntervals(in: "IN") }
      let item = Term("column\(items.count + 1)", column.type)
      let (one, other) = try matched(try expression(value), item, "=", at: place)
      terms.append(one)
      items.append(other.sql)
      if other.sql != item.sql { isConverted = true }
    }
    let list = isConverted ? "SELECT \(items.joined(separator: ", ")) FROM (\(rows.sql))" : rows.sql
    var term = Term(
      "((\(terms.map(\.sql).joined(separator: ", "))) \(isNegated ? "NOT " : "")IN (\(list)))",
      .bool, of: terms)
    term.uses += rows.uses
    return term
  }

  /// `x op ANY (array)` and `x op ALL (array)`.
  private mutating func quantified(
    _ value: Expression, _ sign: String, _ isAll: Bool, _ array: Expression, at place: Int
  ) throws(PostgresError) -> Term {
    var (one, many) = (try expression(value), try expression(array))
    many = try adapted(many, to: one.type.array ?? SQLType.text.array ?? .text)
    guard let element = many.type.element else {
      throw PostgresError(
        "42809", "op ANY/ALL (array) requires array on right side", position: place)
    }
    // SQLite would attribute the aggregate to the subquery that is generated here.
    guard !many.hasAggregate, !one.hasAggregate || sign == "=" && !isAll else {
      throw .notOffered(
        "an aggregate is not offered with this ANY or ALL here",
        hint: "Use bool_or or bool_and, or aggregate in a subquery in FROM.", at: place)
    }
    let pair = try matched(one, Term(Self.value("value", of: many.type), element), sign, at: place)
    one = pair.0
    let parts = [one, many]
    let (table, item) = (Self.table(of: many), pair.1.sql)
    if sign == "=", !isAll {
      // `IN` lets SQLite use an index. A null array yields null, like an array of one null.
      var known = many
      known.sql = "coalesce(\(many.sql), '[null]')"
      return Term(
        "(\(one.sql) IN (SELECT \(item) FROM \(Self.table(of: known))))", .bool, of: parts)
    }
    let test = "\(one.sql) \(sign) \(item)"
    let (found, other) = isAll ? ("0", "1") : ("1", "0")
    return Term(
      """
      (CASE WHEN \(many.sql) IS NOT NULL THEN (SELECT CASE \
      WHEN sum((\(test)) = \(found)) > 0 THEN \(found) \
      WHEN count(\(test)) < count(*) THEN NULL ELSE \(other) END \
      FROM \(table)) END)
      """, .bool, of: parts)
  }
}
