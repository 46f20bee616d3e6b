import AionCatalog
package import AionModel

/// The part of `ReplicationTotals` for the shards under one policy, of one kind of leadership.
struct PolicyTotals: Sendable {
  /// nil for the settings.
  let policy: PlacementPolicy?
  private(set) var judge: ShardJudge
  /// The number of shards for each set of nodes with their replicas. When a node goes down, each
  /// set is counted again, not each shard.
  private(set) var shardsByNodes: [ReplicaNodes: Int] = [:]
  /// The same for each draining node, with the shards that it has a replica of.
  private(set) var shardsByDrainingNode: [NodeID: [ReplicaNodes: Int]] = [:]
  /// The number of voters on nodes that lack a required attribute; may have zeros.
  private(set) var misplacedVoters: [NodeID: Int] = [:]
  var compliance = PolicyCompliance()

  init(
    _ policy: PlacementPolicy?, _ kind: LeadershipKind, rules: ReplicaPlacementPolicy,
    _ facts: ShardJudge.Facts, withoutHost: Set<NodeID>
  ) {
    self.policy = policy
    judge = ShardJudge(facts, kind: kind, policy: rules, withoutHost: withoutHost)
    for node in facts.nodes where node.isDraining { shardsByDrainingNode[node.id] = [:] }
  }

  var rules: ReplicaPlacementPolicy { judge.nodes.policy }

  mutating func count(_ replicas: ReplicaNodes, by change: Int) -> ShardFindings {
    let findings = judge.findings(of: replicas)
    let count = shardsByNodes[replicas, default: 0] + change
    shardsByNodes[replicas] = count == 0 ? nil : count
    if !shardsByDrainingNode.isEmpty {
      for node in replicas.voters + replicas.learners {
        shardsByDrainingNode[node]?[replicas] = count == 0 ? nil : count
      }
    }
    if findings.tally.misplacedVoters > 0 {
      for node in replicas.voters where !rules.hasRequiredAttributes(node) {
        misplacedVoters[node, default: 0] += change
      }
    }
    compliance.count(findings, by: change)
    return findings
  }
}

/// How many shards comply with a policy, and what the others wait for.
package struct PolicyCompliance: Equatable, Sendable {
  /// The first thing that a shard needs in order to comply.
  enum Wait: Int, CaseIterable {
    case quorum, election, node, downVoter, newVoter, removal, spread, place, leader
  }

  package fileprivate(set) var shards = 0
  /// By the raw value of `Wait`.
  fileprivate var counts = Wait.allCases.map { _ in 0 }

  mutating func count(_ findings: ShardFindings, by change: Int) {
    shards += change
    if let wait = Wait(findings) { counts[wait.rawValue] += change }
  }

  package var complying: Int { shards - counts.reduce(0, +) }

  /// Such as `3 for a new voter`.
  package var waiting: [String] {
    zip(counts, Wait.allCases).filter { $0.0 > 0 }.map { "\($0) for \($1.words)" }
  }
}

extension PolicyCompliance.Wait {
  /// nil if the shard complies.
  fileprivate init?(_ findings: ShardFindings) {
    let voters = findings.wantedVoters
    let tally = findings.tally
    if !tally.hasLiveQuorum {
      self = .quorum
    } else if tally.liveVoters < voters || tally.downVoters + tally.misplacedVoters > 0 {
      self = findings.lacksNode ? .node : tally.downVoters > 0 ? .downVoter : .newVoter
    } else if !tally.isLeaderLive {
      self = .election
    } else if tally.voters > voters {
      self = .removal
    } else if findings.isNarrow {
      self = findings.isBadlySpread ? .spread : .place
    } else if findings.prefersOtherLeader {
      self = .leader
    } else {
      return nil
    }
  }

  fileprivate var words: String {
    switch self {
    case .quorum: "a quorum"
    case .election: "a leader"
    case .node: "a node that can take a voter"
    case .downVoter: "a voter that is down"
    case .newVoter: "a new voter"
    case .removal: "the removal of a voter"
    case .spread: "a wider spread"
    case .place: "a node in another place"
    case .leader: "the preferred leader"
    }
  }
}

extension ReplicationTotals {
  /// - Parameter policy: nil for the shards under the settings.
  package func compliance(with policy: PlacementPolicy?) -> PolicyCompliance {
    var sum = PolicyCompliance()
    for (key, totals) in byPolicy where key.policy == policy?.key ?? .settings {
      sum.shards += totals.compliance.shards
      sum.counts = zip(sum.counts, totals.compliance.counts).map(+)
    }
    return sum
  }
}
