/// An expression in SQLite's words, with what PostgreSQL says of it.
struct Term {
  enum Origin {
    /// A literal in quotation marks, which takes the type that is wanted.
    case string(String)
    case null
    case parameter(Int)
    case other
  }

  /// A column that is read outside of an aggregate.
  struct Use {
    /// Of the query whose tables have it; 0 is the outermost one.
    var level: Int
    var name: String
    var place: Int
  }

  var sql: String
  var type: SQLType
  /// What its column is called unless the statement says.
  var name = "?column?"
  var origin = Origin.other
  var uses: [Use] = []
  var hasAggregate = false
  /// The digits behind the point that PostgreSQL writes of a `numeric`, or of each one in an array;
  /// nil: they depend on the values.
  var scale: Int?

  /// - Parameter parts: What it is made of.
  init(_ sql: String, _ type: SQLType, name: String = "?column?", of parts: [Term] = []) {
    self.sql = sql
    self.type = type
    self.name = name
    uses = parts.flatMap(\.uses)
    hasAggregate = parts.contains(where: \.hasAggregate)
  }

  /// Whether its type is still open.
  var isOpen: Bool { type.kind == .unknown }

  /// Its value, where it is a whole number that the statement spells out.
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

/// The tables that a query reads, by the names that it gives them.
struct Scope {
  struct Column {
    var table: String
    var name: String
    var sql: String
    var type: SQLType
    /// Whether it is found without its table's name, and by `*`.
    var isPlain = true
    /// The columns of its table's key; empty: there is none.
    var key: [String] = []
  }

  var columns: [Column] = []
  var tables: Set<String> = []
  /// What the rows are grouped by.
  var groups: Set<String> = []
  var hasWindow = false

  /// Whether a column has one value for each group, since all rows of the group have the same key.
  func isSettled(_ column: Column) -> Bool {
    !column.key.isEmpty && column.key.allSatisfy(groups.contains)
  }
}

extension String {
  /// As a name that SQLite takes as it is.
  var quotedName: String { "\"\(replacing("\"", with: "\"\""))\"" }
}

extension SQLType {
  /// What SQLite has to be told to sort and compare values of this type.
  var collateClause: String { kind == .array ? " COLLATE \(FunctionModule.arrayOrder)" : "" }

  /// Whether its values are intervals.
  var isDuration: Bool { kind == .interval || kind == .span }

  var isNumber: Bool { [.integer, .registered, .float].contains(kind) }

  var isDouble: Bool { kind == .float && self != .numeric }

  /// Whether its values are the numbers of things, with which nothing is calculated.
  var isIdentity: Bool { kind == .registered || self == .oid || self == .xid }

  /// Whether values of both can be compared without a cast.
  func isComparable(with other: SQLType) -> Bool {
    if isNumber, other.isNumber {
      return !(isIdentity && other.kind == .float || other.isIdentity && kind == .float)
    }
    if kind == .array, other.kind == .array, let element, let second = other.element {
      // Their numbers are written differently.
      return element.kind == second.kind
    }
    return kind == other.kind || isDuration && other.isDuration
  }

  /// The type that holds the values of both; nil: there is none.
  func joined(with other: SQLType) -> SQLType? {
    if self == other || other.kind == .unknown { return self }
    if kind == .unknown { return other }
    guard isComparable(with: other) else { return nil }
    switch kind {
    case .text where other == .name && [.varchar, .bpchar].contains(self): return other
    case .text where [self, other].contains(.char) || [self, other].contains(.json): return nil
    // Each of these is taken for the other, so the first one stays.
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
