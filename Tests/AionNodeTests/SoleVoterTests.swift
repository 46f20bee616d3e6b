import AionCatalog
import AionLog
import AionModel
import AionNode
import AionRaft
import Testing

@Suite("Reads on a full disk")
struct SoleVoterTests {
  private func confirmedIndex(_ world: NodeWorld) -> LogIndex? {
    world.node.read(1, effects: &world.effects)
    return if case .ready(_, let index)? = world.effects.reads.popLast() { index } else { nil }
  }

  /// The room decides what is refused first: a write, the new term, or that term's first entry.
  @Test("A sole voter confirms its last acknowledged write, also after a kill")
  func alone() throws {
    var leaderless = 0
    for room in stride(from: 2_000, to: 2_320, by: 16) {
      var options = NodeOptions.small
      options.log = LogLimits(preallocation: .zero, growth: .zero)
      var world = try NodeWorld(options: options)
      world.disk.faults.capacity = ByteCount(room)
      var count = 0
      while case .success = world.propose(write(count)) { count += 1 }
      for run in 0..<3 {
        #expect(confirmedIndex(world) == world.status.last, "room \(room), run \(run)")
        #expect(world.snapshot.roles().count == count, "room \(room), run \(run)")
        if world.status.leader == nil, run > 0 { leaderless += 1 }
        let term = world.status.term
        world.disk.crash(.synced)
        world.disk.faults.capacity = ByteCount(room)
        world = try NodeWorld(on: world.disk, options: options)
        #expect(world.status.term >= term, "no term is used before it is stored")
      }
      world.disk.faults.capacity = nil
      _ = try world.propose(write(count)).get()
    }
    #expect(leaderless > 20)
  }

  @Test("One voter of several confirms nothing without a leader")
  func group() throws {
    let group = try Group.forgetful(3)
    try group.write(0..<10)
    for id in group.ids { group.disks[id]?.faults.capacity = .zero }
    group.submit(write(10), at: 1)
    group.settle()
    try #require(group.leader == nil)
    for id in group.ids { group.with(id) { $0.node.read(1, effects: &$0.effects) } }
    group.settle()
    for id in group.ids {
      #expect(group[id].reads == [.failed(1, .notLeader(leader: nil, address: nil))])
    }
  }
}
