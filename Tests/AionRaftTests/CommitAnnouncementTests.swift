import AionModel
import AionRaft
import Testing

@Suite("Sending the commit index")
struct CommitAnnouncementTests {
  /// Returns leader 1 and the acknowledgement of entry 2 that it has not received yet.
  private func leaderBeforeCommit() throws -> (TestGroup, Message) {
    var group = try TestGroup.led(voters: 3)
    try group.propose(1, "a")
    group.flush(1)
    group.deliver(to: 2)
    group.flush(2)
    let acknowledgement = try #require(group.inFlight.first { $0.to == 1 })
    group.drop()
    return (group, acknowledgement)
  }

  private func commits(_ messages: [Message]) -> [ReplicaID: [LogIndex]] {
    messages.reduce(into: [:]) { commits, message in
      if case .append(_, _, _, let commit) = message.body {
        commits[message.to, default: []].append(commit)
      }
    }
  }

  @Test("A leader sends a new commit index at once, unless it is deferred")
  func commitIsSent() throws {
    var (group, acknowledgement) = try leaderBeforeCommit()
    try group.step(1, .message(acknowledgement))
    group.flush(1)
    #expect(commits(group.inFlight) == [2: [2], 3: [2]])
  }

  @Test("A deferred commit index is sent with the next append")
  func commitIsPiggybacked() throws {
    var (group, acknowledgement) = try leaderBeforeCommit()
    group[1].core.deferCommitAnnouncements()
    try group.step(1, .message(acknowledgement))
    group.flush(1)
    #expect(commits(group.inFlight).isEmpty)
    #expect(group[1].core.applied == 2)
    try group.propose(1, "b")
    group[1].core.sendDeferredCommit()
    group.flush(1)
    #expect(commits(group.inFlight) == [2: [2], 3: [2]])
    #expect(group.inFlight.allSatisfy { $0.appendedEntries.map(\.index).last == 3 })
    group.settle()
    #expect(group.replicas.allSatisfy { $0.core.applied == 3 })
  }

  @Test("A late acknowledgement does not cause a message while the commit index is deferred")
  func lateAcknowledgement() throws {
    var (group, acknowledgement) = try leaderBeforeCommit()
    let late = Message(from: 3, to: 1, .appendReply(group[1].core.term, .matched(2)))
    group[1].core.deferCommitAnnouncements()
    try group.step(1, .message(acknowledgement))
    try group.step(1, .message(late))
    group.flush(1)
    #expect(commits(group.inFlight).isEmpty)
    group[1].core.sendDeferredCommit()
    group.flush(1)
    #expect(commits(group.inFlight) == [2: [2], 3: [2]])
  }

  @Test("Without another append, a deferred commit index is sent alone, once")
  func commitIsSentAlone() throws {
    var (group, acknowledgement) = try leaderBeforeCommit()
    group[1].core.deferCommitAnnouncements()
    try group.step(1, .message(acknowledgement))
    group[1].core.sendDeferredCommit()
    group[1].core.sendDeferredCommit()
    group.flush(1)
    #expect(commits(group.inFlight) == [2: [2], 3: [2]])
    group.settle()
    try group.propose(1, "b")
    group.settle()
    #expect(group.replicas.allSatisfy { $0.core.applied == 3 })
  }
}
