import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import AionSimulation
import StoreEngine

// Copies vanish, tables are dropped by mistake, and the catalog goes back in time.
extension LeadershipWorld {
  /// The copy is gone after a restart, or its engine finds it damaged.
  func spoil(_ key: ShardKey, on node: NodeID, vanishes: Bool, for span: Span) {
    guard let disk = disks[node], disk.inventory?.entries[key] != nil, disk.inventory?.mark != nil,
      let process = processes.last(where: { $0.node == node }), process.disk === disk,
      scenario.isReckless || hasMajority(key, without: node)
    else { return }
    disk.spoiled[key] = vanishes ? .missing : .damaged
    // If no sync has shown that it had entries, it is only doubtful.
    if vanishes, disk.inventory?.entries[key]?.state == .new { endanger(key, by: .lostCopies) }
    guard vanishes else {
      return act(process) { [self] in process.host.refresh(key, at: instant(drift: process.drift)) }
    }
    restart(node, after: span)
    disk.lose(key, assignedAs: process.assigned[key]?.replica)
  }

  /// The node starts without its volume, and later with it again.
  func unmountDisk(of node: NodeID, for span: Span) {
    guard let disk = disks.removeValue(forKey: node) else { return }
    restart(node, after: delay())
    after(min(span * 2, .seconds(3))) { [self] in
      guard names.contains(node) else { return }
      disks[node] = disk
      restart(node, after: delay())
    }
  }

  func dropByMistake(_ table: TableKey, for span: Span) {
    guard random.happens(.percent(40)) else { return }
    let target: DropTarget =
      scenario.hasOwnDatabase && random.happens(.percent(50)) ? .database(database) : .table(table)
    proposeAsClient(CommandBatch(.dropKeeping(target, until: trueTime.later(by: .seconds(86_400)))))
    after(span) { [self] in proposeAsClient(CommandBatch(.undrop(target))) }
  }

  /// The operator takes a node for dead that only cannot reach the new group. Its leases must end
  /// before others begin. Writes may be lost only if there are other faults, too.
  func restoreInHaste(without node: NodeID) {
    cut("", node.name, .seconds(1), false)
    restore(random.one(of: backups), after: delay())
    after(.milliseconds(150)) { [self] in
      propose(CommandBatch(.markNode(node, live: false))) { [self] _ in
        guard !isPutBack else { return }
        note("hasty force", "without \(node)")
        if phase != .opening { forcedGroup = cluster }
        leader?.ask(.confirmRestore(force: true, by: nil)) { _ in }
        after(.seconds(1)) { [self] in propose(CommandBatch(.markNode(node, live: true))) }
      }
    }
  }

  /// Replaces the control plane by a group that is founded on a backup.
  ///
  /// - Parameter pause: How long the operator waits before confirming.
  func restore(_ backup: Backup, after span: Span, confirmingAfter pause: Span = .zero) {
    let saved = backup.state
    // The old group is stopped before the new one is founded.
    leader?.end()
    depose()
    let second = Int64(secondOfNextRestore)
    term += 1
    guard
      let restored = try? saved.refounded(
        at: WallTime(nanosecondsSince1970: second * 1_000_000_000), savedAt: nil)
    else { return fail("the backup cannot be restored") }
    state = ClusterState(restored)
    restoredAt = restored.applied
    // Only timelines show that a node is of a more distant relative than a sibling.
    let origin = scenario.isCurrent && saved.lastTimeline != nil ? backup.cluster : ClusterID(1)
    cluster = origin.restored(random: term)
    note("restore", "of \(saved.applied)")
    after(span) { [self] in electLeader() }
    every(.milliseconds(200)) { [self, group = cluster, due = now + pause] in
      guard cluster == group, !isPutBack else { return false }
      guard now >= due else { return true }
      leader?.ask(.confirmRestore(force: false, by: nil)) { _ in }
      return state.snapshot.awaitsConfirmation || shards.isEmpty && phase == .faults
    }
  }

  /// Each term takes ten seconds, by the clock from which a restore computes its indexes.
  private var secondOfNextRestore: UInt64 { 1_800_000_000 + 10 * (term + 1) }
  var startOfNextRestore: LogIndex { LogIndex(secondOfNextRestore << 20) }

  /// The operator brings back all tables, and removes the nodes that a restore has brought back.
  func mendCatalog() {
    let catalog = state.snapshot
    if catalog.cluster.restored > .zero {
      leader?.ask(.confirmRestore(force: false, by: nil)) { _ in }
    }
    if catalog.kept(.database(database)) != nil {
      propose(CommandBatch(.undrop(.database(database))))
    }
    for table in catalog.keptObjects().compactMap(\.table) {
      let name = catalog.isTaken(table) ? "old\(table.key.relation)" : nil
      propose(CommandBatch(.undrop(.table(table.key), as: name)))
    }
    for table in catalog.tables() where table.policy == PlacementPolicy.unknownName {
      propose(CommandBatch(.attachPolicy(nil, to: .table(table.key))))
    }
    for node in catalog.nodes().map(\.id)
    where stopped.contains(node) && catalog.placementCount(on: node) == 0 {
      propose(CommandBatch(.removeNode(node)))
    }
  }
}
