import AionCluster
import AionInspection
import AionLog
import AionModel
import AionRaft
import Foundation
import Testing

@Suite("What a person is told to do about a damaged directory")
struct RepairAdviceTests {
  /// Many segments of batches with one entry each.
  private func shop(founders: [ReplicaID] = [1]) throws -> Workshop {
    let shop = try Workshop(founders: founders)
    for number in 1...300 { try shop.write(Workshop.node(NodeID("node-\(number)"))) }
    return shop
  }

  @Test("Files with names in upper case are not lost: rename them, and repair nothing")
  func upperCase() throws {
    let shop = try shop()
    try FileManager.default.moveItem(at: shop.file("log"), to: shop.file("LOG"))
    let advice = "rename LOG to lower case"
    let refusal = #expect(throws: RepairRefusal.self) { try RepairPlan(for: try shop.data()) }
    #expect(refusal?.reason.contains(advice) == true)
    let error = #expect(throws: ClusterError.self) { try RecoveryPlan(for: [shop.path]) }
    #expect(error?.message.contains(advice) == true)
    let reading = #expect(throws: NotADataDirectory.self) {
      try DataDirectory.withEntries(at: shop.path)
    }
    #expect(reading?.description.contains(advice) == true)
    try FileManager.default.moveItem(at: shop.file("LOG"), to: shop.file("log"))
    #expect(try RepairPlan(for: try shop.data()).firstLost == nil)
    #expect(try RecoveryPlan(for: [shop.path]).survivors.newest.last.index == 300)
  }

  @Test("All entries that are lost are named, and what is left out is what holds behind them")
  func loss() throws {
    let shop = try shop()
    try FileManager.default.removeItem(at: shop.file("log/" + (try shop.names(in: "log"))[2]))
    let data = try shop.data()
    let report = VerifyReport(try Examination(of: data), of: data)
    let lost = try #require(report.findings.first?.lost)
    #expect(lost.entries > 1)
    let plan = try RepairPlan(for: data)
    #expect(plan.loss.ranges == [LogIndex(lost.first)...LogIndex(lost.last)])
    #expect(plan.leftOut == LogIndex(lost.last + 1)...300)
    let lines = plan.lines(for: shop.path)
    #expect(lines.contains { $0.hasPrefix("lost       entries \(lost.first) to \(lost.last), ") })
    #expect(lines.contains { $0.hasSuffix("--with DIR") })
    let kept = "\(lost.first - 1) entries: up to entry \(plan.last), written at "
    #expect(lines.contains("kept       " + kept + "\(Workshop.time(Int64(plan.last.rawValue)))"))
  }

  @Test("Where nothing stands behind what is lost, no other directory is asked for")
  func end() throws {
    let shop = try shop()
    let newest = try #require(try shop.names(in: "log").last)
    try FileManager.default.removeItem(at: shop.file("log/" + newest))
    let plan = try RepairPlan(for: try shop.data())
    #expect(plan.firstLost == plan.last.next)
    #expect(!plan.lines(for: shop.path).contains { $0.hasSuffix("--with DIR") })
  }

  @Test("The entries of a damaged snapshot beyond the end of the log are lost")
  func snapshotBeyondEnd() throws {
    let shop = try shop()
    try Data([1, 2, 3]).write(to: shop.file("snapshots/00000000000000000310.snap"))
    #expect(try Overview(of: try shop.data()).nextStart.outcome == "refuses")
    #expect(try RepairPlan(for: try shop.data()).loss.ranges == [301...310])
  }

  @Test("What a lone member has given out is not given out again: a new group goes on without it")
  func aloneWithLoss() throws {
    let shop = try shop()
    let (repaired, founded) = (shop.path + "-repaired", shop.path + "-founded")
    defer {
      for path in [repaired, founded] { try? FileManager.default.removeItem(atPath: path) }
    }
    let intact = try shop.data()
    let replacing = Advice(after: try RepairPlan(for: intact), of: intact, into: repaired).lines
    #expect(replacing.first?.hasSuffix("start the member with --data \(repaired)") == true)
    #expect(replacing.last?.hasSuffix("chown -R aiond: \(repaired)") == true, "\(replacing)")
    try shop.damage("log/" + (try shop.names(in: "log"))[2], at: 1_000)
    let data = try shop.data()
    let plan = try RepairPlan(for: data)
    let advice = Advice(after: plan, of: data, into: repaired).lines
    #expect(advice.first?.hasSuffix("aiond restore --data NEW \(repaired)") == true, "\(advice)")

    let now = Workshop.time(400)
    try plan.write(from: data, into: repaired, acceptingLossFrom: plan.firstLost, now: now)
    let identity = LogIdentity(cluster: 0xA10_0009, replica: 1, nodeName: "node-a")
    let report = try Restoration(path: founded, identity: identity).run(from: repaired, now: now)
    #expect(report.saved == plan.last)
    #expect(report.begins > 300)
    #expect(!NextStart(of: try DataDirectory(path: founded)).needsRestore)

    #expect(try Overview(of: try DataDirectory(path: repaired)).nextStart.outcome == "refuses")
    // An earlier release starts it all the same, and crashes.
    let directory = try PosixLogDirectory(path: repaired, creating: false)
    let log = try Log.open(directory, as: plan.identity).log
    try log.append(entries: [Entry(index: plan.last.next, term: 1, payload: .empty)])
    #expect(!NextStart(of: try DataDirectory(path: repaired)).needsRestore)
  }

  @Test(
    "A member whose peer was removed is alone, unless a lost entry has added another",
    arguments: [true, false])
  func leftAlone(isAlone: Bool) throws {
    let shop = try Workshop()
    let steps: [ConfigurationChange.Step] = [.addLearner(2), .remove(2)]
    try shop.write(
      zip([1, 2] as [LogIndex], steps).map {
        Entry(index: $0, term: 1, payload: .configuration(ConfigurationChange(steps: [$1])))
      }, commit: 2)
    for number in 3...300 as ClosedRange<UInt64> {
      try shop.write(Workshop.node("n"), commit: number)
    }
    var group = try #require(shop.log?.group)
    _ = group.learn(.init(2, 8))
    group.note(.init(1, name: "a", address: "a:1"))
    if !isAlone { group.note(.init(3, name: "c", address: "c:1")) }
    try shop.log?.save(group)
    try shop.damage("log/" + (try shop.names(in: "log"))[1], at: 1_000)
    let (data, repaired) = (try shop.data(), shop.path + "-repaired")
    shop.others = [repaired]
    #expect(try Overview(of: data).advice.first?.hasPrefix("start it") == !isAlone)
    let plan = try RepairPlan(for: try shop.data())
    let advice = Advice(after: plan, of: data, into: repaired).lines
    #expect(advice.first?.contains("aiond restore") == isAlone, "\(advice)")
    try plan.write(
      from: try shop.data(), into: repaired, acceptingLossFrom: plan.firstLost,
      now: Workshop.time(400))
    #expect(NextStart(of: try DataDirectory(path: repaired)).needsRestore == isAlone)
    #expect(try RecoveryPlan(for: [repaired]).doubts.contains { $0.hasPrefix(repaired) })
  }

  @Test("A member of several is pointed to the others, and to what helps when they are gone")
  func inAGroup() throws {
    let shop = try shop(founders: [1, 2, 3])
    try shop.damage("log/" + (try shop.names(in: "log"))[2], at: 1_000)
    let recovery = "aionlog recover \(shop.path) OTHERS"
    #expect(try Overview(of: try shop.data()).advice.last?.hasSuffix(recovery) == true)
    let data = try shop.data()
    let advice = Advice(after: try RepairPlan(for: data), of: data, into: "/new").lines
    #expect(advice.first?.hasSuffix("it gets what is lost from the other members") == true)
    #expect(advice.last?.hasSuffix("aionlog recover /new OTHERS") == true, "\(advice)")
  }

  @Test("A member that cannot be opened is replaced with commands that name the others")
  func replacing() throws {
    let shop = try shop(founders: [1, 2, 3])
    var group = try #require(shop.log?.group)
    for (replica, name) in [(1, "a"), (2, "b")] as [(ReplicaID, String)] {
      group.note(.init(replica, name: name, address: "\(name).example.org:7400"))
    }
    try shop.log?.save(group)
    for name in ["identity", "identity.copy"] {
      try FileManager.default.removeItem(at: shop.file(name))
    }
    let advice = try Overview(of: try shop.data()).advice
    #expect(advice.first?.hasSuffix("aionctl members -s b.example.org:7400") == true, "\(advice)")
    let join = "--name a --listen a.example.org:7400 --join b.example.org:7400"
    #expect(advice.contains("aiond --data NEW " + join), "\(advice)")
  }

  @Test("A learner is not counted as a member that has the data", arguments: [true, false])
  func learner(isPromoted: Bool) throws {
    let shop = try shop()
    let change = ConfigurationChange(steps: [isPromoted ? .addVoter(2) : .addLearner(2)])
    try shop.write([Entry(index: 301, term: 1, payload: .configuration(change))], commit: 301)
    try Data("2 b.example.org:7400 b\n".utf8).write(to: shop.file("peers"))
    for name in ["group", "group.copy"] { try FileManager.default.removeItem(at: shop.file(name)) }
    let advice = try Overview(of: try shop.data()).advice
    #expect(advice.first?.hasPrefix("1 other member") == isPromoted, "\(advice)")
    #expect(advice.last?.hasSuffix("restore --data NEW \(shop.path)") == !isPromoted, "\(advice)")
  }

  @Test("The record of the group tells the name of a member that has lost its identity")
  func name() throws {
    let shop = try shop()
    for name in ["identity", "identity.copy"] {
      try FileManager.default.removeItem(at: shop.file(name))
    }
    let refusal = #expect(throws: RepairRefusal.self) { try RepairPlan(for: try shop.data()) }
    #expect(refusal?.reason.contains("--name") == true)
    var group = try #require(shop.log?.group)
    group.note(.init(1, name: "node-b", address: "b.example.org:7400"))
    try shop.log?.save(group)
    #expect(try RepairPlan(for: try shop.data()).identity.nodeName == "node-b")
    #expect(try Overview(of: try shop.data()).node == "node-b")
  }

  @Test("A path is written as a shell takes it")
  func paths() {
    #expect(shellWord("/var/lib/aion.new") == "/var/lib/aion.new")
    #expect(shellWord("/mnt/my disk") == "'/mnt/my disk'")
    #expect(shellWord("it's") == #"'it'\''s'"#)
    #expect(shellWord("a'\u{301}") == "'a'\\''\u{301}'")
    #expect(shellWord("-a") == "'-a'")
    #expect(shellWord("") == "''")
  }
}
