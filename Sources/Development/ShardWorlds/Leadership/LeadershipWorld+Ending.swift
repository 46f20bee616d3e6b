import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import AionSimulation

// MARK: - The standstill

extension LeadershipWorld {
  private enum LastingFault: CaseIterable { case death, lostDisk, brokenEngine, mark, drain }

  /// Longer than any time limit after which the control plane tries again.
  private static let quietTime = Span.seconds(12)

  /// How long a shard may refuse writes before it must be listed.
  private var grace: Span { .seconds((scenario.timesToLive.max() ?? 0) + 15) }

  private var isQuiet: Bool { now - lastEntry >= Self.quietTime }

  /// Some faults begin, and last until the log has come to rest. It must: while nothing changes,
  /// the numbers of grants, copies and entries are bounded.
  func standStill() {
    phase = .standstill
    electLeader()
    let odds = Odds.percent(random.one(of: [0, 25, 50]))
    for node in names where random.happens(odds) {
      inject(random.one(of: LastingFault.allCases), on: node)
    }
    watchStatus()
    let start = now
    every(.seconds(1)) { [self] in
      if now - start > .seconds(120) { fail("unbounded work: the log grows while nothing changes") }
      guard isQuiet, now > start + grace + .seconds(4) else { return true }
      if scenario.fillsDisks { checkSpaceAtRest() }
      checkVerdicts()
      heal()
      return false
    }
  }

  private func inject(_ fault: LastingFault, on node: NodeID) {
    guard
      fault != .lostDisk || !scenario.faults.contains(.restore)
        || scenario.basicHosts.perMillion == 0
    else { return }
    note("lasting fault: \(fault)", "\(node)")
    switch fault {
    case .death: stop(node)
    case .lostDisk:
      disks[node] = nil
      restart(node, after: .milliseconds(100))
    case .brokenEngine:
      broken.insert(node)
      for process in processes where process.node == node {
        act(process) { [self] in
          let time = instant(drift: process.drift)
          for key in process.assigned.keys.sorted() { process.host.refresh(key, at: time) }
        }
      }
    case .mark: propose(CommandBatch(.markNode(node, live: false)))
    case .drain: propose(CommandBatch(.setNodeDraining(node, to: true)))
    }
  }

  /// Writes every row once a second, and compares what happens with what the status says.
  func watchStatus() {
    var totals = ReplicationTotals(policy: rules.policy)
    var lastListed: [String: Moment] = [:]
    every(.seconds(1)) { [self] in
      guard let watch = leader?.look() else { return true }
      let catalog = state.snapshot
      let survey = ShardSurvey(of: catalog, by: watch)
      let listed = survey.conditions(of: shards)
      totals.update(to: catalog, by: watch)
      checkCounts(survey.count(from: totals).health, against: listed)
      for entry in listed {
        guard let condition = entry.condition, let cause = condition.cause else { continue }
        note("listed: \(cause)", "\(entry.shard.key) is \(condition): \(condition.text)")
      }
      let unavailable = listed.filter { $0.condition?.state == .unavailable }.map(\.shard.key)
      // A table that is dropped has no outage.
      let present = Set(rows(in: catalog).map(\.key))
      lastWrites = lastWrites.filter { present.contains($0.key) }
      for row in rows(in: catalog) {
        request(row, isWrite: true, by: catalog)
        guard let shard = try? catalog.route(of: row.table, key: Array(row.key.utf8)).shard else {
          continue
        }
        if unavailable.contains(shard) { lastListed[row.key] = now }
        guard now - (lastWrites[row.key] ?? now) > grace else { continue }
        counts["long outage", default: 0] += 1
        // Plans come once a second too, so each of these writes could meet a short hand-over.
        after(.milliseconds(370)) { [self] in
          guard state.snapshot.table(row.table) != nil else { return }
          request(row, isWrite: true, by: state.snapshot)
        }
        // A shard that has just got a leader needs time for its first write.
        if now - (lastListed[row.key] ?? .start)
          > .seconds(scenario.ailments == [.overload] ? 12 : 4)
        {
          fail("a hidden outage: \(shard) refuses writes, and is not listed as unavailable")
        }
      }
      guard phase == .healing, isQuiet, unrest == nil, areAllRowsWritten else { return true }
      // An orphan in the way of a replica is rightly listed, until the operator purges it.
      for orphan in watch.elector.orphans()
      where catalog.shard(orphan.copy.shard)?.placement(on: orphan.node) != nil { return true }
      if let entry = listed.first(where: { $0.condition?.state != .serving }) {
        fail("a false alarm: \(entry.shard.key) has healed, and is listed: \(entry.problems)")
      }
      isDone = true
      return false
    }
  }

  /// The counts follow the changes, and the list looks at every shard.
  private func checkCounts(_ health: ShardHealth, against listed: [ShardProblems]) {
    let counted = health.conditions.map { [$0.unavailable, $0.degraded, $0.changing] } ?? []
    let found = [ShardCondition.State.unavailable, .degraded, .changing].map { state in
      listed.count { $0.condition?.state == state }
    }
    if counted != found { fail("two truths: the status counts \(counted), and lists \(found)") }
  }
}

// MARK: - Healing

extension LeadershipWorld {
  /// Ends all faults, and turns maintenance on.
  func heal() {
    phase = .healing
    note("healing", "")
    stopped.subtract(names)
    broken = []
    ailing = [:]
    lastEntry = now
    if !scenario.maintains { depose() }
    var lastForce = now + .seconds(3)
    every(.seconds(1)) { [self] in
      electLeader()
      guard !isPutBack else { return true }
      bringNodesBack()
      mendCatalog()
      if now > lastForce + .seconds(12), !state.snapshot.awaitsConfirmation {
        lastForce = now
        acceptLosses()
      }
      return true
    }
  }

  private func bringNodesBack() {
    // Other processes have registered twice since, so the node is refused until its disk is empty.
    for node in names where !state.snapshot.awaitsConfirmation {
      let host = state.snapshot.host(of: node)
      guard let disk = disks[node], disk.inventory?.mark == nil, disk.store != nil,
        ![host?.disk, host?.formerDisk].contains(disk.id)
      else { continue }
      disks[node] = nil
    }
    for process in processes where disks[process.node] !== process.disk { kill(process) }
    for node in names { start(node) }
    // An engine has named a voter that is gone, and that the restored catalog lacks.
    for node in stopped.sorted()
    where state.snapshot.node(node) == nil && state.snapshot.placementCount(on: node) > 0 {
      propose(CommandBatch(.upsertNode(NodeDescriptor(id: node, rpcEndpoint: node.name))))
    }
    for node in state.snapshot.nodes() {
      if node.isDraining, !leaving.contains(node.id) {
        propose(CommandBatch(.setNodeDraining(node.id, to: false)))
      }
      if node.isHeldDown != stopped.contains(node.id) {
        propose(CommandBatch(.markNode(node.id, live: node.isHeldDown)))
      }
    }
  }

  /// An operator uses force where a majority of the disks is lost, and drops a table that force
  /// cannot help.
  private func acceptLosses() {
    for table in state.snapshot.tables() {
      leader?.ask(.orphans(of: table.key, purge: true, by: nil)) { _ in }
    }
    for shard in shards {
      let isReported = scenario.leadership == .reported
      guard let record = state.snapshot.hostedShard(shard.key)?.record,
        record.sibling == nil || record.guards.isWithheld
      else { continue }
      let lacksFloor = record.guards.floor != nil && record.seal != nil
      guard
        record.guards.isWithheld || lacksFloor
          || (isReported ? isGroupLost(shard.key) : !hasMajority(shard.key))
      else { continue }
      note(
        record.guards.isWithheld ? "forced adoption" : lacksFloor ? "forced floor" : "force",
        "\(shard.key)")
      // A Raft group cannot begin again without its founders.
      let isAdoptable =
        !isReported
        || !ledger.hasBreak(in: shard.key.table)
          && disks.values.contains { $0.groups[shard.key]?.start != nil }
      let hasSurvivor =
        record.guards.isWithheld && isAdoptable
        || !isReported && shard.placements.contains { names.contains($0.node) }
      if hasSurvivor {
        force(shard.key)
      } else {
        propose(CommandBatch(.dropTable(shard.key.table)))
      }
    }
  }
}
