/// All that one member knows for the verdict, which follows from these values alone.
///
/// An operator must get the same answer from `aionctl status`, the console and an alert. So the
/// server only collects facts, and `judged` is the one function that weighs them. What is unknown
/// never counts as well: on a member without the leader's observations, the verdict is a warning at
/// best. A full disk, for example, is a warning on a follower, and critical on the leader, where it
/// stops all writes.
package struct ClusterFacts: Sendable {
  private typealias Finding = ClusterVerdict.Finding

  package struct Member: Sendable {
    package let id: ReplicaID
    package let name: String
    package var zone: String?
    package var leads = false
    package var votes = true
    package var answers = true
    /// The worst one, in words.
    package var problem: String?
    /// False if its problem keeps it from logging writes.
    package var works = true
    package var warnings: [String] = []

    package init(_ id: ReplicaID, name: String) {
      self.id = id
      self.name = name
    }
  }

  package var shards: ShardHealth
  /// None while this one starts or closes.
  package var members: [Member] = []
  package var differingSettings: String?
  package var stuckDrains: [(node: NodeID, obstacle: String)] = []
  /// The nodes whose certificates end soon, or have ended.
  package var expiringNodes: [NodeID: WallTime] = [:]
  /// The hosts that have lately called with copies that this catalog does not know, ascending.
  package var strayHosts: [NodeID] = []
  /// With the other nodes that have replicas.
  package var knownHostCount = 0

  package init(_ shards: ShardHealth) { self.shards = shards }

  /// The one verdict of `aionctl`, HTTP, the metrics and the console, and the counts that go with
  /// it.
  package func judged() -> (verdict: ClusterVerdict, health: ShardHealth) {
    var health = shards
    health.tolerance?.members = MemberReserve(members)
    health.findings += findingsAboutReplacedMembers + findingsAboutCertificates
    addStrayHosts(to: &health)
    let drains = stuckDrains.prefix(3).map { node, obstacle in
      Finding("the drain of \(node) is stuck: \(obstacle)", about: .node(node))
    }
    let verdict = ClusterVerdict(
      findingsAboutMembers + findingsAboutShards + health.findings + drains)
    health.findings = ClusterVerdict(health.findings).findings
    health.verdict = verdict.level
    if verdict.level != .well {
      // Programs may take the first for the worst.
      health.reasons = ClusterVerdict.Level.allCases.flatMap { level in
        verdict.findings.filter { $0.level == level }.map(\.text)
      }
    }
    return (verdict, health)
  }

  private var findingsAboutMembers: [Finding] {
    guard !members.isEmpty else {
      return [Finding("this member is starting or closing", .critical)]
    }
    var found: [Finding] = []
    if !members.contains(where: \.leads) {
      found.append(
        Finding("the control plane has no leader, and takes no writes", about: .members, .critical))
    }
    for member in members {
      if let problem = member.problem {
        let level: ClusterVerdict.Level = member.leads && !member.works ? .critical : .warning
        found.append(Finding("member \(member.name): \(problem)", about: .members, level))
      }
      found += member.warnings.map { Finding("member \(member.name): \($0)", about: .members) }
    }
    if let (one, other) = members.compactMap(\.zone).caseTwins {
      found.append(
        Finding(
          "the members' zones \(one) and \(other) count as two; write them alike", about: .members))
    }
    if let differingSettings { found.append(Finding(differingSettings)) }
    return found
  }

  private var findingsAboutShards: [Finding] {
    var found = (shards.causes?.present ?? []).map { cause, count in
      Finding("shards \(cause.heading): \(count)", about: .shards(cause), cause.state.level)
    }.filter { $0.level != .well }
    if let space = shards.space, space.shardsWithoutRoom > 0 {
      found.append(Finding("there is \(space.verdict)"))
    }
    if shards.conditions == nil {
      found.append(Finding("only the leader knows all problems of shards"))
    }
    return found
  }

  /// With fewer than three others, a dead member needs a successor, not only its removal.
  private var findingsAboutReplacedMembers: [Finding] {
    let voters = members.filter(\.votes)
    let answering = voters.filter(\.answers)
    return voters.filter { dead in
      !dead.answers && (answering.count >= 3 || answering.contains { $0.name == dead.name })
    }.map { dead in
      Finding(
        "member \(dead.name) is down, and still counts among \(voters.count) voters; if it was "
          + "replaced: aionctl members remove \(dead.id)", about: .members)
    }
  }

  private var findingsAboutCertificates: [Finding] {
    guard let (node, end) = expiringNodes.min(by: { ($0.value, $0.key) < ($1.value, $1.key) })
    else { return [] }
    let others = expiringNodes.count > 1 ? ", and \(expiringNodes.count - 1) more soon after" : ""
    let text = "the certificate of node \(node) expires on \(end)\(others); run aionctl certs renew"
    return [Finding(text, about: .node(node))]
  }

  /// If most hosts are strays, it is the catalog that is wrong.
  private func addStrayHosts(to health: inout ShardHealth) {
    guard !strayHosts.isEmpty else { return }
    let more = strayHosts.count > 5 ? " and \(strayHosts.count - 5) more" : ""
    let fact =
      "nodes call with copies that this catalog does not know: "
      + strayHosts.prefix(5).map(\.name).joined(separator: ", ") + more
    guard strayHosts.count > knownHostCount else {
      return health.warn("\(fact); check their names, directories and the address that they call")
    }
    // The advice has been given then.
    guard health.catalog != .discredited else { return health.warn(fact) }
    health.catalog = .discredited
    health.warn(
      "\(fact). If the members have lost their directories, keep those of the nodes, and start "
        + "aiond on its old directory, or run aiond restore", .critical)
  }
}
