/// The numbers of shards with each kind of problem (Docs/Operating/Monitoring.md).
package struct ShardHealth: Hashable, Sendable, Codable {
  package var total = 0
  /// The shard is sealed, or its leader is down, does not lead, or may have lost data.
  package var withoutLeader = 0
  package var withoutQuorum = 0
  /// Fewer working voters than the replication factor.
  package var underReplicated = 0
  package var badlySpread = 0
  /// No node can take a needed voter, a learner makes no progress, or plans fail again and again.
  package var stuck = 0
  /// More voters than the replication factor.
  package var overReplicated = 0
  /// Replicas, not shards.
  package var unneededLearners = 0
  /// Replicas that may have lost data.
  package var suspectReplicas = 0
  /// The silent nodes whose replicas are not replaced, because too many nodes are silent.
  package var withheldNodes = 0
  package var causes: CauseCounts?
  /// What an operator should look at beside the counts. JSON and the wire have only their texts.
  package var findings: [ClusterVerdict.Finding] = []

  /// Nil on a member that does not lead.
  package var conditions: Conditions?
  /// Nil unless a live node reports its disk.
  package var space: SpaceHealth?
  /// Nil without shards, and where `conditions` is.
  package var tolerance: LossTolerance?
  package var catalog: CatalogStanding?
  /// About the whole cluster.
  package var verdict: ClusterVerdict.Level?
  /// The texts of its findings; nil if there are none, or they were not asked for.
  package var reasons: [String]?

  package init() {}

  package var warnings: [String] { findings.map(\.text) }

  package mutating func warn(
    _ text: String, about subject: ClusterVerdict.Finding.Subject = .other,
    _ level: ClusterVerdict.Level = .warning
  ) {
    findings.append(ClusterVerdict.Finding(text, about: subject, level))
  }

  /// Also sets the released fields.
  package mutating func count(shards: CauseCounts, replicas: CauseCounts) {
    causes = shards
    for cause in ShardCondition.Cause.allCases {
      switch cause.declaration.counter {
      case .shards(let field): self[keyPath: field] = shards[cause]
      case .replicas(let field): self[keyPath: field] = replicas[cause]
      case .ofLeader(let field): conditions?[keyPath: field] = shards[cause]
      case nil: break
      }
    }
    withoutLeader += shards[.stalledLeader]
  }

  private enum CodingKeys: String, CodingKey {
    case total, withoutLeader, withoutQuorum, underReplicated, badlySpread, stuck, overReplicated
    case unneededLearners, suspectReplicas, withheldNodes, conditions, space, tolerance, verdict
    case reasons, causes, catalog
    case findings = "warnings"
  }

  package struct Conditions: Hashable, Sendable, Codable {
    package var unavailable = 0
    package var degraded = 0
    package var changing = 0
    package var sealed = 0
    package var withLostDisk = 0
    package var withFailedEngine = 0
    /// A voter is needed, and maintenance is off or paused.
    package var waitingForMaintenance = 0
    /// Among the shards that are unavailable now.
    package var longestOutageSeconds = 0
    /// The same among granted shards, whose elections the control plane runs.
    package var longestGrantedOutageSeconds = 0
    /// Copies, not shards.
    package var orphans = 0
    /// A replica is needed, and no node has room for it.
    package var waitingForRoom = 0

    package init() {}

    /// With their names in JSON, in the order of their fields on the wire.
    package static var all: [(name: String, count: WritableKeyPath<Self, Int>)] {
      [
        ("unavailable", \.unavailable), ("degraded", \.degraded), ("changing", \.changing),
        ("sealed", \.sealed), ("withLostDisk", \.withLostDisk),
        ("withFailedEngine", \.withFailedEngine),
        ("waitingForMaintenance", \.waitingForMaintenance),
        ("longestOutageSeconds", \.longestOutageSeconds),
        ("longestGrantedOutageSeconds", \.longestGrantedOutageSeconds), ("orphans", \.orphans),
        ("waitingForRoom", \.waitingForRoom),
      ]
    }
  }
}

/// A shard and its problems, in words.
package struct ShardProblems: Hashable, Sendable {
  package var shard: ShardDescriptor
  package var problems: [String]
  /// By the worst of them.
  package var condition: ShardCondition?

  package init(_ shard: ShardDescriptor, _ problems: [String], condition: ShardCondition? = nil) {
    self.shard = shard
    self.problems = problems
    self.condition = condition
  }
}

/// Whether the catalog is the one by which the hosts hold their copies. Programs read the names.
package enum CatalogStanding: String, Sendable, Codable {
  case current
  /// It was restored, and grants nothing yet.
  case unconfirmed
  /// Hosts have shown that it was emptied or rolled back.
  case discredited
}
