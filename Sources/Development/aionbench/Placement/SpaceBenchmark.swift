import AionModel
import AionOutput
import AionPlacement
import ArgumentParser
import Foundation

struct SpaceBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "space",
    abstract: "How even balancing makes disks of 1 : 2 : 4, and how many bytes it moves for that.",
    discussion: """
      Shards of 10 MiB to 10 GiB are placed by their number, in three zones that have disks of \
      each size. Passes then run until nothing moves; a copy takes one pass. Then each size \
      changes by up to 10 %, ten times. The figures do not depend on the machine.
      """)

  @Option(help: "The number of nodes; a multiple of 9.") var nodes = 18
  @Option(help: "The number of shards, each with three voters.") var shards = 10_000
  @Option(help: "Chooses the sizes.") var seed: UInt64 = 1

  func validate() throws {
    guard (9...999).contains(nodes), nodes.isMultiple(of: 9), (100...100_000).contains(shards)
    else {
      throw ValidationError("--nodes is a multiple of 9 up to 999, and --shards 100 to 100,000")
    }
  }

  func run() throws {
    var random = SplitMix64(seed: seed)
    var cluster = try UnevenCluster(nodes: nodes, shards: shards, using: &random)
    let before = cluster.fullness
    let necessary = cluster.bytesAboveMean
    let balancing = cluster.balance()
    let after = cluster.fullness
    let sizes = cluster.sizes
    var moved = 0
    for _ in 0..<10 {
      cluster.sizes = [:]
      for (key, size) in sizes.sorted(by: { $0.key < $1.key }) {
        cluster.sizes[key] = ByteCount(
          size.bytes / 1_000 * .random(in: 900...1_100, using: &random))
      }
      moved += cluster.balance().copies
    }
    StandardOutput.print(
      """
      fullness: \(before) before, \(after) after \(balancing.passes) passes
      moved: \(balancing.copies) copies, \(ByteCount(balancing.bytes)); \
      \(String(format: "%.2f", Double(balancing.bytes) / necessary)) times the bytes above the mean
      moved for noise: \(moved) copies
      """)
  }
}

/// Nodes whose disks are 35 % full on average.
private struct UnevenCluster {
  var sizes: [ShardKey: ByteCount] = [:]
  private var shards: [ShardDescriptor]
  private let nodes: [NodeDescriptor]
  private var capacities: [NodeID: Int] = [:]
  private var policy = ReplicaPlacementPolicy(spreadAttributes: ["zone"])

  init(nodes count: Int, shards shardCount: Int, using random: inout SplitMix64) throws {
    nodes = try (0..<count).map { NodeDescriptor(id: try NodeID("n\($0)"), rpcEndpoint: "") }
    let keys = (0..<shardCount).map {
      ShardKey(
        database: 1, relation: RelationID(UInt64($0 / 100)), shard: ShardID(UInt32($0 % 100)))
    }
    for key in keys {
      sizes[key] = ByteCount(Int(0x1p20 * 10 * pow(1_000, .random(in: 0...1, using: &random))))
    }
    let unit = sizes.values.reduce(0) { $0 + $1.bytes } * 3 * 100 / 35 / (count / 3 * 7)
    for (place, node) in nodes.enumerated() {
      capacities[node.id] = unit << (place / 3 % 3)
      policy.nodeAttributes[node.id] = [.init(key: "zone", value: "\(place % 3)")]
    }
    shards = try planInitialPlacements(of: keys, on: nodes, policy: policy).map(\.shard)
  }

  private var disks: [NodeID: DiskSpace] {
    var free = capacities
    for shard in shards {
      for voter in shard.voters { free[voter.node]? -= sizes[shard.key]?.bytes ?? 0 }
    }
    return Dictionary(
      uniqueKeysWithValues: capacities.map { node, capacity in
        (node, DiskSpace(capacity: ByteCount(capacity), free: ByteCount(free[node] ?? 0)))
      })
  }

  var fullness: String {
    let all = disks.values.map { Double($0.used.bytes) * 100 / Double($0.capacity.bytes) }
    return String(format: "%.1f to %.1f %%", all.min() ?? 0, all.max() ?? 0)
  }

  /// No balancing to equal fullness can move less.
  var bytesAboveMean: Double {
    disks.values.reduce(0) { $0 + max(0, Double($1.used.bytes) - Double($1.capacity.bytes) * 0.35) }
  }

  mutating func balance() -> (passes: Int, copies: Int, bytes: Int) {
    var done = (passes: 0, copies: 0, bytes: 0)
    let places = Dictionary(uniqueKeysWithValues: shards.indices.map { (shards[$0].key, $0) })
    while true {
      var observed = ClusterObservations()
      observed.space = ClusterSpace(of: shards, disks: disks, sizes: sizes)
      observed.space.isBalancing = done.passes > 0
      let caughtUp = shards.flatMap { shard in
        shard.learners.map { ReplicaCatchupKey(shard: shard.key, node: $0.node) }
      }
      let plans = planReplicaBalance(
        of: shards, on: nodes, caughtUp: Set(caughtUp), policy: policy, observed: observed)
      guard !plans.isEmpty else { return done }
      done.passes += 1
      for plan in plans {
        places[plan.shard].map {
          shards[$0] = ShardDescriptor(key: plan.shard, placements: plan.placements)
        }
        guard case .stageLearner = plan.reason else { continue }
        done.copies += 1
        done.bytes += sizes[plan.shard]?.bytes ?? 0
      }
    }
  }
}
