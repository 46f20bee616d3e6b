import AionCatalog
import AionModel

extension ShardJudgement {
  /// The old leader reports for the revoked grant only after it has ended its lease and stopped
  /// writing. So its position is final, a voter at that position has every write, and there is no
  /// lease to wait for. A split needs a majority there, so that any failover of the sibling finds a
  /// voter that can derive it.
  func handOver(to target: NodeID) -> Verdict {
    guard let last = report(of: leader)?.position, let own = reporter(on: leader.node),
      let answered = tracked[leader.node]?.reached
    else {
      return !hasLasted(age, rules.handOverTimeout) || awaitsWork(on: [leader.node], after: age)
        ? .wait(.reports([leader.node]))
        : .seal(.handOver, reason: "its leader \(leader.node) has not answered the hand-over")
    }
    func hasAll(_ voter: ShardReplica) -> Bool { report(of: voter)?.position == last }
    if target == leader.node {
      if splitRefusal != nil { return .step(.grant(leader.node, process: own, alone: false)) }
      if now - answered < rules.lastEntries * 2, shard.isMajority(hasAll) {
        return .step(.divide(at: last))
      }
    } else if let voter = shard.voters.first(where: { $0.node == target }), hasAll(voter),
      shard.present.contains(voter), isWilling(target), let process = reporter(on: target)
    {
      return .step(.grant(target, process: process, alone: false))
    }
    if target != leader.node, !isWilling(leader.node) { return feed(target, through: last) }
    let late = target == leader.node ? shard.voters.filter { !hasAll($0) }.map(\.node) : [target]
    let isTargetBusy = target != leader.node && awaitsWork(on: [target], after: age)
    return !hasLasted(now - answered, rules.lastEntries) || isTargetBusy
      ? .wait(.catchingUp(late)) : .step(.grant(leader.node, process: own, alone: false))
  }

  /// The leader declines, so it cannot get the shard back. Any willing voter will do, and there is
  /// no time limit while one makes progress.
  private func feed(_ target: NodeID, through last: ReplicaPosition) -> Verdict {
    for voter in willingVoters where position(of: voter) == last {
      if let process = reporter(on: voter.node) {
        return .step(.grant(voter.node, process: process, alone: false))
      }
    }
    let idle = willingVoters.compactMap { tracked[$0.node]?.reached }.max().map { now - $0 } ?? age
    guard isFailoverDue(after: idle - rules.catchUpTimeout),
      !awaitsWork(on: shard.voters.map(\.node), after: age)
    else {
      return .wait(.catchingUp([target]))
    }
    return .seal(.stalled, reason: "no voter gets the entries of \(leader.node)")
  }
}
