/// Which failure all shards and the control plane would outlive with a quorum
/// (Docs/Operating/Monitoring.md).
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
  package var members: MemberReserve?

  package init() {}

  /// Without a majority of the members, no shard fails over.
  package var level: Level {
    levelOfShards == .zone && members?.losesQuorumWithZone == true ? .node : levelOfShards
  }

  package var levelOfShards: Level {
    shardsNeedingNode > 0 ? .nothing : shardsNeedingZone > 0 ? .node : .zone
  }

  /// One sentence, for people.
  package var summary: String {
    let limit = members?.limit
    guard levelOfShards == .zone else {
      let isTight = members?.level == MemberReserve.Level.nothing
      return summaryOfShards + (isTight ? "; \(limit ?? "")" : "")
    }
    guard level == .zone else { return "you can lose any one node, but no zone: \(limit ?? "")" }
    guard members?.level != .zone else { return summaryOfShards }
    return
      "you can lose any one node, and any one zone if a majority of the members is outside it: "
      + (limit ?? "the leader's release does not count them")
  }

  private var summaryOfShards: String {
    let level = levelOfShards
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

/// Which failure the control plane would outlive with a majority of its voters.
package struct MemberReserve: Hashable, Sendable, Codable {
  /// Programs read the names.
  package enum Level: String, CaseIterable, Sendable, Codable {
    case nothing, member
    /// Any one member. Whether also a zone depends on members that name none.
    case unknown
    case zone
  }

  package let level: Level
  /// What prevents more, in words.
  package let limit: String

  package init(_ level: Level, limit: String) {
    self.level = level
    self.limit = limit
  }

  init(_ members: [ClusterFacts.Member]) {
    let voters = members.filter(\.votes)
    let working = voters.filter(\.works)
    let spare = working.count - (voters.count / 2 + 1)
    let zones = Dictionary(grouping: working.compactMap(\.zone), by: \.self)
    let (count, zone) = zones.map { ($0.value.count, $0.key) }.max(by: <) ?? (0, "")
    let unplaced = working.filter { $0.zone == nil }.map(\.name).sorted()
    if spare < 1 {
      let reason =
        voters.count == 1 ? "it has only one" : "\(working.count) of \(voters.count) work"
      self.init(.nothing, limit: "the control plane cannot spare a member (\(reason))")
    } else if spare < count {
      self.init(.member, limit: "zone \(zone) has \(count) of \(working.count) working members")
    } else if spare < count + unplaced.count {
      let names = unplaced.joined(separator: ", ")
      self.init(.unknown, limit: "the zone of \(names) is not known (aiond --zone)")
    } else {
      self.init(.zone, limit: "")
    }
  }

  fileprivate var losesQuorumWithZone: Bool { level == .nothing || level == .member }
}
