import AionCatalog
import AionCluster
import AionInspection
import AionLog
import AionModel
import AionRaft
import Foundation
import Testing

@Suite("A damaged batch of which nothing tells what it had")
struct RepairDoubtTests {
  /// A member of three. Entries 100 to 102 of term 2 were never committed, and those of term 3 have
  /// taken their place.
  private func replaced(_ count: UInt64 = 200) throws -> Workshop {
    let shop = try Workshop(founders: [1, 2, 3])
    try write("node", 1...99, 2, commit: 0, to: shop)
    try write("stale", 100...102, 2, commit: 99, to: shop)
    try write("node", 100...102, 3, commit: 99, to: shop)
    for number in 103...count { try write("node", number...number, 3, commit: 102, to: shop) }
    return shop
  }

  private func write(
    _ name: String, _ numbers: ClosedRange<UInt64>, _ term: Term, commit: UInt64,
    to shop: Workshop
  ) throws {
    let batches = try numbers.map { CommandBatch(Workshop.node(try NodeID("\(name)-\($0)"))) }
    try shop.write(batches, from: numbers.lowerBound, term: term, commit: commit)
  }

  private func repaired(
    _ shop: Workshop, _ plan: RepairPlan, accepting: LogIndex? = nil
  ) throws
    -> DataDirectory
  {
    let path = shop.path + ".repaired"
    try plan.write(
      from: try shop.data(), into: path, acceptingLossFrom: accepting, now: Workshop.time(900))
    return try DataDirectory(path: path)
  }

  @Test("Where it may have replaced entries, nothing behind it is taken")
  func doubt() throws {
    let shop = try replaced(110)
    defer { try? FileManager.default.removeItem(atPath: shop.path + ".repaired") }
    try shop.damageHeader(from: 100, count: 3)
    let report = VerifyReport(try Examination(of: try shop.data()), of: try shop.data())
    let line = "           it may have replaced entries 100 to 102: nothing tells"
    #expect(report.lines.contains(line), "\(report.lines)")

    let plan = try RepairPlan(for: try shop.data())
    #expect(plan.loss.ranges == [])
    #expect(plan.firstLost == 103 && plan.last == 102 && plan.leftOut == 103...110)
    let lines = plan.lines(for: shop.path)
    #expect(lines.contains { $0.hasPrefix("lost       what may have replaced entries 100 to 102") })
    #expect(lines.contains { $0.hasSuffix("--with DIR") })
    #expect(throws: RepairRefusal.self) { try repaired(shop, plan) }
    let made = try Overview(of: try repaired(shop, plan, accepting: 103)).log
    #expect(made.lastIndex == 102 && made.committed == 99)
  }

  /// As `replaced`, but each entry of term 3 has a batch of its own, and the first is damaged.
  private func replacedOneByOne() throws -> Workshop {
    let shop = try Workshop(founders: [1, 2, 3])
    try write("node", 1...99, 2, commit: 0, to: shop)
    try write("stale", 100...102, 2, commit: 99, to: shop)
    for number in 100...110 as ClosedRange<UInt64> {
      try write("node", number...number, 3, commit: 99, to: shop)
    }
    try shop.damageHeader(from: 100, count: 1)
    return shop
  }

  @Test("What intact entries behind it have replaced is not kept, and they are left out by name")
  func replacedBehind() throws {
    let shop = try replacedOneByOne()
    defer { try? FileManager.default.removeItem(atPath: shop.path + ".repaired") }
    let plan = try RepairPlan(for: try shop.data())
    #expect(plan.firstLost == 101 && plan.last == 100 && plan.leftOut == 101...110)
    let lines = plan.lines(for: shop.path)
    #expect(lines.contains { $0.hasPrefix("lost       what may have replaced entry 100") })
    #expect(lines.contains { $0.hasSuffix("--with DIR") }, "\(lines)")
    let made = try Overview(of: try repaired(shop, plan, accepting: 101)).log
    #expect(made.lastIndex == 100 && made.committed == 99)
  }

  @Test(
    "The next segment tells the term of the last entry before it: what had another is not kept",
    arguments: [102, 103] as [UInt64])
  func replacedBeforeSegment(stale: UInt64) throws {
    let (shop, other) = (try Workshop(founders: [1, 2, 3]), try Workshop(founders: [2, 1, 3]))
    defer { try? FileManager.default.removeItem(atPath: shop.path + ".repaired") }
    for member in [shop, other] {
      try write("node", 1...99, 2, commit: 0, to: member)
      if member === shop { try write("stale", 100...stale, 2, commit: 99, to: member) }
      try member.writeLong(100...102, 3, commit: 99)
      for number in 103...110 as ClosedRange<UInt64> {
        try write("node", number...number, 3, commit: 102, to: member)
      }
      #expect(try member.names(in: "log").count == 2)
    }
    try shop.damageHeader(from: 100, count: 3)
    let plan = try RepairPlan(for: try shop.data())
    #expect(plan.firstLost == 102 && plan.last == 101 && plan.leftOut == 103...110)
    #expect(plan.lines(for: shop.path).contains { $0.hasSuffix("--with DIR") })

    let filled = try RepairPlan(for: try shop.data(), with: [try other.data()])
    #expect(filled.firstLost == nil && filled.last == 110, "\(filled.lines(for: shop.path))")
    #expect(try Examination(of: try repaired(shop, filled)).log.last.index == 110)
  }

  /// Entries of term 2 were replaced from 100 on in term 3, and from 95 on in term 4.
  private func replacedTwice() throws -> Workshop {
    let shop = try Workshop(founders: [1, 2, 3])
    try write("stale", 1...99, 2, commit: 0, to: shop)
    try write("stale", 100...102, 2, commit: 90, to: shop)
    for number in 100...101 as ClosedRange<UInt64> {
      try write("late", number...number, 3, commit: 90, to: shop)
    }
    try write("node", 95...110, 4, commit: 90, to: shop)
    try write("node", 111...111, 4, commit: 110, to: shop)
    return shop
  }

  @Test("What a later intact batch has replaced is not kept where an earlier one is damaged")
  func replacedAgain() throws {
    let shop = try replacedTwice()
    try shop.damageHeader(from: 100, count: 1)
    let plan = try RepairPlan(for: try shop.data())
    #expect(plan.firstLost == 95 && plan.last == 94 && plan.leftOut == 95...111)
    let lines = plan.lines(for: shop.path)
    let line = "lost       what may have replaced entries 91 to 94: "
    #expect(lines.contains { $0.hasPrefix(line) }, "\(lines)")
  }

  @Test("Nothing is lost with a damaged batch whose entries were all replaced later")
  func replacedLoss() throws {
    let (shop, whole) = (try replacedTwice(), try replacedTwice())
    defer { try? FileManager.default.removeItem(atPath: shop.path + ".repaired") }
    let batch = try #require(try shop.batches().last { $0.first == 100 && $0.count == 1 })
    try shop.damage(batch.file, at: batch.offset + batch.length - 1)
    let plan = try RepairPlan(for: try shop.data())
    #expect(plan.firstLost == nil && plan.last == 111, "\(plan.lines(for: shop.path))")
    let made = try StateAtMoment(of: try repaired(shop, plan), at: .index(110)).snapshot
    let other = try StateAtMoment(of: try whole.data(), at: .index(110)).snapshot
    #expect(made.digest == other.digest)
  }

  @Test("A single entry behind it is left out by name, too")
  func singleBehind() throws {
    let shop = try replaced(103)
    try shop.damageHeader(from: 100, count: 3)
    let plan = try RepairPlan(for: try shop.data())
    #expect(plan.firstLost == 103 && plan.leftOut == 103...103)
    #expect(plan.lines(for: shop.path).contains { $0.hasPrefix("left out   103") })
  }

  @Test("Another member has what took their place")
  func filled() throws {
    let shop = try replaced(110)
    defer { try? FileManager.default.removeItem(atPath: shop.path + ".repaired") }
    let other = try Workshop(founders: [2, 1, 3])
    try write("node", 1...99, 2, commit: 0, to: other)
    try write("node", 100...110, 3, commit: 102, to: other)
    try shop.damageHeader(from: 100, count: 3)
    let plan = try RepairPlan(for: try shop.data(), with: [try other.data()])
    #expect(plan.firstLost == nil && plan.last == 110)
    let made = try StateAtMoment(of: try repaired(shop, plan), at: .index(102)).snapshot
    let whole = try StateAtMoment(of: try other.data(), at: .index(102)).snapshot
    #expect(made.digest == whole.digest)

    let second = try replacedOneByOne()
    let single = try RepairPlan(for: try second.data(), with: [try other.data()])
    #expect(single.firstLost == nil && single.last == 110, "\(single.lines(for: second.path))")
  }

  @Test("The list of what is left out is refused inside the directories that repair reads or makes")
  func listInside() throws {
    let shop = try Workshop()
    let new = shop.path + ".new"
    for file in [shop.path + "/list", shop.path + "/log/../list", new + "/list", new] {
      let refusal = #expect(throws: RepairRefusal.self, "\(file)") {
        try RepairPlan.requirePlace(ofList: file, outside: [shop.path, new])
      }
      #expect(refusal?.reason.hasPrefix("\(file) is in ") == true)
    }
    let link = shop.path + ".link"
    try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: shop.path)
    defer { try? FileManager.default.removeItem(atPath: link) }
    #expect(throws: RepairRefusal.self) {
      try RepairPlan.requirePlace(ofList: link + "/list", outside: [shop.path])
    }
    try RepairPlan.requirePlace(ofList: new + ".txt", outside: [shop.path, new])
  }

  @Test("The seal of its segment tells how many entries it had")
  func sealed() throws {
    let shop = try replaced(300)
    try shop.damageHeader(from: 100, count: 3)
    let plan = try RepairPlan(for: try shop.data())
    #expect(plan.loss.ranges == [100...102] && plan.last == 99)
  }

  @Test("The seal of its segment tells that it had none: nothing is lost")
  func sealedWithoutEntries() throws {
    let shop = try Workshop(founders: [1, 2, 3])
    try write("node", 1...99, 2, commit: 0, to: shop)
    try write("node", 100...102, 2, commit: 99, to: shop)
    try shop.write([], term: 3, commit: 99)
    for number in 103...300 as ClosedRange<UInt64> {
      try write("node", number...number, 3, commit: 102, to: shop)
    }
    try shop.damageHeader(from: 103, count: 0)
    let plan = try RepairPlan(for: try shop.data())
    #expect(plan.firstLost == nil && plan.last == 300)
    #expect(plan.lines(for: shop.path).last == "lost       nothing that is known")
  }

  @Test("Where only a vote is lost, no entry is given up, and the member does not vote at once")
  func vote() throws {
    for founders in [[1], [1, 2, 3]] as [[ReplicaID]] {
      let shop = try Workshop(founders: founders)
      defer { try? FileManager.default.removeItem(atPath: shop.path + ".repaired") }
      try shop.write(Workshop.node("node-1"))
      try shop.write([], term: 2)
      let vote = try #require(try shop.batches().last)
      #expect(vote.count == 0)
      try shop.damage(vote.file, at: vote.offset + vote.length - 1)
      let plan = try RepairPlan(for: try shop.data())
      #expect(plan.firstLost == nil && plan.last == 1)
      let isAlone = founders.count == 1
      let line = isAlone ? "lost       nothing that is known" : "lost       perhaps a vote"
      #expect(plan.lines(for: shop.path).last?.hasPrefix(line) == true)
      let made = try repaired(shop, plan)
      #expect((made.group?.recovery == nil) == isAlone)
      #expect(try Overview(of: made).log.lastIndex == 1)
    }
  }

  @Test("The values of the entries that are left out go into files for an import")
  func values() throws {
    let shop = try replaced(105)
    let batch = try #require(try shop.batches().last { $0.first == 105 })
    let later: [Command] = [
      .putMetadata([97], value: [49]), .putMetadata([97], value: [50]),
      .putMetadata([98], value: [49]), .deleteMetadata([98]),
      .putMetadata([99], value: [51], expecting: 7), .putMetadata([100], value: [52], in: 2),
    ]
    for command in later { try shop.write([CommandBatch(command)], term: 3, commit: 102) }
    try shop.damage(batch.file, at: batch.offset + batch.length - 1)
    let list = shop.path + ".txt"
    shop.others = try RepairPlan(for: try shop.data())
      .writeLeftOut(of: shop.path, to: list, as: .text)
    #expect(shop.others == ["", ".keys", ".keys-conditional", ".keys-of-2"].map { list + $0 })
    let lines = try shop.others.dropFirst().map { try String(contentsOfFile: $0, encoding: .utf8) }
    let expected = [("a", 2), ("c", 3), ("d", 4)].map { #"{"key":"\#($0)","text":"\#($1)"}"# }
    #expect(lines == expected.map { $0 + "\n" })
  }

  @Test("What is lost is told with its time, and what is left out is written to a new file")
  func list() throws {
    let shop = try replaced(110)
    let file = shop.path + ".txt"
    defer { try? FileManager.default.removeItem(atPath: file) }
    let batch = try #require(try shop.batches().last { $0.first == 105 })
    try shop.damage(batch.file, at: batch.offset + batch.length - 1)
    let plan = try RepairPlan(for: try shop.data())
    let times = "written between \(Workshop.time(104)) and \(Workshop.time(106))"
    let line = "lost       entry 105, which may have been acknowledged, " + times
    #expect(plan.lines(for: shop.path).contains(line), "\(plan.lines(for: shop.path))")

    #expect(try plan.writeLeftOut(of: shop.path, to: file, as: .text) == [file])
    let list = try String(contentsOfFile: file, encoding: .utf8).split(separator: "\n")
    #expect(list.count == 6)
    #expect(list.last?.contains("upsert node node-110 at") == true, "\(list)")
    #expect(throws: FileError.self) { try plan.writeLeftOut(of: shop.path, to: file, as: .text) }
    let intact = try replaced(110)
    let whole = try RepairPlan(for: try intact.data())
    #expect(try whole.writeLeftOut(of: intact.path, to: file + ".none", as: .text).isEmpty)
    #expect(!FileManager.default.fileExists(atPath: file + ".none"))
  }
}
