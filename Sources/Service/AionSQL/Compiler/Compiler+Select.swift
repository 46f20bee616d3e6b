extension Compiler {
  /// A `SELECT` whose literals have no final type yet.
  struct SelectBody {
    var isDistinct: Bool
    var items: [Term]
    /// The clauses from `FROM` to `HAVING`.
    var tail: String
    var order = ""
    /// References to columns of outer queries.
    var uses: [Term.Use] = []
    var isSingle = false
  }

  /// An item of the select list, after `*` has been expanded.
  private enum Item {
    case column(Scope.Column, place: Int)
    case expression(Expression, name: String?)
  }

  mutating func select(
    _ select: Select, _ order: [SelectQuery.SortKey]
  ) throws(PostgresError) -> SelectBody {
    scopes.append(Scope())
    defer { scopes.removeLast() }
    var tail = try tables(select.tables)
    var others: [Term] = []
    if let condition = select.condition {
      let term = try self.condition(condition, "WHERE")
      tail.conditions.append(term.sql)
      others.append(term)
    }
    let items = try self.items(of: select)
    let groups = try groups(select.groups, items)
    scopes[level].groups = Set(groups.map(\.term.sql))
    var terms: [Term] = []
    for (place, item) in items.enumerated() {
      // Reuses the grouping term: compiling a subquery again would yield different SQL.
      if let group = groups.first(where: { $0.item == place })?.term {
        terms.append(grouped(group))
      } else {
        terms.append(try term(of: item, &tail))
      }
    }
    guard !select.isDistinct || !terms.contains(where: { $0.type.kind == .span }) else {
      throw PostgresError.computedIntervals(in: "DISTINCT")
    }
    var checked = terms
    var having = ""
    if let condition = select.groupCondition {
      let term = try truth(try expression(condition), "HAVING")
      having = " HAVING \(term.sql)"
      checked.append(term)
    }
    let (orderText, orderTerms) = try self.order(order, terms, isDistinct: select.isDistinct)
    checked += orderTerms
    let isGrouped = !groups.isEmpty || !having.isEmpty || checked.contains(where: \.hasAggregate)
    if isGrouped {
      try checkGrouping(checked)
      // SQLite looks only at the select list to decide whether all rows form one group.
      guard !groups.isEmpty || terms.contains(where: \.hasAggregate) else {
        throw PostgresError.notOffered(
          "without GROUP BY, HAVING and aggregates in ORDER BY need an aggregate column here",
          hint: "Add count(*) to the columns.")
      }
      // PostgreSQL expands set-returning functions after grouping; our SQL expands them before.
      guard !tail.hasSets else {
        throw PostgresError.notOffered(
          "functions that give rows are not offered beside aggregates or GROUP BY",
          hint: "Group in a subquery in FROM, and call the function around it.")
      }
    }
    // The same holds for windows.
    guard !tail.hasSets || !scopes[level].hasWindow else {
      throw PostgresError.notOffered(
        "functions that give rows are not offered beside window functions",
        hint: "Compute the window in a subquery in FROM, and call the function around it.")
    }
    var body = SelectBody(isDistinct: select.isDistinct, items: terms, tail: tail.text)
    if !groups.isEmpty {
      body.tail += " GROUP BY \(groups.map(\.term.key).joined(separator: ", "))"
    }
    body.tail += having
    body.order = orderText
    body.isSingle = isGrouped && groups.isEmpty || select.tables.isEmpty && !tail.hasSets
    body.uses = (others + checked + groups.map(\.term) + tail.terms).flatMap(\.uses).filter {
      $0.level < level
    }
    return body
  }

  mutating func text(
    of select: SelectBody, as types: [SQLType]
  ) throws(PostgresError) -> String {
    var items: [String] = []
    for (place, (item, type)) in zip(select.items, types).enumerated() {
      items.append("\(try converted(item, to: type).sql) AS column\(place + 1)")
    }
    // SQLite has no rows without columns.
    if items.isEmpty { items = ["NULL"] }
    return "SELECT \(select.isDistinct ? "DISTINCT " : "")\(items.joined(separator: ", "))"
      + select.tail
  }

  // MARK: - Items

  private func items(of select: Select) throws(PostgresError) -> [Item] {
    var items: [Item] = []
    for item in select.items {
      switch item {
      case .expression(let expression, let name): items.append(.expression(expression, name: name))
      case .all(let table, let place):
        guard table != nil || !scopes[level].tables.isEmpty else {
          throw PostgresError(
            .syntaxError, "SELECT * with no tables specified is not valid", position: place)
        }
        if let table, !scopes[level].tables.contains(table) { throw noTable(table, at: place) }
        for column in scopes[level].columns
        where table == nil ? column.isPlain : column.table == table {
          items.append(.column(column, place: place))
        }
      }
    }
    return items
  }

  private mutating func term(
    of item: Item, _ tail: inout Tail
  ) throws(PostgresError) -> Term {
    switch item {
    case .column(let column, let place): return grouped(term(of: column, at: level, place))
    case .expression(let expression, let name):
      if case .call(let call) = expression, let set = try self.set(call) {
        return tail.add(set, &self).named(name ?? call.name)
      }
      let term = try self.expression(expression)
      return name.map(term.named) ?? term
    }
  }

  // MARK: - Groups

  /// - Returns: The grouping terms, each with the select-list item that it refers to, if any.
  private mutating func groups(
    _ groups: [Expression], _ items: [Item]
  ) throws(PostgresError) -> [(term: Term, item: Int?)] {
    var terms: [(term: Term, item: Int?)] = []
    for group in groups {
      var place: Int?
      if let number = group.place {
        guard items.indices.contains(number - 1) else {
          throw PostgresError(
            .invalidColumnReference, "GROUP BY position \(number) is not in select list")
        }
        place = number - 1
      } else if case .column(let parts, _) = group, parts.count == 1,
        !scopes[level].columns.contains(where: { $0.name == parts[0] })
      {
        place = items.firstIndex { if case .expression(_, parts[0]) = $0 { true } else { false } }
      }
      var term: Term
      switch place.map({ items[$0] }) {
      case .column(let column, let place): term = self.term(of: column, at: level, place)
      case .expression(let expression, let name):
        term = try self.expression(expression)
        if let name { term.name = name }
      case nil: term = try expression(group)
      }
      guard !term.hasAggregate else {
        throw PostgresError(
          .groupingError, "aggregate functions are not allowed in GROUP BY")
      }
      terms.append((term, place))
    }
    return terms
  }

  /// - Parameter level: The nesting level of the query that the column belongs to.
  func term(of column: Scope.Column, at level: Int, _ place: Int) -> Term {
    var term = Term(column.sql, column.type, name: column.name)
    if !scopes[level].isSettled(column) {
      let name = column.table.isEmpty ? column.name : "\(column.table).\(column.name)"
      term.uses = [Term.Use(level: level, name: name, place: place)]
    }
    return term
  }

  /// A grouping expression has one value for each group, so its columns need no aggregate.
  func grouped(_ term: Term) -> Term {
    var term = term
    for (level, scope) in scopes.enumerated() where scope.groups.contains(term.sql) {
      term.uses.removeAll { $0.level == level }
    }
    return term
  }

  private func checkGrouping(_ terms: [Term]) throws(PostgresError) {
    guard let use = terms.lazy.flatMap(\.uses).first(where: { $0.level == level }) else { return }
    throw PostgresError(
      .groupingError,
      "column \"\(use.name)\" must appear in the GROUP BY clause or be used in an aggregate "
        + "function",
      hint: "A subquery is grouped by its number, or by the name that AS gives it.",
      position: use.place)
  }

  // MARK: - Conditions and order

  /// Compiles a boolean expression in which aggregates are not allowed.
  mutating func condition(
    _ expression: Expression, _ word: String
  ) throws(PostgresError) -> Term {
    let term = try truth(try self.expression(expression), word)
    guard !term.hasAggregate else {
      throw PostgresError(.groupingError, "aggregate functions are not allowed in \(word)")
    }
    return term
  }

  mutating func truth(_ term: Term, _ word: String) throws(PostgresError) -> Term {
    let term = try adapted(term, to: .bool)
    guard term.type == .bool else {
      throw PostgresError(
        .datatypeMismatch,
        "argument of \(word) must be type boolean, not type \(term.type.title)")
    }
    return term
  }

  private mutating func order(
    _ keys: [SelectQuery.SortKey], _ items: [Term], isDistinct: Bool
  ) throws(PostgresError) -> (sql: String, terms: [Term]) {
    var (parts, terms): ([String], [Term]) = ([], [])
    for key in keys {
      if case .column(let names, let place) = key.expression, names.count == 1,
        Set(items.lazy.filter { $0.name == names[0] }.map(\.sql)).count > 1
      {
        throw PostgresError(
          .ambiguousColumn, "ORDER BY \"\(names[0])\" is ambiguous", position: place)
      }
      var place = try position(key.expression, in: items.map(\.name))
      let term: Term
      if let place { term = items[place] } else { term = try expression(key.expression) }
      place = place ?? items.firstIndex { $0.sql == term.sql }
      if let place {
        let number = term.type.kind == .span ? term.key : "\(place + 1)"
        parts.append("\(number)\(term.type.collateClause)\(key.direction)")
        continue
      }
      guard !isDistinct else {
        throw PostgresError(
          .invalidColumnReference,
          "for SELECT DISTINCT, ORDER BY expressions must appear in select list")
      }
      parts.append("\(term.key)\(term.type.collateClause)\(key.direction)")
      terms.append(term)
    }
    return (parts.isEmpty ? "" : " ORDER BY \(parts.joined(separator: ", "))", terms)
  }
}

extension Expression {
  /// The column position, if the expression is an integer literal.
  var place: Int? {
    switch self {
    case .number(let digits): Int(digits)
    case .prefix("-", .number(let digits), _): Int(digits).map { -$0 }
    default: nil
    }
  }
}

extension Term {
  /// The SQL for `GROUP BY` and `ORDER BY`. SQLite would read a bare number as a column position.
  var key: String {
    if type.kind == .span { return Compiler.call("length", [sql]) }
    return sql.allSatisfy { $0.isNumber || "(-)".contains($0) } ? "\(sql) || ''" : sql
  }
}
