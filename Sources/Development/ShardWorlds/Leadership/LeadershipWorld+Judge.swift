import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import StoreEngine

/// A fault or an operator's force, after which the next leader of some rows may lack writes.
/// It ends for each row once such a leader has answered; after force, once it has begun.
struct Peril {
  let table: TableKey
  /// Nil for all rows.
  let range: ShardRange?
  let since: LogIndex
  let excuse: WriteLedger.Excuse
  /// The disk in whose place an old copy has started.
  var original: StoreDisk?
  /// The nodes among which the first election since then has chosen.
  var candidates: [ShardKey: [NodeID]] = [:]
}

// Follows each acknowledged write to the disks that hold it, and decides what excuses its loss.
extension LeadershipWorld {
  func rows(of table: TableIdentity, in range: ShardRange? = nil) -> [WriteLedger.Row] {
    keys(of: table.table).filter { range?.contains(Array($0.utf8), by: .hash) ?? true }
      .map { WriteLedger.Row(table: table, key: $0) }
  }

  func endanger(_ key: ShardKey, by excuse: WriteLedger.Excuse) {
    let range = state.snapshot.table(key.table)?.ranges.range(of: key.shard)
    hazards.append(
      Peril(table: key.table, range: range, since: state.snapshot.applied, excuse: excuse))
  }

  /// Gives up the writes of all leaders before this index.
  func giveUp(_ table: TableIdentity, before index: LogIndex, by excuse: WriteLedger.Excuse) {
    let epoch = PlacementEpoch(index)
    for row in rows(of: table) {
      ledger.add(WriteLedger.Break(epoch: epoch, excuse: excuse), to: row)
      if excuse == .purge { ledger.noteLosses(of: row, above: 0, before: epoch) }
    }
  }

  func hazards(
    of row: WriteLedger.Row, before epoch: PlacementEpoch = PlacementEpoch(.max)
  ) -> [Peril] {
    hazards.filter {
      $0.table == row.table.table && $0.range?.contains(Array(row.key.utf8), by: .hash) != false
        && !ledger.hasAnswer(of: row, between: $0.since, and: epoch)
        && !($0.excuse == .force && ledger.wasForced(row, between: $0.since, and: epoch))
    }
  }

  /// Whether an unseen rollback may have given two copies one epoch or one placing.
  func hasTwoHistories(_ table: TableKey) -> Bool {
    ledger.hasBreak(in: table, for: [.logRollback])
  }

  // MARK: Holders

  /// The disks with the write, also those that faults have taken or emptied. The product cannot
  /// know of those at once.
  private func holders(
    of write: WriteLedger.Answer, in row: WriteLedger.Row
  ) -> [(disk: StoreDisk, shard: ShardKey)] {
    allDisks.flatMap { disk in
      copies(of: row.table, on: disk).filter { $0.copy.holds(write, in: row) }.map {
        (disk, $0.shard)
      }
    }
  }

  private func copies(
    of table: TableIdentity, on disk: StoreDisk
  ) -> [(shard: ShardKey, copy: ShardCopy)] {
    ((store(on: disk)?.copies ?? []) + disk.vanished).filter { disk.tables[$0.shard] == table }
  }

  /// Runs before an engine drops a copy. So if a write has no holder left, a fault took the last.
  func checkHolders(without key: ShardKey, on process: StoreProcess) {
    guard let table = process.disk.tables[key], let copy = process.store.copy(of: key) else {
      return
    }
    for row in rows(of: table) {
      guard let write = ledger.newest(of: row), copy.holds(write, in: row),
        holders(of: write, in: row).count == 1
      else { continue }
      if purgedOrphans.contains(table) {
        let epoch = PlacementEpoch(write.epoch.index.next)
        ledger.add(WriteLedger.Break(epoch: epoch, excuse: .purge), to: row)
        ledger.noteLosses(of: row, above: 0, before: epoch)
      } else if !process.disk.hasLost(key)
        || !hazards(of: row).contains(where: { $0.excuse == .force })
      {
        fail("a lost write: \(process.address) drops \(key), the last holder of row \(row.key)")
      }
    }
  }

  // MARK: Leaders

  /// Runs after each step.
  func noteElection(of key: ShardKey, after before: ClusterSnapshot) {
    guard let old = before.hostedShard(key) else { return }
    lastGrants[key, default: [:]][old.leader.node] = old.leader.leaseEpoch
    guard old.record.seal != nil, !state.snapshot.isSealed(key) else { return }
    for place in hazards.indices where hazards[place].candidates[key] == nil {
      hazards[place].candidates[key] = old.present.map(\.node)
    }
  }

  /// Runs when an engine has become a leader.
  func checkLog(of process: StoreProcess, leading assignment: ShardAssignment) {
    guard let copy = process.store.copy(of: assignment.shard) else { return }
    // A later leader has completed the split, so the origin may have moved on and this copy may be
    // empty. It never serves: a majority has an entry of the later epoch.
    if assignment.origin != nil, let shard = state.snapshot.hostedShard(assignment.shard),
      shard.record.origin == nil, shard.leader.leaseEpoch > assignment.epoch
    {
      return
    }
    for row in rows(of: assignment.table, in: assignment.range) {
      let own = copy.value(of: row)
      if let excuse = excuse(for: copy, leading: assignment, in: row) {
        ledger.add(WriteLedger.Break(epoch: assignment.epoch, kept: own, excuse: excuse), to: row)
      }
      ledger.noteLosses(of: row, above: own, before: assignment.epoch)
      guard let write = ledger.newest(of: row, before: assignment.epoch), own < write.value else {
        continue
      }
      let nodes = holders(of: write, in: row).compactMap { owners[$0.disk.id] }
      fail(
        "a lost write: \(process.address) leads \(assignment.shard) at \(assignment.epoch) with "
          + "row \(row.key) at \(own), after \(write.value) at \(write.epoch) on \(nodes.names)")
    }
  }

  private func excuse(
    for copy: ShardCopy, leading assignment: ShardAssignment, in row: WriteLedger.Row
  ) -> WriteLedger.Excuse? {
    hazards(of: row, before: assignment.epoch).first { hazard in
      guard hazard.since < assignment.epoch.index else { return false }
      guard let original = hazard.original else {
        let nodes = hazard.candidates[assignment.shard] ?? Array(assignment.addresses.keys)
        return !hasBetterCopy(than: copy, of: assignment, row: row, on: nodes)
      }
      // While the original runs, it may still acknowledge writes of an old leader.
      return processes.contains { $0.disk === original }
        || copies(of: row.table, on: original).contains {
          $0.copy.value(of: row) > copy.value(of: row)
        }
    }?.excuse
  }

  /// Whether an intact replica is further than the new leader was, and has a write that it lacks.
  private func hasBetterCopy(
    than own: ShardCopy, of assignment: ShardAssignment, row: WriteLedger.Row, on nodes: [NodeID]
  ) -> Bool {
    guard let write = ledger.newest(of: row, before: assignment.epoch),
      write.value > own.value(of: row)
    else { return false }
    let before = own.position(at: own.last.offset - 1) ?? own.base
    return nodes.contains { node in
      guard let disk = disks[node], !disk.hasLost(assignment.shard),
        let other = store(on: disk)?.copy(of: assignment.shard), other.last > before
      else { return false }
      // An operator has removed the node, and so given up its copies of dropped tables. Without an
      // inventory, the disk cannot show after an undone drop that it is of this cluster.
      if disk.inventory == nil, disk.wasRemoved, state.snapshot.host(of: node) == nil {
        return false
      }
      return other.value(of: row) > own.value(of: row)
    }
  }

  // MARK: The supervisor

  /// Runs for each entry that the supervisor proposes.
  func checkProposal(_ batch: CommandBatch) {
    for command in batch.commands {
      if case .dropTable(let table) = command { fail("a purge by recovery: \(table) is dropped") }
      if case .reconcile(let step) = command, case .expire(let target, _) = step.action {
        fail("an early purge: \(target) is to be kept for a day")
      }
      guard case .advanceShard(let step) = command else { continue }
      if case .grant(let node, _, _) = step.action { checkChoice(of: node, for: step.shard) }
      if case .feed(let node, _, _) = step.action { checkChoice(of: node, for: step.shard) }
    }
  }

  /// A rollback of a disk is no excuse if the election has heard of a further voter.
  private func checkChoice(of node: NodeID, for key: ShardKey) {
    let catalog = state.snapshot
    guard let shard = catalog.hostedShard(key), shard.record.seal != nil,
      !hasTwoHistories(key.table)
    else { return }
    func position(of replica: ShardReplica) -> ReplicaPosition? {
      guard let (report, process, _) = heard[key]?[replica.node], report.problem == nil,
        report.revision == shard.record.revision, report.placing == Placing(of: replica),
        process == catalog.hostProcess(of: replica.node), shard.present.contains(replica),
        leader?.supervisor.watch.elector.position(of: key, on: replica.node) == report.position,
        let disk = catalog.host(of: replica.node).flatMap({ diskOfAgent[$0.agent] })
      else { return nil }
      return store(on: disk)?.copy(of: key)?.last
    }
    guard let chosen = shard.replica(on: node).flatMap(position) else { return }
    for voter in shard.voters where voter.node != shard.leader.node {
      // A former leader may be unable to pass on what it has written itself.
      guard let own = position(of: voter), own > chosen,
        own.epoch > lastGrants[key]?[voter.node] ?? .zero
      else { continue }
      fail("a write at risk: \(node) gets \(key) at \(chosen), and \(voter.node) is at \(own)")
    }
  }

  /// As `aionctl shards recover --force`, which leaves a shard alone if its writes are called safe.
  func force(_ key: ShardKey) {
    let command = Command.changeShard(key, to: .survivor)
    leader?.ask(.review([command])) { [self] result in
      guard case .success(.review(let review)) = result, review.endangered == [key] else { return }
      propose(CommandBatch(command))
    }
  }

  /// With the log at rest, a sealed shard that has no quorum must not be called safe.
  func checkVerdicts() {
    for key in shards.map(\.key) where state.snapshot.isSealed(key) {
      guard let shard = state.snapshot.hostedShard(key), shard.kind == .granted,
        case .sealed(_, .majority) = shard.record.stage,
        !shard.isMajority({ !broken.contains($0.node) }), let elector = leader?.look().elector,
        elector.review([.changeShard(key, to: .survivor)], at: instant(drift: 0)).endangered
          .isEmpty
      else { continue }
      fail("a false promise: the writes of \(key) are called safe, and no majority answers")
    }
  }
}

extension ShardAssignment {
  var table: TableIdentity { TableIdentity(shard.table, created: tableCreated) }
}

extension TableDescriptor {
  var identity: TableIdentity { TableIdentity(key, created: created) }
}

extension ShardCopy {
  /// After all its entries.
  func value(of row: WriteLedger.Row) -> Int64 {
    var whole = self
    whole.apply(through: last.offset)
    return whole.rows[row.key].flatMap { Int64($0) } ?? 0
  }

  fileprivate func holds(_ write: WriteLedger.Answer, in row: WriteLedger.Row) -> Bool {
    last.epoch >= write.epoch && value(of: row) >= write.value
  }
}
