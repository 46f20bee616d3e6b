import AionLog
import AionModel
import AionNode
import AionRaft
import Testing

@Suite("A commit index that waits for the next write")
struct DeferredCommitTests {
  private let group: Group
  private let leader: ReplicaID
  private let follower: ReplicaID
  /// It is committed, and only the leader knows.
  private let first: LogIndex

  init() throws {
    let group = try Group.founded(3)
    let leader = try #require(group.leader?.node.identity.replica)
    (self.group, self.leader) = (group, leader)
    follower = try #require(group.ids.first { $0 != leader })
    group.run(ticks: 2)
    group.submit(write(1), at: leader)
    first = group[leader].status.last
    deliverAll()
    try #require(group[leader].status.applied == first)
    try #require(group[follower].status.committed < first)
  }

  /// As members that expect more writes. No time passes.
  ///
  /// - Returns: The number of messages.
  @discardableResult
  private func deliverAll() -> Int {
    var count = 0
    while !group.network.isEmpty {
      let envelope = group.network.removeFirst()
      group.with(envelope.to) {
        $0.node.receive([envelope], writesFollow: true, effects: &$0.effects)
      }
      count += 1
    }
    return count
  }

  @Test("It travels with the next write, which takes two messages for each follower")
  func nextWrite() {
    group.submit(write(2), at: leader)
    #expect(deliverAll() == 4)
    #expect(group[leader].status.applied == first.next)
    #expect(group[follower].status.applied == first)
  }

  @Test("It is sent alone if no write is proposed")
  func noWrite() {
    group.with(leader) { $0.node.propose([], from: 1, at: .epoch, effects: &$0.effects) }
    deliverAll()
    for id in group.ids { #expect(group[id].status.committed == first) }
  }

  /// The heartbeat that confirms the read carries no commit of an entry that the follower lacks.
  @Test("A linearizable read does not wait for it, also at a follower that lags")
  func read() {
    group.submit(write(2), at: leader)
    let late = group.network.filter { $0.to == follower }
    group.network.removeAll { $0.to == follower }
    deliverAll()
    group.with(follower) { $0.node.read(9, effects: &$0.effects) }
    group.network += late
    deliverAll()
    #expect(group[follower].reads == [.ready(9, index: first.next)])
    #expect(group[follower].status.applied == first.next)
  }

  @Test("The commit of a change of members never waits")
  func membership() throws {
    let gone = try #require(group.ids.last { $0 != leader })
    group.with(leader) {
      $0.node.changeMembership(
        ConfigurationChange(steps: [.remove(gone)]), 99, at: .epoch, effects: &$0.effects)
    }
    deliverAll()
    #expect(group[leader].status.last > first)
    #expect(group[follower].status.applied == group[leader].status.last)
  }
}
