package import AionCatalog
package import AionModel

/// What a query reads: one version of the state, as one user sees it. Used by one thread at a time.
final class ReadContext {
  let state: ClusterSnapshot
  let session: SessionView
  let now: WallTime
  let server: ServerView
  /// Why the query fails, where SQLite knows only that it does.
  var failure: PostgresError?
  var patterns = PatternCache()
  /// Says when the query is to end before its time.
  var cancellation: Cancellation?
  /// Bytes that all aggregates of the query keep together. SQLite does not count them.
  var collected = 0
  static let mostCollected = 64 << 20

  private var nodeShards: NodeShards?
  private var lists: [TypeID: RelationList] = [:]
  private var numbers: [ShardKey: Int64] = [:]

  /// Some 64 MB of numbers.
  private static let mostNumbers = 1 << 20

  init(
    _ state: ClusterSnapshot, _ session: SessionView, now: WallTime, server: ServerView
  ) {
    self.state = state
    self.session = session
    self.now = now
    self.server = server
  }

  /// Whether the query is to end, with a `failure` then. SQLite asks for that after some thousand
  /// steps only, and each may be a call of ours that takes long.
  func isOver() -> Bool {
    if failure == nil { failure = cancellation?.reason }
    return failure != nil
  }

  /// The shards that have a replica on a node, in the order of their keys.
  ///
  /// - Returns: nil when all shards have to be looked through.
  func shards(on node: NodeID) -> ShardKeyList? {
    nodeShards = nodeShards ?? server.nodes?.shards(in: state, isOver: isOver)
    return nodeShards?.keys(on: node)
  }

  /// The rows of a small relation; made once.
  func list(of relation: Relation) -> RelationList {
    if let list = lists[relation.id] { return list }
    guard case .listed(let rows) = relation.rows else {
      preconditionFailure("\(relation.name) is too long for a list")
    }
    let list = RelationList(rows: rows(self))
    lists[relation.id] = list
    return list
  }

  /// A number for a shard, whose key is longer than SQLite's row numbers.
  ///
  /// - Returns: nil, with a `failure`, when too many have one.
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

  /// Databases whose shards the user may see; nil: all.
  lazy var visibleDatabases: Set<DatabaseID>? =
    session.user.reading == .everything
    ? nil : Set(state.databases().lazy.filter(session.user.owns).map(\.id))

  func isVisible(_ database: DatabaseID) -> Bool { visibleDatabases?.contains(database) ?? true }

  lazy var roleNumbers = RoleNumbers(of: state)
  lazy var style = session.settings.style

  /// What `now()` gives: one time for a whole transaction.
  var transactionTime: WallTime { session.transactionStart ?? now }
}

/// What a query may know of the session that runs it.
package struct SessionView: Hashable, Sendable {
  package var user: SessionUser
  var settings: SessionSettings
  var process: UInt32
  /// nil: the transaction begins with the query.
  package var transactionStart: WallTime?

  package init(user: SessionUser, settings: SessionSettings, process: UInt32) {
    (self.user, self.settings, self.process) = (user, settings, process)
  }
}

/// What a query may know of the server that runs it, beside the state.
package struct ServerView: Sendable {
  /// In the order of the log, up to the version that the query reads.
  package var changes: [Change] = []
  package var slots: [SlotStatus] = []
  /// nil: queries look for a node's shards among all.
  package var nodes: NodeIndex?

  package init(
    changes: [Change] = [], slots: [SlotStatus] = [], nodes: NodeIndex? = nil
  ) {
    self.changes = changes
    self.slots = slots
    self.nodes = nodes
  }
}

/// Roles have names only; PostgreSQL's catalogs want numbers too.
struct RoleNumbers {
  /// Whom the tables here belong to.
  static let system: (id: TypeID, name: String) = (10, "aion")

  private var numbers: [String: TypeID] = [:]
  private var names: [TypeID: String] = [:]

  /// The same name has the same number on all members, as long as no other one is in its place.
  init(of state: ClusterSnapshot) {
    add(Self.system.name, as: Self.system.id)
    for role in state.roles() { add(role.name) }
    // A database may belong to a role that was never made.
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

/// The rows of a small relation, found by the value of any column.
final class RelationList {
  let rows: [[SQLValue]]
  private var places: [Int: [SQLValue: [Int]]] = [:]

  init(rows: [[SQLValue]]) { self.rows = rows }

  /// - Parameter value: In its normal form.
  func places(where column: Int, is value: SQLValue) -> [Int] {
    if places[column] == nil {
      places[column] = Dictionary(grouping: rows.indices) { rows[$0][column].normal }
    }
    return places[column]?[value] ?? []
  }
}
