/// The signature and the implementation of a function.
struct ScalarFunction: Sendable {
  typealias Body = @Sendable (ReadContext, [SQLValue]) throws(PostgresError) -> SQLValue

  enum Result: Sendable {
    case type(SQLType)
    /// The type of the first argument.
    case first
    /// An array of the first argument's type.
    case array
    /// `numeric` for `numeric` arguments, otherwise double precision.
    case number
  }

  enum Work: Sendable {
    /// An equivalent function of SQLite.
    case sqlite(String)
    case swift(Body)
  }

  /// nil accepts any type.
  var parameters: [SQLType?]
  /// The number of trailing parameters that may be omitted.
  var optional = 0
  var result: Result
  var work: Work
  /// Whether the first argument must be an array.
  var isOfArrays = false
  /// Whether a null argument yields null without a call.
  var isStrict = true

  init(
    _ parameters: [SQLType?], _ result: SQLType, optional: Int = 0, isStrict: Bool = true,
    _ body: @escaping Body
  ) {
    self.parameters = parameters
    self.optional = optional
    self.isStrict = isStrict
    self.result = .type(result)
    work = .swift(body)
  }

  init(_ parameters: [SQLType?], _ result: SQLType, sqlite name: String) {
    self.parameters = parameters
    self.result = .type(result)
    work = .sqlite(name)
  }

  func giving(_ result: Result, isOfArrays: Bool = false) -> ScalarFunction {
    var changed = self
    changed.result = result
    changed.isOfArrays = isOfArrays
    return changed
  }

  /// The functions that statements can call by name.
  static let table: [String: ScalarFunction] =
    session.merging(catalog) { first, _ in first }.merging(texts) { first, _ in first }
    .merging(numbers) { first, _ in first }.merging(arrays) { first, _ in first }
    .merging(formats) { first, _ in first }

  /// All functions to register with SQLite, including those that only the compiler emits.
  static let registered: [(name: String, isStrict: Bool, body: Body)] =
    [table, sets, operators, spans, decimals].joined().compactMap { name, function in
      guard case .swift(let body) = function.work else { return nil }
      return (sqliteName(name), function.isStrict, body)
    }

  /// The prefix avoids collisions with SQLite's own functions.
  static func sqliteName(_ name: String) -> String { "aion_\(name)" }
}
