package import AionCatalog
package import AionModel

/// Finds the shards that match the constraints, seeking past the keys between them.
package struct ShardSearch {
  private let state: ClusterSnapshot
  private let conditions: ShardConditions
  /// The current contiguous range.
  private var run: ShardRun?
  /// The lowest key of the next range, or nil at the end.
  private var start: ShardKey?
  /// Used for one shard number across all tables.
  private var places: OrderedTree<ShardPlace, Void>.Iterator?
  /// Used for the shards on one node.
  private var keys: ShardKeyList.Iterator?

  package init(_ conditions: ShardConditions, in state: ClusterSnapshot) {
    self.init(conditions, in: state, among: nil)
  }

  /// - Parameter keys: Restricts the search to these shards.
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

  /// Returns the next shards in key order, at most `limit`. The result is empty at the end.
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
