import CSQLite

/// Exact `sum` and `avg` for `numeric`. SQLite's own aggregates add doubles.
extension FunctionModule {
  /// The running total of one group or window.
  private final class Sum {
    /// Has `scale` digits after the point.
    private var total: Int128 = 0
    private var scale = 0
    /// Whether an addend was a quotient that had been truncated to 15 digits.
    private var isCut = false
    private(set) var count: Int64 = 0

    /// nil if the sum has too many digits.
    var sum: Decimal? {
      guard let sum = decimal(cutting: isCut) else { return nil }
      return sum.value == nil && isCut ? sum.shortened() : sum
    }

    var average: Decimal? { decimal(cutting: true).flatMap { $0 / Decimal(count) } }

    /// Adds or subtracts a value.
    ///
    /// - Returns: false on overflow.
    func add(_ value: SQLValue, times sign: Int64) -> Bool {
      if value == .null { return true }
      guard let number = Decimal(value) else { return false }
      let common = max(scale, number.scale)
      guard let one = Self.scaled(total, by: common - scale),
        let other = Self.scaled(
          Int128(number.coefficient) * Int128(sign), by: common - number.scale)
      else { return false }
      let (sum, isTooLong) = one.addingReportingOverflow(other)
      guard !isTooLong else { return false }
      (total, scale, count) = (sum, common, count + sign)
      isCut = isCut || number.mayBeCut
      return true
    }

    private static func scaled(_ number: Int128, by places: Int) -> Int128? {
      guard number != 0 else { return 0 }
      guard places <= 36 else { return nil }
      let power = (0..<places).reduce(1 as Int128) { power, _ in power * 10 }
      let (product, isTooLong) = number.multipliedReportingOverflow(by: power)
      return isTooLong ? nil : product
    }

    private func decimal(cutting isAllowed: Bool) -> Decimal? {
      var (rest, places) = (total, scale)
      while Int64(exactly: rest) == nil, isAllowed || rest % 10 == 0 {
        (rest, places) = (rest / 10, places - 1)
      }
      return Int64(exactly: rest).map { Decimal($0, scale: places) }
    }
  }

  static func registerSums(on database: OpaquePointer, _ context: ReadContext) {
    let owner = Unmanaged.passUnretained(context).toOpaque()
    for (name, end, value) in sums {
      sqlite3_create_window_function(
        database, ScalarFunction.sqliteName(name), 1, SQLITE_UTF8, owner, add, end, value, takeAway,
        nil)
    }
  }

  private typealias Step =
    @convention(c) (
      OpaquePointer?, Int32, UnsafeMutablePointer<OpaquePointer?>?
    ) -> Void
  private typealias End = @convention(c) (OpaquePointer?) -> Void

  /// SQLite's `xFinal` and `xValue` callbacks.
  private static let sums: [(String, End, End)] = [
    ("sum_decimal", { finish($0) { $0.sum } }, { show($0) { $0.sum } }),
    ("avg_decimal", { finish($0) { $0.average } }, { show($0) { $0.average } }),
  ]

  private static let add: Step = { step($0, SQLite.values($1, $2), sign: 1) }
  /// SQLite's `xInverse` callback, for a row that leaves the window.
  private static let takeAway: Step = { step($0, SQLite.values($1, $2), sign: -1) }

  private static func step(_ result: OpaquePointer?, _ values: [SQLValue], sign: Int64) {
    guard let sum = SQLite.state(of: result, creating: Sum.init) else { return }
    if !sum.add(values[0], times: sign) { SQLite.fail(result, with: .tooManyDigits) }
  }

  private static func finish(_ result: OpaquePointer?, _ value: (Sum) -> Decimal?) {
    show(result, value)
    if let sum: Sum = SQLite.state(of: result) { Unmanaged.passUnretained(sum).release() }
  }

  private static func show(_ result: OpaquePointer?, _ value: (Sum) -> Decimal?) {
    guard let sum: Sum = SQLite.state(of: result), sum.count > 0 else {
      return sqlite3_result_null(result)
    }
    guard let number = value(sum)?.value else { return SQLite.fail(result, with: .tooManyDigits) }
    SQLite.give(number, to: result)
  }
}
