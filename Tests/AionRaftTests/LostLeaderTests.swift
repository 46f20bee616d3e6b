import AionModel
import AionRaft
import Testing

@Suite("A connection to the leader that broke")
struct LostLeaderTests {
  /// A group whose followers have just heard from leader 1.
  private func led(_ change: (inout RaftOptions) -> Void = { _ in }) throws -> TestGroup {
    var options = RaftOptions.careful
    change(&options)
    return try TestGroup.led(voters: 3, options: options)
  }

  @Test("Followers that lose the connection to their leader elect another one before the timeout")
  func electsSooner() throws {
    var group = try led()
    group.isolated = [1]
    try group.step(2, .lost(1))
    try group.step(3, .lost(1))
    #expect(group[2].core.leader == nil)
    var ticks = 0
    while !group.replicas.dropFirst().contains(where: { $0.core.roleName == .leader }), ticks < 100
    {
      try group.tick(2)
      group.settle()
      try group.tick(3)
      group.settle()
      ticks += 1
    }
    #expect((1...3).contains(ticks), "a third of the timeout of 10 at most")
    #expect(group.replicas.dropFirst().map { $0.core.term } == [2, 2])
  }

  @Test("If the leader is alive, the others ignore the pre-vote, and the follower follows it again")
  func leaderLives() throws {
    var group = try led()
    try group.step(2, .lost(1))
    try group.tick(2, 3)
    #expect(group[2].core.roleName == .preCandidate)
    group.settle()
    #expect(group[2].core.roleName == .preCandidate, "no member has answered")
    #expect(group.replicas.map { $0.core.term } == [1, 1, 1])
    try group.tick(1)
    group.settle()
    #expect(group[2].core.leader == 1)
    #expect(group[1].core.roleName == .leader)
    try group.tick(2, 9)
    #expect(group[2].core.roleName == .follower, "it has its whole timeout again")
    try group.tick(2)
    #expect(group[2].core.roleName == .preCandidate)
  }

  @Test("A message of the leader before the campaign restores the full election timeout")
  func hearsInTime() throws {
    var group = try led()
    try group.step(2, .lost(1))
    try group.tick(1)
    group.settle()
    #expect(group[2].core.leader == 1)
    try group.tick(2, 9)
    #expect(group[2].core.roleName == .follower)
  }

  @Test("Lost connections to other members, and in other roles, have no effect")
  func otherConnections() throws {
    var group = try led()
    try group.step(2, .lost(3))
    #expect(group[2].core.leader == 1)
    try group.step(1, .lost(2))
    #expect(group[1].core.roleName == .leader)
    #expect(try group.member(2, by: 1).phase == .probing)
    try group.tick(2, 9)
    #expect(group[2].core.roleName == .follower)
  }

  @Test("Without PreVote or CheckQuorum, and with lease reads, the full timeout is kept")
  func onlyWithSafeguards() throws {
    let changes: [(inout RaftOptions) -> Void] = [
      { $0.preVote = false }, { $0.checkQuorum = false }, { $0.readMode = .lease },
    ]
    for change in changes {
      var group = try led(change)
      try group.step(2, .lost(1))
      #expect(group[2].core.leader == 1)
      try group.tick(2, 9)
      #expect(group[2].core.roleName == .follower)
    }
  }
  @Test("A learner forgets its leader after an election timeout without messages")
  func learner() throws {
    var group = try TestGroup.led(voters: 3, learners: 1, options: .careful)
    try group.tick(4, 9)
    #expect(group[4].core.leader == 1)
    try group.tick(4)
    #expect(group[4].core.leader == nil)
    #expect(group[4].core.takeOutput().leadership == .init(leader: nil, role: .follower))
    try group.tick(1)
    group.settle()
    #expect(group[4].core.leader == 1)
    #expect(group.replicas.map { $0.core.term } == [1, 1, 1, 1])
  }

  @Test("So does a recovering member, and a voter that must not campaign yet")
  func membersThatDoNotCampaign() throws {
    var group = try led()
    try group.change(1, .addLearner(4))
    group.settle()
    let disk = group[2].disk
    try group[2].restart()
    group[3].core = try RaftCore(
      id: 3, options: .careful, seed: 3, snapshot: disk.snapshot, isRecovering: true)
    try group.tick(1)
    group.flush(1)
    for member in [2, 3] as [ReplicaID] {
      // Nothing is applied, so the voter has not applied the change that it knows to be committed.
      group.deliver(to: member)
      #expect(group[member].core.leader == 1)
      try group.tick(member, 10)
      #expect(group[member].core.leader == nil)
      #expect(group[member].core.roleName == .follower)
    }
  }
}
