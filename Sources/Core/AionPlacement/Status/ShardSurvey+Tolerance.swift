import AionCatalog
import AionLeadership
package import AionModel

extension ShardSurvey {
  private static let obstacleLimit = 100

  private var zones: ZoneMap {
    ZoneMap(state.nodes().map(\.id), watch.rules.policy.overridden(by: nil, in: state))
  }

  /// The first zones with replicas in which no node is live.
  var findingsAboutZones: [ClusterVerdict.Finding] {
    let policy = watch.rules.policy.overridden(by: nil, in: state)
    var nodes: [String: [NodeDescriptor]] = [:]
    for node in state.nodes() {
      if let zone = ZoneMap.zone(of: node.id, by: policy) { nodes[zone, default: []].append(node) }
    }
    let down = nodes.filter { _, own in
      !own.contains(where: \.isLive) && own.contains { state.placementCount(on: $0.id) > 0 }
    }
    return down.sorted { $0.key < $1.key }.prefix(Self.namedLimit).map { zone, own in
      .init("zone \(zone) is down, with \(own.count == 1 ? "its node" : "all \(own.count) nodes")")
    }
  }

  /// One zone that counts as two may get a majority of a shard's voters.
  var findingsAboutSpelling: [ClusterVerdict.Finding] {
    let policy = watch.rules.policy.overridden(by: nil, in: state)
    let keys =
      [ZoneMap.attribute] + policy.spreadAttributes + state.policies().flatMap(\.spreadAttributes)
    let nodes = state.nodes().map(\.id)
    return Set(keys).sorted().compactMap { key in
      nodes.compactMap { policy.value(of: key, on: $0) }.caseTwins.map { one, other in
        .init(
          "\(key)=\(one) and \(key)=\(other) count as two; write them alike with aionctl nodes set")
      }
    }
  }

  func addTolerance(to health: inout ShardHealth, by totals: ReplicationTotals) {
    guard watch.hasLooked, health.total > 0 else { return }
    health.tolerance = totals.shards.tolerance
    health.tolerance?.zones = zones.count(among: state.nodes().map(\.id))
    if case let count = totals.shards.ignoringZones, count > 0 {
      health.warn(
        "the loss of one zone could stop \(count) of the shards, because nothing spreads them; set "
          + "placement_spread_attributes to zone, or attach a policy with --spread zone")
    }
    var unlabelled: [String: Set<NodeID>] = [:]
    for nodes in totals.byPolicy.values.map(\.judge.nodes) {
      for node in nodes.ids.indices where nodes.isCandidate(node) {
        guard let attribute = nodes.spread.doubtedAttribute(of: node) else { continue }
        unlabelled[attribute, default: []].insert(nodes.ids[node])
      }
    }
    for (attribute, nodes) in unlabelled.sorted(by: { $0.key < $1.key }) {
      health.warn(
        "without a \(attribute), and so the last choice for replicas: "
          + "\(Array(nodes.sorted().prefix(8)).names); run aionctl nodes set NODE \(attribute)=NAME"
      )
    }
  }

  /// Names the first shards that prevent the next level. It may have to go through all shards.
  package func nameObstacles(in health: inout ShardHealth) {
    guard let tolerance = health.tolerance, tolerance.levelOfShards != .zone,
      tolerance.levelOfShards == .nothing || tolerance.zones > 0
    else { return }
    var keys: Set<ShardKey> = []
    examine(watchedShards()) {
      if $0.known.tolerance == tolerance.levelOfShards { keys.insert($0.shard.key) }
    }
    let count =
      tolerance.levelOfShards == .nothing
      ? tolerance.shardsNeedingNode : tolerance.shardsNeedingZone
    // The tolerance of a shard does not depend on its policy or kind, so one judge serves for all.
    let attributes = watch.rules.policy.overridden(by: nil, in: state).nodeAttributes
    var judge = ShardJudge(
      watch.facts(in: state), kind: .recorded,
      policy: ReplicaPlacementPolicy(nodeAttributes: attributes), withoutHost: [])
    for shard in state.shards() {
      guard keys.count < min(count, Self.obstacleLimit) else { break }
      if judge.findings(of: ReplicaNodes(shard.placements)).tolerance == tolerance.levelOfShards {
        keys.insert(shard.key)
      }
    }
    health.tolerance?.obstacles = keys.sorted().prefix(Self.obstacleLimit).map {
      state.withTableNames("\($0)")
    }
  }
}
