import AionCatalog
import AionModel

/// Reads the replicas on one node from the node index. The index has the keys, so a shard is looked
/// up only for a replica's role or epoch.
struct IndexedReplicas {
  private let context: ReadContext
  private let conditions: ShardConditions
  private let node: NodeID
  private var keys: ShardKeyList.Iterator
  private var key = ShardKey(database: 0, relation: 0, shard: 0)
  /// The current replica and its position in its shard, once looked up.
  private var found: (replica: ShardPlacement, place: Int)?

  /// Starts before the first row. Fails if the index is of no use for the conditions.
  init?(_ conditions: ShardConditions, _ context: ReadContext) {
    guard let node = conditions.node, let keys = context.indexed(conditions, ofReplicas: true),
      !context.isOver()
    else { return nil }
    self.context = context
    self.conditions = conditions
    self.node = node
    self.keys = keys.makeIterator()
  }

  /// - Returns: false after the last row.
  mutating func advance() -> Bool {
    found = nil
    while let next = keys.next() {
      guard conditions.first(from: next) == next, context.isVisible(next.database) else { continue }
      key = next
      return true
    }
    return false
  }

  mutating func value(_ column: Int) -> SQLValue {
    if column < ShardConditions.nodeColumn { return key.value(column) }
    if column == ShardConditions.nodeColumn { return .text(node.name) }
    return lookUp().replica.value(column, in: key)
  }

  /// The shard, and the replica's position in it.
  mutating func position() -> (ShardKey, Int) { (key, lookUp().place) }

  private mutating func lookUp() -> (replica: ShardPlacement, place: Int) {
    if let found { return found }
    guard let replicas = context.state.shard(key)?.placements,
      let place = replicas.firstIndex(where: { $0.node == node })
    else { preconditionFailure("the index has \(key) on \(node), and the state has not") }
    found = (replicas[place], place)
    return (replicas[place], place)
  }
}

extension ReadContext {
  /// The shards on the node that the conditions name, or nil if a search by key is faster.
  func indexed(_ conditions: ShardConditions, ofReplicas: Bool) -> ShardKeyList? {
    guard let node = conditions.node, let index = server.nodes else { return nil }
    let counts = state.replicaCounts(on: node)
    guard (ofReplicas ? counts.total : counts.leaders) > 0, let count = conditions.reach(in: state),
      index.isFaster(than: count, for: counts.total)
    else { return nil }
    return shards(on: node)
  }
}
