import AionCatalog
import AionModel
import AionPlacement
import TestSupport
import Testing

@Suite("Totals of the replication status, updated by changes")
struct ReplicationTotalsTests {
  @Test("The totals equal those of a pass over all shards, after any changes", .sweep)
  func random() throws {
    let automatic = try ShardingConfiguration(
      from: [.environment(["AIONDB_SHARDING_ENABLED": "true"])])
    for seed in 0..<40 as Range<UInt64> {
      var world = World(seed: seed)
      var policy = NineNodes.policy()
      policy.requiredAttributes = [NodeAttributeConstraint(key: "region", value: "eu")]
      var totals = ReplicationTotals(policy: policy)
      for round in 0..<30 {
        world.change()
        totals.update(to: world.state.snapshot)
        let snapshot = world.state.snapshot
        let walked = ReplicationStatusSnapshot(
          of: Array(snapshot.shards()), on: snapshot.nodes(), policy: policy)
        #expect(numbers(totals) == numbers(walked), "seed \(seed), round \(round)")
        #expect(
          NodeReplicationStatus.all(in: snapshot) == walked.nodes, "seed \(seed), round \(round)")
        var fresh = ReplicationTotals(policy: policy)
        fresh.update(to: snapshot)
        let drains = [totals, fresh].map {
          $0.drains(in: snapshot, configuration: automatic, maintains: true)
        }
        #expect(drains[0] == drains[1], "seed \(seed), round \(round)")
      }
    }
  }

  private func numbers(_ totals: ReplicationTotals) -> [Int] {
    let shards = totals.shards
    return [
      shards.all, shards.withLiveQuorum, shards.underReplicated, shards.withDownVoters,
      shards.withoutAllVotersLive, shards.withMisplacedVoters,
      totals.shardsWithLearners, totals.learnerReplicas,
    ]
  }

  private func numbers(_ walked: ReplicationStatusSnapshot) -> [Int] {
    [
      walked.totalShards, walked.shardsWithLiveQuorum, walked.underReplicatedShards,
      walked.shardsWithDownVoters, walked.shardsWithoutAllVotersLive,
      walked.shardsWithMisplacedVoters, walked.shardsWithLearners, walked.learnerReplicas,
    ]
  }
}

/// Shards of a few tables on nine nodes, some of which are not registered.
private struct World {
  var state = ClusterState()
  private var generator: SplitMix64
  private var index = LogIndex.zero

  init(seed: UInt64) { generator = SplitMix64(seed: seed) }

  mutating func change() {
    for _ in 0..<[0, 1, 10, 200][Int.random(in: 0..<4, using: &generator)] {
      index = index.next
      // Refusals change nothing.
      _ = state.apply(CommandBatch(command()), at: index)
    }
  }

  private mutating func command() -> Command {
    let node = NineNodes.ids[Int.random(in: 0..<9, using: &generator)]
    switch Int.random(in: 0..<40, using: &generator) {
    case 0: return .upsertNode(NodeDescriptor(id: node, rpcEndpoint: "\(node):1"))
    case 1, 2: return .markNode(node, live: Bool.random(using: &generator))
    case 3: return .removeNode(node)
    case 4: return .removeShards(of: table())
    case 5: return .setNodeDraining(node, to: Bool.random(using: &generator))
    default:
      let shard = ShardID(UInt32.random(in: 0..<100, using: &generator))
      let nodes = NineNodes.ids.shuffled(using: &generator)
      let voters = Int.random(in: 1...5, using: &generator)
      let all = voters + Int.random(in: 0...2, using: &generator)
      let placements = nodes.prefix(all).enumerated().map { place, node in
        let role: ReplicaRole = place == 0 ? .leader : place < voters ? .follower : .learner
        return ShardPlacement(shard: shard, node: node, role: role)
      }
      return .upsertShard(
        ShardDescriptor(key: ShardKey(table: table(), shard: shard), placements: placements))
    }
  }

  private mutating func table() -> TableKey {
    TableKey(database: .default, relation: RelationID(UInt64.random(in: 0..<4, using: &generator)))
  }
}
