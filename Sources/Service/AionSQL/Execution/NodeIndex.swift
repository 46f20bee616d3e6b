import AionCatalog
import AionModel
import Synchronization

/// Which shards have a replica on which node, for queries that know the node and no table.
///
/// The state has no such index: it would cost memory and time at every write. So the first such
/// query makes it, in a few bytes a replica, and later ones bring it up to date by what has
/// changed. No query waits for another one: while the index is being made, others read all shards.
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
  /// With fewer shards to look through, an index is not worth its while.
  let fewest: Int
  /// Nor is it with fewer for each replica on the node, as looking up a shard takes longer than
  /// passing one over.
  private let fewestForReplica: Int

  package init(fewest: Int = 2_048, forReplica fewestForReplica: Int = 4) {
    self.fewest = fewest
    self.fewestForReplica = fewestForReplica
  }

  /// Whether it finds the replicas on a node sooner than a look at `count` shards does.
  func isFaster(than count: Int, for replicas: Int) -> Bool {
    count >= max(fewest, fewestForReplica * replicas)
  }

  /// How many shards were looked at for making the index and bringing it up to date.
  package var visits: Int { state.withLock { $0.visits } }

  /// Whether there is one now.
  package var isMade: Bool { state.withLock { $0.newest != nil } }

  /// The index for a version of the state.
  ///
  /// - Parameter isOver: Whether the query is to end before its time.
  /// - Returns: nil while another query makes it, and when this one is over.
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
      // A transaction may read an old version for long, and newer ones want the index.
      if snapshot.applied < known.applied {
        let own = NodeShards().updated(to: snapshot, isOver: isOver)
        state.withLock { $0.visits += own?.visits ?? 0 }
        return own
      }
    }
    let isFree: Bool? = change { state in
      guard state.newest?.applied == known?.applied else { return nil }
      defer { state.isBeingMade = true }
      // What could not be brought up to date keeps an old version of all shards in memory.
      if !state.isBeingMade { state.newest = nil }
      return !state.isBeingMade
    }
    // Another query has made one in the meantime.
    guard let isFree else { return shards(in: snapshot, isOver: isOver) }
    guard isFree else { return nil }
    let made = NodeShards().updated(to: snapshot, isOver: isOver)
    change { state in
      state.isBeingMade = false
      if let made { state.keep(made) }
    }
    return made
  }

  /// An index that is replaced may be the last to hold much of an old version of the state. That is
  /// freed after the lock, for which other queries would wait.
  private func change<Result: Sendable>(_ body: (inout State) -> Result) -> Result {
    let (result, old) = state.withLock { state in
      let old = state.newest
      return (body(&state), old)
    }
    withExtendedLifetime(old) {}
    return result
  }

  /// Gives the memory back, with that of the version of the state that the index is of.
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
  /// How many shards were looked at for this version.
  private(set) var visits = 0

  func keys(on node: NodeID) -> ShardKeyList { lists[node] ?? ShardKeyList() }

  /// The same for another version of the state; the time depends on what differs.
  ///
  /// - Returns: nil when the query is over, and when so many shards have moved that making it anew
  ///   is cheaper.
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

  /// A shard has one replica on a node at most.
  ///
  /// - Returns: Whether the nodes are others than before; other roles on the same change nothing.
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
