package import AionCatalog
import AionModel

extension Elector {
  /// As `ClusterSnapshot.review`, by the conditions of the shards at this moment.
  package func review(_ commands: [Command], at now: Instant) -> Review {
    state.review(commands, settings: settings, reports: reports(at: now))
  }

  func reports(at now: Instant) -> any HostReports { PresentReports(elector: self, now: now) }
}

private struct PresentReports: HostReports {
  let elector: Elector
  let now: Elector.Instant

  func costOfForcing(_ key: ShardKey) -> String? {
    guard let judge = elector.judge(of: key, at: now), !judge.electsSafely else { return nil }
    return judge.costOfForce
  }

  func losesQuorum(_ key: ShardKey, without node: NodeID) -> Bool {
    elector.judge(of: key, at: now)?.losesQuorum(without: [node]) == true
  }

  func idleVoters(of key: ShardKey) -> [NodeID] {
    elector.findings(about: key, at: now)?.idleVoters.map(\.node) ?? []
  }

  func unadoptedCopies(on node: NodeID) -> [ShardKey] {
    (elector.listedCopies(on: node) ?? []).filter {
      elector.state.keptShard($0.shard)?.replica(on: node) == nil
        && [.waiting, .orphan].contains(elector.state.standing(of: $0, on: node))
    }.map(\.shard)
  }
}

extension ShardJudgement {
  fileprivate var costOfForce: String {
    guard !shard.record.guards.isWithheld else {
      return "force adopts \(shard.key) without the nodes that it waits for, and may lose "
        + "acknowledged writes; aionctl shards confirm names the copies"
    }
    let silent = shard.present.filter {
      !answers($0) || shard.record.seal != nil && position(of: $0) == nil
    }.map(\.node)
    guard !silent.isEmpty else {
      return "force may lose acknowledged writes of \(shard.key), which only lost copies had"
    }
    return "force leaves out the copies of \(shard.key) on \(silent.names), and overwrites them "
      + "when they return; bring those nodes back instead, or acknowledged writes may be lost"
  }
}
