/// An error or notice of PostgreSQL's protocol.
@usableFromInline
package struct PostgresError: Error, Hashable, Sendable {
  package var sqlState: SQLState
  package var message: String
  package var detail: String?
  /// What the user can do about it.
  package var hint: String?
  /// The 1-based character position in the statement.
  package var position: Int?
  /// Whether the server closes the connection after it.
  package var isFatal = false

  package init(
    _ sqlState: SQLState, _ message: String, detail: String? = nil, hint: String? = nil,
    position: Int? = nil, isFatal: Bool = false
  ) {
    self.sqlState = sqlState
    self.message = message
    self.detail = detail
    self.hint = hint
    self.position = position
    self.isFatal = isFatal
  }

  /// The same error with severity FATAL.
  package var fatal: PostgresError {
    var fatal = self
    fatal.isFatal = true
    return fatal
  }

  package static let cancelled = PostgresError(
    .queryCanceled, "canceling statement due to user request")

  static let tooLong = PostgresError(.programLimitExceeded, "a value is too long")

  package static func notOffered(
    _ message: String, hint: String? = nil, at position: Int? = nil
  ) -> PostgresError {
    PostgresError(.featureNotSupported, message, hint: hint, position: position)
  }
}

/// The error codes that this server uses (PostgreSQL's manual, appendix A).
package struct SQLState: Hashable, Sendable, ExpressibleByStringLiteral, CustomStringConvertible {
  package let description: String

  package init(_ code: String) { description = code }
  package init(stringLiteral code: String) { self.init(code) }

  package static let protocolViolation: SQLState = "08P01"
  package static let featureNotSupported: SQLState = "0A000"
  static let cardinalityViolation: SQLState = "21000"
  static let numericValueOutOfRange: SQLState = "22003"
  static let divisionByZero: SQLState = "22012"
  package static let invalidParameterValue: SQLState = "22023"
  static let invalidRegularExpression: SQLState = "2201B"
  static let invalidTextRepresentation: SQLState = "22P02"
  static let invalidBinaryRepresentation: SQLState = "22P03"
  package static let notInTransaction: SQLState = "25P01"
  package static let inFailedTransaction: SQLState = "25P02"
  package static let invalidStatementName: SQLState = "26000"
  package static let invalidAuthorization: SQLState = "28000"
  package static let invalidPassword: SQLState = "28P01"
  package static let invalidCursorName: SQLState = "34000"
  package static let invalidCatalogName: SQLState = "3D000"
  package static let invalidSavepoint: SQLState = "3B001"
  package static let insufficientPrivilege: SQLState = "42501"
  package static let syntaxError: SQLState = "42601"
  static let ambiguousColumn: SQLState = "42702"
  static let undefinedColumn: SQLState = "42703"
  package static let undefinedObject: SQLState = "42704"
  static let duplicateAlias: SQLState = "42712"
  static let ambiguousFunction: SQLState = "42725"
  static let groupingError: SQLState = "42803"
  static let datatypeMismatch: SQLState = "42804"
  static let undefinedFunction: SQLState = "42883"
  static let undefinedTable: SQLState = "42P01"
  package static let undefinedParameter: SQLState = "42P02"
  package static let duplicateCursor: SQLState = "42P03"
  package static let duplicatePreparedStatement: SQLState = "42P05"
  static let invalidColumnReference: SQLState = "42P10"
  package static let duplicateObject: SQLState = "42710"
  static let outOfMemory: SQLState = "53200"
  package static let tooManyConnections: SQLState = "53300"
  package static let programLimitExceeded: SQLState = "54000"
  static let statementTooComplex: SQLState = "54001"
  package static let queryCanceled: SQLState = "57014"
  package static let adminShutdown: SQLState = "57P01"
  package static let cannotConnectNow: SQLState = "57P03"
  package static let internalError: SQLState = "XX000"
}
