import AionCatalog
import AionModel

extension ShardJudgement {
  /// A loss holds for its placing, whatever has happened to the shard since.
  func loss(of replica: ShardReplica) -> CopyLoss? {
    guard let place = tracked.place(of: replica.node), tracked.reports[place].report.loss != nil,
      case let report = tracked.reports[place].report,
      report.placing == Placing(of: replica), reporter(on: replica.node) != nil
    else { return nil }
    return report.loss
  }

  /// Also those whose losses the catalog does not have yet.
  var lostVoters: [ShardReplica] {
    shard.voters.filter { !shard.present.contains($0) || loss(of: $0) != nil }
  }

  /// The next step for the copies that are lost. Their hosts report no position, so safety does not
  /// wait for it.
  var repair: ShardStep.Action? {
    for replica in shard.present {
      let isSuspect = shard.suspects.contains(replica)
      switch loss(of: replica) {
      case .missing: return .renew(replica.node)
      case .doubtful where !shard.voters.contains(replica): return .renew(replica.node)
      case .damaged, .doubtful:
        // The mark makes the other replicas report.
        guard isSuspect else { return .suspect(replica.node) }
        if doesWithout(replica) || isLastResort { return .renew(replica.node) }
      case nil:
        if isSuspect, elector.process(of: replica.node)?.traits.hasInventory == false {
          return .renew(replica.node)
        }
      }
    }
    if let node = voterToRebuild, report(of: leader)?.isConfirmed == true,
      shard.isMajority(isCaughtUp)
    {
      return .suspect(node)
    }
    return reopening
  }

  /// Whether a majority of the others has all that the leader wrote before the copy stopped.
  private func doesWithout(_ replica: ShardReplica) -> Bool {
    guard shard.record.stage == .serving, report(of: leader)?.isConfirmed == true,
      let since = tracked[replica.node]?.since
    else { return false }
    return hasLasted(now - since, rules.lastEntries) && shard.isMajority(isCaughtUp)
  }

  /// Whether force has found no copy at all, so that the shard can only begin empty.
  private var isLastResort: Bool {
    guard case .sealed(_, .survivor) = shard.record.stage else { return false }
    return hasLasted(age, ElectorTime.survivors)
      && shard.present.allSatisfy { position(of: $0) == nil }
  }

  /// Whether the leader can neither write nor replace the doubtful copies. Only an election can
  /// count them.
  var isBlockedByDoubt: Bool {
    guard !shard.suspects.isEmpty, case let lost = lostVoters else { return false }
    return lost.allSatisfy { loss(of: $0) == .doubtful } && !shard.isMajority { !lost.contains($0) }
  }

  /// Nodes that crash while a table is created leave doubtful copies, and that must not need force.
  /// Once every voter has answered, the furthest has all that any copy has.
  private var reopening: ShardStep.Action? {
    guard case .sealed(_, let rule) = shard.record.stage, rule != .survivor,
      !shard.isMajority({ position(of: $0) != nil })
    else { return nil }
    let silent = shard.voters.filter { position(of: $0) == nil }
    // Under the rule of the holders, the new placings count already.
    let rest = rule == .majority ? silent.filter { !hasRowsElsewhere($0.node) } : silent
    return rest.allSatisfy { loss(of: $0) == .doubtful } ? .reopen(doubtful: rest.map(\.node)) : nil
  }

  /// Whether the node's engine reaches the rows on shared storage. A loss of its copy or its disk,
  /// which the catalog may have recorded, has then cost nothing.
  func hasRowsElsewhere(_ node: NodeID) -> Bool {
    elector.process(of: node)?.keepsLocalCopies == false && reporter(on: node) != nil
      && shard.replica(on: node).flatMap(position) ?? .zero > .zero
  }
}
