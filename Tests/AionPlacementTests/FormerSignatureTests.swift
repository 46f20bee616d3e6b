import AionCatalog
import AionModel
import AionPlacement
import Testing

/// A caller's own protocols, which the types of 0d31ef4 fulfilled as they were.
private protocol Maintaining {
  func maintain(
    _ database: DatabaseID, caughtUpLearners: Set<ReplicaCatchupKey>
  ) async throws(ClusterError) -> ReplicationMaintenanceOutcome
}

private protocol Hearing {
  mutating func heard(
    _ heartbeat: Heartbeat, as registration: NodeRegistration, received: LivenessTable.Instant
  ) -> Bool
}

extension ReplicationMaintainer: Maintaining {}
extension LivenessTable: Hearing {}

@Suite("The signatures of 0d31ef4")
struct FormerSignatureTests {
  @Test("A planner that is referred to by its full name gives the plans of a call")
  func fullNames() {
    let shards = [ShardDescriptor.voters(["ap-a", "eu-a", "us-a"])]
    let (nodes, policy) = (NineNodes.descriptors(down: ["ap-a"]), NineNodes.policy())
    let repair = planReplicaRepairs(of:on:load:policy:options:)
    let lead = planLeadershipBalance(of:on:load:policy:options:)
    let promote = planLearnerPromotions(of:on:caughtUp:load:policy:options:)
    let move = planReplicaBalance(of:on:caughtUp:load:policy:repair:options:)
    let repairs = repair(shards, nodes, nil, policy, ReplicaRepairOptions())
    #expect(
      repairs.count == 1 && repairs == planReplicaRepairs(of: shards, on: nodes, policy: policy))
    #expect(lead(shards, nodes, nil, policy, LeadershipBalanceOptions()).count == 1)
    let staged = shards.applying(repairs)
    let caughtUp = caughtUpLearnerKeys(of: staged, on: nodes, forLiveNodes: Set(NineNodes.ids))
    #expect(promote(staged, nodes, caughtUp, nil, policy, ReplicaRepairOptions()).count == 1)
    let narrow = [ShardDescriptor.voters(["eu-a", "eu-b", "us-a"])]
    #expect(move(narrow, nodes, [], nil, policy, .init(), .init()).count == 1)
  }
}
