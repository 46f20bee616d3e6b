import AionCatalog
import AionModel
import TestSupport
import Testing

@Suite("Commands that keep, bring back and rebuild copies")
struct CopyCommandTests {
  private let key = ShardKey.orders(0)
  var machine: Machine

  init() throws {
    machine = try .shop(with: .raiseFeatureLevel(to: 3))
    try machine.apply(CommandBatch(["a", "b", "c"].flatMap { Command.host($0) }))
    try machine.apply(.hostedTable(), .putMetadata([1], value: [2], in: 2))
  }

  private func cautions(_ command: Command) -> String {
    machine.snapshot.review([command]).only(.notice, .caution).warnings.joined()
  }

  @Test("A database comes back sealed, with the identity of its tables and its metadata")
  mutating func undrop() throws {
    let created = machine.snapshot.table(.orders)?.created
    try machine.apply(.dropKeeping(.database(2)), .createDatabase("shop"))
    #expect(machine.snapshot.shardCount == 0 && machine.snapshot.metadata([1], in: 2) == nil)
    #expect(machine.refusal(of: .undrop(.database(2))) == .databaseExists(name: "shop"))
    try machine.apply(.undrop(.database(2), as: "old"))
    #expect(machine.snapshot.table(.orders)?.created == created && machine.snapshot.isSealed(key))
    #expect(
      machine.snapshot.metadata([1], in: 2)?.value == [2] && machine.snapshot.keptRecords.isEmpty)
  }

  @Test("A restore from a backup undoes the drop while the rows are kept, and else says that")
  mutating func restore() throws {
    let backup = CatalogBackup(machine.snapshot, savedAt: nil, cluster: 7)
    try machine.apply(.dropKeeping(.database(2)))
    let kept = try DatabaseRestoration(
      of: "shop", from: backup, into: machine.snapshot, .init(cluster: 7))
    #expect(kept.batches.map(\.commands) == [[.undrop(.database(2), as: "shop")]])
    try machine.apply(.purge(.database(2)))
    let purged = try DatabaseRestoration(
      of: "shop", from: backup, into: machine.snapshot, .init(cluster: 7))
    #expect(kept.emptyTables.isEmpty && purged.emptyTables.count == 1)
    for batch in purged.batches { try machine.apply(batch) }
    #expect(machine.snapshot.isSealed(key), "the id was used, so the old leases must end")
  }

  @Test("A kept table holds up no removal of a node, and that voter still counts afterwards")
  mutating func removedNode() throws {
    try machine.apply(.dropKeeping(.table(.orders)))
    #expect(
      cautions(.removeNode("c")).contains("still runs")
        && cautions(.barNode("c")).hasPrefix("this gives up 1"))
    try machine.apply(.removeNode("c"), .undrop(.table(.orders)))
    #expect(machine.snapshot.shard(key)?.voters.count == 3 && !machine.snapshot.isLive("c"))
  }

  @Test("A restored catalog purges nothing by the clock, because the drop may have been undone")
  mutating func restoredDrop() throws {
    try machine.apply(.dropKeeping(.table(.orders), until: .epoch))
    let restored = try machine.snapshot.refounded(
      at: WallTime.epoch.later(by: .seconds(1_800_000_000)), savedAt: nil)
    #expect(restored.keptObjects().map(\.until) == [nil])
  }

  @Test("Tools learn which commands leave one copy, or split on hosts that declare nothing")
  mutating func cautioned() throws {
    try machine.apply(
      .setPolicy(PlacementPolicy(name: "one", voters: 1)),
      .setPolicy(PlacementPolicy(name: "two", voters: 2)))
    #expect(cautions(.attachPolicy("one", to: .cluster)).contains("1 shard to one copy"))
    #expect(cautions(.attachPolicy("two", to: .cluster)) == "")
    #expect(cautions(.changeShard(key, to: .placements([.leader("a")]))).contains("one copy"))
    #expect(cautions(.changeShard(key, to: .split(at: nil))).contains("not known to split"))
  }

  @Test(
    "Random states survive a snapshot, and a cache follows them",
    arguments: 0..<TestRun.count(full: 30, quick: 3 as UInt64))
  func randomRun(seed: UInt64) throws {
    let context: Comment = "seed \(seed): \(TestRun.command())"
    var cache = ClusterState()
    var digest = cache.snapshot.digest
    try CommandGenerator.hostedRun(seed: seed, level: 3) {
      cache = ClusterState($0)
      digest = $0.digest
    } apply: { batch, outcome, state in
      guard exchange(&digest, with: state.digest) != state.digest, case .success = outcome else {
        return
      }
      var decoder = SnapshotDecoder()
      try decoder.read(state.encoded())
      let decoded = try decoder.finish(appliedThrough: state.applied)
      try #require(decoded.encoded() == state.encoded() && decoded.digest == state.digest, context)
      let change = Change(at: state.applied, batch: batch, outcome: outcome)
      let fits = cache.apply(change)
      try #require(fits, "\(batch); \(context)")
      try #require(cache.snapshot.digest == state.digest, "\(batch); \(context)")
    }
  }
}

extension CommandGenerator {
  mutating func dropTarget() -> DropTarget {
    oneIn(3) ? .database(existingDatabase()) : .table(table())
  }

  fileprivate mutating func keptTarget() -> DropTarget {
    one(of: state.snapshot.keptObjects())?.target ?? dropTarget()
  }
}

extension CommandRow {
  static let copies: [CommandRow] = [
    CommandRow(weight: 20) { .dropKeeping($0.dropTarget()) }
      .sample(
        .dropKeeping(.table(key.table), until: .epoch),
        "drop table 1/16384, and keep it until \(WallTime.epoch)",
        #"{"kind":"dropKeeping","database":1,"table":"1/16384","until":"\#(WallTime.epoch)"}"#),
    CommandRow(weight: 30) { .undrop($0.keptTarget(), as: $0.oneIn(3) ? $0.name() : nil) }
      .sample(
        .undrop(.table(key.table), as: "b"), #"undo the drop of table 1/16384, as "b""#,
        #"{"kind":"undrop","database":1,"table":"1/16384","as":"b"}"#),
    CommandRow(weight: 6) { .purge($0.keptTarget()) }
      .sample(
        .purge(.table(key.table)), "purge table 1/16384",
        #"{"kind":"purge","database":1,"table":"1/16384"}"#),
    CommandRow(weight: 12) { .barNode($0.nodeID()) }
      .sample(.barNode("a"), "remove node a, and keep it out", #"{"kind":"barNode","node":"a"}"#),
    unused.sample(
      .rebuildCopy(key, on: "a", force: true), "rebuild the copy of \(key) on a, by force",
      #"{"kind":"rebuildCopy","shard":"\#(key)","node":"a","force":true}"#),
    unused.step(
      .withhold(isBehindHosts: true), "withhold all hosted shards: a host is ahead of the log"
    )
    .step(
      .adoptShard(key, ShardAdoption(voters: ["a"], surveyed: 4)),
      "adopt \(key) at 0:0, with the voters a", #""database":1,"nodes":["a"]"#
    )
    .step(
      .listOrphans("a", 1, [ListedCopy(shard: key, position: .zero, start: [1])]),
      "note 1 orphans on a", #""nodes":["a"]"#
    )
    .step(
      .purgeOrphans(TableIdentity(key.table, created: 4)),
      "purge the orphans of table 1/16384, created at 4"
    )
    .step(.forgetPurges(through: 4), "forget the purges through 4")
    .step(
      .expire(.database(2), dropped: 4), "purge database 2, which was dropped at 4",
      #""database":2,"nodes":[]"#
    )
    .step(.skipTableIDs(through: 9), "skip the ids of tables through 9")
    .step(.beginTimeline(Timeline(from: 4, id: 5, family: 6)), "begin the timeline from 4")
    .step(
      .noteStamps(DiskEvidence(of: "a", stamps: [7: DiskStamp(registration: 3, count: 2)])),
      "note the stamps on the disks of node a"
    )
    .step(.noteFork("a"), "withhold all hosted shards: a knows another history", #""nodes":["a"]"#)
    .step(
      .disown(TableIdentity(key.table, created: 4)),
      "leave the copies from 4 as orphans, and forget table 1/16384",
      #""database":1,"nodes":[]"#
    )
    .step(
      .route(key, to: "a", 4), "route \(key) to a, which leads at 4", #""database":1,"nodes":["a"]"#
    ),
  ]

  private func step(
    _ action: Reconciliation.Action, _ words: String, _ subjects: String = #""nodes":[]"#
  ) -> Self {
    sample(Command(action), words, #"{"kind":"reconcile",\#(subjects),"step":"\#(words)"}"#)
  }
}
