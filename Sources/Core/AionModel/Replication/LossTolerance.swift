/// Which failure all shards would outlive with a quorum (Docs/Operating/Monitoring.md).
package struct LossTolerance: Hashable, Sendable, Codable {
  /// Programs read the names.
  package enum Level: String, CaseIterable, Sendable {
    case nothing, node, zone
  }

  /// The shards that are unavailable, or would be without one more node.
  package var shardsNeedingNode = 0
  /// The same for one zone. A node without a zone may be in any, so it fails with each.
  package var shardsNeedingZone = 0
  /// The number of zones that nodes are in.
  package var zones = 0
  /// The names of the first shards that prevent the next level; none where only counts are needed.
  package var obstacles: [String] = []

  package init() {}

  package var level: Level {
    shardsNeedingNode > 0 ? .nothing : shardsNeedingZone > 0 ? .node : .zone
  }

  /// One sentence, for people.
  package var summary: String {
    let count = level == .nothing ? shardsNeedingNode : shardsNeedingZone
    let named = obstacles.prefix(3)
    let names =
      named.joined(separator: ", ")
      + (count > named.count ? " and \(count - named.count) more" : "")
    let subject = count == 1 ? "1 shard" : "\(count) shards"
    let end = named.isEmpty ? "" : " (\(names))"
    switch level {
    case .zone: return "you can lose any one zone, or any one node"
    case .nothing: return "you can afford to lose nothing: \(subject) cannot spare a voter\(end)"
    case .node where zones == 0: return "you can lose any one node; no node has a zone"
    case .node:
      return "you can lose any one node, but no zone: \(subject) could lose the quorum\(end)"
    }
  }
}
