import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import AionSimulation

// Openings in which an ordinary recovery must do no harm.
extension LeadershipWorld {
  /// A table is dropped and created again under its name, after the backup.
  func restoreAfterMigration() {
    let backup = (state.snapshot, cluster)
    let old = shards[0].key.table
    let request = CreateTableRequest(name: "rows", database: database)
    propose(
      CommandBatch([
        .dropKeeping(.table(old)), .createTable(request, placements: [placements(of: 0)]),
      ]))
    after(.milliseconds(300)) { [self] in restore(backup, after: delay()) }
    after(.seconds(1)) { [self] in
      let named = state.snapshot.table(named: "rows", in: database)
      if named?.key ?? old == old || state.snapshot.kept(.table(old)) == nil {
        fail("a wrong name: the dropped table \(old) is back")
      }
      beginFaults()
    }
  }

  /// A newer table has the id of the one in the backup.
  func restoreAfterReuse() {
    let backup = (state.snapshot, cluster)
    let old = shards[0].key.table
    let request = CreateTableRequest(name: "again", database: database, id: old.relation)
    propose(CommandBatch(.dropTable(old)))
    propose(CommandBatch(.createTable(request, placements: [placements(of: 0)])))
    after(.milliseconds(1_500)) { [self] in restore(backup, after: delay()) }
    after(.milliseconds(2_200), beginFaults)
  }

  /// The leader of the backup dies, and then the control plane. The next leader must go on.
  func restoreWithDeadNode() {
    let backup = (state.snapshot, cluster)
    let key = shards[0].key
    restart(shards[0].leader?.node ?? names[0], after: .milliseconds(2_800))
    after(.milliseconds(1_600)) { [self] in restore(backup, after: delay()) }
    after(.milliseconds(2_600)) { [self] in
      if processes.contains(where: { leaseEpoch(of: key, in: $0) != nil }) {
        fail("a lease too early: \(key) is not adopted")
      }
      checkWrites(to: key)
      after(.milliseconds(150), beginFaults)
    }
  }

  /// After the backup a table is renamed, and a shard gets another leader. While the restore is not
  /// confirmed, a job drops whatever has the old name, and clients write by the routes.
  func restoreUnderClients() {
    let backup = (state.snapshot, cluster)
    let key = shards[0].key
    let follower = shards[0].voters.first { $0.role != .leader }?.node ?? names[0]
    propose(CommandBatch(.renameTable(key.table, to: "orders")))
    propose(CommandBatch(.changeShard(key, to: .leader(follower))))
    after(.milliseconds(300)) { [self] in
      restore(backup, after: delay(), confirmingAfter: .milliseconds(1_400))
    }
    after(.milliseconds(1_400)) { [self] in
      checkWrites(to: key)
      let survey = leader.map { ShardSurvey(of: state.snapshot, by: $0.look()) }
      if survey?.conditions(of: [shards[0]]).first?.condition?.state != .degraded {
        fail("a wrong condition: \(key) serves without a failover, and is not listed so")
      }
      guard let leftover = state.snapshot.table(named: "rows", in: database) else { return }
      proposeAsClient(CommandBatch(.dropTable(leftover.key)))
    }
    after(.milliseconds(2_200)) { [self] in
      if state.snapshot.table(named: "orders", in: database)?.key != key.table {
        fail("a lost table: \(key.table) was dropped by a name that it no longer had")
      }
      beginFaults()
    }
  }

  /// Every row of the shard must take a write, by the routes of the catalog.
  private func checkWrites(to key: ShardKey) {
    let own = rows(in: state.snapshot).filter {
      (try? state.snapshot.route(of: $0.table, key: Array($0.key.utf8)).shard) == key
    }
    var written = 0
    for row in own { request(row, isWrite: true, by: state.snapshot) { if !$0 { written += 1 } } }
    after(.milliseconds(150)) { [self] in
      if written < own.count { fail("a harmful restore: \(key) has a majority, and has stopped") }
    }
  }

  /// A node with copies of a dropped table is replaced. It must stay until the drop is undone.
  func drainUnderDrop() {
    let shard = shards[0]
    let node = shard.voters[0].node
    propose(CommandBatch(.dropKeeping(.table(shard.key.table))))
    takeOut(node, mayDie: false)
    after(.milliseconds(1_200)) { [self] in
      if state.snapshot.node(node) == nil {
        fail("a lost replica: \(node) counts as drained, and keeps \(shard.key)")
      }
      propose(CommandBatch(.undrop(.table(shard.key.table)))) { [self] _ in beginFaults() }
    }
  }
}
