import AionModel

extension ReplicaPass {
  /// Whether this is a learner that can be promoted once it is caught up.
  func isPromotable(_ replica: Replica) -> Bool {
    !replica.isVoting && nodes.isCandidate(replica.node)
  }

  /// Whether this is a learner that the shard waits for. Its node may be away for a moment.
  func isPending(_ replica: Replica, in shard: Int) -> Bool {
    !replica.isVoting && mayVoteLater(replica.node) && !isOverdue(replica.node, in: shard)
  }

  private func mayVoteLater(_ node: Int) -> Bool { nodes.isFit(node) && !nodes.isLost[node] }

  func isOverdue(_ learner: Int, in shard: Int) -> Bool {
    let overdue = nodes.observed.learners.overdue
    return !overdue.isEmpty && overdue.contains(key(of: learner, in: shard))
  }

  func isStaged(_ learner: Int, in shard: Int) -> Bool {
    nodes.observed.learners.staged.contains(key(of: learner, in: shard))
  }

  func key(of node: Int, in shard: Int) -> ReplicaCatchupKey {
    ReplicaCatchupKey(shard: table.shards[shard].key, node: nodes.ids[node])
  }

  /// The learners that would replace no voter if they were caught up. A shard without a live quorum
  /// has none: its learners may have the last copies.
  mutating func unneededLearners(of shard: Int) -> [Int] {
    let tally = table.tally(shard)
    guard tally.learners > 0, tally.isWellFormed, tally.hasLiveQuorum else { return [] }
    let learners = table[shard].filter { !$0.isVoting }
    // A voter that is away may be lost soon, so its learner stays.
    let wanted = factor - table[shard].count { $0.isVoting && nodes.isLive[$0.node] && stays($0) }
    guard wanted > 0 else {
      let helpful = takeOver(in: shard)?.learner
      return learners.map(\.node).filter { $0 != helpful }
    }
    var ranked: [(isOverdue: Int, conflicts: NodeChooser.Conflicts, node: Int)] = []
    // An overdue learner also stays while its node restarts, or it would be staged there again.
    for learner in learners where mayVoteLater(learner.node) {
      let conflicts = conflicts(of: learner.node, in: shard, apartFrom: .stayingVoters)
      ranked.append((isOverdue(learner.node, in: shard) ? 1 : 0, conflicts, learner.node))
    }
    let needed = ranked.sorted(by: <).prefix(wanted).map(\.node)
    return learners.map(\.node).filter { !needed.contains($0) }
  }

  /// Counts the copies under way, and the learners that no promotion waits for: the unneeded ones,
  /// and those of shards that cannot change.
  mutating func countLearners(
    into counts: inout LearnerObservations, caughtUp: Set<ReplicaCatchupKey>
  ) {
    for shard in table.shards.indices {
      let learners = table[shard].filter { !$0.isVoting }.map(\.node)
      var idle = learners
      if table.tally(shard).hasLiveQuorum {
        // One that relieves a disk looks unneeded where its effect is anticipated.
        idle = unneededLearners(of: shard).filter { space.isEmpty || !isStaged($0, in: shard) }
      }
      for learner in idle { counts.idle[nodes.ids[learner], default: 0] += 1 }
      guard let size = size(of: shard), let source = source(of: shard) else { continue }
      for learner in learners
      where !idle.contains(learner) && nodes.isLive[learner] && !isOverdue(learner, in: shard)
        && !caughtUp.contains(key(of: learner, in: shard))
      {
        counts.copies.count(size, from: source, to: nodes.ids[learner])
      }
    }
  }

  /// The learner that is to replace a voter: one that widens the spread, else one that relieves a
  /// full disk or evens the load.
  mutating func takeOver(in shard: Int) -> (learner: Int, follower: Int, cause: RepairCause)? {
    var forLoad: (learner: Int, follower: Int, cause: RepairCause)?
    for learner in table[shard] where isPending(learner, in: shard) {
      guard let (follower, cause) = relieved(by: learner.node, in: shard) else { continue }
      if case .narrowSpread = cause { return (learner.node, follower, cause) }
      forLoad = forLoad ?? (learner.node, follower, cause)
    }
    return forLoad
  }

  /// The follower that the learner replaces: the one whose removal widens the spread most, else the
  /// one on the most loaded node. That node must have more load than the learner's, so that
  /// each replacement evens the load, and repeated passes come to an end.
  private mutating func relieved(by learner: Int, in shard: Int) -> (Int, RepairCause)? {
    if let voter = fullVoter(relievedBy: learner, in: shard) {
      return (voter, .unevenLoad(nodes.ids[voter], replicas: load.replicas[voter]))
    }
    let evensLoad = goals.contains(.load) && needsNoRepair(shard)
    var best: (gain: NodeChooser.Conflicts, load: Int, node: Int, cause: RepairCause)?
    for replica in table[shard] where replica.role == .follower {
      let node = replica.node
      let own = conflicts(of: node, in: shard, apartFrom: .voters)
      let other = conflicts(of: learner, in: shard, apartFrom: .voters, moving: node)
      let burden = burden(of: node)
      guard other < own || (evensLoad && other == own && burden > self.burden(of: learner)),
        mayReplaceAtOnce(node, in: shard)
      else { continue }
      let gain = other < own ? own : 0
      if let best, (best.gain, best.load) >= (gain, burden) { continue }
      let id = nodes.ids[node]
      let cause: RepairCause =
        other < own ? .narrowSpread(id) : .unevenLoad(id, replicas: load.replicas[node])
      best = (gain, burden, node, cause)
    }
    return best.map { ($0.node, $0.cause) }
  }

  /// Whether a caught-up learner can take the voter's place in one step.
  func mayReplaceAtOnce(_ voter: Int, in shard: Int) -> Bool {
    // A learner has the data, and the leader is in every majority of two voters.
    let tally = table.tally(shard)
    return goals.contains(.everySpread) && tally.voters == 2 && voter != tally.leader
      || canReplace(voter, in: shard)
  }

  /// Whether the shard needs no repair, and has enough voters to lose one for a moment.
  func needsNoRepair(_ shard: Int) -> Bool {
    isSound(shard, voters: max(factor, 3)...max(factor, 3))
  }

  /// Whether the shard has all its voters, all are live, and no replica must leave its node.
  func isSound(_ shard: Int) -> Bool { isSound(shard, voters: factor...Int.max) }

  private func isSound(_ shard: Int, voters: ClosedRange<Int>) -> Bool {
    let tally = table.tally(shard)
    return tally.isWellFormed && voters.contains(tally.voters) && tally.downVoters == 0
      && !table[shard].contains { table.nodes.isVacating[$0.node] || $0.isSick }
  }
}
