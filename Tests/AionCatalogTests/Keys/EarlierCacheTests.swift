import AionCatalog
import AionModel
import TestSupport
import Testing

@Suite("A cache of an earlier level beside additions, expiries, sequences and holds")
struct EarlierCacheTests {
  var machine = Machine()

  init() throws { try machine.apply(FullStoreGenerator.setup) }

  @Test(
    "It follows every change, with the same outcomes and keys, and never fetches the state again",
    arguments: 0..<TestRun.count(full: 100, quick: 2 as UInt64))
  mutating func follows(seed: UInt64) throws {
    let level = FeatureLevel.oldestCaller
    var generator = FullStoreGenerator(seed: seed)
    var caches: [ClusterState] = []
    var missing: Set = ["done", "sum", "reserved", "skipped", "usedReserve", "full", "refused"]
    for step in 0..<1_500 {
      // Further caches join, some of them while holds use the reserve.
      if step % 300 == 0 { caches.append(ClusterState(try machine.snapshot.fetched(at: level))) }
      let batch = generator.batch(on: machine.snapshot)
      let index = machine.snapshot.applied.next
      let outcome = machine.state.apply(batch, at: index)
      guard let change = machine.state.change(by: batch, at: index, to: outcome) else { continue }
      missing.subtract(Self.kinds(of: outcome))
      let group = machine.snapshot
      let context: Comment = "seed \(seed), \(batch), \(outcome): \(TestRun.command())"
      try #require(change.canBeFollowed(knowing: level), context)
      let readable = change.readable(at: level)
      for place in caches.indices {
        let found = caches[place].apply(readable.batch, at: index)
        try #require(found == readable.outcome, context)
        try #require(caches[place].wasChanged, context)
        let differences = caches[place].snapshot.differences(of: MetadataRecord.self, since: group)
        try #require(differences.isEmpty, context)
        let expiries = caches[place].snapshot.differences(of: ExpiryRecord.self, since: group)
        try #require(expiries.isEmpty, context)
      }
    }
    #expect(missing == [], "seed \(seed)")
  }

  private static func kinds(of outcome: BatchOutcome) -> [String] {
    switch outcome {
    case .success(let applied): applied.outcomes.map { String("\($0)".prefix { $0 != "(" }) }
    case .failure(let error): [error.isOfFullRoom ? "full" : "refused"]
    }
  }
}
