import AionCatalog
import AionModel
import CSQLite

/// The constraints that SQLite pushes down into a scan of shards or replicas. They may let extra
/// rows through, because SQLite checks each row again.
package struct ShardConditions {
  /// A comparison operator. The operator and the column give a bit of a plan.
  package enum Test: Int, Sendable {
    case equal, atLeast, atMost

    /// - Parameter operation: SQLite's constraint operator. `<` counts as `<=`, and `>` as `>=`.
    init?(_ operation: Int32) {
      switch operation {
      case SQLITE_INDEX_CONSTRAINT_EQ: self = .equal
      case SQLITE_INDEX_CONSTRAINT_GT, SQLITE_INDEX_CONSTRAINT_GE: self = .atLeast
      case SQLITE_INDEX_CONSTRAINT_LT, SQLITE_INDEX_CONSTRAINT_LE: self = .atMost
      default: return nil
      }
    }
  }

  private(set) var databases: ClosedRange<UInt32>
  private(set) var relations: ClosedRange<UInt64>
  private(set) var shards: ClosedRange<UInt32>
  /// The node of the replica, or of the shard's leader.
  private(set) var node: NodeID?
  private(set) var role: ReplicaRole?

  /// The node column of both tables.
  static let nodeColumn = 3
  /// The role column of `replicas`.
  private static let roleColumn = 4

  /// The plan bit of a constraint, or nil if the constraint cannot narrow the scan.
  package static func bit(_ column: Int, _ test: Test?, ofReplicas: Bool = false) -> Int? {
    let isName = column == nodeColumn || ofReplicas && column == roleColumn
    guard let test, column < nodeColumn || isName && test == .equal else { return nil }
    return 3 * column + test.rawValue
  }

  /// Estimates how many of `count` shards match, and the cost of finding them. Skipping a shard on
  /// another node costs less than returning one to SQLite.
  ///
  /// - Parameter nodes: The number of nodes, if the node index applies.
  static func estimate(
    _ plan: Int, of count: Int, on nodes: Int?
  ) -> (rows: Double, cost: Double) {
    let has = { (column: Int, test: Test) in plan >> (3 * column + test.rawValue) & 1 == 1 }
    var rows = Double(max(1, count))
    if (0..<3).allSatisfy({ has($0, .equal) }) { return (1, 1) }
    for column in 0..<3 {
      if has(column, .equal) {
        rows /= 10
      } else if has(column, .atLeast) || has(column, .atMost) {
        rows /= 3
      }
    }
    rows = max(1, has(roleColumn, .equal) ? rows / 3 : rows)
    guard has(nodeColumn, .equal) else { return (rows, rows) }
    let found = max(1, rows / Double(max(10, nodes ?? 0)))
    return (found, nodes == nil || has(1, .equal) ? max(1, rows / 4) : found * 2)
  }

  /// - Parameters:
  ///   - plan: The bits of the constraints.
  ///   - values: The operands, in the order of the bits.
  /// - Returns: nil if no shard can match.
  package init?(_ plan: Int, _ values: [SQLValue]) {
    var (low, high) = ([Int64](repeating: .min, count: 3), [Int64](repeating: .max, count: 3))
    var rest = values[...]
    for bit in 0...3 * Self.roleColumn where plan >> bit & 1 == 1 {
      // A comparison with null is never true.
      guard let value = rest.popFirst(), value != .null else { return nil }
      let (column, test) = (bit / 3, Test(rawValue: bit % 3))
      if column == Self.nodeColumn {
        guard let name = value.text, let known = try? NodeID(name) else { return nil }
        node = known
      } else if column == Self.roleColumn {
        guard let known = ReplicaRole.allCases.first(where: { $0.description == value.text }) else {
          return nil
        }
        role = known
      } else if let whole = value.wholeNumbers {
        if test != .atMost { low[column] = max(low[column], whole.lowerBound) }
        if test != .atLeast { high[column] = min(high[column], whole.upperBound) }
      }
    }
    guard low[1] <= high[1], let databases = Self.range(low[0], high[0]),
      let shards = Self.range(low[2], high[2])
    else { return nil }
    // IDs from 2^63 on are negative in SQL.
    let isOneRun = low[1] >= 0 || high[1] < 0
    let relations =
      isOneRun ? UInt64(bitPattern: low[1])...UInt64(bitPattern: high[1]) : 0 ... .max
    // Seeking from key to key is slower than scanning, unless few keys match.
    self.databases = databases
    self.relations = databases.isSingle || relations.isSingle ? relations : 0 ... .max
    self.shards = self.relations.isSingle || shards.isSingle ? shards : 0 ... .max
  }

  private static func range(_ low: Int64, _ high: Int64) -> ClosedRange<UInt32>? {
    let (first, last) = (max(low, 0), min(high, Int64(UInt32.max)))
    return first <= last ? UInt32(first)...UInt32(last) : nil
  }

  // MARK: - Keys

  var first: ShardKey { key(databases.lowerBound, relations.lowerBound, shards.lowerBound) }
  var last: ShardKey { key(databases.upperBound, relations.upperBound, shards.upperBound) }

  /// The number of shards that a search by key may visit, or nil for a single table, whose shards
  /// are contiguous.
  func reach(in state: ClusterSnapshot) -> Int? {
    if relations.isSingle { return nil }
    guard isByNumber else {
      return state.shardRecords.elements(from: first, through: last).count
    }
    return state.shardPlaces.elements(from: ShardPlace(first), through: ShardPlace(last)).count
  }

  /// Whether the constraints name a shard number but no table.
  var isByNumber: Bool { shards.isSingle && !relations.isSingle }

  private func key(_ database: UInt32, _ relation: UInt64, _ shard: UInt32) -> ShardKey {
    ShardKey(
      database: DatabaseID(database), relation: RelationID(relation), shard: ShardID(shard))
  }

  /// The lowest matching key at or after `start`.
  func first(from start: ShardKey) -> ShardKey? {
    let (database, relation) = (start.database.rawValue, start.table.relation.rawValue)
    let shard = start.shard.rawValue
    if database < databases.lowerBound { return first }
    guard database <= databases.upperBound else { return nil }
    if relation < relations.lowerBound {
      return key(database, relations.lowerBound, shards.lowerBound)
    }
    if relation <= relations.upperBound, shard < shards.lowerBound {
      return key(database, relation, shards.lowerBound)
    }
    if relation <= relations.upperBound, shard <= shards.upperBound { return start }
    if relation < relations.upperBound { return key(database, relation + 1, shards.lowerBound) }
    guard database < databases.upperBound else { return nil }
    return key(database + 1, relations.lowerBound, shards.lowerBound)
  }

  /// The end of the contiguous range of matching keys that begins at `start`.
  func end(from start: ShardKey) -> ShardKey {
    let (database, relation) = (start.database.rawValue, start.table.relation.rawValue)
    guard shards == 0 ... .max else { return key(database, relation, shards.upperBound) }
    guard relations == 0 ... .max else { return key(database, relations.upperBound, .max) }
    return last
  }
}

extension ClosedRange {
  fileprivate var isSingle: Bool { lowerBound == upperBound }
}

extension ShardKey {
  /// nil after the last possible key.
  var next: ShardKey? {
    if shard.rawValue < .max {
      return ShardKey(table: table, shard: ShardID(shard.rawValue + 1))
    }
    if table.relation.rawValue < .max {
      return ShardKey(
        database: database, relation: RelationID(table.relation.rawValue + 1), shard: 0)
    }
    guard database.rawValue < .max else { return nil }
    return ShardKey(database: DatabaseID(database.rawValue + 1), relation: 0, shard: 0)
  }
}

extension SQLValue {
  /// The floor and the ceiling, or nil if the value is not a number.
  fileprivate var wholeNumbers: ClosedRange<Int64>? {
    switch self {
    case .integer(let number): return number...number
    case .real(let number):
      let whole = { (number: Double) in Int64(exactly: number) ?? (number < 0 ? .min : .max) }
      return whole(number.rounded(.down))...whole(number.rounded(.up))
    case .null, .text: return nil
    }
  }
}
