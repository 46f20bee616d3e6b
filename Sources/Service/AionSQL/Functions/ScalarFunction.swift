/// A function that a statement may call, and how it is done.
struct ScalarFunction: Sendable {
  typealias Body = @Sendable (ReadContext, [SQLValue]) throws(PostgresError) -> SQLValue

  enum Result: Sendable {
    case type(SQLType)
    /// That of its first argument.
    case first
    /// An array of it.
    case array
    /// `numeric` for such numbers, else double precision.
    case number
  }

  enum Work: Sendable {
    /// A function of SQLite that does the same.
    case sqlite(String)
    case swift(Body)
  }

  /// nil: any type.
  var parameters: [SQLType?]
  /// How many parameters, from the last one on, may be left out.
  var optional = 0
  var result: Result
  var work: Work
  /// Whether its first argument has to be an array.
  var isOfArrays = false
  /// Whether null in any argument makes it null, without a call.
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

  init(_ parameters: [SQLType?], _ result: SQLType, optional: Int = 0, sqlite name: String) {
    self.parameters = parameters
    self.optional = optional
    self.result = .type(result)
    work = .sqlite(name)
  }

  func giving(_ result: Result, isOfArrays: Bool = false) -> ScalarFunction {
    var changed = self
    changed.result = result
    changed.isOfArrays = isOfArrays
    return changed
  }

  /// What statements may call.
  static let table: [String: ScalarFunction] =
    session.merging(catalog) { first, _ in first }.merging(texts) { first, _ in first }
    .merging(numbers) { first, _ in first }.merging(arrays) { first, _ in first }
    .merging(formats) { first, _ in first }

  /// Everything that SQLite has to be told of; operators among them, which have no types here.
  static let registered: [(name: String, isStrict: Bool, body: Body)] =
    [table, sets, operators, spans, decimals].joined().compactMap { name, function in
      guard case .swift(let body) = function.work else { return nil }
      return (sqliteName(name), function.isStrict, body)
    }

  /// Apart from SQLite's own functions, which may have the same names.
  static func sqliteName(_ name: String) -> String { "aion_\(name)" }
}
