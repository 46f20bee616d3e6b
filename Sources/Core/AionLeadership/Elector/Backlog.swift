import AionCatalog
import AionModel

/// The shards that the elector still has to look at, because they may not be at rest any more.
///
/// When a zone fails that is every shard. Looking at a million at once would hold up heartbeats for
/// so long that healthy nodes would expire, too. So a failed node adds only one item here, and each
/// tick works off a limited number of its shards. Until its turn a shard is only not tracked, which
/// delays its next step and nothing else.
///
/// `index` says which shards each node has. A new leader gets it from a *census*, which is one look
/// at every shard, made beside the heartbeats.
///
/// Invariants: once the census has come, `index` has the replicas of the followed state, and each
/// shard that needs tracking is tracked or in an item. While one is ordered, there is no index.
struct Backlog: Sendable {
  /// What else is to be done for a shard.
  struct Chores: OptionSet {
    let rawValue: UInt8
    /// If it is reported, its leader must say again that it leads.
    static let awaitClaim = Chores(rawValue: 1)
    /// Its hosts must hear that it is probed.
    static let wakeHosts = Chores(rawValue: 2)
    /// If it is at rest, it stays so unless the node leads it.
    static let skipFollowers = Chores(rawValue: 4)
    static let noteRestartLoop = Chores(rawValue: 8)
  }

  struct Item: Sendable {
    /// The node that all of its shards are on; nil for those of a census.
    let node: NodeID?
    let chores: Chores
    /// Nil until the node has its turn.
    fileprivate var rest: (shards: ShardSet, rank: Int)?
  }

  private(set) var index: ReplicaIndex?
  /// The census that is awaited.
  private(set) var order: Census.Order?
  private var isOrderTaken = false
  private var items: [Item] = []
  /// The shards that were taken since the last tick.
  private var taken = 0

  var isEmpty: Bool { items.isEmpty }
  var nodeCount: Int { items.count }
  var awaitsCensus: Bool { if case .some = order { true } else { false } }

  mutating func place(_ new: Census.Order) {
    index = nil
    order = new
    isOrderTaken = false
  }

  mutating func takeOrder() -> Census.Order? { exchange(&isOrderTaken, with: true) ? nil : order }

  /// - Returns: Whether it is the awaited one.
  mutating func note(_ census: Census, in state: ClusterSnapshot) -> Bool {
    guard order?.state.applied == census.state.applied else { return false }
    order = nil
    index = census.index
    follow(from: census.state, to: state)
    items.append(Item(node: nil, chores: .awaitClaim, rest: (census.unusual, 0)))
    return true
  }

  mutating func follow(from old: ClusterSnapshot, to new: ClusterSnapshot) {
    index?.follow(from: old, to: new)
  }

  mutating func beginTick() { taken = 0 }

  mutating func addShards(on node: NodeID, _ chores: Chores) {
    guard !items.contains(where: { $0.node == node && $0.chores == chores && $0.rest == nil })
    else { return }
    items.append(Item(node: node, chores: chores))
  }

  /// Removes some shards of the first item.
  mutating func take(inThisTick limit: Int) -> (item: Item, keys: [ShardKey])? {
    guard taken < limit, let index, let item = items.first else { return nil }
    let (shards, rank) = item.rest ?? (item.node.map { index[$0] } ?? ShardSet(), 0)
    let keys = shards.elements(fromRank: rank).lazy.map(\.key).first(limit - taken)
    taken += keys.count
    items[0].rest = (shards, rank + keys.count)
    if rank + keys.count == shards.count { items.removeFirst() }
    return (item, keys)
  }
}

extension Sequence {
  /// Unlike `prefix` of a tree's elements, it does not search for each of them.
  package func first(_ count: Int) -> [Element] {
    var rest = makeIterator()
    var taken: [Element] = []
    while taken.count < count, let next = rest.next() { taken.append(next) }
    return taken
  }
}

extension Elector {
  /// Whether `workOffBacklog` has something to do.
  package var hasBacklog: Bool { backlog.index != nil && !backlog.isEmpty }

  /// For each tick.
  package mutating func workOffBacklog(at now: Instant) {
    hosts.freeList()
    backlog.beginTick()
    continueBacklog(atMost: rules.workLimit, at: now)
  }

  /// All calls between two ticks share the limit, because each node of a zone fails in an entry of
  /// its own.
  mutating func continueBacklog(atMost limit: Int, at now: Instant) {
    while let (item, keys) = backlog.take(inThisTick: limit) {
      for key in keys { look(at: key, for: item, at: now) }
    }
  }

  private mutating func look(at key: ShardKey, for item: Backlog.Item, at now: Instant) {
    if item.chores.contains(.skipFollowers), !tracker.shards.contains(key),
      state.shard(key)?.leader?.node != item.node
    {
      return tracker.countRead()
    }
    if item.chores.contains(.awaitClaim) { awaitClaim(to: key, by: item.node, at: now) }
    if item.chores.contains(.wakeHosts) {
      for node in state.assignedNodes(of: key) { hosts.wake(node) }
    }
    guard let shard = state.hostedShard(key) else { return }
    if item.chores.contains(.noteRestartLoop) { track(shard, at: now) { $0.noteRestartLoop() } }
    consider(shard, at: now)
  }
}
