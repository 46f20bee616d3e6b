import AionCatalog
import AionCluster
import AionInspection
import AionLog
import AionModel
import AionNode
import AionRaft
import AionText
import Foundation
import Testing

@Suite("Entries that are lost in one directory, and taken from another")
struct FilledGapTests {
  @Test("A segment that is missing is taken from a copy, so that nothing is lost")
  func segment() throws {
    let shop = try Workshop()
    for number in 1...300 { try shop.write(Workshop.node(NodeID("node-\(number)"))) }
    let (copy, repaired) = (shop.path + ".copy", shop.path + ".repaired")
    defer { for path in [copy, repaired] { try? FileManager.default.removeItem(atPath: path) } }
    try FileManager.default.copyItem(atPath: shop.path, toPath: copy)
    try FileManager.default.removeItem(at: shop.file("log/" + (try shop.names(in: "log"))[2]))
    let data = try shop.data()
    let lost = try #require(try RepairPlan(for: data).loss.ranges.first)

    let plan = try RepairPlan(for: try shop.data(), with: [try DataDirectory(path: copy)])
    #expect(plan.firstLost == nil && plan.leftOut == nil && plan.last == 300)
    #expect(plan.fields["taken"]?.description.contains("\"first\":\(lost.lowerBound),") == true)
    let line = "taken      entries \(lost.words) from \(copy), which has what is lost here"
    #expect(plan.lines(for: shop.path).contains(line), "\(plan.lines(for: shop.path))")
    try plan.write(from: data, into: repaired, acceptingLossFrom: nil, now: Workshop.time(400))
    let made = try StateAtMoment(of: try DataDirectory(path: repaired), at: nil).snapshot
    let whole = try StateAtMoment(of: try DataDirectory(path: copy), at: nil).snapshot
    #expect(made.applied == 300 && made.digest == whole.digest)
  }

  #if os(Linux)
    @Test("No segment of another directory stays open, so that there may be many")
    func closed() throws {
      let shop = try Workshop()
      for number in 1...300 { try shop.write(Workshop.node(NodeID("node-\(number)"))) }
      let copy = shop.path + ".copy"
      defer { try? FileManager.default.removeItem(atPath: copy) }
      try FileManager.default.copyItem(atPath: shop.path, toPath: copy)
      try shop.damage("log/" + (try shop.names(in: "log"))[0], at: 1_000)
      let other = try DataDirectory(path: copy)
      let plan = try RepairPlan(for: try shop.data(), with: [other])
      #expect(plan.firstLost == nil)
      let folder = URL(fileURLWithPath: copy).lastPathComponent + "/log/"
      let open = try FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd").compactMap {
        try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/fd/" + $0)
      }
      #expect(!open.isEmpty && !open.contains { $0.contains(folder) })
      withExtendedLifetime((other, plan)) {}
    }
  #endif

  @Test("Entries are not called lost where the system refuses to read the other directory")
  func refused() throws {
    let shop = try Workshop()
    for number in 1...300 { try shop.write(Workshop.node(NodeID("node-\(number)"))) }
    let copy = shop.path + ".copy"
    defer { try? FileManager.default.removeItem(atPath: copy) }
    try FileManager.default.copyItem(atPath: shop.path, toPath: copy)
    let name = "log/" + (try shop.names(in: "log"))[0]
    try shop.damage(name, at: 1_000)
    // A folder can be opened like a file, but not read.
    try FileManager.default.removeItem(atPath: copy + "/" + name)
    try FileManager.default.createDirectory(
      atPath: copy + "/" + name, withIntermediateDirectories: false)
    #expect(throws: LogFault.self) {
      try RepairPlan(for: try shop.data(), with: [try DataDirectory(path: copy)])
    }
  }

  @Test("Nothing is taken from a log that went another way, or from another cluster")
  func otherLogs() throws {
    let shop = try Workshop(founders: [1, 2, 3])
    let other = try Workshop(founders: [2, 1, 3])
    for number in 1...200 {
      let batch = CommandBatch(Workshop.node(try NodeID("node-\(number)")))
      try shop.write([batch], term: 2)
      try other.write([batch], term: number < 10 ? 2 : 3)
    }
    try shop.damage("log/" + (try shop.names(in: "log"))[1], at: 1_000)
    let alone = try RepairPlan(for: try shop.data())
    let plan = try RepairPlan(for: try shop.data(), with: [try other.data()])
    #expect(plan.firstLost != nil && plan.firstLost == alone.firstLost)

    let stranger = try Workshop(cluster: ClusterID(0xA10_0002))
    let refusal = #expect(throws: RepairRefusal.self) {
      try RepairPlan(for: try shop.data(), with: [try stranger.data()])
    }
    #expect(refusal?.reason.contains("is of cluster") == true)
  }

  @Test("Nothing is taken from a copy that was started, too, and went on by itself")
  func twin() throws {
    let (shop, twin) = (try Workshop(), try Workshop())
    for number in 1...200 {
      let node = Workshop.node(try NodeID("node-\(number)"))
      try shop.write(node)
      try twin.write(number < 20 ? node : Workshop.node(try NodeID("twin-\(number)")))
    }
    try shop.damage("log/" + (try shop.names(in: "log"))[1], at: 1_000)
    let alone = try RepairPlan(for: try shop.data())
    let plan = try RepairPlan(for: try shop.data(), with: [try twin.data()])
    #expect(plan.firstLost != nil && plan.firstLost == alone.firstLost)
  }

  @Test("What a snapshot of another member has replaced in a log is not taken from it")
  func replaced() throws {
    func batch(_ number: Int, _ name: String = "node") throws -> [CommandBatch] {
      [CommandBatch(Workshop.node(try NodeID("\(name)-\(number)")))]
    }
    let shop = try Workshop(founders: [1, 2, 3])
    let other = try Workshop(founders: [2, 1, 3])
    let leader = try Workshop(founders: [3])
    for number in 1...200 {
      let term: Term = number < 100 ? 2 : 3
      try shop.write(try batch(number), term: term)
      if number < 100 { try other.write(try batch(number), term: term) }
      if number <= 100 { try leader.write(try batch(number), term: term) }
    }
    // It was never committed, and the leader's snapshot takes its place.
    try other.write(try batch(100, "stale"), term: 2)
    try install(try snapshot(of: leader, at: LogPosition(term: 3, index: 100)), in: other)
    for number in 101...200 { try other.write(try batch(number), term: 3) }

    try damageBatch(with: "node-100", in: shop)
    #expect(try RepairPlan(for: try shop.data()).loss.ranges == [100...100])
    let plan = try RepairPlan(for: try shop.data(), with: [try other.data()])
    #expect(plan.loss.ranges == [100...100])
  }

  @Test("What was replaced is not kept where the entry that took its place is damaged")
  func overwritten() throws {
    let shop = try Workshop(founders: [1, 2, 3])
    func write(_ name: String, at index: UInt64, _ term: Term) throws {
      let batch = CommandBatch(Workshop.node(try NodeID(name)))
      try shop.write([batch], from: index, term: term)
    }
    for number in 1...99 as ClosedRange<UInt64> { try write("node-\(number)", at: number, 2) }
    for number in 100...102 as ClosedRange<UInt64> { try write("stale-\(number)", at: number, 2) }
    for number in 100...200 as ClosedRange<UInt64> { try write("node-\(number)", at: number, 3) }
    #expect(try RepairPlan(for: try shop.data()).loss.ranges == [])

    try damageBatch(with: "node-100", in: shop)
    let plan = try RepairPlan(for: try shop.data())
    #expect(plan.loss.ranges == [100...100] && plan.last == 99)
  }

  @Test("What may have been replaced by lost entries is not committed in the new directory")
  func uncommitted() throws {
    let shop = try Workshop(founders: [1, 2, 3])
    func write(
      _ name: String, _ numbers: ClosedRange<UInt64>, _ term: Term, commit: UInt64
    ) throws {
      let batches = try numbers.map { CommandBatch(Workshop.node(try NodeID("\(name)-\($0)"))) }
      try shop.write(batches, from: numbers.lowerBound, term: term, commit: commit)
    }
    try write("node", 1...99, 2, commit: 0)
    try write("stale", 100...102, 2, commit: 99)
    try write("node", 100...104, 3, commit: 99)
    try write("node", 105...200, 3, commit: 104)
    try damageBatch(with: "node-100", in: shop)
    let report = VerifyReport(try Examination(of: try shop.data()), of: try shop.data())
    let finding = try #require(report.findings.first)
    // In its header, so that nothing tells which entries it had.
    try shop.damage(finding.file, at: finding.offset + 24)

    let repaired = shop.path + ".repaired"
    defer { try? FileManager.default.removeItem(atPath: repaired) }
    let data = try shop.data()
    let plan = try RepairPlan(for: data)
    #expect(plan.loss.ranges == [103...104])
    try plan.write(from: data, into: repaired, acceptingLossFrom: 103, now: Workshop.time(400))
    let made = try Overview(of: try DataDirectory(path: repaired)).log
    #expect(made.lastIndex == 102 && made.committed == 99)
  }

  private func snapshot(
    of leader: Workshop, at position: LogPosition
  ) throws -> SnapshotFile<PosixLogDirectory.File> {
    let state = try StateAtMoment(of: try leader.data(), at: .index(position.index)).snapshot
    let metadata = SnapshotMetadata(position: position, membership: Membership(voters: [1, 2, 3]))
    let snapshots = try #require(leader.log?.snapshots)
    try ClusterState.write(state, metadata, to: snapshots)
    return try snapshots.file(at: position)
  }

  private func install(
    _ snapshot: SnapshotFile<PosixLogDirectory.File>, in shop: Workshop
  ) throws {
    let log = try #require(shop.log)
    let incoming = try log.snapshots.receive(snapshot.id)
    let bytes = try snapshot.bytes(at: .zero, count: snapshot.id.size.bytes)
    #expect(try incoming.append(bytes, at: .zero))
    try log.install(incoming, hardState: HardState(term: 3, commit: 100))
  }

  /// Turns a bit over in the text, which stands in one batch.
  private func damageBatch(with text: String, in shop: Workshop) throws {
    for name in try shop.names(in: "log") {
      let bytes = try Data(contentsOf: shop.file("log/" + name))
      guard let place = bytes.range(of: Data(text.utf8)) else { continue }
      return try shop.damage("log/" + name, at: place.lowerBound)
    }
    Issue.record("no batch has \(text)")
  }
}
