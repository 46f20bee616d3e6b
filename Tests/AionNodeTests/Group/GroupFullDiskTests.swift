import AionLog
import AionModel
import AionNode
import AionRaft
import Testing

@Suite("A group with a member that has a full disk for a long time")
struct GroupFullDiskTests {
  /// Member 3 has no room for the last write.
  private func withFullFollower() throws -> Group {
    let group = try Group.forgetful(3)
    try group.write(0..<10)
    group.disks[3]?.faults.capacity = .zero
    try group.write(10..<11)
    try #require(group[3].status.isDiskFull)
    return group
  }

  @Test("A follower keeps its leader and its entries, and warns once")
  func follower() throws {
    let group = try withFullFollower()
    let first = group[3].node.core.firstIndex
    group[3].leadership = nil
    group.settle()
    #expect(group[3].leadership == nil)
    #expect(group[3].status.leader == 1)
    #expect(group[3].node.core.firstIndex == first)
    #expect(first < group[3].status.applied)
    #expect(group[3].warnings.count == 1)
  }

  @Test("Reads do not make a leader send the same entries more than once a tick")
  func reads() throws {
    let group = try withFullFollower()
    var appends = 0
    group.loses = { envelope in
      if envelope.to == 3, envelope.hasEntries { appends += 1 }
      return false
    }
    for number in 0..<100 as Range<UInt64> {
      group.with(1) { $0.node.read(ReadID(number), effects: &$0.effects) }
      // A read is waiting at each tick.
      if number % 10 == 5 { group.tick() }
      group.deliverAll()
    }
    #expect(group[1].reads.count == 100)
    #expect((8...10).contains(appends))
  }

  @Test("A read at a follower that applies nothing ends, and names the leader")
  func readAtFollower() throws {
    let group = try withFullFollower()
    group.with(3) {
      $0.node.names = [1: PeerName(node: "one")]
      $0.node.read(1, effects: &$0.effects)
    }
    group.settle()
    #expect(group[3].reads == [.failed(1, .notLeader(leader: "one", address: nil))])
  }

  @Test("A follower applies nothing twice if its disk is full right after a needless offer")
  func needlessOffer() throws {
    var options = NodeOptions.forgetful
    options.raft.maximumApplyingSize = 1
    let group = try Group.founded(4, options: options)
    group.lead(by: 1)
    let start = group[1].node.core.start
    // Member 3 stores a write and a membership change, and gets no commit index.
    group.submit(write(1), at: 1)
    group.with(1) {
      $0.node.changeMembership(.init(steps: [.remove(4)]), 99, at: .epoch, effects: &$0.effects)
    }
    group.loses = { $0.to == 3 && !$0.hasEntries }
    group.deliverAll()
    group.tick()
    let heartbeat = try #require(group.network.first { $0.to == 3 })
    var offer = heartbeat
    offer.body = .snapshotOffer(
      SnapshotOffer(
        file: SnapshotFileID(position: start.position, size: 1, checksum: 0),
        term: group[1].status.term, metadata: start, instances: []))
    group.disks[3]?.faults.capacity = .zero
    group.with(3) { $0.node.receive([heartbeat, offer], effects: &$0.effects) }
    try #require(group[3].status.isDiskFull)
    #expect(group[3].node.core.applied == group[3].status.applied)
    group.disks[3]?.faults.capacity = nil
    group.heal()
    group.crash(4)
    group.settle()
    #expect(group.digests.count == 1)
  }

  @Test("A member starts again from the membership at its oldest entry")
  func membership() throws {
    let group = try Group.forgetful(4)
    try group.write(0..<50)
    _ = try #require(group.change(.remove(4))).get()
    group.crash(4)
    try checkFullDisk(at: 50, in: group, startsWith: [1, 2, 3, 4])
    try group.write(51..<100)
    try checkFullDisk(at: 100, in: group, startsWith: [1, 2, 3])
  }

  private func checkFullDisk(at number: Int, in group: Group, startsWith old: [ReplicaID]) throws {
    group.disks[2]?.faults.capacity = .zero
    try group.write(number..<number + 1)
    #expect(group[2].status.isDiskFull)
    #expect(group[2].node.core.start.membership.voters == old)
    #expect(group[2].status.membership.voters == [1, 2, 3])
    group.disks[2]?.faults.capacity = nil
    group.settle()
    #expect(group.digests.count == 1)
  }

  @Test("A former leader can send a snapshot to the only other member that runs")
  func snapshotForMajority() throws {
    let group = try Group.forgetful(3)
    group.crash(3)
    try group.write(0..<100)
    group.crash(2)
    group.disks[1]?.faults.capacity = .zero
    group.submit(write(100), at: 1)
    try #require(group[1].status.isDiskFull)
    group.disks[1]?.faults.capacity = nil
    try group.reopen(3, of: 3)
    group.run(ticks: 120)
    try group.write(101..<102)
    #expect(group.digests.count == 1)
  }

  @Test("A leader without room for a snapshot that a member needs warns, and pauses between tries")
  func failingSnapshot() throws {
    let group = try Group.forgetful(3)
    group.crash(3)
    try group.write(0..<100)
    try group.reopen(3, of: 3)
    group.writesSnapshots = false
    let fault = LogFault.diskFull(path: "snapshots")
    var attempts = 0
    for _ in 0..<group.options.snapshotTimeout * 3 / 2 {
      group.run(ticks: 1)
      guard !group[1].effects.work.isEmpty else { continue }
      attempts += 1
      group.with(1) { member in
        member.effects.work = []
        member.node.snapshotEnded(.failure(fault), effects: &member.effects)
      }
    }
    #expect(attempts == 2)
    #expect(group[1].warnings == [fault, fault])
    group.writesSnapshots = true
    group.settle()
    #expect(group[3].installed.count == 1)
  }
}
