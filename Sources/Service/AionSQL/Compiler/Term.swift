import AionModel

/// A compiled expression: SQLite's SQL, with PostgreSQL's type and column name.
struct Term {
  enum Origin {
    /// A quoted literal, which takes its type from the context.
    case string(String)
    case null
    case parameter(Int)
    case other
  }

  /// A column reference outside an aggregate.
  struct Use {
    /// The nesting level of the column's query; 0 is the outermost.
    var level: Int
    var name: String
    var place: Int
  }

  var sql: String
  var type: SQLType
  /// The default column name.
  var name = "?column?"
  var origin = Origin.other
  var uses: [Use] = []
  var hasAggregate = false
  /// The display scale of a `numeric`, or of each element of an array. nil if it depends on the
  /// values.
  var scale: Int?

  /// - Parameter parts: The subexpressions.
  init(_ sql: String, _ type: SQLType, name: String = "?column?", of parts: [Term] = []) {
    self.sql = sql
    self.type = type
    self.name = name
    uses = parts.flatMap(\.uses)
    hasAggregate = parts.contains(where: \.hasAggregate)
  }

  /// Whether the type has yet to be inferred.
  var isOpen: Bool { type.kind == .unknown }

  /// The value of an integer literal.
  var constant: Int? {
    guard type.kind == .integer else { return nil }
    return sql.hasPrefix("(-") ? Int(sql.dropFirst().dropLast()) : Int(sql)
  }

  func named(_ name: String) -> Term {
    var named = self
    named.name = name
    return named
  }
}

/// The tables and columns that are visible in one query.
struct Scope {
  struct Column {
    var table: String
    var name: String
    var sql: String
    var type: SQLType
    /// Whether an unqualified name and `*` find the column.
    var isPlain = true
    /// The primary key columns of its table, if any.
    var key: [String] = []
  }

  var columns: [Column] = []
  var tables: Set<String> = []
  /// The grouping expressions.
  var groups: Set<String> = []
  var hasWindow = false

  /// Whether the column is functionally dependent on the grouping: its table's key is grouped.
  func isSettled(_ column: Column) -> Bool {
    !column.key.isEmpty && column.key.allSatisfy(groups.contains)
  }
}

extension String {
  /// The text as a quoted identifier.
  var quotedName: String { "\"\(escaping("\"", as: "\"\""))\"" }
}

extension SQLType {
  /// The clause that SQLite needs to sort and compare values of this type.
  var collateClause: String { kind == .array ? " COLLATE \(FunctionModule.arrayOrder)" : "" }

  var isDuration: Bool { kind == .interval || kind == .span }

  var isNumber: Bool { [.integer, .registered, .float].contains(kind) }

  var isDouble: Bool { kind == .float && self != .numeric }

  /// Whether the values are identifiers, which allow no arithmetic.
  var isIdentity: Bool { kind == .registered || self == .oid || self == .xid }

  /// Whether values of the two types can be compared without a cast.
  func isComparable(with other: SQLType) -> Bool {
    if isNumber, other.isNumber {
      return !(isIdentity && other.kind == .float || other.isIdentity && kind == .float)
    }
    if kind == .array, other.kind == .array, let element, let second = other.element {
      // Arrays of integers and of doubles encode their numbers differently.
      return element.kind == second.kind
    }
    return kind == other.kind || isDuration && other.isDuration
  }

  /// The common type of the two, or nil if there is none.
  func joined(with other: SQLType) -> SQLType? {
    if self == other || other.kind == .unknown { return self }
    if kind == .unknown { return other }
    guard isComparable(with: other) else { return nil }
    switch kind {
    case .text where other == .name && [.varchar, .bpchar].contains(self): return other
    case .text where [self, other].contains(.char) || [self, other].contains(.json): return nil
    // These types convert to each other implicitly, so the first one wins.
    case .text where [.text, .name, .varchar, .bpchar].contains(self): return self
    case .text: return .text
    case _ where kind == .float || other.kind == .float:
      return [self, other].contains { $0.kind == .float && $0 != .numeric } ? .float8 : .numeric
    case .interval, .span: return .span
    case .integer where other.kind == .integer: return size >= other.size ? self : other
    case .integer: return self == .oid ? self : other
    case .registered: return self
    case .time: return [.timestamptz, .timestamp].first { $0 == self || $0 == other } ?? self
    default: return self
    }
  }
}
