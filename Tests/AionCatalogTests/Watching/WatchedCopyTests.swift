import AionModel
import AionPlane
import TestSupport
import Testing

@Suite("A copy that a filtered watch keeps equals a fresh listing")
struct WatchedCopyTests {
  /// One watcher. It applies edits, and lists again when it gets a whole batch.
  private struct Copy {
    typealias Records = Set<AnyHashable>

    let interest: Interest
    let list: (ClusterSnapshot) -> Records
    var records: Records = []
    var watch: ChangeWatch?
    var next = LogIndex.zero

    mutating func take(_ page: ChangePage, in state: ClusterSnapshot) {
      next = page.through.next
      if !page.changes.isEmpty { records = list(state) }
      guard case .entries(_, let database) = interest else { return }
      for change in page.entries {
        for edit in change.edits {
          records = records.filter { ($0.base as? MetadataEntry)?.key != edit.key }
          guard let value = edit.value else { continue }
          _ = records.insert(
            MetadataEntry(database: database, key: edit.key, value: value, index: change.index))
        }
      }
    }
  }

  /// Two members that apply the same log, and watchers that move between them.
  private struct World {
    var members: [FeedRig]
    var copies: [Interest: Copy] = [:]
    var order: [Interest] = []
    var generator: SplitMix64

    init(_ state: ClusterSnapshot, seed: UInt64) {
      members = [FeedRig(state), FeedRig(state)]
      generator = SplitMix64(seed: seed)
    }

    /// - Returns: The first watcher with a wrong copy.
    mutating func apply(_ batch: CommandBatch) async throws -> Interest? {
      let before = members[0].state.snapshot
      var ahead = members[0].state
      ahead.apply(batch, at: before.applied.next)
      // Each thing is watched from just before it first exists.
      for var copy in ahead.wasChanged ? watchers(in: ahead.snapshot) : []
      where copies[copy.interest] == nil {
        copy.records = copy.list(before)
        copy.next = before.applied.next
        copies[copy.interest] = copy
        order.append(copy.interest)
      }
      for place in members.indices { members[place].apply(batch) }
      for interest in order where ahead.wasChanged && generator.next() % 4 > 0 {
        guard var copy = copies[interest] else { continue }
        let member = members[Int(generator.next() % 2)]
        let watch = copy.watch ?? member.watch(interest, from: copy.next)
        copy.take(try await watch.drain(), in: ahead.snapshot)
        guard copy.records == copy.list(ahead.snapshot) else { return interest }
        copy.watch = generator.next() % 4 == 0 ? nil : watch
        copies[interest] = copy
      }
      return nil
    }
  }

  private static func watchers(in state: ClusterSnapshot) -> [Copy] {
    func copy(_ filter: ChangeFilter, _ list: @escaping (ClusterSnapshot) -> [AnyHashable]) -> Copy
    {
      Copy(interest: .batches([filter])) { Set(list($0)) }
    }
    func shards(of state: ClusterSnapshot, _ isOwn: (ShardDescriptor) -> Bool) -> [AnyHashable] {
      state.shards().filter(isOwn).flatMap { shard -> [AnyHashable] in
        [shard, state.leadershipRecords[shard.key]?.record]
      }
    }
    var all: [Copy] = []
    for key in state.tables().map(\.key) + state.shards().map(\.key.table) {
      all.append(copy(.table(key)) { shards(of: $0) { $0.key.table == key } + [$0.table(key)] })
    }
    for node in state.nodes().map(\.id) + state.replicaCounts().map(\.node) {
      all.append(
        copy(.node(node)) { state in
          let own: [AnyHashable] = [
            state.node(node), state.attributes(of: node), state.host(of: node),
          ]
          return own + shards(of: state) { $0.placements.contains { $0.node == node } }
        })
    }
    for id in state.databases().map(\.id) + [.cluster] {
      all.append(
        copy(.database(id)) { state in
          [
            state.database(id), state.tables(in: id), state.shards(in: id),
            state.policyAttachments[id]?.record, state.metadata(prefix: [], in: id).entries,
          ]
        })
      for key in state.metadata(prefix: [], in: id).entries.map(\.key) {
        for prefix in (0...key.count).map({ Array(key.prefix($0)) }) {
          // An edit has no expiry.
          let whole = copy(.metadata(prefix: prefix, in: id)) {
            $0.metadata(prefix: prefix, in: id).entries.map {
              MetadataEntry(database: id, key: $0.key, value: $0.value, index: $0.index)
            }
          }
          all += [whole, Copy(interest: .entries(prefix: prefix, id), list: whole.list)]
        }
      }
    }
    return all
  }

  private typealias Run = (start: ClusterSnapshot, batches: [CommandBatch])

  private static func runs(seed: UInt64) throws -> [Run] {
    var runs: [Run] = [(ClusterSnapshot(), [])]
    try CommandGenerator.hostedRun(seed: seed, level: seed % 4 == 3 ? 2 : .newest) {
      runs.append(($0, []))
    } apply: { batch, _, _ in
      runs[runs.count - 1].batches.append(batch)
    }
    var generator = CommandGenerator(seed: seed)
    var batches = (0..<600).map { _ in generator.batch() }
    // Random drops seldom meet a database with keys.
    for id in generator.state.snapshot.databases().map(\.id) {
      let steps: [Command] = [
        .putMetadata([1], value: [2], in: id), .dropKeeping(.database(id), until: nil),
        .undrop(.database(id), as: nil),
      ]
      batches += steps.map { CommandBatch($0) }
    }
    // Only an index of more than 1 MiB of values is unfinished after a step.
    let index = IndexDefinition("i/", by: "a")
    let value = #"{"a":1,"b":"\#(String(repeating: "x", count: 600_000))"}"#
    let keys = (0...2).map { Command.put("i/\($0)", value) }
    var large = Machine()
    try large.apply(CommandBatch([.raiseFeatureLevel(to: .newest)]))
    try large.apply(CommandBatch(keys + [.buildIndex(index)]))
    return runs + [
      (ClusterSnapshot(), batches), (large.snapshot, [CommandBatch(.dropUnfinishedIndex(index))]),
    ]
  }

  @Test("For random commands of every kind, with pauses, reconnects and changes of member")
  func everyKind() async throws {
    var missing = Set(Command.kinds.map(\.name))
    let least = TestRun.count(full: 40, quick: 2 as UInt64)
    for seed in 0..<60 as Range<UInt64> where seed < least || !missing.isEmpty {
      for run in try Self.runs(seed: seed) {
        let kinds = Self.effectiveKinds(in: run)
        guard seed < least || !kinds.isDisjoint(with: missing) else { continue }
        var world = World(run.start, seed: seed)
        for batch in run.batches {
          guard let wrong = try await world.apply(batch) else { continue }
          Issue.record("\(wrong) after \(batch); seed \(seed): \(TestRun.command())")
          return
        }
        missing.subtract(kinds)
      }
    }
    #expect(missing == [], "no random run changes the state by these commands")
  }

  private static func effectiveKinds(in run: Run) -> Set<String> {
    var state = ClusterState(run.start)
    let effective = run.batches.filter {
      (try? state.apply($0, at: state.snapshot.applied.next).get())?.hasChanges == true
    }
    return Set(effective.flatMap(\.commands).map(\.kind))
  }

  @Test(
    "So does a copy of keys that is fed by an earlier release", arguments: 0..<3 as Range<UInt64>)
  func withoutSummaries(seed: UInt64) throws {
    var state = ClusterState()
    for batch in try #require(try Self.runs(seed: seed).last).batches {
      let (before, index) = (state.snapshot, state.snapshot.applied.next)
      let change = Change(at: index, batch: batch, outcome: state.apply(batch, at: index))
      guard state.wasChanged else { continue }
      for var copy in Self.watchers(in: before) + Self.watchers(in: state.snapshot) {
        guard case .entries = copy.interest else { continue }
        var sieve = ChangeSieve(copy.interest)
        copy.records = copy.list(before)
        copy.take(sieve.sift(ChangePage(changes: [change], through: index)), in: state.snapshot)
        guard sieve.gap == nil, copy.records != copy.list(state.snapshot) else { continue }
        Issue.record("\(copy.interest) after \(batch); seed \(seed): \(TestRun.command())")
      }
    }
  }
}
