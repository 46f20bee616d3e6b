import AionCluster
import AionInspection
import AionLog
import AionModel
import Foundation
import Testing

@Suite("The lost end of a log, taken from another directory")
struct FilledEndTests {
  private func closed(founders: [ReplicaID] = [1], to last: UInt64 = 20) throws -> Workshop {
    let shop = try Workshop(founders: founders)
    try shop.writeEach(1...last)
    shop.log?.close()
    return shop
  }

  private func plan(_ shop: Workshop, with other: String) throws -> RepairPlan {
    try RepairPlan(for: try shop.data(), with: [try DataDirectory(path: other)])
  }

  private func reason(_ shop: Workshop, with other: String) throws -> String {
    let plan = try plan(shop, with: other)
    #expect(plan.firstLost != nil)
    return try #require(plan.lines(for: shop.path).first { $0.hasPrefix("not used   \(other): ") })
  }

  enum Loss: CaseIterable { case betweenBatches, insideBatch, lastBatch, allSegments }

  @Test("A copy of the closed directory supplies the end", arguments: Loss.allCases)
  func copy(loss: Loss) throws {
    let shop = try Workshop()
    try shop.writeEach(1...20)
    try shop.takeSnapshot(at: 5)
    shop.log?.close()
    let copy = try shop.copy(as: "copy")
    switch loss {
    case .betweenBatches: try shop.cut(at: 17)
    case .insideBatch: try shop.cut(at: 17, keeping: 70)
    case .lastBatch: try shop.damageContent(of: try #require(try shop.batches().last))
    case .allSegments:
      for name in try shop.names(in: "log") {
        try FileManager.default.removeItem(at: shop.file("log/" + name))
      }
    }
    #expect(try RepairPlan(for: try shop.data()).firstLost != nil)
    let plan = try plan(shop, with: copy)
    #expect(plan.firstLost == nil && plan.last == 20, "\(plan.lines(for: shop.path))")
    let repaired = shop.place("repaired")
    try plan.write(
      from: try shop.data(), into: repaired, acceptingLossFrom: nil, now: Workshop.time(400))
    let made = try StateAtMoment(of: try DataDirectory(path: repaired), at: nil).snapshot
    let intact = try StateAtMoment(of: try DataDirectory(path: copy), at: nil).snapshot
    #expect(made.applied == 20 && made.digest == intact.digest)
    let overview = try Overview(of: try DataDirectory(path: repaired))
    #expect(overview.verdict == .clean && overview.acceptedLosses == nil)
    #expect(overview.isEndUnmarked == nil)
  }

  @Test("Another member supplies the end only if it has committed those entries")
  func member() throws {
    let shop = try closed(founders: [1, 2, 3])
    try shop.cut(at: 17)
    let level = try closed(founders: [2, 1, 3])
    #expect(try reason(shop, with: level.path).hasSuffix("to 20 as committed"))
    let ahead = try closed(founders: [3, 1, 2], to: 21)
    let plan = try plan(shop, with: ahead.path)
    #expect(plan.firstLost == nil && plan.last == 20)
    let repaired = shop.place("repaired")
    try plan.write(
      from: try shop.data(), into: repaired, acceptingLossFrom: nil, now: Workshop.time(400))
    let overview = try Overview(of: try DataDirectory(path: repaired))
    #expect(overview.log.lastIndex == 20 && overview.nextStart.outcome == "recovers")
  }

  @Test("A directory that proves nothing is not used, and the plan says why")
  func refused() throws {
    let shop = try closed()
    let twin = try Workshop()
    try twin.writeEach(1...17)
    try twin.writeEach(18...20, named: "twin")
    twin.log?.close()
    try shop.cut(at: 19)
    let short = try shop.copy(as: "short")
    try shop.cut(at: 17)
    #expect(try reason(shop, with: twin.path).contains("nothing proves"))
    #expect(try reason(shop, with: short).contains("does not have entries 16 to 20"))
  }

  @Test("A log of another member that differs before the end is not used")
  func diverged() throws {
    let shop = try closed(founders: [1, 2, 3])
    try shop.cut(at: 17)
    let other = try Workshop(founders: [2, 1, 3])
    try other.writeEach(1...21, named: "other")
    #expect(try reason(shop, with: other.path).contains("differs"))
  }
}
