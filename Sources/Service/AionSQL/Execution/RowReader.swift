import AionCatalog
import AionModel

/// Iterates over the rows of a relation for SQLite, under the constraints that
/// `RelationModule.plan` chose.
protocol RowReader: AnyObject {
  /// Restarts the scan.
  ///
  /// - Parameter plan: Identifies the constraints that `values` belong to.
  func start(_ plan: Int, _ values: [SQLValue])
  var isAtEnd: Bool { get }
  func advance()
  func value(_ column: Int) -> SQLValue
  /// The row ID. It must not depend on the plan: `OR` conditions and outer joins find one row by
  /// several plans. nil on failure, with the error in the context.
  var number: Int64? { get }
}

extension Relation {
  func reader(_ context: ReadContext) -> any RowReader {
    switch rows {
    case .listed: ListReader(context.list(of: self))
    case .shards: ShardReader(context)
    case .replicas: ReplicaReader(context)
    case .keyed(let source): KeyedReader(source, context)
    }
  }
}

private final class ListReader: RowReader {
  private let list: RelationList
  private var places: [Int]?
  private var next = 0

  init(_ list: RelationList) { self.list = list }

  /// - Parameter plan: The 1-based column that must equal the value, or 0 for a full scan.
  func start(_ plan: Int, _ values: [SQLValue]) {
    next = 0
    places = values.first.map { list.places(where: plan - 1, is: $0.normal) }
  }

  var isAtEnd: Bool { next >= (places?.count ?? list.rows.count) }
  func advance() { next += 1 }
  private var place: Int { places?[next] ?? next }
  func value(_ column: Int) -> SQLValue { list.rows[place][column] }
  var number: Int64? { Int64(place) }
}

/// Reads shards from the tree in key order, a thousand at a time.
private final class ShardReader: RowReader {
  private let context: ReadContext
  /// Whether a node constraint matches any replica, or only the leader.
  private let isOfReplicas: Bool
  private var search: ShardSearch?
  private(set) var node: NodeID?
  private(set) var role: ReplicaRole?
  /// The number of replicas, or leaders, still to be found on that node.
  private var left = 0
  private var shards: [ShardDescriptor] = []
  private var place = 0

  init(_ context: ReadContext, ofReplicas isOfReplicas: Bool = false) {
    self.context = context
    self.isOfReplicas = isOfReplicas
  }

  var shard: ShardDescriptor { shards[place] }

  /// - Parameter plan: The bits of `ShardConditions`.
  func start(_ plan: Int, _ values: [SQLValue]) {
    let conditions = ShardConditions(plan, values)
    start(conditions, among: conditions.flatMap { context.indexed($0, ofReplicas: isOfReplicas) })
  }

  /// - Parameter keys: The shards on the node, if the index is used.
  func start(_ conditions: ShardConditions?, among keys: ShardKeyList?) {
    (node, role) = (conditions?.node, conditions?.role)
    if let node {
      let counts = context.state.replicaCounts(on: node)
      left = isOfReplicas ? counts.total : counts.leaders
    }
    search = conditions.map { conditions in
      ShardSearch(conditions, in: context.state, among: keys)
    }
    fill()
  }

  private func fill() {
    (shards, place) = ([], 0)
    repeat {
      // SQLite cannot check for cancellation while this loop skips shards.
      guard node == nil || left > 0, !context.isOver() else { return shards = [] }
      shards = search?.next(1_000) ?? []
      if shards.isEmpty { return }
      if let node { keep(on: node) }
      shards.removeAll { !context.isVisible($0.key.database) }
    } while shards.isEmpty
  }

  private func keep(on node: NodeID) {
    shards.removeAll { shard in
      let found =
        isOfReplicas
        ? shard.placements.count { $0.node == node } : shard.leader?.node == node ? 1 : 0
      left -= found
      return found == 0
    }
  }

  var isAtEnd: Bool { place >= shards.count }

  func advance() {
    place += 1
    if place == shards.count { fill() }
  }

  func value(_ column: Int) -> SQLValue { shards[place].value(column) }
  var number: Int64? { context.number(of: shard.key) }
}

private final class ReplicaReader: RowReader {
  private let context: ReadContext
  private let shards: ShardReader
  /// Replaces `shards` when the node index is used.
  private var indexed: IndexedReplicas?
  private var key = ShardKey(database: 0, relation: 0, shard: 0)
  /// The replicas of the current shard. `place` is the current row.
  private var replicas: [ShardPlacement] = []
  private var place = 0
  private(set) var isAtEnd = true

  init(_ context: ReadContext) {
    self.context = context
    shards = ShardReader(context, ofReplicas: true)
  }

  func start(_ plan: Int, _ values: [SQLValue]) {
    let conditions = ShardConditions(plan, values)
    indexed = conditions.flatMap { IndexedReplicas($0, context) }
    guard indexed == nil else { return advance() }
    shards.start(conditions, among: nil)
    takeShard()
    skipOthers()
  }

  private func takeShard() {
    (replicas, place, isAtEnd) = ([], 0, shards.isAtEnd)
    guard !isAtEnd else { return }
    let shard = shards.shard
    (key, replicas) = (shard.key, shard.placements)
  }

  /// Advances to the first matching replica, starting at the current one.
  private func skipOthers() {
    while !isAtEnd {
      while place < replicas.count {
        if isWanted(replicas[place]) { return }
        place += 1
      }
      shards.advance()
      takeShard()
    }
  }

  private func isWanted(_ replica: ShardPlacement) -> Bool {
    if let role = shards.role, replica.role != role { return false }
    if let node = shards.node, replica.node != node { return false }
    return true
  }

  func advance() {
    if let hasRow = indexed?.advance() { return isAtEnd = !hasRow }
    place += 1
    skipOthers()
  }

  func value(_ column: Int) -> SQLValue {
    indexed?.value(column) ?? replicas[place].value(column, in: key)
  }

  /// A shard has fewer than 65,536 replicas.
  var number: Int64? {
    let (key, place) = indexed?.position() ?? (key, place)
    return context.number(of: key).map { $0 << 16 | Int64(place) }
  }
}

extension SQLValue {
  /// Converts an integral double to an integer, so that equal numbers hash alike.
  var normal: SQLValue {
    guard case .real(let number) = self, let whole = Int64(exactly: number) else { return self }
    return .integer(whole)
  }
}
