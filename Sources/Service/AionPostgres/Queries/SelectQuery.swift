/// A `SELECT` with all that belongs to it, as it was written.
package struct SelectQuery: Hashable, Sendable {
  package struct CommonTable: Hashable, Sendable {
    package var name: String
    package var columns: [String]
    package var query: SelectQuery
  }

  package struct SortKey: Hashable, Sendable {
    package var expression: Expression
    package var isDescending = false
    /// nil: last, or first in descending order.
    package var nullsFirst: Bool?
  }

  package var isRecursive = false
  package var commonTables: [CommonTable] = []
  package var body: QueryBody
  package var order: [SortKey] = []
  package var limit: Expression?
  package var offset: Expression?
}

package indirect enum QueryBody: Hashable, Sendable {
  package enum Combination: String, Hashable, Sendable {
    case union = "UNION"
    case intersect = "INTERSECT"
    case except = "EXCEPT"
  }

  case select(Select)
  case values([[Expression]])
  case combined(Combination, isAll: Bool, QueryBody, QueryBody)
  case nested(SelectQuery)
}

package struct Select: Hashable, Sendable {
  package enum Item: Hashable, Sendable {
    /// `*`, or `name.*`.
    case all(of: String?, place: Int)
    case expression(Expression, name: String?)
  }

  package var isDistinct = false
  package var items: [Item] = []
  /// Tables between commas.
  package var tables: [TableReference] = []
  package var condition: Expression?
  package var groups: [Expression] = []
  package var groupCondition: Expression?
}

package struct TableAlias: Hashable, Sendable {
  package var name: String
  package var columns: [String] = []
}

package indirect enum TableReference: Hashable, Sendable {
  package enum Join: String, Hashable, Sendable {
    case inner = "JOIN"
    case left = "LEFT JOIN"
    case right = "RIGHT JOIN"
    case full = "FULL JOIN"
    case cross = "CROSS JOIN"
  }

  package enum JoinCondition: Hashable, Sendable {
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
