import AionCatalog
import AionLog
import AionModel
import AionNode
import AionRaft
import Testing

@Suite("A group of members")
struct GroupTests {
  @Test("Founders elect a leader, and all apply the writes it acknowledges", arguments: 1...7)
  func replicates(count: Int) throws {
    let group = try Group.founded(count)
    let leader = try #require(group.leader)
    for number in 1...20 { #expect((try? group.propose(write(number))?.get()) != nil) }
    group.run(ticks: 3)
    #expect(leader.snapshot.roles().count == 20)
    #expect(group.digests.count == 1)
    #expect(Set(group.ids.map { group[$0].status.term }).count == 1)
    #expect(group.ids.allSatisfy { group[$0].status.leader == leader.node.identity.replica })
  }

  @Test("A leader lets go of an applied command while a later one is still in flight")
  func releasesCommands() throws {
    let group = try Group.founded(3)
    let leader = try #require(group.leader)
    let id = leader.node.identity.replica
    var batch = CommandBatch(write(1))
    let address = batch.commands.withUnsafeBytes { Int(bitPattern: $0.baseAddress) }
    group.with(id) {
      $0.node.propose([Submission(batch)], from: 1_000, at: .epoch, effects: &$0.effects)
    }
    let appends = group.network
    let later = group.submit(write(2), at: id)
    group.network = appends
    while leader.outcomes[1_000] == nil { try #require(group.deliverOne()) }
    #expect(leader.outcomes[later] == nil)
    // Before an array is changed, it is copied if it has another owner.
    #expect(batch.commands.withUnsafeMutableBytes { Int(bitPattern: $0.baseAddress) } == address)
    withExtendedLifetime(group) {}
  }

  @Test("A follower refuses writes with the leader's name and address")
  func refuses() throws {
    let group = try Group.founded(3)
    let leader = try #require(group.leader?.node.identity.replica)
    let other = try #require(group.ids.first { $0 != leader })
    group[other].node.names[leader] = PeerName(node: "node-x", address: "x:1")
    let name = group.submit(write(1), at: other)
    #expect(
      group[other].outcomes[name] == .failure(.notLeader(leader: "node-x", address: "x:1")))
  }

  @Test("After a crash of all members, the acknowledged writes are there and the group continues")
  func restartOfAll() throws {
    let group = try Group.founded(3)
    for number in 1...30 { #expect((try? group.propose(write(number))?.get()) != nil) }
    for id in group.ids { group.crash(id) }
    for id in [1, 2, 3] as [ReplicaID] { try group.open(id, .bootstrap([1, 2, 3])) }
    group.settle()
    #expect((try? group.propose(write(31))?.get()) != nil)
    group.run(ticks: 3)
    #expect(group.digests.count == 1)
    #expect(group[1].snapshot.roles().count == 31)
  }

  @Test("A directory that was started with other founders is refused, with both lists")
  func otherFounders() throws {
    let group = try Group.founded(3)
    group.crash(2)
    do throws(NodeFault) {
      try group.open(2, .bootstrap([1, 2, 4]))
      Issue.record("opened with other founders")
    } catch {
      #expect(error == .otherFounders(found: [1, 2, 3], expected: [1, 2, 4]))
    }
    try group.open(2, .bootstrap([3, 2, 1]))
  }

  @Test("A founder that is missing in its own list is refused")
  func notNamed() throws {
    do throws(NodeFault) {
      try Group().open(3, .bootstrap([1, 2]))
      Issue.record("opened as a founder of a group that does not name it")
    } catch {
      #expect(error == .notAFounder(3, founders: [1, 2]))
    }
  }

  @Test("Writes in flight when the leadership is lost have an unknown outcome, never a failed one")
  func outcomeUnknown() throws {
    let group = try Group.founded(3)
    let old = try #require(group.leader?.node.identity.replica)
    // The followers receive the entries, and the leader never receives their acknowledgements.
    group.loses = { $0.to == old }
    let name = group.submit(write(1), at: old)
    group.run(ticks: 60)
    #expect(group[old].outcomes[name] == .failure(.outcomeUnknown))
    group.heal()
    group.settle()
    #expect(group[old].snapshot.role(named: "role-1") != nil, "it was committed after all")
    #expect(group.digests.count == 1)
  }

  @Test("The leadership is transferred on request")
  func transfer() throws {
    let group = try Group.founded(3)
    let old = try #require(group.leader?.node.identity.replica)
    let target = try #require(group.ids.first { $0 != old })
    group.with(old) { member in
      #expect(throws: Never.self) {
        try member.node.transferLeadership(to: target, effects: &member.effects)
      }
    }
    group.run(ticks: 1)
    #expect(group.leader?.node.identity.replica == target)
    #expect(group[old].leadership?.role == .follower)
  }
}
