import AionModel
import AionNode
import AionRaft
import Testing

// A recovering member with a later term than the leader's does not follow that leader.

extension GroupRecoveryTests {
  /// Member 2 asks member 3 for its vote in a term that the others have not reached.
  private static func raiseTerm(to term: Term, in group: Group) {
    let vote = Message(
      from: 2, to: 3, .vote(term, last: .zero, committed: .zero, isTransfer: true))
    let envelope = Envelope(
      from: 2, to: 3, cluster: Group.cluster, incarnation: group[2].node.incarnation, .raft(vote))
    group.with(3) { $0.node.receive(envelope, effects: &$0.effects) }
  }

  /// A group that member 1 leads. Member 3 is down and damaged, and its disk has term 50.
  private static func ahead() throws -> Group {
    let group = try worked()
    group.lead(by: 1)
    for term in [50, 51] as [Term] { raiseTerm(to: term, in: group) }
    try group.rot(3, .newestBatch)
    group.network = []
    return group
  }

  @Test("A recovering member with a later term than the leader's is repaired: the leader adopts it")
  func termAhead() throws {
    let group = try Self.ahead()
    try group.reopen(3, of: 3)
    #expect(group.isRecovering(3))
    #expect(group[3].status.term == 50)
    group.settle()
    try Self.expectEverything(group)
  }

  @Test("It is also repaired if the leader has joined while the member was down")
  func termAheadOfNewcomer() throws {
    let group = try Self.ahead()
    try group.open(4, .join)
    _ = try #require(group.change(.addLearner(4))).get()
    group.settle()
    _ = try #require(group.change(.addVoter(4))).get()
    group.lead(by: 4)
    try group.reopen(3, of: 3)
    #expect(group.isRecovering(3) && group[4].status.role == .leader)
    group.run(ticks: 200)
    try Self.expectEverything(group)
  }

  @Test("A wiped member that recovers in a later term than the leader's learns that it is refused")
  func wipedAhead() throws {
    let group = try Self.worked()
    group.wipe(3)
    try group.open(3, .join)
    group.loses = { $0.from == 3 }
    group.run(ticks: 3)
    try #require(group.isRecovering(3))
    Self.raiseTerm(to: 50, in: group)
    group.network = []
    group.heal()
    group.settle()
    #expect(group[3].refusals.contains { $0.isOwn })
  }
}
