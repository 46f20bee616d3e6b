/// A column of a result.
package struct ResultColumn: Hashable, Sendable {
  package var name: String
  package var type: SQLType

  package init(_ name: String, _ type: SQLType) {
    self.name = name
    self.type = type
  }
}

/// A query that SQLite can run, with what clients are told about it.
package struct CompiledQuery: Hashable, Sendable {
  package var sql: String
  package var columns: [ResultColumn]
  package var parameters: [SQLType]
  /// Names of the tables that it reads.
  package var relations: Set<String> = []
  /// Those that it names without a schema.
  var unqualified: Set<String> = []

  /// No two schemas have a table of one name, so `search_path` decides only whether it is found.
  /// That is checked at each run: the path may change after a statement was prepared.
  package func checkNames(in schemas: [Relation.Schema]) throws(PostgresError) {
    for name in unqualified.sorted() {
      guard let schema = Relation.named(name, in: nil)?.schema, !schemas.contains(schema) else {
        continue
      }
      throw PostgresError(
        .undefinedTable, "relation \"\(name)\" does not exist",
        hint: "Write \(schema.rawValue).\(name), or add \(schema.rawValue) to search_path.")
    }
  }
}

/// Turns queries of PostgreSQL's dialect into such of SQLite's.
///
/// SQLite joins, groups, sorts and computes. What it would answer differently is written another
/// way here, or refused: it has no types of its own, takes the first row of many, and groups
/// loosely.
package struct Compiler {
  struct CommonTable {
    var name: String
    var sql: String
    var columns: [ResultColumn]
  }

  var scopes: [Scope] = []
  var commonTables: [CommonTable] = []
  /// By their numbers less one; nil: nothing said yet of what type it is.
  private(set) var parameters: [SQLType?]
  private var aliases = 0
  /// Those that were compiled so far.
  var expressionCount = 0
  /// How many expressions, queries and joins lie around what is being compiled.
  private var depth = 0
  private let stack = StackGauge()
  var relations: Set<String> = []
  var unqualified: Set<String> = []

  /// As in PostgreSQL; messages have two bytes for the number.
  static let mostColumns = 1_664
  static let tooManyColumns = PostgresError(
    "54011", "target lists can have at most \(mostColumns) entries")

  /// - Parameter parameters: Their types, as far as the client says; 0 where it does not.
  package static func compile(
    _ query: SelectQuery, parameters: [TypeID] = []
  ) throws(PostgresError) -> CompiledQuery {
    var types: [SQLType?] = []
    for id in parameters {
      guard id == 0 || id == SQLType.unknown.id || SQLType[id: id] != nil else {
        throw PostgresError.notOffered("parameters of type \(id) are not known here")
      }
      types.append(id == SQLType.unknown.id ? nil : SQLType[id: id].map(Self.parameterType))
    }
    var compiler = Compiler(parameters: types)
    let rows = try compiler.rows(of: query)
    guard rows.columns.count <= mostColumns else { throw tooManyColumns }
    return CompiledQuery(
      sql: rows.sql, columns: rows.columns, parameters: compiler.parameters.map { $0 ?? .text },
      relations: compiler.relations, unqualified: compiler.unqualified)
  }

  private init(parameters: [SQLType?]) { self.parameters = parameters }

  /// Clients may send any interval.
  private static func parameterType(_ type: SQLType) -> SQLType {
    type.isDuration ? .span : type
  }

  /// Compiles what lies in something else. Brackets side by side may hold more levels together than
  /// the parser lets one have.
  mutating func nested<Result>(
    _ body: (inout Compiler) throws(PostgresError) -> Result
  ) throws(PostgresError) -> Result {
    depth += 1
    defer { depth -= 1 }
    guard depth <= Self.deepest else {
      throw PostgresError(
        .statementTooComplex, "more than \(Self.deepest) levels of nesting")
    }
    try stack.check()
    return try body(&self)
  }

  private static let deepest = 250

  mutating func alias(_ letter: String = "t") -> String {
    aliases += 1
    return "\(letter)\(aliases)"
  }

  /// Level of the query that is being read.
  var level: Int { scopes.count - 1 }

  mutating func parameter(_ number: Int) -> Term {
    while parameters.count < number { parameters.append(nil) }
    var term = Term("?\(number)", parameters[number - 1] ?? .unknown)
    if term.isOpen { term.origin = .parameter(number) }
    return term
  }

  /// The same value as one of that type, where its own is still open.
  mutating func adapted(_ term: Term, to type: SQLType) throws(PostgresError) -> Term {
    guard term.isOpen, type.kind != .unknown else { return term }
    var adapted = term
    adapted.type = type
    adapted.origin = .other
    switch term.origin {
    case .string(let text) where type.isDuration:
      let interval = try Interval(text)
      adapted.type = interval.isPlain ? .interval : .span
      adapted.sql = interval.isPlain ? "\(try interval.length())" : interval.value.literal
    case .string(let text):
      adapted.sql = Self.literal(try type.value(of: text))
      if type == .regclass, !text.contains(".") {
        unqualified.insert(text.filter { $0 != "\"" }.asciiSmall)
      }
      if type == .numeric { adapted = adapted.scaled(Self.scale(ofLiteral: text)) }
    case .parameter(let number):
      if let known = parameters[number - 1] {
        adapted.type = known
      } else {
        adapted.type = Self.parameterType(type)
        parameters[number - 1] = adapted.type
      }
    case .null, .other: break
    }
    return adapted
  }

  /// Both as values that can be compared.
  mutating func matched(
    _ left: Term, _ right: Term, _ sign: String, at place: Int
  ) throws(PostgresError) -> (Term, Term) {
    let isBothOpen = left.isOpen && right.isOpen
    let first = try adapted(left, to: isBothOpen ? .text : right.type)
    let second = try adapted(right, to: first.type)
    guard first.type.isComparable(with: second.type) else {
      throw noOperator(sign, [first, second], at: place)
    }
    return (Self.comparable(first, with: second), Self.comparable(second, with: first))
  }

  /// Intervals are compared by their lengths. Beside a double, PostgreSQL rounds other numbers to
  /// doubles, where SQLite would compare them exactly.
  static func comparable(_ term: Term, with other: Term) -> Term {
    if other.type.isDouble, !term.type.isDouble {
      return Term("CAST(\(term.sql) AS REAL)", .float8, name: term.name, of: [term])
    }
    guard term.type.kind == .span else { return term }
    return Term(call("length", [term.sql]), .interval, name: term.name, of: [term])
  }

  /// - Parameter isVague: Whether several operators would do; nil: where no operand has a type.
  func noOperator(
    _ sign: String, _ terms: [Term], at place: Int, isVague: Bool? = nil
  ) -> PostgresError {
    let types = terms.map(\.type.title)
    let isVague = isVague ?? terms.allSatisfy(\.isOpen)
    return PostgresError(
      isVague ? .ambiguousFunction : .undefinedFunction,
      "operator \(isVague ? "is not unique" : "does not exist"): "
        + (types.count == 1 ? "\(sign) \(types[0])" : "\(types[0]) \(sign) \(types[1])"),
      hint: "A cast, such as x::text, may give it a type that it knows.", position: place)
  }

  /// Several values as values of one type, such as those of `CASE`.
  mutating func joined(
    _ terms: [Term], _ what: String, at place: Int = 0
  ) throws(PostgresError) -> (terms: [Term], type: SQLType) {
    var type = SQLType.unknown
    for term in terms {
      guard let common = type.joined(with: term.type) else {
        throw PostgresError(
          .datatypeMismatch, "\(what) types \(type.title) and \(term.type.title) cannot be matched",
          position: place)
      }
      type = common
    }
    if type.kind == .unknown { type = .text }
    var joined: [Term] = []
    for term in terms { joined.append(try converted(term, to: type)) }
    return (joined, type)
  }

  /// A value of a type that is joined with others, as one of the type that they have in common.
  mutating func converted(_ term: Term, to type: SQLType) throws(PostgresError) -> Term {
    var term = try adapted(term, to: type)
    // Numbers of the type `numeric` may be integers.
    if type.kind == .float, type != .numeric, term.type.kind != .float || term.type == .numeric {
      term.sql = "CAST(\(term.sql) AS REAL)"
    }
    return term
  }
}
