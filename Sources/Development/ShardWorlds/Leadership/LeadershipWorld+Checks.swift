import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import AionSimulation
import StoreEngine

extension LeadershipWorld {
  /// A new leader of the control plane sends nothing to a host that has its node's version.
  func checkAssignmentVersions(after before: ClusterSnapshot) {
    let after = state.snapshot
    let keys = Set(
      [before, after].flatMap { $0.shards().map(\.key) + $0.keptShards().map(\.key) }
    ).sorted()
    for (node, _) in after.hostRecords.elements
    where after.assignmentVersion(of: node) < after.applied {
      for key in keys
      where before.assignment(of: key, on: node) != after.assignment(of: key, on: node) {
        fail("a missed assignment: \(key) has changed for \(node), and its version has not")
      }
    }
  }

  /// Only an answer of the control plane gives a lease, so this runs after each.
  func checkLeases(of process: StoreProcess) {
    for shard in shards where leaseEpoch(of: shard.key, in: process) != nil {
      for other in processes where other !== process && leaseEpoch(of: shard.key, in: other) != nil
      {
        if hasTwoHistories(shard.key.table) { continue }
        fail("two leases: \(process.address) and \(other.address) hold \(shard.key)")
      }
    }
  }

  func store(on disk: StoreDisk) -> StoreNode? {
    processes.first { $0.disk === disk }?.store ?? disk.store
  }

  func check(_ step: ShardStep, after before: ClusterSnapshot) {
    checkVoters(of: step.shard)
    guard let old = before.hostedShard(step.shard),
      let new = state.snapshot.hostedShard(step.shard),
      old.record.revision == step.revision, new.record.revision != step.revision
    else { return }
    if case .divide = step.action, scenario.splitRefusal != nil {
      fail("unreachable rows: \(step.shard) is divided, and its engine cannot split")
    }
    if case .regroup = step.action { checkNewVoters(of: new) }
    if case .grant = step.action { checkFloor(of: old, against: new.leader.node) }
    if case .dropLearners = step.action { checkEngineIsDone(with: old.unwantedLearners, of: old) }
  }

  /// Runs after each step: whichever majority of the voters reported now, its furthest copy would
  /// have every acknowledged write.
  func checkVoters(of key: ShardKey) {
    let catalog = state.snapshot
    guard !isPutBack,
      !catalog.awaitsConfirmation, let shard = catalog.hostedShard(key),
      shard.kind == .granted, !shard.record.guards.isWithheld,
      let table = catalog.table(key.table), let range = table.ranges.range(of: key.shard)
    else { return }
    // After a restore, all holders report.
    if case .sealed(_, .holders) = shard.record.stage { return }
    let rows = rows(of: table.identity, in: range).filter { hazards(of: $0).isEmpty }
    var reports: [(position: ReplicaPosition, isWhole: Bool)] = []
    for voter in shard.voters where shard.present.contains(voter) {
      guard let disk = votingDisk(of: voter.node),
        !disk.hasLost(key), let store = store(on: disk)
      else { continue }
      if let origin = shard.record.origin,
        disk.everVanished.contains(ShardKey(table: key.table, shard: origin.shard))
      {
        continue
      }
      let parent = shard.record.origin.flatMap { origin in
        store.copy(of: ShardKey(table: key.table, shard: origin.shard)).flatMap {
          $0.last == origin.position ? $0 : nil
        }
      }
      var copy = store.copy(of: key) ?? parent ?? ShardCopy(routing: .hash, range: range)
      copy.apply(through: copy.last.offset)
      let isWhole = rows.allSatisfy {
        copy.value(of: $0) >= ledger.newest(of: $0)?.value ?? 0
      }
      reports.append((copy.last, isWhole))
    }
    let electable = reports.sorted { $0.position < $1.position }.dropFirst(shard.voters.count / 2)
    guard !electable.allSatisfy({ $0.isWhole || $0.position < shard.record.guards.floor ?? .zero })
    else { return }
    fail("a write at risk: a failover of \(key) could choose a copy without it, of \(reports)")
  }

  /// Runs after each acknowledged write. Clients soon leave a former leader, so a copy of it is
  /// asked.
  func checkFormerLeaders(
    of shard: ShardKey, before epoch: PlacementEpoch, have value: Int64, at row: WriteLedger.Row
  ) {
    for process in processes {
      guard let own = process.assigned[shard], own.duty == .lead, own.epoch < epoch,
        own.table == row.table,
        ledger.excuse(between: own.epoch, and: epoch, of: row) == nil
      else {
        continue
      }
      var store = process.store
      let lease = leaseEpoch(of: shard, in: process)
      store.submit(.get(row.key), to: shard, as: 0) { $0 == lease }
      for case (0, .value(let text)) in store.takeEffects().replies
      where text.flatMap({ Int64($0) }) ?? 0 < value {
        fail(
          """
          a stale read: \(process.address) would answer row \(row.key) with \
          \(text ?? "nothing"), after \(value)
          """
        )
      }
    }
  }

  /// What is not yet as it should be after the faults.
  var unrest: String? {
    if state.snapshot.awaitsConfirmation || isPutBack { return "the restore is not confirmed" }
    guard scenario.leadership != .recorded else { return nil }
    if !state.snapshot.keptObjects().isEmpty { return "a drop is not undone" }
    for key in shards.map(\.key) {
      guard let shard = state.snapshot.hostedShard(key) else { continue }
      let wanted = state.snapshot.policy(of: .table(key.table))?.voters ?? scenario.voters
      let isLed =
        shard.kind == .granted ? state.snapshot.isGranteeRunning(shard) : agreesWithItsGroup(shard)
      guard
        shard.record.isBusy || shard.record.home != nil || shard.present != shard.voters
          || !shard.suspects.isEmpty
          || shard.voters.count < wanted || !isLed
          || shard.voters.contains(where: { leaving.contains($0.node) })
      else { continue }
      return
        "\(key) is \(shard.record.summary), with the voters \(shard.voters) of \(shard.present)"
    }
    for (node, disk) in disks.sorted(by: { $0.key < $1.key }) {
      let unknown = (disk.inventory?.entries ?? [:]).filter {
        $1.facts != nil && state.snapshot.table($0.table) == nil
          && !ledger.hasBreak(in: $0.table, for: [.purge, .logRollback])
      }
      if let key = unknown.keys.min() { return "\(node) has \(key), and its table is gone" }
    }
    let mayHaveOrphans =
      scenario.basicHosts.perMillion > 0
      || scenario.faults.contains {
        [.restore, .absentDisk, .secondProcess, .rollback, .clone].contains($0)
      }
    if !mayHaveOrphans, let orphan = leader?.supervisor.watch.elector.orphans().first {
      return "\(orphan.node) keeps \(orphan.copy.shard) without need"
    }
    if !state.snapshot.purgeRecords.isEmpty { return "a purge is not forgotten" }
    return leaving.min().map { "\($0) has not left" }
  }
}
