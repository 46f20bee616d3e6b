import AionCatalog
import AionLog
import AionModel
import AionNode
import AionRaft
import Testing

@Suite("Mistakes of an operator with the members of a group")
struct GroupMistakeTests {
  /// Asks the leader after each tick, until it decides.
  private func removal(of id: ReplicaID, in group: Group) throws -> ConfigurationChange {
    let leader = try #require(group.leader)
    var ticks = 0
    while true {
      if let change = try leader.node.removal(of: id, askedAgo: ticks) { return change }
      group.run(ticks: 1)
      ticks += 1
    }
  }

  @Test(
    "A voter is removed only if the group takes writes afterwards, also right after a crash",
    arguments: [(2, 0), (3, 0), (3, 1), (4, 1), (5, 1), (5, 2)])
  func removal(voters: Int, down: Int) throws {
    for victim in 1...voters {
      let group = try Group.founded(voters)
      let leader = try #require(group.leader)
      for id in group.ids.filter({ $0 != leader.node.identity.replica }).prefix(down) {
        group.crash(id)
      }
      let id = ReplicaID(UInt64(victim))
      let isAllowed = (try? removal(of: id, in: group)) != nil
      _ = group.change(.remove(id))
      group.settle()
      if group.ids.contains(id) { group.crash(id) }
      group.run(ticks: 200)
      let isWritten = (try? group.propose(write(1))?.get()) != nil
      #expect(isAllowed == isWritten, "member \(victim)")
    }
  }

  @Test("The refusal names the member that is down; a learner can always be removed")
  func refusal() throws {
    let group = try Group.founded(3)
    let leader = try #require(group.leader)
    let others = group.ids.filter { $0 != leader.node.identity.replica }
    _ = try group.change(.addLearner(4))?.get()
    group.crash(others[0])
    group.settle()
    let error = #expect(throws: ClusterError.self) { try removal(of: others[1], in: group) }
    #expect(error?.message.contains("replica \(others[0]) is down") == true, "\(error as Any)")
    #expect(try leader.node.removal(of: 4, askedAgo: 0)?.steps == [.remove(4)])
  }

  @Test(
    "A name, address or number that not every reader takes is refused",
    arguments: [
      GroupRecord.Contact(2, name: "", address: "b:1"), .init(2, name: "b\u{1B}", address: "b:1"),
      .init(2, name: String(repeating: "b", count: 256), address: "b:1"),
      .init(2, name: "b", address: String(repeating: "b", count: 260) + ":1"),
      .init(2, name: "b", address: "b\n:1"), .init(ReplicaID(.max), name: "b", address: "b:1"),
      .init(2, name: "node-1", address: "b:1"), .init(2, name: "b", address: "a:1"),
    ])
  func addition(contact: GroupRecord.Contact) throws {
    let leader = try #require(try Group.founded(1).leader)
    leader.node.contacts = [.init(1, name: "node-1", address: "a:1")]
    #expect(throws: ClusterError.self) { try leader.node.checkAddition(of: contact) }
    try leader.node.checkAddition(of: .init(2, name: "b", address: "b:1"))
  }

  private func add(_ contact: GroupRecord.Contact, to group: Group) {
    group.with(1) {
      let id = SubmissionID(contact.replica.rawValue)
      $0.node.changeMembership($0.node.addition(of: contact), id, at: .epoch, effects: &$0.effects)
    }
    group.run(ticks: 1)
  }

  @Test("The largest group with the longest names fits into the file that every release reads")
  func largest() throws {
    let group = try Group.founded(1)
    func contact(_ id: UInt64) -> GroupRecord.Contact {
      let name = String(repeating: "n", count: 252) + "\(100 + id)"
      return .init(ReplicaID(id), name: name, address: "\(name):65535")
    }
    for id in 2...64 as ClosedRange<UInt64> {
      try group[1].node.checkAddition(of: contact(id))
      add(contact(id), to: group)
    }
    #expect(group[1].node.memberContacts.count == 63)
    #expect(throws: ClusterError.self) { try group[1].node.checkAddition(of: contact(65)) }
    let size = try #require(group.disks[1]).root.open("group", for: .reading).size()
    #expect(size < .kibibytes(64))
  }

  @Test("What an earlier release has let into the log does no harm")
  func earlierEntries() throws {
    let group = try Group.founded(1)
    let long = String(repeating: "a", count: 70_000)
    add(.init(ReplicaID(.max), name: long, address: long), to: group)
    group.crash(1)
    try group.open(1, .bootstrap([1]))
    group.settle()
    #expect(group[1].node.memberContacts.map(\.name.utf8.count) == [255])
    #expect(throws: ClusterError.self) {
      try group[1].node.admission(of: Newcomer(name: "b", address: "b:1"))
    }
    _ = try #require(group.change(.remove(ReplicaID(.max)))).get()
  }
}
