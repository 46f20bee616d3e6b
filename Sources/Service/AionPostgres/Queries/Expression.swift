/// An expression as it was written. Places are in bytes of the statement.
package indirect enum Expression: Hashable, Sendable {
  case null
  case bool(Bool)
  case number(String)
  case string(String)
  case parameter(Int, place: Int)
  /// The parts of its name: column, table and column, or schema, table and column.
  case column([String], place: Int)
  /// `not`, `-`, `+`
  case prefix(String, Expression, place: Int)
  /// Signs, `and`, `or`.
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

  package struct Branch: Hashable, Sendable {
    package var condition: Expression
    package var result: Expression
  }

  package enum Test: Hashable, Sendable { case null, bool(Bool), unknown }

  package struct Pattern: Hashable, Sendable {
    package enum Kind: Hashable, Sendable { case like, ilike, similar }

    package var kind: Kind
    package var value: Expression
    package var pattern: Expression
    package var escape: Expression?
    package var isNegated: Bool
    package var place: Int
  }
}

extension Expression {
  /// Whether a `CASE` that ends with it, or a cast of it, is called like it.
  var givesName: Bool {
    switch self {
    case .column, .call, .array, .arrayOfQuery, .exists, .query: true
    case .cast(let value, _), .element(let value, _, _): value.givesName
    case .choice(_, _, let otherwise): otherwise?.givesName ?? false
    default: false
    }
  }
}

package struct TypeName: Hashable, Sendable {
  package var name: String
  /// Those of `varchar(3)`, `numeric(5, 2)` and `timestamp(0)`.
  package var limits: [Int] = []
  package var isArray = false
  package var place: Int
}

package struct FunctionCall: Hashable, Sendable {
  package var name: String
  package var arguments: [Expression]
  /// `count(*)`
  package var isOfAll = false
  package var isDistinct = false
  /// `array_agg(x ORDER BY y)`
  package var order: [SelectQuery.SortKey] = []
  package var filter: Expression?
  package var window: Window?
  package var place: Int

  package struct Window: Hashable, Sendable {
    package var partition: [Expression] = []
    package var order: [SelectQuery.SortKey] = []
  }
}
