import AionCatalog
import AionModel

/// Says in words why the planners leave shards of one policy as they are.
struct MoveJudge {
  private var pass: ReplicaPass
  private let candidates: [Int]
  /// Hosts always report the positions of learners.
  private let isHosted: Bool
  /// The nodes that the policy needs, and those that there are.
  private let shortage: String

  /// - Parameter group: With its shards in the order of their keys.
  init(
    _ group: PolicyGroup, in state: ClusterSnapshot, options: ReplicationMaintenanceOptions,
    observed: ClusterObservations
  ) {
    pass = ReplicaPass(
      group, on: state.nodes(), load: Dictionary(uniqueKeysWithValues: state.replicaCounts()),
      options: options, observed: observed)
    candidates = pass.nodes.ids.indices.filter(pass.nodes.isCandidate)
    isHosted = group.kind != .recorded
    shortage = pass.nodes.shortage(for: pass.factor)
  }

  private var nodes: NodeTable { pass.nodes }

  /// The obstacle to a change that the shard needs, if waiting does not remove it.
  func obstacle(of shard: Int) -> String? {
    let (tally, replicas) = (pass.table.tally(shard), pass.table[shard])
    guard tally.isWellFormed else { return "its replicas are not valid; use aionctl shards place" }
    guard tally.hasLiveQuorum else {
      let down = replicas.filter { $0.isVoting && !nodes.isLive[$0.node] }.map(\.node)
      return "it has no live quorum; bring back \(nodes.names(of: down.sorted()))"
    }
    let hasTaker = candidates.contains { node in !replicas.contains { $0.node == node } }
    let causes = pass.causes(of: shard, tally)
    let pending = replicas.count { pass.isPending($0, in: shard) }
    if causes.count > pending {
      let withheld = causes.count { pass.node(of: $0).map { nodes.isWithheld[$0] } == true }
      if causes.count - withheld <= pending {
        return "too many nodes are silent for their replicas to be replaced; bring them back, or "
          + "mark those that are lost: aionctl nodes mark NODE down"
      }
      if !hasTaker { return "no node can take a replica: \(shortage); add a node" }
      if pass.lacksRoom(for: shard, isUrgent: causes[pending].isUrgent) { return noRoom(shard) }
      if let limit = learnerLimitOfZero { return "\(limit.fileName) is 0; raise it" }
    }
    if nodes.isVacating[tally.leader], keepsLeader(of: shard) { return Self.keptLeader }
    if nodes.isVacating[tally.leader], causes.isEmpty,
      !replicas.contains(where: { nodes.mayLead($0, among: replicas) })
    {
      return "none of its followers is on a live, registered node, so none can take over the "
        + "leadership; register one with aionctl nodes add, or bring it back"
    }
    guard replicas.contains(where: { !$0.isVoting && nodes.isVacating[$0.node] }) else {
      return nil
    }
    if pass.lacksRoom(for: shard, isUrgent: false) { return noRoom(shard) }
    if hasTaker { return learnerLimitOfZero.map { "\($0.fileName) is 0; raise it" } }
    return "no node can take its learner; add a node, or run aionctl maintenance DATABASE "
      + "--drop-learners"
  }

  /// Why a shard for which the planners have no plan stays as it is now; at least one reason.
  mutating func reasons(of shard: Int, caughtUp: Set<ReplicaCatchupKey>) -> [String] {
    let tally = pass.table.tally(shard)
    var reasons = obstacle(of: shard).map { [$0] } ?? []
    guard tally.isWellFormed, tally.hasLiveQuorum else { return reasons }
    let unneeded = pass.unneededLearners(of: shard)
    for replica in pass.table[shard] where !unneeded.contains(replica.node) {
      let (node, id) = (replica.node, nodes.ids[replica.node])
      if pass.isPending(replica, in: shard), !caughtUp.contains(pass.key(of: node, in: shard)) {
        let isReported = isHosted || [node, tally.leader].allSatisfy(reportsPositions)
        reasons.append(
          "it waits for learner \(id) to catch up"
            + (isReported
              ? ""
              : "; it or its leader reports no position: once it has the data, run aionctl "
                + "maintenance DATABASE --apply --caught-up \(id)"))
      } else if replica.isVoting, !nodes.isLive[node], !nodes.isLost[node], pass.stays(replica) {
        let left = seconds(until: nodes.observed.replaceAfter, on: node)
        reasons.append("voter \(id) is silent, and has \(left) s to come back (replace_after)")
      }
    }
    if let wait = waitForLeader(of: shard, tally), !reasons.contains(wait) { reasons.append(wait) }
    return reasons.isEmpty ? [reasonAtRest(of: shard, tally)] : reasons
  }

  private func noRoom(_ shard: Int) -> String {
    "no node has room for \(pass.size(of: shard).map { "its \($0)" } ?? "it"); "
      + ShardCondition.roomAdvice
  }

  private static let keptLeader =
    "its leader reports no position; promote a standby of PostgreSQL, and say so with aionctl "
    + "shards lead"
  private static let unheardAgents =
    "the leader of the control plane is new, and waits for the first report of each agent"

  private var learnerLimitOfZero: ShardingKey? {
    if pass.options.maxLearnersPerShard <= 0 { return .maxLearnersPerShard }
    return pass.options.maxLearnersPerNode <= 0 ? .maxLearnersPerNode : nil
  }

  private func keepsLeader(of shard: Int) -> Bool {
    nodes.observed.keepsUnreportedLeaders
      && pass.table.positions(of: shard).reports.allSatisfy { $0.lastKnown == nil }
  }

  private func reportsPositions(_ node: Int) -> Bool {
    nodes.observation(of: node)?.progress.isEmpty == false
  }

  /// Rounded up.
  private func seconds(until age: Duration, on node: Int) -> Int64 {
    (age - (nodes.observation(of: node)?.age ?? age) + .milliseconds(999)).components.seconds
  }

  /// nil unless another voter should lead, and none may.
  private func waitForLeader(of shard: Int, _ tally: ShardTally) -> String? {
    let positions = pass.table.positions(of: shard)
    let isFailover = !tally.isLeaderLive || positions.isLeaderSuspect
    let mustGo = isFailover || nodes.isVacating[tally.leader]
    let better = positions.reports.filter { report in
      report.isLive && report.replica.role == .follower
        && (mustGo
          || nodes.leaderRank(of: report.replica.node) < nodes.leaderRank(of: tally.leader))
    }
    let takers = isFailover ? positions.successors : positions.volunteers
    guard !better.isEmpty, !better.contains(where: { takers.contains($0.replica) }) else {
      return nil
    }
    if keepsLeader(of: shard) { return Self.keptLeader }
    if nodes.awaitsReports { return Self.unheardAgents }
    guard let node = better.first(where: { !$0.isSettled })?.replica.node else {
      return "another voter should lead, and none is known to be as far as all others"
    }
    return "another voter should lead; \(nodes.ids[node]) has to stay live for "
      + "\(seconds(until: nodes.observed.settlingTime, on: node)) s more (settling_time)"
  }

  private func reasonAtRest(of shard: Int, _ tally: ShardTally) -> String {
    if !pass.leaving(shard).isEmpty {
      return "the positions that its replicas report do not allow removing one yet"
    }
    if nodes.awaitsReports { return Self.unheardAgents }
    let space = nodes.observed.space
    for id in pass.table[shard].map({ nodes.ids[$0.node] }) {
      guard let used = space.disks[id]?.percentUsed, used > space.marks.shed else { continue }
      return "the disk of \(id) is \(used) % full, and no move of this replica is possible or due; "
        + ShardCondition.roomAdvice
    }
    if tally.voters > pass.factor, !pass.goals.contains(.noSurplus) {
      return "surplus voters stay while distributed.sharding.replica_balance is off"
    }
    return "no replica has to move: it has its voters, on live nodes that may keep them"
  }
}

extension NodeTable {
  /// The first few names.
  fileprivate func names(of nodes: [Int]) -> String {
    nodes.prefix(8).map { ids[$0].name }.joined(separator: ", ")
      + (nodes.count > 8 ? " and \(nodes.count - 8) more" : "")
  }

  /// "3 voters need 3 nodes with disk=ssd (available: a, b; down: d; lacking it: e)"
  fileprivate func shortage(for voters: Int) -> String {
    let required = policy.requiredAttributes.map(\.description).joined(separator: ",")
    let registered = 0..<registeredCount
    let kinds: [(name: String, nodes: [Int])] = [
      ("available", registered.filter(isCandidate)),
      ("down", registered.filter { isFit($0) && !isLive[$0] }),
      ("without a host for it", registered.filter { lacksHost[$0] && !isVacating[$0] }),
      ("draining", registered.filter { isDraining[$0] }),
      ("lacking it", registered.filter { !isDraining[$0] && !satisfiesRequired[$0] }),
    ]
    let known = kinds.filter { !$0.nodes.isEmpty }.map { "\($0.name): \(names(of: $0.nodes))" }
    return (voters == 1 ? "1 voter needs 1 node" : "\(voters) voters need \(voters) nodes")
      + (required.isEmpty ? "" : " with \(required)")
      + " (\(known.isEmpty ? "none is registered" : known.joined(separator: "; ")))"
  }
}
