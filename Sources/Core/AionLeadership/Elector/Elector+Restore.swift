package import AionCatalog
package import AionModel

/// What the hosts hold, compared with a catalog that was restored.
package struct RestoreSurvey: Sendable {
  package enum Scope: Sendable {
    /// Only the shards that are withheld. An unknown table may have been purged, so only an
    /// operator adopts it.
    case withheld
    case all
    /// Without the nodes that are silent.
    case forced
  }

  /// The nodes with hosts that have not told their copies.
  package var missing: [NodeID] = []
  /// Those of them that are marked down.
  var markedDown: [NodeID] = []
  /// The copies of shards that the catalog does not have. Confirming drops them.
  package var unknown: [ShardKey] = []
  /// The shards that differ from the backup.
  var differences: [RestoreComparison.Finding] = []
  var consequences: [RestoreComparison.Finding] = []
  /// The log entries that confirm the restore, in order.
  package var batches: [CommandBatch] = []

  package var report: RestoreComparison {
    RestoreComparison(
      .unconfirmed,
      findings: consequences + missing.map { .missingNode($0) }
        + markedDown.map { .markedDown($0) } + unknown.map { .unknownShard($0) } + differences)
  }
}

extension Elector {
  package func restoreSurvey(_ scope: RestoreSurvey.Scope) -> RestoreSurvey {
    var survey = state.keepsCopies ? AdoptionPlanner(self, scope).survey() : surveyWithoutAdoption()
    survey.markedDown = survey.missing.filter { state.node($0)?.isHeldDown == true }
    return survey
  }

  /// Below feature level 3, which has no commands for adopting.
  private func surveyWithoutAdoption() -> RestoreSurvey {
    var survey = RestoreSurvey()
    var copies: [ShardKey: [(node: NodeID, copy: HeldCopy)]] = [:]
    for (node, _) in state.hostRecords.elements {
      guard let stored = listedCopies(on: node) else {
        survey.missing.append(node)
        continue
      }
      for copy in stored where copy.position > .zero {
        copies[copy.shard, default: []].append((node, copy))
      }
    }
    var future = ClusterState(state)
    var splits = [Command]()
    for (key, held) in copies.sorted(by: { $0.key < $1.key }) where state.shard(key) == nil {
      let start = held.max { $0.copy.position < $1.copy.position }?.copy.start ?? []
      guard let split = future.snapshot.split(making: key, at: start),
        case .success = future.apply(CommandBatch(split), at: future.snapshot.applied.next)
      else {
        survey.unknown.append(key)
        continue
      }
      splits.append(split)
      survey.differences.append(.split(key, at: start))
    }
    guard splits.isEmpty else {
      // The steps must name the revisions that the new shards will have.
      survey.batches = [CommandBatch(splits)]
      return survey
    }
    var steps: [Command] = []
    for table in state.tables() where table.leadership == .granted {
      for (key, _) in state.run(of: table.key) {
        guard let shard = state.hostedShard(key), case let held = copies[key] ?? [] else {
          continue
        }
        let step = ShardStep(
          .recover(holders: held.map(\.node)), of: key, at: shard.record.revision)
        steps.append(.advanceShard(step))
        if let found = shard.difference(from: held) { survey.differences.append(found) }
      }
    }
    survey.batches = steps.inBatches + [CommandBatch(.confirmRestore)]
    return survey
  }
}

extension ClusterSnapshot {
  /// The split whose new shard has this key and start.
  fileprivate func split(making key: ShardKey, at start: [UInt8]) -> Command? {
    guard let table = table(key.table), table.ranges.count == key.shard.rawValue,
      let range = table.ranges.first(where: { $0.contains(start, by: .key) })
    else { return nil }
    return .splitShard(ShardKey(table: key.table, shard: range.shard), at: start)
  }
}

extension HostedShard {
  func difference(
    from held: [(node: NodeID, copy: HeldCopy)]
  ) -> RestoreComparison.Finding? {
    guard let newest = held.map(\.copy.position.epoch).max() else { return .notHeld(key) }
    guard newest > leader.leaseEpoch || held.map(\.node) != present.map(\.node) else { return nil }
    return .changed(
      key, now: .init(held.map(\.node), at: newest),
      inBackup: .init(present.map(\.node), at: leader.leaseEpoch))
  }
}

extension [Command] {
  /// For commands that need not apply together.
  package var inBatches: [CommandBatch] {
    let limit = ElectorRules().workLimit
    return stride(from: 0, to: count, by: limit).map {
      CommandBatch(Array(self[$0...].prefix(limit)))
    }
  }
}
