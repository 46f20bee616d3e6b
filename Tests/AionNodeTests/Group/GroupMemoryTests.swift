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
      #expect((2_048..<2_300).contains(keptSize(of: group[id]).bytes), "member \(id)")
    }
  }

  @Test("A leader keeps the entries that a member lacks, until that member has them")
  func lagging() throws {
    let group = try founded(3)
    group.crash(3)
    try write(0..<100, to: group)
    try group.reopen(3, of: 3)
    group.settle()
    #expect(group[3].installed.isEmpty)
    #expect(group.digests.count == 1)
    try write(100..<101, to: group)
    #expect(keptSize(of: group[1]).bytes < 2_300)
  }

  @Test("A new leader writes a snapshot for a member that lacks entries which it has removed")
  func newLeader() throws {
    let group = try founded(3)
    group.crash(3)
    try write(0..<100, to: group)
    group.lead(by: 2)
    try group.reopen(3, of: 3)
    group.settle()
    #expect(group[2].status.role == .leader)
    #expect(group[3].installed.count == 1)
    #expect(group.digests.count == 1)
  }

  @Test("After a full disk, a member starts again from the membership at its oldest entry")
  func membership() throws {
    let group = try founded(4)
    try write(0..<50, to: group)
    _ = try #require(group.change(.remove(4))).get()
    group.crash(4)
    for (number, voters) in [(50, [1, 2, 3, 4]), (100, [1, 2, 3])] as [(Int, [ReplicaID])] {
      if voters.count == 3 { try write(60..<number, to: group) }
      #expect(group[2].node.core.start.membership.voters == voters)
      group.disks[2]?.faults.capacity = .zero
      try write(number..<number + 1, to: group)
      #expect(group[2].status.isDiskFull)
      group.disks[2]?.faults.capacity = nil
      group.settle()
      #expect(group[2].status.membership.voters == [1, 2, 3])
      #expect(group.digests.count == 1)
    }
  }
}
