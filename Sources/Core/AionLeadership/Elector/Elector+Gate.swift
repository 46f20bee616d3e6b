package import AionCatalog
package import AionModel

extension Elector {
  /// The gate for the batches of clients. The state machine cannot have these rules: it replays
  /// released logs, knows no reports, and gets the same commands from a confirmation.
  package func vet(_ batch: CommandBatch, at now: Instant) throws(ClusterError) {
    guard !batch.isRepeated(in: state) else { return }
    if state.mayBeBehindHosts, batch.changesDatabaseOrTable(in: state) {
      throw .other(
        sqlState: Refusals.unconfirmed.sqlState,
        message: "the control plane was restored or rolled back, so its names may be out of date; "
          + "no database or table changes until that is confirmed: see aionctl shards confirm")
    }
    if batch.commands.contains(where: { $0.removedNode != nil }) {
      try batch.checkForLosses(in: state, reports: reports(at: now))
    }
    var rebuilt: [ShardKey: [NodeID]] = [:]
    for case .rebuildCopy(let key, let node, let isForced) in batch.commands {
      rebuilt[key, default: []].append(node)
      guard !isForced, judge(of: key, at: now)?.losesQuorum(without: rebuilt[key] ?? []) == true
      else { continue }
      throw Refusals.cannotRebuild(
        (key, "its other working voters are no majority; mend or add voters first, or use force"))
    }
  }
}

extension ShardJudgement {
  func losesQuorum(without nodes: [NodeID]) -> Bool {
    shard.kind == .granted && shard.voters.contains { nodes.contains($0.node) }
      && !shard.isMajority { !nodes.contains($0.node) && answers($0) }
  }
}
