import AionModel

/// A value in a running query, as SQLite stores it: booleans are 0 and 1, times are microseconds
/// since 2000-01-01 UTC, intervals are microseconds, and arrays are JSON.
package enum SQLValue: Hashable, Sendable {
  case null
  case integer(Int64)
  case real(Double)
  case text(String)

  /// Texts are compared by their bytes. `String` would apply Unicode's canonical equivalence.
  package static func == (left: SQLValue, right: SQLValue) -> Bool {
    switch (left, right) {
    case (.null, .null): true
    case (.integer(let left), .integer(let right)): left == right
    case (.real(let left), .real(let right)): left == right
    case (.text(let left), .text(let right)): left.utf8.elementsEqual(right.utf8)
    default: false
    }
  }

  init(_ text: String?) { self = text.map { .text($0) } ?? .null }
  package init(_ flag: Bool) { self = .integer(flag ? 1 : 0) }
  init(_ number: some BinaryInteger) { self = .integer(Int64(truncatingIfNeeded: number)) }

  /// The value as an SQLite literal.
  var literal: String {
    switch self {
    case .null: "NULL"
    // The magnitude of the smallest integer does not fit into an integer literal.
    case .integer(.min): "(-9223372036854775807 - 1)"
    case .integer(let number): "\(number)"
    case .real(let number) where number.isNaN: "NULL"
    case .real(let number) where number.isInfinite: number > 0 ? "9e999" : "-9e999"
    case .real(let number): "\(number)"
    case .text(let text): "'\(text.escaping("'", as: "''"))'"
    }
  }

  var integer: Int64? {
    switch self {
    case .integer(let number): number
    case .real(let number): Int64(exactly: number.rounded(.toNearestOrEven))
    case .null, .text: nil
    }
  }

  var oid: TypeID { TypeID(truncatingIfNeeded: integer ?? 0) }

  var real: Double? {
    switch self {
    case .integer(let number): Double(number)
    case .real(let number): number
    case .null, .text: nil
    }
  }

  var text: String? { if case .text(let text) = self { text } else { nil } }

  /// PostgreSQL's sort order for values of one type: nulls come last.
  static func precedes(_ left: SQLValue, _ right: SQLValue) -> Bool {
    switch (left, right) {
    case (.null, _): false
    case (_, .null): true
    case (.text(let left), .text(let right)): left.utf8.lexicographicallyPrecedes(right.utf8)
    case (.integer(let left), .integer(let right)): left < right
    default: (left.real ?? .infinity) < (right.real ?? .infinity)
    }
  }
}
