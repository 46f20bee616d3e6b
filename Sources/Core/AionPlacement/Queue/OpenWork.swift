import AionCatalog
import AionLeadership
import AionModel

/// The work that maintenance has before it. It follows the differences between two rounds, so an
/// event costs time for the shards that it touches. Only the first round reads all shards.
struct OpenWork: Sendable {
  /// What the last round has seen.
  private struct Seen: Sendable {
    var state = ClusterSnapshot()
    var stored = StoredRules()
    var nodes: [NodeID: NodeCondition] = [:]
    var sick: [ShardKey: [NodeID]] = [:]
    var caughtUp: Set<ReplicaCatchupKey> = []
    var overdue: Set<ReplicaCatchupKey> = []
  }

  /// What has happened between two rounds.
  struct News {
    var failovers: [ShardKey] = []
    /// The learners that have come, caught up or gone.
    var turnover = 0
    var settled: [ShardKey] = []
  }

  var queue = RepairQueue()
  /// The recorded shards whose leaders are down, or may be suspect.
  private(set) var failovers = ShardSet()
  /// The granted shards on their way to a goal, which the counts of the nodes do not show yet.
  private(set) var changing = ShardSet()
  /// Counts each time that a round or a pass has read a shard.
  var shardsRead = 0
  /// The elector has the hosted ones.
  private var recorded: [NodeID: ShardSet] = [:]
  private var seen = Seen()
  private var news = News()

  func shards(on node: NodeID, _ elector: Elector) -> [ShardKey] {
    (recorded[node] ?? ShardSet()).keys + elector.shards(on: node)
  }

  mutating func follow(
    _ state: ClusterSnapshot, by triage: inout Triage, caughtUp: Set<ReplicaCatchupKey>,
    _ elector: Elector
  ) -> News {
    let isFirst = seen.state.shardCount == 0
    followShards(in: state, by: &triage)
    var touched = followGoals(in: state)
    if !isFirst {
      followTables(in: state, by: &triage)
      touched += shardsOnChangedNodes(in: state, by: triage, elector)
    }
    touched += Set(seen.sick.keys).union(triage.sick.keys).filter {
      seen.sick[$0] != triage.sick[$0]
    }
    let learners = caughtUp.subtracting(seen.caughtUp).union(
      triage.overdue.symmetricDifference(seen.overdue))
    news.turnover += learners.count
    for key in Set(touched + learners.map(\.shard)).sorted() {
      if let shard = state.shard(key) { examine(shard, by: &triage) }
    }
    seen = Seen(
      state: state.withoutKeys, stored: triage.stored, nodes: triage.nodes, sick: triage.sick,
      caughtUp: caughtUp,
      overdue: triage.overdue)
    return exchange(&news, with: News())
  }

  /// Queues a shard that should be queued already.
  ///
  /// - Returns: Whether it was missing.
  mutating func patrol(_ shard: ShardDescriptor, by triage: inout Triage) -> Bool {
    shardsRead += 1
    guard
      triage.need(of: shard) != queue[shard.key]
        || triage.mayFailOver(shard) != failovers.contains(shard.key)
    else { return false }
    examine(shard, by: &triage)
    return true
  }

  private mutating func examine(_ shard: ShardDescriptor, by triage: inout Triage) {
    shardsRead += 1
    note(triage.need(of: shard), mayFailOver: triage.mayFailOver(shard), of: shard.key)
  }

  private mutating func note(_ need: RepairNeed?, mayFailOver: Bool, of key: ShardKey) {
    if need == nil, queue[key] != nil { news.settled.append(key) }
    queue.note(need, of: key)
    failovers[key] = mayFailOver ? () : nil
    if mayFailOver { news.failovers.append(key) }
  }

  private mutating func followShards(in state: ClusterSnapshot, by triage: inout Triage) {
    state.forEachShardChanged(since: seen.state.shardVersion) { old, new in
      guard old != new else { return }
      if old?.hasLearners == true || new?.hasLearners == true { news.turnover += 1 }
      if let old { index(old, asRecorded: false) }
      if let new {
        if triage.stored.hosts.kind(of: new.key.table) == .recorded { index(new, asRecorded: true) }
        examine(new, by: &triage)
      } else if let old {
        note(nil, mayFailOver: false, of: old.key)
      }
    }
  }

  private mutating func index(_ shard: ShardDescriptor, asRecorded isRecorded: Bool) {
    guard isRecorded || !recorded.isEmpty else { return }
    for placement in shard.placements {
      recorded[placement.node, default: ShardSet()][shard.key] = isRecorded ? () : nil
      if !isRecorded, recorded[placement.node]?.isEmpty == true { recorded[placement.node] = nil }
    }
  }

  /// - Returns: The queued shards that the elector has opened to the planners again.
  private mutating func followGoals(in state: ClusterSnapshot) -> [ShardKey] {
    state.differences(of: ShardLeadership.self, since: seen.state).compactMap { old, new in
      guard let key = (new ?? old)?.key else { return nil }
      changing[key] = new?.movesLoad == true ? () : nil
      return new?.isBusy != true && queue[key] != nil ? key : nil
    }
  }

  private mutating func followTables(in state: ClusterSnapshot, by triage: inout Triage) {
    let (old, new) = (seen.stored, triage.stored)
    guard new.differsInPolicies(from: old) || new.hosts.differsInKinds(from: old.hosts) else {
      return
    }
    var rank = 0
    while rank < state.shardCount {
      let table = state.shardRecords.element(at: rank).key.table
      rank += state.run(of: table).count
      let kind = new.hosts.kind(of: table)
      guard new.policy(of: table) != old.policy(of: table) || kind != old.hosts.kind(of: table)
      else { continue }
      for shard in state.shards(of: table) {
        index(shard, asRecorded: kind == .recorded)
        examine(shard, by: &triage)
      }
    }
  }

  private func shardsOnChangedNodes(
    in state: ClusterSnapshot, by triage: Triage, _ elector: Elector
  ) -> [ShardKey] {
    let labelled = Set(
      state.differences(of: NodeAttributes.self, since: seen.state).compactMap { ($1 ?? $0)?.key })
    guard seen.nodes != triage.nodes || !labelled.isEmpty else { return [] }
    return labelled.union(seen.nodes.keys).union(triage.nodes.keys).flatMap { node -> [ShardKey] in
      let (old, new) = (seen.nodes[node], triage.nodes[node])
      if labelled.contains(node) || old?.isLost != new?.isLost || old?.isDraining != new?.isDraining
      {
        return shards(on: node, elector)
      }
      guard old != new else { return [] }
      // That gives no hosted shard a need that has none.
      let hosted = queue.isEmpty ? [] : elector.shards(on: node).filter { queue[$0] != nil }
      return (recorded[node] ?? ShardSet()).keys + hosted
    }
  }
}
