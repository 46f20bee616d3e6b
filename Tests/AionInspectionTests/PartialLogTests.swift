import AionCatalog
import AionInspection
import AionLog
import AionModel
import Foundation
import Testing

@Suite("A log that begins late, or has damage that a snapshot covers")
struct PartialLogTests {
  @Test("Outcomes begin at the oldest snapshot, and earlier commands are marked as proposed")
  func outcomes() throws {
    let shop = try Workshop()
    try shop.writeEach(1...200)
    try shop.takeSnapshot(at: 190)
    try shop.log?.removeSegments(below: 190)
    try shop.write(.markNode("unknown", live: true))
    let (lines, dump) = try shop.dump { $0.hasOutcomes = true }
    #expect(lines.first?.contains("  proposed: upsert node") == true, "\(lines.prefix(1))")
    #expect(lines.last?.contains("  refused: mark node unknown") == true, "\(lines.suffix(1))")
    #expect(dump.remarks.count == 1 && dump.remarks[0].contains("known from entry 191 on"))

    let early = try shop.dump { $0.to = 5 }
    #expect(early.lines == [] && early.dump.remarks.first?.hasPrefix("the log begins at") == true)
    #expect(try shop.dump().dump.remarks == [])
  }

  /// Entry 7 is lost. The node of that entry is removed with entry 21.
  private func damaged(snapshot: LogIndex) throws -> Workshop {
    let shop = try Workshop()
    try shop.writeEach(1...20)
    try shop.write(.removeNode("node-7"), commit: 20)
    try shop.takeSnapshot(at: snapshot)
    try shop.damageContent(of: try #require(try shop.batches().first { $0.first == 7 }))
    return shop
  }

  @Test("History, state and outcomes continue at the snapshot after the damage")
  func covered() throws {
    let shop = try damaged(snapshot: 10)
    var events: [ObjectEvent] = []
    let history = try ObjectHistory(of: [.node("node-7")], in: try shop.data()) {
      events.append($0)
    }
    #expect(events.map(\.index) == [10, 21])
    #expect(events.map(\.change.kind) == ["created", "removed"])
    #expect(events.first?.words.hasSuffix("in the skipped entries 6 to 10") == true)
    #expect(history.isDamaged && history.remarks.first?.contains("entries 6 to 10") == true)
    #expect(try StateAtMoment(of: try shop.data(), at: nil).snapshot.applied == 21)
    #expect(throws: LogFault.self) { try StateAtMoment(of: try shop.data(), at: .index(8)) }
    let (lines, dump) = try shop.dump { $0.hasOutcomes = true }
    #expect(lines.last?.hasSuffix("Z  remove node node-7") == true, "\(lines.suffix(1))")
    #expect(dump.remarks == ["the log lacks entry 7: outcomes are known again from entry 11 on"])
  }

  @Test("History and state end at damage after the newest snapshot")
  func uncovered() throws {
    let shop = try damaged(snapshot: 6)
    #expect(throws: LogFault.self) {
      try ObjectHistory(of: [.node("node-7")], in: try shop.data()) { _ in }
    }
    #expect(throws: LogFault.self) { try StateAtMoment(of: try shop.data(), at: nil) }
  }
}
