package import AionCatalog
package import AionModel

/// One version of the state as one user sees it, for one query. Not thread-safe.
final class ReadContext {
  let state: ClusterSnapshot
  let session: SessionView
  let now: WallTime
  let server: ServerView
  /// The cause of a failure, which SQLite's result code does not carry.
  var failure: PostgresError?
  var patterns = PatternCache()
  var cancellation: Cancellation?
  /// The bytes that the query's aggregates hold. SQLite does not count them.
  var collected = 0
  static let mostCollected = 64 << 20

  private var nodeShards: NodeShards?
  private var lists: [TypeID: RelationList] = [:]
  private var numbers: [ShardKey: Int64] = [:]

  /// Limits `numbers` to about 64 MB.
  private static let mostNumbers = 1 << 20

  init(
    _ state: ClusterSnapshot, _ session: SessionView, now: WallTime, server: ServerView
  ) {
    self.state = state
    self.session = session
    self.now = now
    self.server = server
  }

  /// Whether the query must stop; `failure` then has the reason. SQLite checks only every few
  /// thousand steps, and each step may call a slow function.
  func isOver() -> Bool {
    if failure == nil { failure = cancellation?.reason }
    return failure != nil
  }

  /// The shards that have a replica on a node, in key order.
  ///
  /// - Returns: nil if the index is not available and all shards must be scanned.
  func shards(on node: NodeID) -> ShardKeyList? {
    nodeShards = nodeShards ?? server.nodes?.shards(in: state, isOver: isOver)
    return nodeShards?.keys(on: node)
  }

  /// The rows of a small relation, computed once for each query.
  func list(of relation: Relation) -> RelationList {
    if let list = lists[relation.id] { return list }
    guard case .listed(let rows) = relation.rows else {
      preconditionFailure("\(relation.name) is too long for a list")
    }
    let list = RelationList(rows: rows(self))
    lists[relation.id] = list
    return list
  }

  /// Assigns a row ID to a shard, because a shard key does not fit into SQLite's 64 bits.
  ///
  /// - Returns: nil, and sets `failure`, if too many shards have one.
  func number(of shard: ShardKey) -> Int64? {
    if let number = numbers[shard] { return number }
    guard numbers.count < Self.mostNumbers else {
      failure = PostgresError(
        .programLimitExceeded, "the query compares more than \(Self.mostNumbers) shards",
        hint: "LEFT JOIN needs less than RIGHT and FULL JOIN, and UNION less than OR.")
      return nil
    }
    numbers[shard] = Int64(numbers.count)
    return numbers[shard]
  }

  /// The databases whose tables, shards and metadata the user may see, or nil for all.
  lazy var visibleDatabases: Set<DatabaseID>? =
    session.user.reading == .everything
    ? nil : Set(state.databases().lazy.filter(session.user.owns).map(\.id))

  func isVisible(_ database: DatabaseID) -> Bool { visibleDatabases?.contains(database) ?? true }

  /// The visible databases in the order of their ids, after `DatabaseID.cluster` if all are.
  lazy var databases: [DatabaseID] =
    visibleDatabases?.sorted() ?? [.cluster] + state.databases().map(\.id).sorted()

  lazy var roleNumbers = RoleNumbers(of: state)
  lazy var style = session.settings.style

  /// The result of `now()`, which is constant within a transaction.
  var transactionTime: WallTime { session.transactionStart ?? now }
}

/// The session state that a query can read.
package struct SessionView: Hashable, Sendable {
  package var user: SessionUser
  var settings: SessionSettings
  var process: UInt32
  /// nil if the transaction begins with the query.
  package var transactionStart: WallTime?

  package init(user: SessionUser, settings: SessionSettings, process: UInt32) {
    (self.user, self.settings, self.process) = (user, settings, process)
  }
}

/// The server state that a query can read, apart from the catalog.
package struct ServerView: Sendable {
  /// In log order, up to the version that the query reads.
  package var changes: [Change] = []
  var slots: [SlotStatus]
  /// Without the index, a query scans all shards for those on a node.
  var nodes: NodeIndex?

  package init(slots: [SlotStatus] = [], nodes: NodeIndex? = nil) {
    self.slots = slots
    self.nodes = nodes
  }
}

/// Assigns OIDs to roles. Our roles have only names, but PostgreSQL's catalogs need numbers.
struct RoleNumbers {
  /// The owner of all relations.
  static let system: (id: TypeID, name: String) = (10, "aion")

  private var numbers: [String: TypeID] = [:]
  private var names: [TypeID: String] = [:]

  /// An OID is a hash of the name, so it is the same on all members unless two hashes collide.
  init(of state: ClusterSnapshot) {
    add(Self.system.name, as: Self.system.id)
    for role in state.roles() { add(role.name) }
    // The owner of a database need not exist as a role.
    for database in state.databases() { add(database.owner) }
  }

  private mutating func add(_ name: String, as wanted: TypeID? = nil) {
    let key = name.asciiSmall
    guard numbers[key] == nil else { return }
    var hash: UInt32 = 2_166_136_261
    for byte in key.utf8 { hash = (hash ^ UInt32(byte)) &* 16_777_619 }
    var id = wanted ?? 1 << 30 | hash >> 2
    while names[id] != nil { id += 1 }
    numbers[key] = id
    names[id] = name
  }

  subscript(name: String) -> TypeID { numbers[name.asciiSmall] ?? 0 }
  subscript(id: TypeID) -> String? { names[id] }
}

/// The rows of a small relation, with a lazily built index on each column.
final class RelationList {
  let rows: [[SQLValue]]
  private var places: [Int: [SQLValue: [Int]]] = [:]

  init(rows: [[SQLValue]]) { self.rows = rows }

  /// - Parameter value: Normalized by `SQLValue.normal`.
  func places(where column: Int, is value: SQLValue) -> [Int] {
    if places[column] == nil {
      places[column] = Dictionary(grouping: rows.indices) { rows[$0][column].normal }
    }
    return places[column]?[value] ?? []
  }
}
