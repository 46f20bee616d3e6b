import AionCatalog
import AionModel

/// The rows of a relation that is too long for a list, and whose first column is `database_id`.
/// Queries read them from a tree of the state, a value at a time.
struct KeyedRows: Sendable {
  struct Row {
    /// See `RowReader.number`.
    var number: Int
    var value: (_ column: Int) -> SQLValue
  }

  /// The values that columns must have, by column.
  typealias Known = [Int: SQLValue]

  /// The sets of columns that find rows within a database without a scan, each with the usual
  /// number of such rows. The most selective set is the first.
  var keys: [(columns: [Int], rows: Int)]
  /// The number of all rows, roughly.
  var count: @Sendable (ClusterSnapshot) -> Int
  /// The rows of one database. They may include others than the known values ask for, because
  /// SQLite checks each row again.
  var find: @Sendable (ClusterSnapshot, DatabaseID, Known) -> AnySequence<Row>

  func isSearched(by column: Int) -> Bool {
    column == 0 || keys.contains { $0.columns.contains(column) }
  }

  /// - Parameter plan: Has a bit for each known column.
  func estimate(_ plan: Int, in state: ClusterSnapshot) -> (rows: Int, cost: Int) {
    let hasDatabase = plan & 1 == 1
    let key = keys.first { $0.columns.allSatisfy { plan >> $0 & 1 == 1 } }
    let rows = key?.rows ?? max(100, count(state)) / (hasDatabase ? 2 : 1)
    return (rows, rows + (hasDatabase ? 0 : state.databaseRecords.count))
  }
}

/// Reads `KeyedRows` of the databases that the user may see.
final class KeyedReader: RowReader {
  private let source: KeyedRows
  private let context: ReadContext
  private var known: KeyedRows.Known = [:]
  /// The databases after the current one.
  private var databases: ArraySlice<DatabaseID> = []
  private var rows: AnyIterator<KeyedRows.Row>?
  private var row: KeyedRows.Row?

  init(_ source: KeyedRows, _ context: ReadContext) {
    self.source = source
    self.context = context
  }

  /// - Parameter plan: Has a bit for each column that must equal its value.
  func start(_ plan: Int, _ values: [SQLValue]) {
    let columns = (0..<Int.bitWidth - plan.leadingZeroBitCount).filter { plan >> $0 & 1 == 1 }
    known = Dictionary(uniqueKeysWithValues: zip(columns, values.map(\.normal)))
    (databases, rows) = ([], nil)
    if values.contains(.null) {
      // A comparison with null is never true.
    } else if case .integer(let number)? = known[0] {
      let id = UInt32(exactly: number).map { DatabaseID($0) }
      if let id, context.isVisible(id) { databases = [id] }
    } else {
      databases = context.databases[...]
    }
    advance()
  }

  func advance() {
    row = rows?.next()
    // SQLite cannot check for cancellation while this loop skips databases.
    while row == nil, let database = databases.popFirst(), !context.isOver() {
      rows = source.find(context.state, database, known).makeIterator()
      row = rows?.next()
    }
  }

  var isAtEnd: Bool { row == nil }
  func value(_ column: Int) -> SQLValue { row?.value(column) ?? .null }
  var number: Int64? { row.map { Int64($0.number) } }
}
