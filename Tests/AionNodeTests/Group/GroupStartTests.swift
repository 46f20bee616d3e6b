import AionLog
import AionModel
import AionNode
import AionRaft
import Testing

@Suite("Members that have just started")
struct GroupStartTests {
  private let third = NodeOptions.grouped.raft.electionTicks / 3

  @Test("They have a leader within a third of the election timeout")
  func election() throws {
    let group = Group()
    for id in [1, 2, 3] as [ReplicaID] { try group.open(id, .bootstrap([1, 2, 3])) }
    group.run(ticks: third)
    #expect(group.leader != nil)
  }

  @Test(
    "One that does not hear the leader yet leaves it in office", arguments: 0..<8 as Range<UInt64>)
  func restart(seed: UInt64) throws {
    let group = try Group.founded(3, seed: seed)
    let leader = try #require(group.leader?.node.identity.replica)
    let follower = try #require(group.ids.first { $0 != leader })
    let term = group[leader].status.term
    group.crash(follower)
    try group.open(follower, .bootstrap([1, 2, 3]))
    group.loses = { $0.from == leader && $0.to == follower }
    group.run(ticks: third + 1)
    #expect(group[follower].status.role != .follower, "seed \(seed): it has asked for pre-votes")
    group.heal()
    group.settle()
    for id in group.ids {
      #expect(group[id].status.term == term, "seed \(seed)")
      #expect(group[id].status.leader == leader, "seed \(seed)")
    }
  }
}
