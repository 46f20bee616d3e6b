package import AionCatalog
package import AionModel

extension ClusterWatch {
  /// The condition of a shard, and the change that maintenance would make to it now or why it would
  /// make none, in words. The plans ignore a pause of maintenance.
  ///
  /// - Parameters:
  ///   - original: The catalog of the last call of `look`.
  ///   - caughtUp: Corrects the learners that are caught up by the reports of their agents.
  /// - Throws: `unknownShard`.
  package func reasons(
    for key: ShardKey, in original: ClusterSnapshot,
    caughtUp: (Set<ReplicaCatchupKey>) -> Set<ReplicaCatchupKey> = { $0 }
  ) throws(ClusterError) -> [String] {
    guard let shard = original.shard(key) else { throw .unknownShard(.key(key)) }

    var reasons = ShardSurvey(of: original, by: self).lines(about: shard)
    if let hosted = original.hostedShard(key), hosted.record.isBusy || original.awaitsConfirmation {
      return reasons
    }
    let state = try original.withMaintenanceResumed().snapshot
    var pass = pass(over: key.database, in: state)
    pass.rehearse(for: original)
    pass.caughtUp = caughtUp(pass.caughtUp)
    let next = pass.change(of: key, in: state)
    if let next {
      reasons.append("the next pass has a plan for \(next)")
      guard next.isTransfer else { return reasons }
    }
    pass.observed.learners.copies.places = 0
    // Load can be evened with any shard, so such a plan need not come.
    if let later = pass.change(of: key, in: state.limited(to: [key])), later.plan.loadMove == nil,
      next == nil || !later.isTransfer
    {
      reasons.append("it waits for other shards, because of \(limits); then comes \(later)")
      guard later.isTransfer else { return reasons }
    }
    for group in StoredRules(original).groups(of: [shard], rules.policy) {
      var judge = MoveJudge(group, in: state, options: rules.options, observed: pass.observed)
      reasons += judge.reasons(of: 0, caughtUp: pass.caughtUp)
      guard let end = labelling.end,
        NodeTable(state.nodes(), policy: group.rules, observed: pass.observed).awaitsLabels
      else { continue }
      reasons.append(
        "no replica moves for the spread until each node has its attributes, or for "
          + "\((end - lookedAt).components.seconds) s more (replace_after)")
    }
    return reasons
  }

  private var limits: String {
    let options = rules.options
    let moves = options.replicaBalance?.maxMoves ?? options.maxSpreadMoves
    return "the limits (learners on a node: \(options.repair.maxLearnersPerNode); "
      + (space.known.sizes.isEmpty ? "" : "large copies: \(rules.largeCopies); ") + "in a pass, "
      + "repairs: \(options.repair.maxRepairs), moves: \(moves), transfers of leadership: "
      + "\(options.leadership.maxTransfers))"
  }
}

extension MaintenancePass {
  /// The plan of this pass for a shard. All steps plan for the same state.
  fileprivate func change(of shard: ShardKey, in state: ClusterSnapshot) -> ShardChange? {
    var pass = self
    let topology = topology(in: state)
    while let step = pass.nextStep() {
      let changes = pass.plans(for: step, in: topology).changes
      if let own = changes.first(where: { $0.shard == shard }) { return own }
      pass.note(changes)
    }
    return nil
  }
}
