import AionLog
import AionModel
import AionNode
import AionRaft
import Testing

@Suite("Members of a group that keep older entries only in their logs")
struct GroupEvictionTests {
  /// Member 1 leads. Each member keeps about 120 writes, and about 8 of them in memory.
  private func founded(keptEntries: Int = 5) throws -> Group {
    var options = NodeOptions.grouped
    options.keptEntries = keptEntries
    options.keptSize = .kibibytes(16)
    options.residentSize = .kibibytes(1)
    let group = try Group.founded(3, options: options)
    group.lead(by: 1)
    return group
  }

  /// Member 3 is down, and has missed so many writes.
  private func lagging(by count: Int) throws -> Group {
    let group = try founded()
    group.crash(3)
    // The leader finds out that the member does not answer.
    group.settle()
    try group.write(0..<count)
    return group
  }

  private func residentCount(of member: Member) -> Int {
    member.node.core.firstIndex.distance(to: member.node.applied.next)
  }

  @Test("Each member has only its newest entries in memory, and reads none while nobody lags")
  func resident() throws {
    let group = try founded()
    try group.write(0..<80)
    for id in group.ids {
      #expect((5..<15).contains(residentCount(of: group[id])), "member \(id)")
      #expect(group[id].node.core.firstKeptIndex == 1, "member \(id)")
      #expect(group[id].logReadCount == 0, "member \(id)")
    }
  }

  @Test("As many entries as `keptEntries` says stay in memory")
  func counted() throws {
    let group = try founded(keptEntries: 40)
    try group.write(0..<80)
    #expect((40..<50).contains(residentCount(of: group[1])))
  }

  @Test("A member that was down catches up by one read of the leader's log")
  func catchingUp() throws {
    let group = try lagging(by: 80)
    try group.reopen(3, of: 3)
    group.settle()
    #expect(group[1].logReadCount == 1)
    #expect(group[3].installed.isEmpty)
    #expect(group.digests.count == 1)
    try group.write(80..<100)
    #expect(residentCount(of: group[1]) < 15)
  }

  @Test("A new leader reads the entries that it has evicted as a follower")
  func newLeader() throws {
    let group = try lagging(by: 80)
    group.lead(by: 2)
    try group.reopen(3, of: 3)
    group.settle()
    #expect(group[2].logReadCount == 1)
    #expect(group[3].installed.isEmpty)
    #expect(group.digests.count == 1)
  }

  @Test("During a slow read the leader stays and commits, and the follower needs no snapshot")
  func slow() throws {
    let group = try lagging(by: 80)
    let term = group[1].status.term
    group[1].readsLog = false
    try group.reopen(3, of: 3)
    group.settle()
    try group.write(80..<250)
    #expect(group[1].logReading != nil)
    #expect(group[3].status.term == term)
    group[1].readsLog = true
    group.settle()
    #expect(group[3].installed.isEmpty)
    #expect(group.digests.count == 1)
  }

  @Test("A member that lags by more than `keptSize` gets a snapshot, and nothing is read")
  func tooFar() throws {
    let group = try lagging(by: 200)
    try group.reopen(3, of: 3)
    group.settle()
    #expect(group[1].logReadCount == 0)
    #expect(group[3].installed.count == 1)
    #expect(group.digests.count == 1)
  }

  @Test("If the leader's log is damaged, it warns, and sends a snapshot")
  func damaged() throws {
    let group = try lagging(by: 80)
    let disk = group[1].disk
    let path = try #require(disk.paths.first { $0.hasSuffix(".log") })
    var bytes = try #require(disk.contents(of: path))
    bytes[0] ^= 1
    disk.setContents(of: path, to: bytes)
    try group.reopen(3, of: 3)
    group.settle()
    #expect(group[1].warnings.count == 1)
    #expect(group[3].installed.count == 1)
    #expect(group.digests.count == 1)
  }
}
