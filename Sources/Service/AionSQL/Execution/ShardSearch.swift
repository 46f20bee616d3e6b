package import AionCatalog
package import AionModel

/// Finds the shards that conditions leave, from key to key, without reading what lies between them.
package struct ShardSearch {
  private let state: ClusterSnapshot
  private let conditions: ShardConditions
  /// Shards that lie together.
  private var run: ShardRun?
  /// Where the next run may begin; nil: nowhere.
  private var start: ShardKey?
  /// All tables' shards of one number.
  private var places: OrderedTree<ShardPlace, Void>.Iterator?
  /// Those on one node.
  private var keys: ShardKeyList.Iterator?

  package init(_ conditions: ShardConditions, in state: ClusterSnapshot) {
    self.init(conditions, in: state, among: nil)
  }

  /// - Parameter keys: nil: any of the state's shards may be looked for.
  init(_ conditions: ShardConditions, in state: ClusterSnapshot, among keys: ShardKeyList?) {
    self.state = state
    self.conditions = conditions
    self.keys = keys?.makeIterator()
    start = conditions.first
    if keys == nil, conditions.isByNumber {
      places =
        state.shardPlaces.elements(
          from: ShardPlace(conditions.first), through: ShardPlace(conditions.last)
        ).makeIterator()
    }
  }

  /// Removes and returns up to `limit` shards, in the order of their keys; none at the end.
  package mutating func next(_ limit: Int) -> [ShardDescriptor] {
    guard keys == nil, places == nil else { return listed(limit) }
    while true {
      if let shards = run?.next(limit), !shards.isEmpty { return shards }
      guard let keys = nextRun() else { return [] }
      run = state.shards(from: keys.lowerBound, through: keys.upperBound)
      start = keys.upperBound.next
    }
  }

  private func nextRun() -> ClosedRange<ShardKey>? {
    var start = start
    while let from = start, from <= conditions.last {
      guard let key = state.firstShardKey(from: from), let first = conditions.first(from: key)
      else { return nil }
      if first == key { return key...conditions.end(from: key) }
      start = first
    }
    return nil
  }

  private mutating func listed(_ limit: Int) -> [ShardDescriptor] {
    var shards: [ShardDescriptor] = []
    while shards.count < limit, let key = keys?.next() ?? places?.next()?.key.key {
      if conditions.first(from: key) == key, let shard = state.shard(key) { shards.append(shard) }
    }
    return shards
  }
}
