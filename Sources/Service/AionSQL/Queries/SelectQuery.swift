/// The syntax tree of a query.
package struct SelectQuery: Hashable, Sendable {
  struct CommonTable: Hashable, Sendable {
    var name: String
    var columns: [String]
    var query: SelectQuery
  }

  struct SortKey: Hashable, Sendable {
    var expression: Expression
    var isDescending = false
    /// By default nulls come last, or first in descending order.
    var nullsFirst: Bool?
  }

  var isRecursive = false
  var commonTables: [CommonTable] = []
  var body: QueryBody
  var order: [SortKey] = []
  var limit: Expression?
  var offset: Expression?
}

indirect enum QueryBody: Hashable, Sendable {
  enum Combination: String, Hashable, Sendable {
    case union = "UNION"
    case intersect = "INTERSECT"
    case except = "EXCEPT"
  }

  case select(Select)
  case values([[Expression]])
  case combined(Combination, isAll: Bool, QueryBody, QueryBody)
  case nested(SelectQuery)
}

struct Select: Hashable, Sendable {
  enum Item: Hashable, Sendable {
    /// `*`, or `name.*`.
    case all(of: String?, place: Int)
    case expression(Expression, name: String?)
  }

  var isDistinct = false
  var items: [Item] = []
  /// The comma-separated items of `FROM`.
  var tables: [TableReference] = []
  var condition: Expression?
  var groups: [Expression] = []
  var groupCondition: Expression?
}

struct TableAlias: Hashable, Sendable {
  var name: String
  var columns: [String] = []
}

indirect enum TableReference: Hashable, Sendable {
  enum Join: String, Hashable, Sendable {
    case inner = "JOIN"
    case left = "LEFT JOIN"
    case right = "RIGHT JOIN"
    case full = "FULL JOIN"
    case cross = "CROSS JOIN"
  }

  enum JoinCondition: Hashable, Sendable {
    case none
    case on(Expression)
    case using([String])
    case natural
  }

  case table(schema: String?, name: String, alias: TableAlias?, place: Int)
  case query(SelectQuery, alias: TableAlias?, place: Int)
  case function(FunctionCall, isNumbered: Bool, alias: TableAlias?)
  case join(Join, TableReference, TableReference, JoinCondition, place: Int)
}
