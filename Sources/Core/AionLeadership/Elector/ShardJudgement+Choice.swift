import AionCatalog
import AionModel

// Which of the replicas that are far enough should lead. Safety depends on none of these choices.
extension ShardJudgement {
  /// The voters that have answered the present revision, and do not decline.
  var willingVoters: [ShardReplica] {
    shard.voters.filter {
      position(of: $0) != nil && isWilling($0.node) && shard.present.contains($0)
    }
  }

  /// The favourite; else, of the willing ones that have given the least trouble, the furthest.
  func preferred(among replicas: [ShardReplica]) -> [NodeID] {
    let willing = replicas.filter { isWilling($0.node) && shard.present.contains($0) }
    if let favourite, willing.contains(where: { $0.node == favourite }) { return [favourite] }
    let rested = willing.map(\.node).filter {
      history?.failures[$0].map { hasLasted(now - $0.time, $0.pause) } ?? true
    }
    let trusted = leastDoubted(among: rested)
    let best = willing.filter { trusted.contains($0.node) }
    let furthest = best.compactMap(position).max()
    return best.filter { position(of: $0) == furthest }.map(\.node)
  }

  /// Nodes that have failed as the shard's leader come last, the latest at the very end.
  func leastDoubted(among nodes: [NodeID]) -> [NodeID] {
    guard let least = nodes.map(doubt).min(by: <) else { return [] }
    return nodes.filter { doubt(of: $0) == least }
  }

  private func doubt(of node: NodeID) -> (recency: Duration, instability: Int) {
    let recency = history?.failures[node].map {
      max(.zero, ElectorTime.failureMemory - (now - $0.time))
    }
    return (recency ?? .zero, facts(about: node).isUnstable ? 1 : 0)
  }

  /// An operator's choice, the target of a failed hand-over, or the old leader if it was only
  /// silent together with the others.
  private var favourite: NodeID? {
    tracked.wishedLeader ?? tracked.intendedLeader
      ?? (commonReturn != nil && history?.failures[leader.node] == nil ? leader.node : nil)
  }

  /// When the last follower came back, if a majority needs some that were silent since the seal.
  private var commonReturn: Elector.Instant? {
    let returns = shard.voters.compactMap { voter -> Duration? in
      guard let time = facts(about: voter.node).timeSinceResuming, time <= age, voter != leader
      else { return nil }
      return willingVoters.contains(voter) ? time : nil
    }
    return returns.min().map { now - $0 }
  }

  /// The voters whose reports are worth a moment, because they may allow a better leader.
  func awaitedLeaders(before nodes: [NodeID]) -> [NodeID] {
    if let favourite, nodes == [favourite] { return [] }
    let silent = shard.voters.filter { report(of: $0) == nil }
    if favourite == leader.node, silent.contains(leader), let commonReturn,
      !hasLasted(now - commonReturn, ElectorTime.betterLeader)
    {
      return [leader.node]
    }
    guard !hasLasted(age, ElectorTime.betterLeader) else { return [] }
    let coming = silent.filter(answers).map(\.node)
    guard let chosen = nodes.first, tracked.wishedLeader == nil else { return coming }
    if let target = tracked.intendedLeader, coming.contains(target) { return [target] }
    let others = coming + willingVoters.map(\.node)
    return others.contains { doubt(of: $0) < doubt(of: chosen) } ? coming : []
  }

  /// The target of a failed hand-over, or a voter that has given less trouble than the furthest
  /// one. The furthest then only feeds it.
  func betterLeader(than furthest: NodeID) -> NodeID? {
    if let target = tracked.intendedLeader, target == favourite,
      target != furthest,
      history?.failures[furthest] == nil, willingVoters.contains(where: { $0.node == target })
    {
      return target
    }
    guard furthest != favourite, facts(about: furthest).isUnstable else {
      return nil
    }
    return preferred(among: willingVoters).first { doubt(of: $0) < doubt(of: furthest) }
  }

  /// All replicas that are far enough decline. One of them gets the shard, to pass it on.
  func feeding(from replicas: [ShardReplica], alone: Bool) -> ShardStep.Action? {
    guard !replicas.contains(where: { isWilling($0.node) }),
      let source = replicas.first(where: {
        shard.present.contains($0) && reporter(on: $0.node) != nil
      }),
      history?.failures[source.node].map({ hasLasted(now - $0.time, $0.pause) }) ?? true,
      let process = reporter(on: source.node), let floor = position(of: source)
    else { return nil }
    guard alone else {
      return leastDoubted(among: willingVoters.map(\.node)).first.map {
        .feed(source.node, process: process, target: $0)
      }
    }
    // The voters must be settled first. The source then declines, and the next seal has it feed.
    let voters = newVoters(under: source.node)
    return voters.contains(where: isWilling)
      ? .regroup(source.node, process: process, voters: voters, floor: floor) : nil
  }
}
