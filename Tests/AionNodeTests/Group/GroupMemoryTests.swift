import AionCatalog
import AionLog
import AionModel
import AionNode
import AionRaft
import Testing

@Suite("The applied entries that members of a group keep in memory")
struct GroupMemoryTests {
  /// Member 1 leads, and each member keeps about 15 writes.
  private func founded(_ count: Int) throws -> Group {
    var options = NodeOptions.grouped
    options.keptSize = .kibibytes(2)
    options.log.preallocation = .zero
    let group = try Group.founded(count, options: options)
    group.lead(by: 1)
    return group
  }

  private func write(_ numbers: Range<Int>, to group: Group) throws {
    for number in numbers { _ = try #require(group.propose(AionNodeTests.write(number))).get() }
  }

  private func keptSize(of member: Member) -> ByteCount {
    let core = member.node.core
    return core.entries(core.firstIndex..<core.applied.next).reduce(.zero) { $0 + $1.heldSize }
  }

  @Test("Without a snapshot, each member keeps the newest entries, and little more than the limit")
  func limit() throws {
    let group = try founded(3)
    try write(0..<100, to: group)
    for id in group.ids {
      #expect(group[id].status.snapshot == .zero)
      #expect((2_048..<2_500).contains(keptSize(of: group[id]).bytes), "member \(id)")
    }
  }

  @Test("A leader keeps the entries that a member lacks while that member answers")
  func lagging() throws {
    let group = try founded(3)
    group.loses = { envelope in
      guard case .raft(let message) = envelope.body, case .append = message.body else {
        return false
      }
      return envelope.to == 3
    }
    try write(0..<100, to: group)
    group.heal()
    group.settle()
    #expect(group[3].installed.isEmpty)
    #expect(group.digests.count == 1)
    try write(100..<120, to: group)
    #expect(keptSize(of: group[1]).bytes < 2_500)
  }

  @Test("A leader keeps nothing for a member that is down, and one slow snapshot brings that back")
  func down() throws {
    let group = try founded(3)
    group.crash(3)
    try write(0..<100, to: group)
    #expect(keptSize(of: group[1]).bytes < 2_500)
    group.loses = { if case .snapshotChunk = $0.body { true } else { false } }
    try group.reopen(3, of: 3)
    group.run(ticks: 3)
    let snapshot = group[1].status.snapshot
    try write(100..<200, to: group)
    group.heal()
    group.settle()
    #expect(group[3].installed == [snapshot])
    #expect(group.digests.count == 1)
  }

  @Test("After a full disk, a member starts again from the membership at its oldest entry")
  func membership() throws {
    let group = try founded(4)
    try write(0..<50, to: group)
    _ = try #require(group.change(.remove(4))).get()
    group.crash(4)
    try checkFullDisk(at: 50, in: group, startsWith: [1, 2, 3, 4])
    try write(51..<100, to: group)
    try checkFullDisk(at: 100, in: group, startsWith: [1, 2, 3])
  }

  private func checkFullDisk(at number: Int, in group: Group, startsWith old: [ReplicaID]) throws {
    #expect(group[2].node.core.start.membership.voters == old)
    group.disks[2]?.faults.capacity = .zero
    try write(number..<number + 1, to: group)
    #expect(group[2].status.isDiskFull)
    group.disks[2]?.faults.capacity = nil
    group.settle()
    #expect(group[2].status.membership.voters == [1, 2, 3])
    #expect(group.digests.count == 1)
  }
}
