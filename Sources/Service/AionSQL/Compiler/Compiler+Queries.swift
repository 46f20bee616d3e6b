extension Compiler {
  /// A complete query in SQLite's dialect. Its columns are named `column1`, `column2`, ….
  struct Rows {
    var sql: String
    var columns: [ResultColumn]
    /// References to columns of outer queries.
    var uses: [Term.Use] = []
    /// Whether the query always returns at most one row.
    var isSingle = false
  }

  /// A query whose column types are not final yet.
  indirect enum Body {
    case select(SelectBody)
    case values([[Term]], [ResultColumn])
    case combined(String, Body, Body, [ResultColumn])
    case rows(Rows)

    var columns: [ResultColumn] {
      switch self {
      case .select(let select): select.items.map { ResultColumn($0.name, $0.type) }
      case .values(_, let columns), .combined(_, _, _, let columns): columns
      case .rows(let rows): rows.columns
      }
    }

    /// A column that is still untyped at the end is text.
    var finalColumns: [ResultColumn] {
      columns.map { $0.type.kind == .unknown ? ResultColumn($0.name, .text) : $0 }
    }

    var uses: [Term.Use] {
      switch self {
      case .select(let select): select.uses
      case .values(let rows, _): rows.joined().flatMap(\.uses)
      case .combined(_, let left, let right, _): left.uses + right.uses
      case .rows(let rows): rows.uses
      }
    }

    var isCombined: Bool { if case .combined = self { true } else { false } }
  }

  mutating func rows(of query: SelectQuery) throws(PostgresError) -> Rows {
    let known = commonTables.count
    defer { commonTables.removeSubrange(known...) }
    let (tables, tableUses) = try commonTables(of: query)
    let body = try body(of: query.body, order: query.order)
    let columns = body.finalColumns
    var text = try text(of: body, as: columns.map(\.type))
    // SQLite allows no `ORDER BY` or `LIMIT` on a bare `VALUES`.
    if case .values = body, !query.order.isEmpty || query.limit != nil || query.offset != nil {
      text = "SELECT * FROM (\(text))"
    }
    var sql = tables + text
    var isSingle = false
    if case .select(let select) = body {
      sql += select.order
      isSingle = select.isSingle
    } else {
      sql += try order(query.order, of: columns)
    }
    var uses = tableUses + body.uses
    for (word, limit) in [("LIMIT", query.limit), ("OFFSET", query.offset)] {
      guard let limit else {
        if word == "LIMIT", query.offset != nil { sql += " LIMIT -1" }
        continue
      }
      let term = try adapted(try expression(limit), to: .int8)
      guard term.type.kind == .integer else {
        throw PostgresError(
          .datatypeMismatch, "argument of \(word) must be type bigint, not type \(term.type.title)")
      }
      uses += term.uses
      // Null means no limit, and a negative count is an error.
      sql += " \(word) \(Self.call("limit", [term.sql, word == "LIMIT" ? "-1" : "0"]))"
      if word == "LIMIT", term.sql == "1" { isSingle = true }
    }
    return Rows(sql: sql, columns: columns, uses: uses, isSingle: isSingle)
  }

  private mutating func body(
    of body: QueryBody, order: [SelectQuery.SortKey] = []
  ) throws(PostgresError) -> Body {
    switch body {
    case .select(let select): return .select(try self.select(select, order))
    case .nested(let query):
      return .rows(try nested { compiler throws(PostgresError) in try compiler.rows(of: query) })
    case .values(let rows): return try values(rows)
    case .combined(let kind, let isAll, let left, let right):
      if isAll, kind != .union {
        throw PostgresError.notOffered("\(kind.rawValue) ALL is not offered here")
      }
      let (left, right) = try nested { compiler throws(PostgresError) in
        (try compiler.body(of: left), try compiler.body(of: right))
      }
      return .combined(
        isAll ? "UNION ALL" : kind.rawValue, left, right,
        try columns(of: left, right, kind.rawValue, isAll: isAll))
    }
  }

  func columns(
    of left: Body, _ right: Body, _ word: String, isAll: Bool
  ) throws(PostgresError) -> [ResultColumn] {
    guard left.columns.count == right.columns.count else {
      throw PostgresError(
        .syntaxError, "each \(word) query must have the same number of columns")
    }
    var columns: [ResultColumn] = []
    guard isAll || !(left.columns + right.columns).contains(where: { $0.type.kind == .span }) else {
      throw PostgresError.computedIntervals(in: word)
    }
    for (first, second) in zip(left.columns, right.columns) {
      guard let type = first.type.joined(with: second.type) else {
        throw PostgresError(
          .datatypeMismatch,
          "\(word) types \(first.type.title) and \(second.type.title) cannot be matched")
      }
      columns.append(ResultColumn(first.name, type))
    }
    return columns
  }

  private mutating func values(_ rows: [[Expression]]) throws(PostgresError) -> Body {
    var terms: [[Term]] = []
    for row in rows {
      guard row.count == rows[0].count else {
        throw PostgresError(.syntaxError, "VALUES lists must all be the same length")
      }
      terms.append(try expressions(row))
    }
    var columns: [ResultColumn] = []
    for place in terms[0].indices {
      let (joined, type) = try joined(terms.map { $0[place] }, "VALUES")
      for row in terms.indices { terms[row][place] = joined[row] }
      columns.append(ResultColumn("column\(place + 1)", type))
    }
    return .values(terms, columns)
  }

  /// - Parameter types: The final column types, to which the values are converted.
  mutating func text(of body: Body, as types: [SQLType]) throws(PostgresError) -> String {
    switch body {
    case .rows(let rows): return "SELECT * FROM (\(rows.sql))"
    case .select(let select): return try text(of: select, as: types)
    case .values(let rows, _):
      var lines: [String] = []
      for row in rows {
        var values: [String] = []
        for (value, type) in zip(row, types) { values.append(try converted(value, to: type).sql) }
        lines.append("(\(values.joined(separator: ", ")))")
      }
      return "VALUES \(lines.joined(separator: ", "))"
    case .combined(let word, let left, let right, _):
      let second = try text(of: right, as: types)
      // SQLite evaluates all set operators from left to right, with equal precedence.
      return "\(try text(of: left, as: types)) \(word) "
        + (right.isCombined ? "SELECT * FROM (\(second))" : second)
    }
  }

  /// `ORDER BY` on anything but a simple `SELECT` takes only column names and positions.
  private func order(
    _ keys: [SelectQuery.SortKey], of columns: [ResultColumn]
  ) throws(PostgresError) -> String {
    var parts: [String] = []
    for key in keys {
      guard let place = try position(key.expression, in: columns.map(\.name)) else {
        throw PostgresError.notOffered(
          "here ORDER BY takes names and numbers of columns only",
          hint: "Put the query into FROM (…) and sort around it.")
      }
      guard columns[place].type.kind != .span else {
        throw PostgresError.computedIntervals(in: "ORDER BY of several queries")
      }
      parts.append("\(place + 1)\(columns[place].type.collateClause)\(key.direction)")
    }
    return parts.isEmpty ? "" : " ORDER BY \(parts.joined(separator: ", "))"
  }

  /// The index of the result column that a sort key refers to, if any.
  func position(_ key: Expression, in names: [String]) throws(PostgresError) -> Int? {
    if let number = key.place {
      guard names.indices.contains(number - 1) else {
        throw PostgresError(
          .invalidColumnReference, "ORDER BY position \(number) is not in select list")
      }
      return number - 1
    }
    guard case .column(let parts, _) = key, parts.count == 1 else { return nil }
    return names.firstIndex(of: parts[0])
  }

  // MARK: - WITH

  private mutating func commonTables(
    of query: SelectQuery
  ) throws(PostgresError) -> (sql: String, uses: [Term.Use]) {
    var (parts, uses): ([String], [Term.Use]) = ([], [])
    for table in query.commonTables {
      let name = alias("w")
      let rows: Rows
      if query.isRecursive, table.query.order.isEmpty, table.query.commonTables.isEmpty,
        table.query.limit == nil,
        case .combined(.union, let isAll, let first, let rest) = table.query.body
      {
        rows = try recursion(table, first, rest, isAll ? "UNION ALL" : "UNION", as: name)
      } else {
        rows = try self.rows(of: table.query)
        commonTables.append(try commonTable(table, name, rows.columns))
      }
      let columns = rows.columns.indices.map { "column\($0 + 1)" }.joined(separator: ", ")
      parts.append("\(name)(\(columns)) AS (\(rows.sql))")
      uses += rows.uses
    }
    guard !parts.isEmpty else { return ("", []) }
    return ("WITH \(query.isRecursive ? "RECURSIVE " : "")\(parts.joined(separator: ", ")) ", uses)
  }

  /// The non-recursive term defines the columns, which the recursive term may read.
  private mutating func recursion(
    _ table: SelectQuery.CommonTable, _ first: QueryBody, _ rest: QueryBody, _ word: String,
    as name: String
  ) throws(PostgresError) -> Rows {
    let start = try body(of: first)
    let columns = start.finalColumns
    commonTables.append(try commonTable(table, name, columns))
    let step = try body(of: rest)
    _ = try self.columns(of: start, step, "UNION", isAll: word == "UNION ALL")
    let types = columns.map(\.type)
    let sql = "\(try text(of: start, as: types)) \(word) \(try text(of: step, as: types))"
    return Rows(sql: sql, columns: columns, uses: start.uses + step.uses)
  }

  private func commonTable(
    _ table: SelectQuery.CommonTable, _ name: String, _ columns: [ResultColumn]
  ) throws(PostgresError) -> CommonTable {
    guard table.columns.count <= columns.count else {
      throw PostgresError(
        .invalidColumnReference,
        "WITH query \"\(table.name)\" has \(columns.count) columns available but "
          + "\(table.columns.count) columns specified")
    }
    var named = columns
    for (place, name) in table.columns.enumerated() { named[place].name = name }
    return CommonTable(name: table.name, sql: name, columns: named)
  }
}

extension SelectQuery.SortKey {
  /// PostgreSQL sorts nulls last in ascending order; SQLite sorts them first.
  var direction: String {
    let isNullFirst = nullsFirst ?? isDescending
    return "\(isDescending ? " DESC" : "") NULLS \(isNullFirst ? "FIRST" : "LAST")"
  }
}

extension PostgresError {
  /// In these places SQLite would treat 1 day and 24 hours as different.
  static func computedIntervals(in place: String) -> PostgresError {
    .notOffered(
      "intervals that were added, multiplied or averaged are not offered in \(place) here",
      hint: "extract(epoch FROM …) makes seconds of them.")
  }
}
