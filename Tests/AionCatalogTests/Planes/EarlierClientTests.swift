import AionCatalog
import AionModel
import TestSupport
import Testing

@Suite("A client of the previous release that follows changes")
struct EarlierClientTests {
  @Test(
    "It gets only commands that it knows, and always has the catalog and the keys of the group",
    arguments: 0..<TestRun.count(full: 40, quick: 3 as UInt64))
  func safety(seed: UInt64) throws {
    var (generator, state, follower) = (
      CommandGenerator(seed: seed), ClusterState(), ClusterState()
    )
    var followed = 0
    for index in (1...900 as ClosedRange<UInt64>).map({ LogIndex($0) }) {
      let batch = generator.batch()
      let outcome = state.apply(batch, at: index)
      guard let change = state.change(by: batch, at: index, to: outcome) else { continue }
      let context: Comment = "seed \(seed), \(batch): \(TestRun.command())"
      let readable = change.readable(at: .oldestCaller)
      if change.canBeFollowed(knowing: .oldestCaller), follower.apply(readable) {
        try #require(readable.batch.levels.known <= .oldestCaller, context)
        followed += 1
      } else {
        follower = ClusterState(try state.snapshot.fetched(at: .oldestCaller))
      }
      let (own, group) = (follower.snapshot, state.snapshot)
      try #require(own.databases() == group.databases(), context)
      try #require(Array(own.shards()) == Array(group.shards()), context)
      try #require(own.differences(of: MetadataRecord.self, since: group).isEmpty, context)
    }
    #expect(followed > 100)
  }
}

extension ClusterSnapshot {
  func fetched(at level: FeatureLevel) throws -> ClusterSnapshot {
    let sent = readable(at: level)
    var decoder = SnapshotDecoder()
    try decoder.read(sent.encoded())
    let received = try decoder.finish(appliedThrough: applied)
    try #require(received.digest == sent.digest)
    return received
  }
}
