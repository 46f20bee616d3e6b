import AionCluster
import AionInspection
import AionModel
import AionText
import Foundation
import Testing

@Suite("A new group from what is left of a dead one")
struct RecoveryPlanTests {
  /// A lone member, and a copy of its directory that lacks all entries after 50.
  private final class Original {
    let shop: Workshop
    let copy: String
    let repaired: String

    init() throws {
      shop = try Workshop()
      (copy, repaired) = (shop.path + ".copy", shop.path + ".repaired")
      for number in 1...300 {
        try shop.write(Workshop.node(NodeID("node-\(number)")))
        if number == 50 { try FileManager.default.copyItem(atPath: shop.path, toPath: copy) }
      }
    }

    deinit {
      for path in [copy, repaired] { try? FileManager.default.removeItem(atPath: path) }
    }

    /// Turns a bit over in a segment, so that the directory cannot be opened any more.
    func damage(segmentFromEnd place: Int) throws {
      let names = try shop.names(in: "log")
      try shop.damage("log/" + names[names.count - place], at: 1_000)
    }
  }

  @Test("An intact directory is taken though a damaged one is named beside it")
  func intact() throws {
    let original = try Original()
    let (path, copy) = (original.shop.path, original.copy)
    try original.damage(segmentFromEnd: try original.shop.names(in: "log").count)
    #expect(throws: ClusterError.self) { try RecoveryPlan(for: [path]) }
    for paths in [[path, copy], [copy, path]] {
      let plan = try RecoveryPlan(for: paths)
      #expect(plan.survivors.members.map(\.path) == [copy])
      #expect(plan.survivors.newest.last.index == 50)
      #expect(plan.leftOut.map(\.path) == [path])
      // The copy has what is damaged, so that nothing need be lost.
      #expect(plan.leftOut[0].repairable == 300 && plan.leftOut[0].firstLost == nil)
      let command = "aionlog repair \(path) --with \(copy) --into REPAIRED, then"
      #expect(plan.doubts.last?.contains(command) == true, "\(plan.doubts)")
    }
  }

  @Test("Where the damaged one holds more, it is said how to take that, and that works")
  func newer() throws {
    let original = try Original()
    let path = original.shop.path
    try original.damage(segmentFromEnd: 2)
    let plan = try RecoveryPlan(for: [path, original.copy])
    let last = try #require(plan.leftOut.first?.repairable)
    let lost = try #require(plan.leftOut.first?.firstLost)
    #expect(last > 50 && lost == last.next)
    let advice = "aionlog repair \(path) --into REPAIRED --accept-loss \(lost)"
    #expect(plan.doubts.last?.contains(advice) == true, "\(plan.doubts)")
    let member = JSONValue.object([
      .init("path", .text(path)), .init("reason", .text(plan.leftOut[0].reason)),
      .init("repairable", .unsigned(last.rawValue)), .init("firstLost", .unsigned(lost.rawValue)),
    ])
    #expect(plan.fields["leftOut"] == .list([member]))
    #expect(plan.fields["taken"] == .text(original.copy))
    let data = try original.shop.data()
    let repair = try RepairPlan(for: data)
    #expect(repair.fields["last"] == .unsigned(last.rawValue))
    #expect(repair.fields["firstLost"] == .unsigned(lost.rawValue))
    #expect(repair.fields["leftOut"]?["last"] == .unsigned(300))
    try repair.write(
      from: data, into: original.repaired, acceptingLossFrom: lost, now: Workshop.time(400))
    let repaired = try RecoveryPlan(for: [original.repaired])
    #expect(repaired.survivors.newest.last.index == last)
  }

  @Test("Where all directories are damaged, it is said how to take what they hold")
  func damagedOnly() throws {
    let original = try Original()
    let path = original.shop.path
    try original.damage(segmentFromEnd: 2)
    let error = #expect(throws: ClusterError.self) { try RecoveryPlan(for: [path]) }
    let command = "aionlog repair \(path) --into REPAIRED --accept-loss "
    #expect(error?.message.contains(command) == true, "\(error?.message ?? "")")
    for name in ["identity", "identity.copy"] {
      try FileManager.default.removeItem(at: original.shop.file(name))
    }
    let doubts = try RecoveryPlan(for: [path, original.copy]).doubts
    #expect(doubts.last?.contains("--into REPAIRED --name NAME --accept-loss ") == true)
  }

  @Test("It is said how the new member starts: under its name, at the address that it had")
  func start() throws {
    let shop = try Workshop()
    try shop.write(Workshop.node("a"))
    let unknown = try RecoveryPlan(for: [shop.path]).start(of: "/new", as: "node-a")
    #expect(unknown.contains("aiond --data /new --name node-a --listen HOST:PORT"))
    var group = try #require(shop.log?.group)
    group.note(.init(1, name: "node-a", address: "a.example.org:7400"))
    try shop.log?.save(group)
    let known = try RecoveryPlan(for: [shop.path]).start(of: "/new", as: "node-a")
    #expect(known.contains("aiond --data /new --name node-a --listen a.example.org:7400"))
    #expect(known.last?.contains("aiond join a.example.org:7400") == true)
  }

  @Test("Beside a majority that is whole, a damaged member is missed only if it shows more")
  func majority() throws {
    var members: [Workshop] = []
    for (founders, count) in [([1, 2, 3], 300), ([2, 1, 3], 300), ([3, 1, 2], 400)]
      as [(
        [ReplicaID], Int
      )]
    {
      let shop = try Workshop(founders: founders)
      for number in 1...count { try shop.write(Workshop.node(NodeID("node-\(number)"))) }
      members.append(shop)
    }
    for name in ["identity", "identity.copy"] {
      try FileManager.default.removeItem(at: members[2].file(name))
    }
    let more = try RecoveryPlan(for: members.map(\.path))
    #expect(more.survivors.isComplete)
    #expect(more.leftOut.map(\.repairable) == [400])
    #expect(more.doubts.count == 1 && more.doubts[0].contains("aionlog repair"), "\(more.doubts)")
    for name in try members[2].names(in: "log").dropFirst() {
      try FileManager.default.removeItem(at: members[2].file("log/" + name))
    }
    #expect(try RecoveryPlan(for: members.map(\.path)).doubts == [])
  }

  @Test("Two damaged members of three make one history that is whole")
  func mending() throws {
    var members: [Workshop] = []
    for (founders, count) in [([1, 2, 3], 300), ([2, 1, 3], 200)] as [([ReplicaID], Int)] {
      let shop = try Workshop(founders: founders)
      for number in 1...count {
        try shop.write(Workshop.node(NodeID("node-\(number)")), commit: UInt64(number) - 1)
      }
      members.append(shop)
    }
    let before = try StateAtMoment(of: try members[0].data(), at: .index(299)).snapshot.digest
    let (path, other) = (members[0].path, members[1].path)
    let names = try members[0].names(in: "log")
    try members[0].damage("log/" + names[1], at: 1_000)
    let plan = try RecoveryPlan(for: [path, other])
    #expect(plan.survivors.newest.last.index == 200)
    #expect(plan.mendable.map(\.repairable) == [300])
    let command = "aionlog repair \(path) --with \(other) --into REPAIRED, then"
    #expect(plan.doubts.contains { $0.contains(command) }, "\(plan.doubts)")

    let repaired = path + ".repaired"
    defer { try? FileManager.default.removeItem(atPath: repaired) }
    let data = try DataDirectory(path: path)
    let repair = try RepairPlan(for: data, with: [try DataDirectory(path: other)])
    #expect(repair.firstLost == nil && repair.last == 300)
    try repair.write(
      from: data, into: repaired, acceptingLossFrom: nil, now: Workshop.time(400))
    let made = try RecoveryPlan(for: [repaired, other]).survivors
    #expect(made.newest.path == repaired && made.newest.last.index == 300)
    let after = try StateAtMoment(of: try DataDirectory(path: repaired), at: .index(299))
    #expect(after.snapshot.digest == before)
  }

  @Test("What is not damaged is not passed over: a wrong path, another group, a member twice")
  func refusals() throws {
    let original = try Original()
    let (path, copy) = (original.shop.path, original.copy)
    #expect(throws: ClusterError.self) { try RecoveryPlan(for: [copy, path + ".nowhere"]) }
    #expect(throws: ClusterError.self) { try RecoveryPlan(for: [copy, path]) }
    let other = try Workshop(cluster: ClusterID(0xA10_0002))
    for number in 1...300 { try other.write(Workshop.node(NodeID("node-\(number)"))) }
    try other.damage("log/" + (try other.names(in: "log")[0]), at: 1_000)
    let error = #expect(throws: ClusterError.self) { try RecoveryPlan(for: [copy, other.path]) }
    #expect(error?.message.contains("name the directories of one group") == true)
  }
}
