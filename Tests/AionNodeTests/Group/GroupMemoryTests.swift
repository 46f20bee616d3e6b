import AionModel
import AionNode
import AionRaft
import Testing

@Suite("The applied entries that members of a group keep in memory")
struct GroupMemoryTests {
  private func keptSize(of member: Member) -> ByteCount {
    let core = member.node.core
    return core.entries(core.firstIndex..<core.applied.next).reduce(.zero) { $0 + $1.heldSize }
  }

  @Test("Without a snapshot, each member keeps the newest entries, and little more than the limit")
  func limit() throws {
    let group = try Group.forgetful(3)
    try group.write(0..<100)
    for id in group.ids {
      #expect(group[id].status.snapshot == .zero)
      #expect((2_048..<2_500).contains(keptSize(of: group[id]).bytes), "member \(id)")
    }
  }

  @Test("A leader keeps the entries that a member lacks while that member answers")
  func lagging() throws {
    let group = try Group.forgetful(3)
    group.loses = { envelope in
      guard case .raft(let message) = envelope.body, case .append = message.body else {
        return false
      }
      return envelope.to == 3
    }
    try group.write(0..<100)
    group.heal()
    group.settle()
    #expect(group[3].installed.isEmpty)
    #expect(group.digests.count == 1)
    try group.write(100..<120)
    #expect(keptSize(of: group[1]).bytes < 2_500)
  }

  @Test("A member that does not catch up ends the wait for a postponed snapshot")
  func pilingUp() throws {
    var options = NodeOptions.forgetful
    options.snapshotAfter = .kibibytes(1)
    let group = try Group.founded(3, options: options)
    group.lead(by: 1)
    group.with(1) { $0.node.postponeSnapshot(until: .mebibytes(1)) }
    try group.write(0..<200)
    #expect(group[1].status.snapshot == .zero)
    group.loses = { envelope in
      guard case .raft(let message) = envelope.body, case .append = message.body else {
        return false
      }
      return envelope.to == 3
    }
    try group.write(200..<300)
    #expect(group[1].status.snapshot > .zero)
  }

  @Test("A leader keeps nothing for a member that is down, and one slow snapshot brings that back")
  func down() throws {
    let group = try Group.forgetful(3)
    group.crash(3)
    try group.write(0..<100)
    #expect(keptSize(of: group[1]).bytes < 2_500)
    group.loses = { if case .snapshotChunk = $0.body { true } else { false } }
    try group.reopen(3, of: 3)
    group.run(ticks: 3)
    let snapshot = group[1].status.snapshot
    try group.write(100..<200)
    group.heal()
    group.settle()
    #expect(group[3].installed == [snapshot])
    #expect(group.digests.count == 1)
  }
}
