import AionModel
import Testing

@Suite("The reports of an agent")
struct ReportCounterTests {
  private func progress(shards: Int, at position: ApplyPosition = 1) -> NodeProgress {
    let keys = (0..<shards).map { ShardKey(database: 1, relation: 1, shard: ShardID(UInt32($0))) }
    return NodeProgress(
      applied: position, shards: Dictionary(uniqueKeysWithValues: keys.map { ($0, position) }))
  }

  @Test(
    "Every shard is in one of the turns of a report",
    arguments: [(0, 1), (16_384, 1), (16_385, 2), (40_000, 3)])
  func turns(shards: Int, count: Int) {
    var counter = ReportCounter()
    let whole = progress(shards: shards)
    let turns = counter.turns(of: whole, askedAfter: 0)
    #expect(
      turns.map(\.turn)
        == (0..<count).reversed().map { ReportTurn(report: 1, index: $0, count: count) })
    #expect(turns.allSatisfy { $0.progress.shards.count <= NodeProgress.shardLimit })
    #expect(Set(turns.flatMap(\.progress.shards.keys)) == Set(whole.shards.keys))
  }

  @Test("Of two reports that were asked for at the same time, the later one is not behind")
  func overlap() {
    var counter = ReportCounter()
    _ = counter.turns(of: progress(shards: 2, at: 9), askedAfter: 0)
    let slow = counter.turns(of: progress(shards: 2, at: 8), askedAfter: 0)
    #expect(slow.map(\.progress) == [progress(shards: 2, at: 9)])
    let fallen = counter.turns(of: progress(shards: 2, at: 1), askedAfter: 2)
    #expect(fallen.map(\.progress) == [progress(shards: 2, at: 1)])
  }
}
