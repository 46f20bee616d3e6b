extension Compiler {
  /// The `FROM` and `WHERE` clauses of a `SELECT`.
  struct Tail {
    var tables = ""
    var conditions: [String] = []
    var terms: [Term] = []
    /// The results of set-returning functions in the select list, as arrays.
    private(set) var sets: [Term] = []
    private var setName = ""

    var hasSets: Bool { !sets.isEmpty }

    var text: String {
      var text = tables
      if hasSets {
        text += text.isEmpty ? " FROM " : " JOIN "
        text += "json_each(\(Compiler.call("abreast", sets.map(\.sql)))) AS \(setName)"
      }
      return conditions.isEmpty ? text : "\(text) WHERE \(conditions.joined(separator: " AND "))"
    }

    /// Several sets advance in lockstep, and shorter ones are padded with nulls.
    mutating func add(_ set: Term, _ compiler: inout Compiler) -> Term {
      if sets.isEmpty { setName = compiler.alias("s") }
      let element = Compiler.call("element", ["\(setName).value", "\(sets.count)"])
      sets.append(set)
      return Term(element, set.type.element ?? .text, of: [set])
    }
  }

  mutating func tables(_ references: [TableReference]) throws(PostgresError) -> Tail {
    var tail = Tail()
    for reference in references {
      let text = try table(reference, &tail.terms)
      // A right or full join binds more tightly than a comma.
      let joined = reference.keepsRight ? "(\(text))" : text
      tail.tables += tail.tables.isEmpty ? " FROM \(joined)" : " JOIN \(joined)"
    }
    return tail
  }

  private mutating func table(
    _ reference: TableReference, _ terms: inout [Term]
  ) throws(PostgresError) -> String {
    switch reference {
    case .table(let schema, let name, let alias, let place):
      return try named(name, in: schema, alias, at: place)
    case .query(let query, let alias, let place):
      // The subquery is not lateral, so it cannot see the other tables of this level.
      let scope = scopes[level]
      scopes[level] = Scope()
      let rows = try rows(of: query)
      scopes[level] = scope
      var used = Term("", .text)
      used.uses = rows.uses
      terms.append(used)
      let name = self.alias()
      let columns = try self.columns(rows.columns, of: name, alias, at: place)
      try add(alias?.name ?? "", columns, at: place)
      return "(\(rows.sql)) AS \(name)"
    case .function(let call, let isNumbered, let alias):
      return try function(call, isNumbered, alias, &terms)
    case .join(let kind, let left, let right, let condition, let place):
      return try nested { compiler throws(PostgresError) in
        try compiler.join(kind, left, right, condition, at: place, &terms)
      }
    }
  }

  private mutating func named(
    _ name: String, in schema: String?, _ alias: TableAlias?, at place: Int
  ) throws(PostgresError) -> String {
    let shown = self.alias()
    if schema == nil, let table = commonTables.last(where: { $0.name == name }) {
      try add(
        alias?.name ?? name, try columns(table.columns, of: shown, alias, at: place), at: place)
      return "\(table.sql) AS \(shown)"
    }
    guard let relation = Relation.named(name, in: schema) else {
      let full = schema.map { "\($0).\(name)" } ?? name
      throw PostgresError(
        .undefinedTable, "relation \"\(full)\" does not exist",
        hint: "\\dt lists the tables.", position: place)
    }
    relations.insert(relation.name)
    if schema == nil { unqualified.insert(name) }
    let own = relation.columns.map { ResultColumn($0.name, $0.type) }
    var columns = try self.columns(own, of: shown, alias, at: place)
    let names = relation.columns.map { "\(shown).\($0.name.quotedName)" }
    for place in columns.indices {
      columns[place].sql = names[place]
      columns[place].key = Array(names.prefix(relation.keyLength))
    }
    try add(alias?.name ?? name, columns, at: place)
    return "\(relation.moduleName.quotedName) AS \(shown)"
  }

  /// The columns as the enclosing query sees them, renamed by the alias.
  private func columns(
    _ columns: [ResultColumn], of name: String, _ alias: TableAlias?, at place: Int
  ) throws(PostgresError) -> [Scope.Column] {
    let names = alias?.columns ?? []
    guard names.count <= columns.count else {
      throw PostgresError(
        .invalidColumnReference,
        "table \"\(alias?.name ?? "")\" has \(columns.count) columns available but \(names.count) "
          + "columns specified", position: place)
    }
    return columns.enumerated().map { place, column in
      Scope.Column(
        table: "", name: place < names.count ? names[place] : column.name,
        sql: "\(name).column\(place + 1)", type: column.type)
    }
  }

  private mutating func add(
    _ table: String, _ columns: [Scope.Column], at place: Int
  ) throws(PostgresError) {
    guard table.isEmpty || scopes[level].tables.insert(table).inserted else {
      throw PostgresError(
        .duplicateAlias, "table name \"\(table)\" specified more than once", position: place)
    }
    for var column in columns {
      column.table = table
      scopes[level].columns.append(column)
    }
  }

  // MARK: - Functions

  private mutating func function(
    _ call: FunctionCall, _ isNumbered: Bool, _ alias: TableAlias?, _ terms: inout [Term]
  ) throws(PostgresError) -> String {
    let name = self.alias()
    let title = alias?.name ?? call.name
    let names = alias?.columns ?? []
    if let relation = Relation.functions.first(where: { $0.name == call.name }) {
      return try rows(of: relation, call, as: name, alias, &terms)
    }
    guard let set = try set(call) else {
      let value = try expression(.call(call))
      terms.append(value)
      let column = ResultColumn(names.first ?? title, value.type)
      try add(title, try columns([column], of: name, nil, at: call.place), at: call.place)
      return "(SELECT \(value.sql) AS column1) AS \(name)"
    }
    terms.append(set)
    var columns = [
      Scope.Column(
        table: "", name: names.first ?? title, sql: Self.value("\(name).value", of: set.type),
        type: set.type.element ?? .text)
    ]
    if isNumbered {
      columns.append(
        Scope.Column(
          table: "", name: names.count > 1 ? names[1] : "ordinality", sql: "(\(name).key + 1)",
          type: .int8))
    }
    try add(title, columns, at: call.place)
    return "\(Self.table(of: set)) AS \(name)"
  }

  /// The elements of an array as a table. Doubles go as text, because SQLite misreads some.
  static func table(of array: Term) -> String {
    let isWritten = array.type.element?.kind == .float
    return "json_each(\(isWritten ? call("written", [array.sql]) : array.sql))"
  }

  /// - Parameter column: The `value` column of `table(of:)`.
  static func value(_ column: String, of array: SQLType) -> String {
    array.element?.kind == .float ? call("real", [column]) : column
  }

  /// A function that returns several columns becomes a table-valued function of SQLite.
  private mutating func rows(
    of relation: Relation, _ call: FunctionCall, as name: String, _ alias: TableAlias?,
    _ terms: inout [Term]
  ) throws(PostgresError) -> String {
    var arguments = try expressions(call.arguments)
    guard arguments.count == 1 else { throw noFunction(call, arguments) }
    arguments[0] = try adapted(arguments[0], to: relation.columns[0].type)
    terms += arguments
    let columns = relation.columns.dropFirst().map {
      Scope.Column(
        table: "", name: $0.name, sql: "\(name).\($0.name.quotedName)", type: $0.type)
    }
    try add(alias?.name ?? call.name, columns, at: call.place)
    return "\(relation.moduleName.quotedName)(\(arguments[0].sql)) AS \(name)"
  }

  /// The rows of a set-returning function as an array, or nil for any other function.
  mutating func set(_ call: FunctionCall) throws(PostgresError) -> Term? {
    guard let function = ScalarFunction.sets[call.name] else { return nil }
    return try self.call(function, call)
  }

  // MARK: - Joins

  private mutating func join(
    _ kind: TableReference.Join, _ left: TableReference, _ right: TableReference,
    _ condition: TableReference.JoinCondition, at place: Int, _ terms: inout [Term]
  ) throws(PostgresError) -> String {
    let start = scopes[level].columns.count
    let first = try table(left, &terms)
    let middle = scopes[level].columns.count
    var second = try table(right, &terms)
    if case .join = right { second = "(\(second))" }
    let word = kind == .cross ? "JOIN" : kind.rawValue
    var text = "\(first) \(word) \(second)"
    switch condition {
    case .none: break
    case .on(let expression):
      let term = try self.condition(expression, "JOIN/ON")
      terms.append(term)
      text += " ON \(term.sql)"
    case .using(let names):
      text += " ON \(try merge(names, start..<middle, kind, at: place))"
    case .natural:
      let others = Set(scopes[level].columns[middle...].lazy.filter(\.isPlain).map(\.name))
      let names = scopes[level].columns[start..<middle].filter {
        $0.isPlain && others.contains($0.name)
      }.map(\.name)
      if !names.isEmpty { text += " ON \(try merge(names, start..<middle, kind, at: place))" }
    }
    return text
  }

  /// Merges the common columns of `USING` or `NATURAL`, and returns the join condition.
  private mutating func merge(
    _ names: [String], _ left: Range<Int>, _ kind: TableReference.Join, at place: Int
  ) throws(PostgresError) -> String {
    var conditions: [String] = []
    var merged: [Scope.Column] = []
    for name in names {
      let columns = scopes[level].columns
      let isMeant = { (place: Int) in columns[place].isPlain && columns[place].name == name }
      guard let first = left.first(where: isMeant),
        let second = (left.upperBound..<columns.count).first(where: isMeant)
      else {
        throw PostgresError(
          .undefinedColumn,
          "column \"\(name)\" specified in USING clause does not exist in both "
            + "tables", position: place)
      }
      let pair = [first, second].map { Term(columns[$0].sql, columns[$0].type) }
      let (one, other) = try matched(pair[0], pair[1], "=", at: place)
      conditions.append("\(one.sql) = \(other.sql)")
      let (sides, type) = try joined(pair, "JOIN/USING", at: place)
      var column = columns[first]
      (column.table, column.type, column.sql) = ("", type, sides[0].sql)
      // An unmatched row takes the right side's value, so the left key does not determine it.
      if kind == .right { (column.sql, column.key) = (sides[1].sql, columns[second].key) }
      if kind == .full { (column.sql, column.key) = (Self.list("coalesce", sides), []) }
      merged.append(column)
      scopes[level].columns[first].isPlain = false
      scopes[level].columns[second].isPlain = false
    }
    scopes[level].columns.insert(contentsOf: merged, at: left.lowerBound)
    return conditions.joined(separator: " AND ")
  }
}

extension TableReference {
  /// Whether it contains a right or full join.
  fileprivate var keepsRight: Bool {
    guard case .join(let kind, let left, let right, _, _) = self else { return false }
    return kind == .right || kind == .full || left.keepsRight || right.keepsRight
  }
}
