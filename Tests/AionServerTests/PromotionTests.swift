import AionCluster
import AionLog
import AionModel
import AionNode
import AionRPC
import AionRaft
import AionServer
import ServerSupport
import Testing

@Suite("Learners become voters", .serialized, .timeLimit(.minutes(5)))
struct PromotionTests {
  /// Carries no messages.
  private struct Disconnected: ReplicaDelegate {
    let keepsLastPassword = false

    func contactsChanged(_ contacts: [GroupRecord.Contact]) {}
    func lostFiles(_ report: String) {}
    func noted(_ event: PlaneEvent) {}
    func askLeader(toExpire _: [MetadataRange]) {}
    func vet(_ batch: CommandBatch) {}
    func vetBackup(of state: ClusterSnapshot) {}
    func noteScheduledBackup(at time: WallTime, isNew: Bool) {}
    func send(_ envelopes: [Envelope]) {}
    func leadershipChanged(_ leadership: NodeLeadership) {}
    func membershipChanged(_ membership: Membership) {}
    func refused(_ refusal: Refused) {}
    func warned(_ fault: LogFault) {}
    func failed(_ fault: NodeFault) {}
  }

  @Test("One that ended before its promotion is promoted after a restart without --join")
  func restarted() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let addresses = try members.addresses()
    let first = try await members.start("a", at: addresses[0])
    _ = try await [first].leader()
    let group = [first].client
    let added = try await group.manage(
      .add(PeerIdentity(replica: 2, name: "b", address: "\(addresses[1])")))
    #expect(added.members.map(\.votes) == [true, false])
    // The directory as the first run leaves it: with an identity, and without a message.
    let identity = LogIdentity(
      cluster: first.member.identity.cluster, replica: 2, nodeName: "b")
    let begun = try await ReplicatedControlPlane.open(
      at: "\(members.folder)/b",
      configuration: ReplicaConfiguration(identity: identity, beginning: .join),
      delegate: Disconnected())
    await begun.close()
    let second = try await members.start("b", at: addresses[1])
    try await keepLooking(for: "the learner to vote") {
      second.member.status().membership.voters == [1, 2]
    }
    await group.close()
    await members.close([first, second])
  }
}
