import AionCluster
import AionModel
import AionPlacement
import AionRPC
import AionRaft

// Metrics for alerts: 1 if there is a problem.

extension MetricsPage {
  mutating func addProblems(_ health: MemberHealth) {
    let problems = health.problems.map(\.kind)
    page.family("aion_problem", .gauge, "1 for each problem that this member has now, else 0.")
    for kind in MemberProblem.Kind.allCases {
      page.sample("aion_problem", [("problem", kind.rawValue)], problems.contains(kind) ? 1 : 0)
    }
    let answers = "aion_raft_member_up"
    page.family(answers, .gauge, "1 if a member answers the leader, else 0; leader only.")
    for member in health.status.progress {
      let isUp = health.answers(member.replica) == true
      page.sample(answers, [("replica", "\(member.replica)")], isUp ? 1 : 0)
    }
    let names = "aion_raft_member_info"
    page.family(names, .gauge, "Always 1; its labels give each member's name. Leader only.")
    for peer in [health.identity] + health.peers.filter({ $0.replica != health.identity.replica })
    where health.status.progress.contains(where: { $0.replica == peer.replica }) {
      page.sample(names, [("replica", "\(peer.replica)"), ("name", peer.name)], 1)
    }
    let stalled = "aion_raft_member_stalled_seconds"
    page.family(
      stalled, .gauge, "How long a member has lagged without progress; leader only.")
    for member in health.status.progress {
      let stall = health.status.stalls[member.replica] ?? .zero
      page.sample(stalled, [("replica", "\(member.replica)")], stall.seconds)
    }
  }

  mutating func add(_ verdict: ClusterVerdict?, _ tolerance: LossTolerance?) {
    page.family("aion_verdict", .gauge, "1 for the verdict on the cluster, else 0; leader only.")
    for level in verdict == nil ? [] : ClusterVerdict.Level.allCases {
      page.sample("aion_verdict", [("verdict", level.rawValue)], level == verdict?.level ? 1 : 0)
    }
    let reserve = "aion_members_can_lose"
    page.family(reserve, .gauge, "1 for the failure that the members survive, else 0; leader only.")
    for level in tolerance == nil ? [] : MemberReserve.Level.allCases {
      page.sample(reserve, [("loss", level.rawValue)], level == tolerance?.members?.level ? 1 : 0)
    }
    let name = "aion_shards_at_risk"
    page.family(name, .gauge, "Shards that the loss of one node or zone could stop; leader only.")
    guard let tolerance else { return }
    page.sample(name, [("loss", "node")], tolerance.shardsNeedingNode)
    page.sample(name, [("loss", "zone")], tolerance.shardsNeedingZone)
  }

  mutating func addSettings(differ: Bool) {
    page.single(
      "aion_maintenance_settings_differ", .gauge,
      "1 if another member has other settings of placement, else 0.", differ ? 1 : 0)
  }

  mutating func addCorruptFiles(_ files: [String]) {
    page.single(
      "aion_corrupt_files", .gauge, "Corrupt files that this member has worked around.", files.count
    )
  }

  mutating func addTwins(_ twins: [ReplicaTwins]) {
    let name = "aion_raft_member_runs_twice"
    page.family(
      name, .gauge,
      "1 for each member that two processes claim to be; the second one is rejected.")
    for twin in twins {
      let labels = [
        ("replica", "\(twin.replica)"), ("connected", twin.address), ("refused", twin.refused),
      ]
      page.sample(name, labels, 1)
    }
  }

  mutating func addDrains(_ drains: [DrainStatus]) {
    let (left, blocked) = ("aion_nodes_draining_replicas", "aion_nodes_drain_blocked")
    page.family(left, .gauge, "Replicas left on a draining node.")
    for drain in drains.prefix(Self.sampleLimit) {
      page.sample(left, [("node", drain.node.name)], drain.replicasLeft)
    }
    page.family(
      blocked, .gauge, "1 if the replicas left on a draining node cannot move away, else 0.")
    for drain in drains.prefix(Self.sampleLimit) {
      let isBlocked = drain.obstacle?.isManual == false
      page.sample(blocked, [("node", drain.node.name)], isBlocked ? 1 : 0)
    }
  }
}
