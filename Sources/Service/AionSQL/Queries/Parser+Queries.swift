extension Parser {
  /// Parses a nested construct, within the limits on depth and stack.
  mutating func nested<Result>(
    _ body: (inout Parser) throws(PostgresError) -> Result
  ) throws(PostgresError) -> Result {
    let outside = depth
    defer { depth = outside }
    try deepen()
    try stack.check(at: token.place)
    return try body(&self)
  }

  /// Adds a nesting level until the enclosing construct ends. Left-associative operators need this:
  /// `1 + 2` becomes a subtree of `1 + 2 + 3`.
  mutating func deepen() throws(PostgresError) {
    guard depth < Self.deepest else {
      throw PostgresError(
        .statementTooComplex, "more than \(Self.deepest) levels of nesting", position: token.place)
    }
    depth += 1
  }

  /// Whether a query begins `distance` tokens ahead.
  func isQuery(at distance: Int = 0) -> Bool {
    var start = distance
    while start < distance + 50, ahead(start) == .sign("(") { start += 1 }
    return Self.beginnings.contains(ahead(start)) && isAlone(at: start, in: start - distance)
  }

  private static let beginnings = Set(["select", "values", "with", "table"].map(Token.Kind.word))
  /// Tokens after a parenthesized query that show that the enclosing parentheses hold a query too.
  private static let continuations = Set(
    [.end, .sign(")"), .sign(";")]
      + ["union", "intersect", "except", "order", "limit", "offset", "fetch"].map(Token.Kind.word))

  /// Whether the parentheses around a query hold only queries: `((SELECT 1) + 1)` is a sum.
  private func isAlone(at distance: Int, in brackets: Int) -> Bool {
    var (place, around, depth) = (distance, brackets, brackets)
    while around > 0, ahead(place) != .end {
      if ahead(place) == .sign("(") { depth += 1 }
      if ahead(place) == .sign(")") { depth -= 1 }
      place += 1
      guard depth < around else { continue }
      around = depth
      guard Self.continuations.contains(ahead(place)) else { return false }
    }
    return true
  }

  mutating func query() throws(PostgresError) -> SelectQuery {
    try nested { parser throws(PostgresError) in try parser.wholeQuery() }
  }

  /// A query in parentheses.
  mutating func subquery() throws(PostgresError) -> SelectQuery {
    try expect(sign: "(")
    let query = try query()
    try expect(sign: ")")
    return query
  }

  private mutating func wholeQuery() throws(PostgresError) -> SelectQuery {
    var query = SelectQuery(body: .values([]))
    if accept("with") {
      query.isRecursive = accept("recursive")
      repeat { query.commonTables.append(try commonTable()) } while accept(sign: ",")
    }
    query.body = try combination()
    if accept("order", "by") { query.order = try sortKeys() }
    try limits(of: &query)
    if isAt("for") {
      throw .notOffered("rows are not locked here", at: token.place)
    }
    return query
  }

  private mutating func commonTable() throws(PostgresError) -> SelectQuery.CommonTable {
    let name = try name()
    let columns = isAt(sign: "(") ? try names() : []
    try expect("as")
    _ = accept("not", "materialized") || accept("materialized")
    return SelectQuery.CommonTable(name: name, columns: columns, query: try subquery())
  }

  private mutating func names() throws(PostgresError) -> [String] {
    try expect(sign: "(")
    var names = [try name()]
    while accept(sign: ",") { names.append(try name()) }
    try expect(sign: ")")
    return names
  }

  private mutating func limits(of query: inout SelectQuery) throws(PostgresError) {
    while true {
      if accept("limit") {
        if !accept("all") { query.limit = try expression() }
      } else if accept("offset") {
        query.offset = try expression()
        _ = accept("row") || accept("rows")
      } else if accept("fetch") {
        guard accept("first") || accept("next") else { throw unexpected() }
        query.limit = isAt("row") || isAt("rows") ? .number("1") : try operand()
        guard accept("row") || accept("rows") else { throw unexpected() }
        if isAt("with", "ties") {
          throw notOffered("FETCH … WITH TIES", hint: "A condition on rank() says the same.")
        }
        try expect("only")
      } else {
        return
      }
    }
  }

  mutating func sortKeys() throws(PostgresError) -> [SelectQuery.SortKey] {
    var keys: [SelectQuery.SortKey] = []
    repeat {
      var key = SelectQuery.SortKey(expression: try expression())
      if isAt("using") { throw notOffered("ORDER BY … USING", hint: "Write ASC or DESC.") }
      if accept("desc") { key.isDescending = true } else { _ = accept("asc") }
      if accept("nulls", "first") { key.nullsFirst = true }
      if accept("nulls", "last") { key.nullsFirst = false }
      keys.append(key)
    } while accept(sign: ",")
    return keys
  }

  // MARK: - Selects and their combinations

  private mutating func combination() throws(PostgresError) -> QueryBody {
    var left = try intersection()
    while let kind = isAt("union") ? QueryBody.Combination.union : isAt("except") ? .except : nil {
      advance()
      try deepen()
      let isAll = accept("all")
      if !isAll { _ = accept("distinct") }
      left = .combined(kind, isAll: isAll, left, try intersection())
    }
    return left
  }

  private mutating func intersection() throws(PostgresError) -> QueryBody {
    var left = try simpleQuery()
    while accept("intersect") {
      try deepen()
      let isAll = accept("all")
      if !isAll { _ = accept("distinct") }
      left = .combined(.intersect, isAll: isAll, left, try simpleQuery())
    }
    return left
  }

  private mutating func simpleQuery() throws(PostgresError) -> QueryBody {
    if isAt(sign: "(") { return .nested(try subquery()) }
    if accept("table") {
      let place = token.place
      let (schema, name) = try tableName()
      var select = Select(items: [.all(of: nil, place: place)])
      select.tables = [.table(schema: schema, name: name, alias: nil, place: place)]
      return .select(select)
    }
    if accept("values") {
      var rows: [[Expression]] = []
      repeat {
        try expect(sign: "(")
        rows.append(try expressions())
        try expect(sign: ")")
      } while accept(sign: ",")
      return .values(rows)
    }
    try expect("select")
    return .select(try select())
  }

  private mutating func select() throws(PostgresError) -> Select {
    var select = Select()
    if accept("distinct") {
      if isAt("on") {
        throw notOffered(
          "DISTINCT ON",
          hint: "GROUP BY with min() or max(), or row_number() OVER (…), says the same.")
      }
      select.isDistinct = true
    } else {
      _ = accept("all")
    }
    if !isEndOfItems {
      repeat {
        guard select.items.count < Compiler.mostColumns else { throw Compiler.tooManyColumns }
        select.items.append(try item())
      } while accept(sign: ",")
    }
    if isAt("into") {
      throw .notOffered("no table is made here", at: token.place)
    }
    if accept("from") { repeat { select.tables.append(try table()) } while accept(sign: ",") }
    if accept("where") { select.condition = try expression() }
    if accept("group", "by") { select.groups = try groups() }
    if accept("having") { select.groupCondition = try expression() }
    if isAt("window") {
      throw notOffered("WINDOW", hint: "Write it out after OVER.")
    }
    return select
  }

  private mutating func groups() throws(PostgresError) -> [Expression] {
    // `ALL` and `DISTINCT` differ only for grouping sets.
    _ = accept("all") || accept("distinct")
    var groups: [Expression] = []
    repeat {
      let hint = "Join one query for each grouping with UNION ALL."
      for word in ["rollup", "cube"] where isAt(word) && ahead() == .sign("(") {
        throw notOffered(word.uppercased(), hint: hint)
      }
      if isAt("grouping", "sets") || isAt(sign: "(") && ahead() == .sign(")") {
        throw notOffered("a grouping set", hint: hint)
      }
      groups.append(try expression())
    } while accept(sign: ",")
    return groups
  }

  /// `SELECT FROM t` is valid and returns rows without columns.
  private var isEndOfItems: Bool {
    isAtEnd || isAt("from") || isAt("where") || isAt(sign: ";") || isAt(sign: ")")
  }

  private mutating func item() throws(PostgresError) -> Select.Item {
    let place = token.place
    if accept(sign: "*") { return .all(of: nil, place: place) }
    if ahead() == .sign("."), ahead(2) == .sign("*") {
      let table = try name()
      advance()
      advance()
      return .all(of: table, place: place)
    }
    let expression = try expression()
    if accept("as") { return .expression(expression, name: try label()) }
    switch token.kind {
    case .name: return .expression(expression, name: try name())
    case .word(let word) where !Keywords.reserved.contains(word):
      return .expression(expression, name: try name())
    default: return .expression(expression, name: nil)
    }
  }

  /// After `AS`, reserved words are identifiers too.
  mutating func label() throws(PostgresError) -> String {
    guard case .word(let word) = token.kind else { return try name() }
    advance()
    return word
  }

  /// Splits a qualified name such as `public."Nodes"`.
  static func parts(ofName text: String) throws(PostgresError) -> [String] {
    do throws(PostgresError) {
      var parser = try Parser(text)
      var parts = [try parser.label()]
      while parser.accept(sign: ".") { parts.append(try parser.label()) }
      guard parser.isAtEnd else { throw parser.unexpected() }
      return parts
    } catch {
      throw PostgresError(
        .invalidParameterValue, "string is not a valid identifier: \"\(text)\"")
    }
  }

  // MARK: - Tables

  mutating func tableName() throws(PostgresError) -> (schema: String?, name: String) {
    var parts = [try name()]
    while accept(sign: ".") { parts.append(try name()) }
    if parts.count == 3, parts[0] == Relation.database { parts.removeFirst() }
    guard parts.count <= 2 else {
      throw PostgresError.notOffered("other databases are not read from here")
    }
    return (parts.count == 2 ? parts[0] : nil, parts[parts.count - 1])
  }

  private mutating func table() throws(PostgresError) -> TableReference {
    try nested { parser throws(PostgresError) in try parser.joinedTables() }
  }

  private mutating func joinedTables() throws(PostgresError) -> TableReference {
    var left = try singleTable()
    while true {
      let place = token.place
      let isNatural = accept("natural")
      guard let kind = join() else {
        if isNatural { throw unexpected() }
        return left
      }
      try deepen()
      let right = try singleTable()
      var condition = isNatural ? TableReference.JoinCondition.natural : .none
      if kind != .cross, !isNatural {
        if accept("using") {
          condition = .using(try names())
        } else {
          try expect("on")
          condition = .on(try expression())
        }
      }
      left = .join(kind, left, right, condition, place: place)
    }
  }

  private mutating func join() -> TableReference.Join? {
    if accept("join") || accept("inner", "join") { return .inner }
    if accept("cross", "join") { return .cross }
    for (word, kind) in [("left", TableReference.Join.left), ("right", .right), ("full", .full)]
    where accept(word, "join") || accept(word, "outer", "join") {
      return kind
    }
    return nil
  }

  private mutating func singleTable() throws(PostgresError) -> TableReference {
    let place = token.place
    let isLateral = accept("lateral")
    _ = accept("only")
    if isAt(sign: "(") {
      advance()
      guard isQuery() else {
        let table = try table()
        try expect(sign: ")")
        return table
      }
      if isLateral {
        throw .notOffered(
          "LATERAL subqueries are not offered here",
          hint: "A subquery in the list of SELECT, or a join with GROUP BY, often says the same.",
          at: place)
      }
      let query = try query()
      try expect(sign: ")")
      return .query(query, alias: try alias(), place: place)
    }
    let (schema, name) = try tableName()
    guard isAt(sign: "(") else {
      let alias = isAt("tablesample") ? nil : try alias()
      if isAt("tablesample") { throw notOffered("TABLESAMPLE") }
      return .table(schema: schema, name: name, alias: alias, place: place)
    }
    let call = try self.call(name, at: place)
    let isNumbered = accept("with", "ordinality")
    return .function(call, isNumbered: isNumbered, alias: try alias())
  }

  private mutating func alias() throws(PostgresError) -> TableAlias? {
    let isNamed = accept("as")
    switch token.kind {
    case .name: break
    case .word(let word) where !Keywords.reserved.contains(word): break
    default:
      if isNamed { throw unexpected() }
      return nil
    }
    let name = try name()
    return TableAlias(name: name, columns: isAt(sign: "(") ? try names() : [])
  }
}
