import AionCatalog
import CSQLite

/// Exposes relations as SQLite virtual tables (its manual, "The Virtual Table Mechanism"). The
/// module has no `xCreate`, so the tables are eponymous and need no `CREATE TABLE`.
enum RelationModule {
  /// The client data of a module. It lives as long as the connection.
  private final class Source {
    let relation: Relation
    unowned let context: ReadContext

    init(_ relation: Relation, _ context: ReadContext) {
      self.relation = relation
      self.context = context
    }
  }

  /// Boxes a reader, so that SQLite can hold a pointer to it.
  private final class Cursor {
    let reader: any RowReader

    init(_ reader: any RowReader) { self.reader = reader }
  }

  static func register(on database: OpaquePointer, _ context: ReadContext) {
    for relation in Relation.all + Relation.functions {
      let source = Unmanaged.passRetained(Source(relation, context)).toOpaque()
      sqlite3_create_module_v2(database, relation.moduleName, module, source) { source in
        if let source { Unmanaged<Source>.fromOpaque(source).release() }
      }
    }
  }

  // Safe to share: it is written once during initialization, and SQLite only reads it.
  nonisolated(unsafe) private static let module: UnsafePointer<sqlite3_module> = {
    let module = UnsafeMutablePointer<sqlite3_module>.allocate(capacity: 1)
    var methods = sqlite3_module()
    methods.xConnect = connect
    methods.xBestIndex = plan
    methods.xDisconnect = { table in
      table?.withMemoryRebound(to: aion_table.self, capacity: 1) { $0.deallocate() }
      return SQLITE_OK
    }
    methods.xOpen = open
    methods.xClose = { cursor in
      guard let cursor else { return SQLITE_OK }
      cursor.withMemoryRebound(to: aion_cursor.self, capacity: 1) {
        if let owner = $0.pointee.owner { Unmanaged<Cursor>.fromOpaque(owner).release() }
        $0.deallocate()
      }
      return SQLITE_OK
    }
    methods.xFilter = { cursor, plan, _, count, values in
      reader(cursor)?.start(Int(plan), SQLite.values(count, values))
      return SQLITE_OK
    }
    methods.xNext = { cursor in
      reader(cursor)?.advance()
      return SQLITE_OK
    }
    methods.xEof = { reader($0)?.isAtEnd == false ? 0 : 1 }
    methods.xColumn = { cursor, result, column in
      if let reader = reader(cursor) { SQLite.give(reader.value(Int(column)), to: result) }
      return SQLITE_OK
    }
    methods.xRowid = { cursor, number in
      guard let row = reader(cursor)?.number else { return SQLITE_ERROR }
      number?.pointee = row
      return SQLITE_OK
    }
    module.initialize(to: methods)
    return UnsafePointer(module)
  }()

  private static func reader(
    _ cursor: UnsafeMutablePointer<sqlite3_vtab_cursor>?
  ) -> (any RowReader)? {
    cursor?.withMemoryRebound(to: aion_cursor.self, capacity: 1) {
      $0.pointee.owner.map { Unmanaged<Cursor>.fromOpaque($0).takeUnretainedValue().reader }
    }
  }

  private static func source(_ table: UnsafeMutablePointer<sqlite3_vtab>?) -> Source? {
    table?.withMemoryRebound(to: aion_table.self, capacity: 1) {
      $0.pointee.owner.map { Unmanaged<Source>.fromOpaque($0).takeUnretainedValue() }
    }
  }

  private static let connect:
    @convention(c) (
      OpaquePointer?, UnsafeMutableRawPointer?, Int32,
      UnsafePointer<UnsafePointer<CChar>?>?,
      UnsafeMutablePointer<UnsafeMutablePointer<sqlite3_vtab>?>?,
      UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>?
    ) -> Int32 = { database, owner, _, _, table, _ in
      guard let owner, let table else { return SQLITE_ERROR }
      let relation = Unmanaged<Source>.fromOpaque(owner).takeUnretainedValue().relation
      let code = sqlite3_declare_vtab(database, relation.declaration)
      guard code == SQLITE_OK else { return code }
      let new = UnsafeMutablePointer<aion_table>.allocate(capacity: 1)
      new.initialize(to: aion_table(base: sqlite3_vtab(), owner: owner))
      table.pointee = UnsafeMutableRawPointer(new).assumingMemoryBound(to: sqlite3_vtab.self)
      return SQLITE_OK
    }

  private static let open:
    @convention(c) (
      UnsafeMutablePointer<sqlite3_vtab>?,
      UnsafeMutablePointer<UnsafeMutablePointer<sqlite3_vtab_cursor>?>?
    ) -> Int32 = { table, cursor in
      guard let source = source(table), let cursor else { return SQLITE_ERROR }
      let owner = Unmanaged.passRetained(Cursor(source.relation.reader(source.context))).toOpaque()
      let new = UnsafeMutablePointer<aion_cursor>.allocate(capacity: 1)
      new.initialize(to: aion_cursor(base: sqlite3_vtab_cursor(), owner: owner))
      cursor.pointee = UnsafeMutableRawPointer(new).assumingMemoryBound(
        to: sqlite3_vtab_cursor.self)
      return SQLITE_OK
    }

  /// `xBestIndex`: chooses the constraints that the reader receives, and estimates the rows.
  private static let plan:
    @convention(c) (
      UnsafeMutablePointer<sqlite3_vtab>?, UnsafeMutablePointer<sqlite3_index_info>?
    ) -> Int32 = { table, info in
      guard let source = source(table), let info else { return SQLITE_ERROR }
      switch source.relation.rows {
      case .listed: planList(info)
      case .shards, .replicas: planShards(info, source)
      case .keyed(let rows): planKeys(info, rows, in: source.context.state)
      }
      return SQLITE_OK
    }

  /// Uses the first equality constraint. The row estimate makes SQLite prefer the key.
  private static func planList(_ info: UnsafeMutablePointer<sqlite3_index_info>) {
    let equal = conditions(info) { column, operation in
      operation == SQLITE_INDEX_CONSTRAINT_EQ ? column : nil
    }
    var rows = 300.0
    if let (column, place) = equal.first {
      info.pointee.aConstraintUsage[place].argvIndex = 1
      info.pointee.idxNum = Int32(column + 1)
      rows = column == 0 ? 1 : 5
    }
    info.pointee.estimatedRows = Int64(rows)
    info.pointee.estimatedCost = rows
  }

  /// Uses all constraints on keys, nodes and roles.
  private static func planShards(
    _ info: UnsafeMutablePointer<sqlite3_index_info>, _ source: Source
  ) {
    let context = source.context
    let isOfReplicas = if case .replicas = source.relation.rows { true } else { false }
    let known = conditions(info) {
      ShardConditions.bit($0, ShardConditions.Test($1), ofReplicas: isOfReplicas)
    }
    let plan = use(known, in: info)
    let count = context.state.shardCount
    let hasIndex = context.server.nodes.map { count >= $0.fewest } ?? false
    let (rows, cost) = ShardConditions.estimate(
      plan, of: count, on: hasIndex ? context.state.nodeCounts.count : nil)
    info.pointee.estimatedRows = Int64(rows)
    info.pointee.estimatedCost = cost
  }

  /// Uses the equality constraints on the columns of keys.
  private static func planKeys(
    _ info: UnsafeMutablePointer<sqlite3_index_info>, _ source: KeyedRows, in state: ClusterSnapshot
  ) {
    let known = conditions(info) { column, operation in
      operation == SQLITE_INDEX_CONSTRAINT_EQ && source.isSearched(by: column) ? column : nil
    }
    let (rows, cost) = source.estimate(use(known, in: info), in: state)
    info.pointee.estimatedRows = Int64(rows)
    info.pointee.estimatedCost = Double(cost)
  }

  /// Makes SQLite pass the operands of the constraints to the reader.
  ///
  /// - Returns: The plan, which has a bit for the number of each constraint.
  private static func use(
    _ conditions: [(number: Int, place: Int)], in info: UnsafeMutablePointer<sqlite3_index_info>
  ) -> Int {
    var plan = 0
    for (place, condition) in conditions.enumerated() {
      info.pointee.aConstraintUsage[condition.place].argvIndex = Int32(place + 1)
      plan |= 1 << condition.number
    }
    info.pointee.idxNum = Int32(plan)
    return plan
  }

  /// The first usable constraint of each kind, sorted by number.
  ///
  /// - Parameter number: Numbers a comparison on a column, or returns nil to ignore it.
  private static func conditions(
    _ info: UnsafeMutablePointer<sqlite3_index_info>,
    _ number: (_ column: Int, _ operation: Int32) -> Int?
  ) -> [(number: Int, place: Int)] {
    var places: [Int: Int] = [:]
    for place in 0..<Int(info.pointee.nConstraint) {
      let condition = info.pointee.aConstraint[place]
      guard condition.usable != 0, condition.iColumn >= 0,
        let number = number(Int(condition.iColumn), Int32(condition.op)), places[number] == nil
      else { continue }
      places[number] = place
    }
    return places.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }
}

extension Relation {
  /// The declared types set the column affinity, which decides how SQLite compares values.
  fileprivate var declaration: String {
    let isFunction = Self.functions.contains { $0.name == name }
    let columns = columns.enumerated().map { place, column in
      let kind =
        switch column.type.kind {
        case .bool, .integer, .registered, .time, .interval: "INTEGER"
        case .float: "REAL"
        case .text, .array, .unknown, .span: "TEXT"
        }
      // SQLite passes the arguments of a table-valued function in hidden columns.
      return "\(column.name.quotedName) \(kind)\(isFunction && place == 0 ? " HIDDEN" : "")"
    }
    return "CREATE TABLE x(\(columns.joined(separator: ", ")))"
  }
}
