import AionCatalog
import AionInspection
import AionModel
import AionText
import TestSupport
import Testing

@Suite("A summary shows a mistake among the good writes of its author")
struct ChangeBurstTests {
  private typealias Deletion = (second: Double, key: String)

  /// One deletion every so many seconds.
  private func deletions(
    _ count: Int, from start: Double, every gap: Double, key: (Int) -> String
  ) -> [Deletion] {
    (0..<count).map { (start + Double($0) * gap, key($0)) }
  }

  private var night: [Deletion] { deletions(600, from: 0, every: 2) { "f/team\($0 % 3)/\($0)" } }

  private func bursts(of deletions: [Deletion]) -> [ChangeBurst] {
    var bursts = ChangeBursts()
    for (place, deletion) in deletions.sorted(by: { $0.second < $1.second }).enumerated() {
      let key = MetadataKey(database: .cluster, bytes: Array(deletion.key.utf8))
      let old = MetadataEntry(database: .cluster, key: key.bytes, value: [], index: 1)
      bursts.add(
        KeyHistory.Step(
          index: LogIndex(UInt64(place + 2)), edits: [KeyEdit(key: key, old: old, new: nil)],
          time: Workshop.time(0).later(by: .seconds(deletion.second))))
    }
    return bursts.bursts
  }

  private func counts(of deletions: [Deletion]) -> [String] {
    bursts(of: deletions).map {
      $0.words.firstMatch(of: /removed (.*), first/).map { String($0.1) } ?? "once"
    }
  }

  @Test("Steady work is one line, also if it comes in clumps or at random")
  func steady() {
    #expect(counts(of: night) == ["600 times"])
    let clumps = (0..<20).flatMap { deletions(50, from: Double($0) * 30, every: 0) { "f/\($0)" } }
    #expect(counts(of: clumps) == ["1,000 times"])
    var random = SplitMix64(seed: 1)
    let scattered = (0..<5_000).map { _ -> Deletion in
      (.random(in: 0..<3_600, using: &random), "f/\(Int.random(in: 0..<3, using: &random))/x")
    }
    #expect(counts(of: scattered) == ["5,000 times"])
  }

  @Test("A change of the rate begins a line, at its first entry", arguments: 0..<10)
  func rate(offset: Int) {
    let mistake = deletions(1_050, from: 600.9 + Double(offset), every: 0.02) { "f/team\($0 % 3)/" }
    // Ten or eleven good deletions lie between those of the mistake.
    let counts = counts(of: night + mistake)
    #expect(counts.count == 3)
    #expect(["1,060 times", "1,061 times"].contains(counts[1]))
  }

  @Test("So does a folder that has most of the changes for a while")
  func folder() {
    let mistake = deletions(200, from: 600.1, every: 0.25) { "f/team7/\($0)" }
    #expect(
      counts(of: night + mistake) == [
        "300 times", "once", #"200 times under "f/team7/""#, #"24 times outside "f/team7/""#,
        "275 times",
      ])
  }

  @Test("Also at the same rate, and in a deeper folder")
  func sameRate() {
    let moved = night.enumerated().map { place, deletion -> Deletion in
      (deletion.second, (100..<150).contains(place) ? "f/team0/old/\(place)" : deletion.key)
    }
    #expect(counts(of: moved).contains(#"50 times under "f/team0/old/""#))
  }

  @Test("A program that goes through many folders has one line")
  func manyFolders() {
    #expect(counts(of: deletions(3_000, from: 0, every: 0.1) { "f/\($0 / 100)/x" }).count == 1)
  }

  @Test("Among those folders, one that loses far more than the others has a line of its own")
  func largeFolder() {
    let work = deletions(2_000, from: 0, every: 0.001) { "f/\($0 / 50)/x" }
    let mistake = deletions(500, from: 3, every: 0.001) { "f/0/\($0)" }
    #expect(counts(of: work + mistake) == ["2,000 times", #"500 times under "f/0/""#])
  }

  @Test("Each line selects just the entries that it counts", arguments: 0..<6 as Range<UInt64>)
  func selections(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    let batches = (0..<400).map { number in
      let isMistake = (150..<330).contains(number) && Int.random(in: 0..<10, using: &random) > 0
      let key = "f/\(isMistake ? 7 : Int.random(in: 0..<9, using: &random))/\(number)"
      let isOther = Int.random(in: 0..<5, using: &random) == 0
      let other = [("app", "import"), ("app-eu", nil)].randomElement(using: &random)
      let (author, reason) = (isOther ? other : nil) ?? ("app", nil)
      return CommandBatch(.set(key, "x"), by: author, because: reason)
    }
    let log = try KeyLog(batches)
    var bursts = ChangeBursts()
    for step in try log.steps() { bursts.add(step) }
    var keys: [[UInt8]] = []
    for burst in bursts.bursts {
      let writes = try log.plan(burst.selection).writes
      let fields = burst.fields(undo: nil).description
      #expect(fields.contains(#""count":\#(writes.count),"#), "seed \(seed)")
      keys += writes.map(\.key.bytes)
    }
    #expect(Set(keys).count == 400, "seed \(seed)")
    #expect(bursts.bursts.contains { $0.selection.except != nil }, "seed \(seed)")
  }
}
