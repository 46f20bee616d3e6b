/// The syntax tree of an expression. A `place` is a byte offset in the statement.
indirect enum Expression: Hashable, Sendable {
  case null
  case bool(Bool)
  case number(String)
  case string(String)
  case parameter(Int, place: Int)
  /// `column`, `table.column` or `schema.table.column`
  case column([String], place: Int)
  /// `not`, `-`, `+`
  case prefix(String, Expression, place: Int)
  /// Operators, `and` and `or`.
  case infix(String, Expression, Expression, place: Int)
  case cast(Expression, TypeName)
  case call(FunctionCall)
  case choice(of: Expression?, [Branch], otherwise: Expression?)
  /// `IS NULL`, `IS TRUE`, …
  case test(Expression, Test, isNegated: Bool)
  case distinct(Expression, Expression, isNegated: Bool, place: Int)
  /// `LIKE`, `ILIKE`, `SIMILAR TO`
  case pattern(Pattern)
  case between(Expression, Expression, Expression, isNegated: Bool, place: Int)
  case isOneOf(Expression, [Expression], isNegated: Bool, place: Int)
  case isIn(Expression, SelectQuery, isNegated: Bool, place: Int)
  /// `x = ANY (array)`, `x = ALL (array)`
  case quantified(Expression, String, isAll: Bool, Expression, place: Int)
  case exists(SelectQuery)
  case query(SelectQuery, place: Int)
  case arrayOfQuery(SelectQuery, place: Int)
  case array([Expression], place: Int)
  case element(of: Expression, Expression, place: Int)
  case row([Expression], place: Int)

  struct Branch: Hashable, Sendable {
    var condition: Expression
    var result: Expression
  }

  enum Test: Hashable, Sendable { case null, bool(Bool), unknown }

  struct Pattern: Hashable, Sendable {
    enum Kind: Hashable, Sendable { case like, ilike, similar }

    var kind: Kind
    var value: Expression
    var pattern: Expression
    var escape: Expression?
    var isNegated: Bool
    var place: Int
  }
}

extension Expression {
  /// Whether an enclosing cast, or a `CASE` that ends with it, takes its column name.
  var givesName: Bool {
    switch self {
    case .column, .call, .array, .arrayOfQuery, .exists, .query: true
    case .cast(let value, _), .element(let value, _, _): value.givesName
    case .choice(_, _, let otherwise): otherwise?.givesName ?? false
    default: false
    }
  }
}

struct TypeName: Hashable, Sendable {
  var name: String
  /// Type modifiers, as in `varchar(3)`, `numeric(5, 2)` and `timestamp(0)`.
  var limits: [Int] = []
  var isArray = false
  var place: Int
}

struct FunctionCall: Hashable, Sendable {
  var name: String
  var arguments: [Expression]
  /// `count(*)`
  var isOfAll = false
  var isDistinct = false
  /// `array_agg(x ORDER BY y)`
  var order: [SelectQuery.SortKey] = []
  var filter: Expression?
  var window: Window?
  var place: Int

  struct Window: Hashable, Sendable {
    var partition: [Expression] = []
    var order: [SelectQuery.SortKey] = []
  }
}
