import AionInspection
import AionLog
import AionModel
import Foundation
import Testing

@Suite("Directories that look intact and may lack writes")
struct HiddenLossTests {
  @Test("A copy is a doubt of a recovery, unless the originals are a majority")
  func copies() throws {
    let members = try ([[1, 2, 3], [2, 1, 3], [3, 1, 2]] as [[ReplicaID]]).map { founders in
      let shop = try Workshop(founders: founders)
      try shop.writeEach(1...9)
      return shop
    }
    let copy = try members[0].copy(as: "copy")
    let doubt = "\(copy) is a copy: writes after entry 9 (\(Workshop.time(9))) are not in it"
    #expect(try RecoveryPlan(for: [copy, members[1].path]).doubts == [doubt])
    #expect(try RecoveryPlan(for: [copy, members[1].path, members[2].path]).doubts == [])
    withExtendedLifetime(members) {}
  }

  @Test("An accepted loss stays on record, also through another repair")
  func acceptedLoss() throws {
    let shop = try Workshop()
    try shop.writeEach(1...20)
    shop.log?.close()
    try shop.cut(at: 17)
    let (first, second) = (shop.place("first"), shop.place("second"))
    try RepairPlan(for: try shop.data()).write(
      from: try shop.data(), into: first, acceptingLossFrom: 17, now: Workshop.time(400))
    // As an editor on Windows saves it.
    let file = URL(fileURLWithPath: first + "/accepted-loss")
    try Data([0xEF, 0xBB, 0xBF] + Data(contentsOf: file).dropLast() + [13, 10]).write(to: file)
    let repaired = try DataDirectory(path: first)
    try RepairPlan(for: repaired).write(
      from: repaired, into: second, acceptingLossFrom: nil, now: Workshop.time(500))
    let words = "a repair at \(Workshop.time(400)) accepted the loss of entry 17 and all after it"
    for path in [first, second] {
      let overview = try Overview(of: try DataDirectory(path: path))
      #expect(overview.verdict == .clean && overview.lines.contains("repaired    " + words))
      #expect(try RecoveryPlan(for: [path]).doubts == ["\(path): \(words)"])
    }
    withExtendedLifetime(shop) {}
  }

  @Test("A repair keeps earlier losses, also after a byte that is not UTF-8 or without a time")
  func damagedLosses() throws {
    let shop = try Workshop()
    try shop.writeEach(1...20)
    shop.log?.close()
    let line = "5 2026-03-01T12:30:05.250Z\n"
    try (Data(line.utf8) + [0xE4, 0x0A] + Data("7\n".utf8)).write(
      to: URL(fileURLWithPath: try shop.data().path + "/accepted-loss"))
    let repaired = shop.place("repaired")
    try RepairPlan(for: try shop.data()).write(
      from: try shop.data(), into: repaired, acceptingLossFrom: nil, now: Workshop.time(400))
    let kept = try String(contentsOfFile: repaired + "/accepted-loss", encoding: .utf8)
    #expect(kept == line + "7 1970-01-01T00:00:00.000Z\n")
    withExtendedLifetime(shop) {}
  }

  @Test("The end of a log is unmarked if it was not closed and no process writes it")
  func unmarked() throws {
    func marks(_ path: String) throws -> [Bool] {
      let data = try DataDirectory(path: path)
      let report = VerifyReport(try Examination(of: data), of: data)
      #expect(report.verdict == .clean)
      return [report.lines, try Overview(of: try DataDirectory(path: path)).lines].map { lines in
        lines.contains { $0.hasPrefix("end of log") }
      }
    }
    let shop = try Workshop()
    try shop.writeEach(1...3)
    #expect(try marks(try shop.copy(as: "open")) == [true, true])
    #if os(Linux)
      #expect(try marks(shop.path) == [false, false])
    #endif
    shop.log?.close()
    #expect(try marks(try shop.copy(as: "closed")) == [false, false])
  }

  @Test("Verify and repair say the same of a lost entry that was committed")
  func committed() throws {
    let shop = try Workshop()
    try shop.writeEach(1...20)
    try shop.damageContent(of: try #require(try shop.batches().first { $0.first == 7 }))
    let data = try shop.data()
    let report = VerifyReport(try Examination(of: data), of: data)
    for lines in [report.lines, try RepairPlan(for: try shop.data()).lines(for: shop.path)] {
      #expect(lines.contains { $0.contains("entry 7, which was committed") }, "\(lines)")
    }
  }

  @Test("Readers miss nothing beside a server that has written and closed since they began")
  func running() throws {
    let shop = try Workshop()
    try shop.writeEach(1...100)
    var stream = try EntryStream(of: try shop.data())
    try shop.writeEach(101...300)
    shop.log?.close()
    while try stream.next() != nil {}
    #expect(stream.missingEnd == nil)
  }
}
