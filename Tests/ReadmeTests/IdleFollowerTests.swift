import AionEngineChecks
import StoreEngine
import Testing

@Suite("The sharded store's engine at rest")
struct IdleFollowerTests {
  @Test("A follower whose disk has gone back unseen catches up, although nothing is written")
  func wentBack() {
    let key = ShardKey(database: 1, relation: 1, shard: 0)
    let voters = [ShardReplica(node: "a", placing: 1), ShardReplica(node: "b", placing: 1)]
    func start(_ own: ShardReplica) -> StoreNode {
      var assignment = ShardAssignment(
        shard: key, routing: .hash, range: ShardRange(shard: 0, start: [], end: nil), replica: own,
        duty: own.node == "a" ? .lead : .follow, epoch: 1, leader: "a", voters: voters)
      assignment.addresses = ["a": "a", "b": "b"]
      var node = StoreNode(records: [])
      node.assign(assignment)
      return node
    }
    var leader = start(voters[0])
    for _ in 0..<2 {
      var follower = start(voters[1])
      // A little more than a minute.
      for _ in 0..<1_300 {
        leader.tick()
        for (_, message) in leader.takeEffects().messages { follower.receive(message) }
        for (_, message) in follower.takeEffects().messages { leader.receive(message) }
      }
      #expect(follower.status(of: key).position == ReplicaPosition(epoch: 1, offset: 1))
    }
  }
}
