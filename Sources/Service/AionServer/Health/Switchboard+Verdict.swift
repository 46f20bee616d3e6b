import AionCatalog
import AionCluster
import AionModel
import AionPlacement
import AionRPC
import AionRaft

extension Switchboard {
  private typealias Finding = ClusterVerdict.Finding

  /// The addresses of the other members, without those that this leader knows to be silent.
  var answeringAddresses: [Address] {
    guard let health else { return [] }
    return health.others.filter { health.answers($0.replica) != false }.compactMap {
      Address($0.address)
    }
  }

  /// The one verdict of `aionctl`, HTTP, the metrics and the console.
  func verdict(on state: ClusterSnapshot, with shards: ShardHealth) -> ClusterVerdict {
    let stuck = replication.drains(in: state).compactMap { drain in
      drain.obstacle.map {
        Finding("the drain of \(drain.node) is stuck: \($0)", about: .node(drain.node))
      }
    }
    let known =
      ShardSurvey.findings(aboutNodesOf: state) + [
        Finding(ShardSurvey.restoreNotice, about: .restore, .critical)
      ]
    let warnings = shards.warnings.map { text in known.first { $0.text == text } ?? Finding(text) }
    return ClusterVerdict(
      findingsAboutMembers + Self.findings(in: shards) + warnings + stuck.prefix(3))
  }

  private var findingsAboutMembers: [Finding] {
    guard let health else { return [Finding("this member is starting or closing", .critical)] }
    var found: [Finding] = []
    func add(_ problems: [String], of name: String, _ level: ClusterVerdict.Level = .warning) {
      found += problems.map { Finding("member \(name): \($0)", about: .members, level) }
    }
    if health.status.leader == nil {
      found.append(
        Finding("the control plane has no leader, and takes no writes", about: .members, .critical))
    }
    // A member is often behind for a moment.
    let own = health.problems.filter { $0.kind != .behind }
    if let problem = own.first(where: \.kind.stopsWrites) ?? own.first {
      let isOutage = health.status.role == .leader && problem.kind.stopsWrites
      add([problem.text], of: identity.name, isOutage ? .critical : .warning)
    }
    add(warnings, of: identity.name)
    let statuses = memberStatuses.latest(at: answeringAddresses)
    for peer in health.others {
      let status = statuses.first { $0.replica.replica == peer.replica }
      let problem = health.problem(of: peer.replica) ?? status?.problems.first
      add([problem].compactMap(\.self) + (status?.accessWarnings ?? []), of: peer.name)
    }
    return found + [differingSettings].compactMap { $0.map { Finding($0) } }
  }

  private static func findings(in health: ShardHealth) -> [Finding] {
    let known = health.conditions ?? ShardHealth.Conditions()
    let counts: [(cause: ShardCondition.Cause, count: Int)] = [
      (.sealed, known.sealed), (.noQuorum, health.withoutQuorum), (.noLeader, health.withoutLeader),
      (.stuck, health.stuck), (.noRoom, known.waitingForRoom),
      (.maintenanceOff, known.waitingForMaintenance), (.lostDisk, known.withLostDisk),
      (.failedEngine, known.withFailedEngine), (.suspectReplica, health.suspectReplicas),
      (.underReplicated, health.underReplicated), (.badlySpread, health.badlySpread),
    ]
    var found = counts.filter { $0.count > 0 }.map { cause, count in
      Finding(
        "shards \(cause.heading): \(count)", about: .shards(cause),
        cause.state == .unavailable ? .critical : .warning)
    }
    // Some causes have no count of their own.
    if found.isEmpty, known.degraded > 0 {
      found.append(Finding("shards that are degraded: \(known.degraded)", about: .shards(nil)))
    }
    if let space = health.space, space.shardsWithoutRoom > 0 {
      found.append(Finding("there is \(space.verdict)"))
    }
    if health.conditions == nil {
      found.append(Finding("only the leader knows all problems of shards"))
    }
    return found
  }
}

extension MemberHealth {
  fileprivate var others: [PeerIdentity] {
    status.membership.members.filter { $0 != identity.replica }.map { id in
      peers.first { $0.replica == id } ?? PeerIdentity(replica: id, name: "\(id)", address: "")
    }
  }
}
