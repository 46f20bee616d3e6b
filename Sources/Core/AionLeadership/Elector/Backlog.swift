package import AionCatalog
import AionModel

/// The shards that the elector still has to look at, because they may not be at rest any more. When
/// a zone fails that is every shard, and no heartbeat may wait for all of them.
///
/// Until its turn a shard is only not tracked, which delays its next step and nothing else.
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

  private var items: [Item] = []
  /// The shards that were taken since the last tick.
  fileprivate var taken = 0

  var isEmpty: Bool { items.isEmpty }
  var nodeCount: Int { items.count }

  mutating func add(_ shards: ShardSet) {
    items.append(Item(node: nil, chores: .awaitClaim, rest: (shards, 0)))
  }

  mutating func addShards(on node: NodeID, _ chores: Chores) {
    guard !items.contains(where: { $0.node == node && $0.chores == chores && $0.rest == nil })
    else { return }
    items.append(Item(node: node, chores: chores))
  }

  /// Removes some shards of the first item.
  mutating func take(atMost limit: Int, by index: ReplicaIndex) -> (item: Item, keys: [ShardKey])? {
    guard let item = items.first else { return nil }
    let (shards, rank) = item.rest ?? (item.node.map { index[$0] } ?? ShardSet(), 0)
    let keys = shards.elements(fromRank: rank).lazy.map(\.key).first(limit)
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
  package var hasBacklog: Bool { index != nil && !backlog.isEmpty }

  /// For each tick.
  package mutating func workOffBacklog(at now: Instant) {
    backlog.taken = 0
    continueBacklog(atMost: rules.workLimit, at: now)
  }

  /// All calls between two ticks share the limit, because each node of a zone fails in an entry of
  /// its own.
  mutating func continueBacklog(atMost limit: Int, at now: Instant) {
    while backlog.taken < limit, let index,
      let (item, keys) = backlog.take(atMost: limit - backlog.taken, by: index)
    {
      backlog.taken += keys.count
      for key in keys { look(at: key, for: item, at: now) }
    }
  }

  private mutating func look(at key: ShardKey, for item: Backlog.Item, at now: Instant) {
    if item.chores.contains(.skipFollowers), !shards.contains(key),
      state.shard(key)?.leader?.node != item.node
    {
      return work.read += 1
    }
    if item.chores.contains(.awaitClaim) { awaitClaim(to: key, by: item.node, at: now) }
    if item.chores.contains(.wakeHosts) {
      for node in state.assignedNodes(of: key) { hosts.wake(node) }
    }
    guard let shard = state.hostedShard(key) else { return }
    if item.chores.contains(.noteRestartLoop) { track(shard, at: now) { $0.noteRestartLoop() } }
    consider(shard, at: now)
  }

  /// A copy for reading that has looked at all shards, and judges a newer state by the reports so
  /// far. Making it can take as long as a census.
  package func viewing(_ newer: ClusterSnapshot, at now: Instant) -> Elector {
    var copy = self
    if let census { copy.note(census.order.take(), at: now) }
    copy.continueBacklog(atMost: .max, at: now)
    copy.state = newer
    return copy
  }
}
