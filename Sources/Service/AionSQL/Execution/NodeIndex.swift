import AionCatalog
import AionModel
import Synchronization

/// An index of shards by node, for queries that name a node but no table.
///
/// The state has no such index, because it would cost memory and time on every write. The first
/// such query builds it, at a few bytes for each replica, and later queries update it
/// incrementally. No query waits for another: while one builds the index, the others scan all
/// shards.
package final class NodeIndex: Sendable {
  private struct State {
    var newest: NodeShards?
    var isBeingMade = false
    var lastUse = ContinuousClock.now
    var visits = 0

    mutating func keep(_ shards: NodeShards) {
      visits += shards.visits
      if shards.applied >= newest?.applied ?? .zero { newest = shards }
    }
  }

  private let state = Mutex(State())
  /// A scan of fewer shards than this does not use the index.
  let fewest: Int
  /// The same threshold for each replica on the node: a lookup costs more than skipping a shard.
  private let fewestForReplica: Int

  package init(fewest: Int = 2_048, forReplica fewestForReplica: Int = 4) {
    self.fewest = fewest
    self.fewestForReplica = fewestForReplica
  }

  /// Whether the index finds a node's replicas faster than a scan of `count` shards.
  func isFaster(than count: Int, for replicas: Int) -> Bool {
    count >= max(fewest, fewestForReplica * replicas)
  }

  /// The number of shards visited to build and update the index.
  package var visits: Int { state.withLock { $0.visits } }

  package var isMade: Bool { state.withLock { $0.newest != nil } }

  /// The index for a version of the state.
  ///
  /// - Parameter isOver: Whether the query must stop.
  /// - Returns: nil while another query builds the index, or if this query must stop.
  func shards(in snapshot: ClusterSnapshot, isOver: () -> Bool) -> NodeShards? {
    let known = state.withLock { state in
      state.lastUse = .now
      return state.newest
    }
    if let known {
      if let found = known.updated(to: snapshot, isOver: isOver) {
        change { $0.keep(found) }
        return found
      }
      if isOver() { return nil }
      // A transaction may keep reading an old version. Newer queries keep the shared index.
      if snapshot.applied < known.applied {
        let own = NodeShards().updated(to: snapshot, isOver: isOver)
        state.withLock { $0.visits += own?.visits ?? 0 }
        return own
      }
    }
    let isFree: Bool? = change { state in
      guard state.newest?.applied == known?.applied else { return nil }
      defer { state.isBeingMade = true }
      // An index that could not be updated would pin an old version of all shards.
      if !state.isBeingMade { state.newest = nil }
      return !state.isBeingMade
    }
    // Another query has built an index in the meantime.
    guard let isFree else { return shards(in: snapshot, isOver: isOver) }
    guard isFree else { return nil }
    let made = NodeShards().updated(to: snapshot, isOver: isOver)
    change { state in
      state.isBeingMade = false
      if let made { state.keep(made) }
    }
    return made
  }

  /// A replaced index may hold the last reference to an old version of the state. It is freed
  /// outside the lock, so that other queries do not wait.
  private func change<Result: Sendable>(_ body: (inout State) -> Result) -> Result {
    let (result, old) = state.withLock { state in
      let old = state.newest
      return (body(&state), old)
    }
    withExtendedLifetime(old) {}
    return result
  }

  /// Frees an unused index, and the version of the state that it pins.
  package func forget(unusedSince time: ContinuousClock.Instant) {
    change { state in
      if state.lastUse < time { state.newest = nil }
    }
  }
}

/// The shards on each node, at one version of the state.
struct NodeShards: Sendable {
  private var version = ShardVersion()
  private var lists: [NodeID: ShardKeyList] = [:]
  private(set) var applied = LogIndex.zero
  /// The number of shards visited for this version.
  private(set) var visits = 0

  func keys(on node: NodeID) -> ShardKeyList { lists[node] ?? ShardKeyList() }

  /// The index for another version of the state, in time proportional to the difference.
  ///
  /// - Returns: nil if the query must stop, or if so many shards moved that a rebuild is cheaper.
  func updated(to snapshot: ClusterSnapshot, isOver: () -> Bool) -> NodeShards? {
    var updated = self
    updated.applied = snapshot.applied
    updated.visits = 0
    let isNew = lists.isEmpty
    let mostMoves = max(1_024, snapshot.shardCount / 8)
    var (moves, isGivenUp) = (0, false)
    snapshot.forEachShardChanged(since: version) { old, new in
      updated.visits += 1
      if moves > mostMoves || updated.visits % 1_024 == 0 && isOver() { isGivenUp = true }
      guard !isGivenUp, let key = new?.key ?? old?.key else { return }
      if isNew {
        for replica in new?.placements ?? [] {
          updated.lists[replica.node, default: ShardKeyList()].append(key)
        }
      } else if updated.move(key, from: old?.placements ?? [], to: new?.placements ?? []) {
        moves += 1
      }
    }
    guard !isGivenUp else { return nil }
    updated.version = snapshot.shardVersion
    return updated
  }

  /// A shard has at most one replica on a node.
  ///
  /// - Returns: Whether the list of nodes changed. A change of roles does not count.
  private mutating func move(
    _ key: ShardKey, from old: [ShardPlacement], to new: [ShardPlacement]
  ) -> Bool {
    guard !old.elementsEqual(new, by: { $0.node == $1.node }) else { return false }
    for replica in old where !new.contains(where: { $0.node == replica.node }) {
      lists[replica.node]?.change(key, isThere: false)
    }
    for replica in new where !old.contains(where: { $0.node == replica.node }) {
      lists[replica.node, default: ShardKeyList()].change(key, isThere: true)
    }
    return true
  }
}
