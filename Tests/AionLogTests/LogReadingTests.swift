import AionLog
import AionModel
import AionRaft
import Testing

@Suite("Reading committed entries from an open log")
struct LogReadingTests {
  private func all(of log: EntryLog) -> [Entry] { log.entries(log.first..<log.last.index.next) }

  /// Entries 1 to 200 in several segments.
  private func filledLog(on disk: InMemoryDisk) throws -> Log<InMemoryLogDirectory> {
    let log = try LogWorld.open(disk.root).log
    for first in stride(from: 1 as UInt64, to: 200, by: 10) {
      try log.write(LogWorld.entries(first...first + 9, size: 200))
    }
    return log
  }

  @Test(
    "Any range equals that of a plain array, also where entries were replaced",
    arguments: 1...8 as ClosedRange<UInt64>)
  func agreesWithArray(seed: UInt64) throws {
    var generator = SplitMix64(seed: seed)
    let log = try LogWorld.open(InMemoryDisk().root).log
    var reference: [Entry] = []
    var term: UInt64 = 1
    for _ in 0..<60 {
      if Int.random(in: 0..<3, using: &generator) == 0 {
        term += 1
        reference.removeLast(Int.random(in: 0...min(12, reference.count), using: &generator))
      }
      let first = UInt64(reference.count) + 1
      let last = first + UInt64.random(in: 0...9, using: &generator)
      let batch = LogWorld.entries(first...last, term: term, size: 200)
      try log.write(batch)
      reference += batch
    }
    for _ in 0..<30 {
      let end = Int.random(in: 1...reference.count, using: &generator)
      let start = Int.random(in: 0..<end, using: &generator)
      let last = reference[end - 1].position
      let read = log.reading(after: LogIndex(UInt64(start)), through: last).run()
      let base = start == 0 ? LogPosition.zero : reference[start - 1].position
      #expect(read.fault == nil, "seed \(seed)")
      #expect(read.entries.base == base, "seed \(seed)")
      #expect(all(of: read.entries) == Array(reference[start..<end]), "seed \(seed)")
    }
  }

  @Test("Entries of removed segments are missing at the beginning")
  func removed() throws {
    let log = try filledLog(on: InMemoryDisk())
    try log.noteSnapshot(at: 100)
    try log.removeSegments(below: 101)
    let read = log.reading(after: .zero, through: LogPosition(term: 1, index: 150)).run()
    let first = read.entries.first.rawValue
    try #require((2...101).contains(first))
    #expect(all(of: read.entries) == LogWorld.entries(first...150, size: 200))
  }

  @Test(
    "There are no entries if the log lacks the last one",
    arguments: [LogPosition(term: 2, index: 150), LogPosition(term: 1, index: 201)])
  func lacking(last: LogPosition) throws {
    let read = try filledLog(on: InMemoryDisk()).reading(after: 20, through: last).run()
    #expect(read.entries == EntryLog(after: last))
    #expect(read.fault == nil)
  }

  @Test("A damaged segment gives a fault, and no entries")
  func damaged() throws {
    let disk = InMemoryDisk()
    let log = try filledLog(on: disk)
    let path = try #require(disk.paths.first { $0.hasSuffix(".log") })
    var bytes = try #require(disk.contents(of: path))
    bytes[bytes.count / 2] ^= 1
    disk.setContents(of: path, to: bytes)
    let last = LogPosition(term: 1, index: 150)
    let read = log.reading(after: .zero, through: last).run()
    #expect(read.entries == EntryLog(after: last))
    #expect(read.fault != nil)
  }
}
