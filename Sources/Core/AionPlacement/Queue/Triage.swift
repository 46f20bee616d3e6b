import AionCatalog
import AionModel

/// What a shard needs of the planners. The lowest comes first.
struct RepairNeed: Hashable, Comparable, Sendable {
  enum Cause: Int, Sendable {
    case missingVoter
    case leavingReplica
    /// A learner, or a voter too many.
    case spareReplica
  }

  /// The working voters that it can lose and keep its quorum; -1 if it has none.
  let margin: Int
  let cause: Cause
  /// Shards that their policy blocks must not hide those under another one.
  let policy: FoldedName
  /// Whether it competes for a place. If not, it waits for the learners that it has.
  let wantsCopy: Bool

  var rank: Int { margin * 4 + cause.rawValue }

  static func < (left: Self, right: Self) -> Bool {
    (left.rank, left.policy, left.wantsCopy ? 1 : 0) < (
      right.rank, right.policy, right.wantsCopy ? 1 : 0
    )
  }
}

/// The facts about a node on which the needs of its shards depend.
struct NodeCondition: Hashable, Sendable {
  var isLive = true
  /// Whether its replicas are to be replaced now.
  var isLost = false
  var isDraining = false
  var isStopping = false
  var mayBeSuspect = false
}

/// Tells whether the planners may have to repair a shard. It errs on the side of yes, and costs far
/// less than they do.
struct Triage {
  private struct TableRules {
    let table: TableKey
    let policy: FoldedName
    let voters: Int
    /// The nodes that lack a required attribute.
    let misplaced: Set<NodeID>
    let isRecorded: Bool
  }

  let stored: StoredRules
  let nodes: [NodeID: NodeCondition]
  let sick: [ShardKey: [NodeID]]
  let overdue: Set<ReplicaCatchupKey>
  private let unusual: [NodeID: NodeCondition]
  private let rules: MaintenanceRules
  private var last: TableRules?
  private var policies: [FoldedName: (voters: Int, misplaced: Set<NodeID>)] = [:]

  init(_ state: ClusterSnapshot, _ observed: ClusterObservations, by rules: MaintenanceRules) {
    let table = NodeTable(state.nodes(), policy: ReplicaPlacementPolicy(), observed: observed)
    let stopping = state.stoppingNodes()
    nodes = table.ids.indices.reduce(into: [:]) { all, node in
      all[table.ids[node]] = NodeCondition(
        isLive: table.isLive[node], isLost: table.isLost[node] && !table.isWithheld[node],
        isDraining: table.isDraining[node], isStopping: stopping.contains(table.ids[node]),
        mayBeSuspect: table.mayBeSuspect(node))
    }
    unusual = nodes.filter { $0.value != NodeCondition() }
    stored = StoredRules(state)
    sick = observed.sickReplicas
    overdue = observed.learners.overdue
    self.rules = rules
  }

  /// The elector fails hosted shards over.
  mutating func mayFailOver(_ shard: ShardDescriptor) -> Bool {
    guard !unusual.isEmpty, !rules.onlyKeepsVoters, rules(of: shard.key.table).isRecorded,
      let leader = shard.leader,
      let node = unusual[leader.node]
    else { return false }
    return !node.isLive || node.mayBeSuspect
  }

  mutating func need(of shard: ShardDescriptor) -> RepairNeed? {
    let rules = rules(of: shard.key.table)
    guard !rules.isRecorded || !self.rules.onlyKeepsVoters else { return nil }
    let sick = sick[shard.key] ?? []
    var voters = (all: 0, working: 0, kept: 0, staying: 0)
    var learners = (all: 0, pending: 0)
    var hasLeaver = false
    for placement in shard.placements {
      let node = unusual[placement.node] ?? NodeCondition()
      let isSick = sick.contains(placement.node)
      let isKept = !node.isLost && !isSick
      let leaves = node.isDraining || rules.misplaced.contains(placement.node)
      hasLeaver = hasLeaver || leaves
      if placement.role.isVoting {
        voters.all += 1
        if node.isLive, !isSick { voters.working += 1 }
        if isKept { voters.kept += 1 }
        if isKept, !leaves { voters.staying += 1 }
      } else {
        learners.all += 1
        let key = ReplicaCatchupKey(shard: shard.key, node: placement.node)
        if isKept, !leaves, !overdue.contains(key) { learners.pending += 1 }
      }
    }
    let lacksVoter = voters.kept < rules.voters
    guard lacksVoter || hasLeaver || shard.placements.count > rules.voters || learners.all > 0
    else {
      return nil
    }
    return RepairNeed(
      margin: max(voters.working - quorum(of: voters.all), -1),
      cause: lacksVoter ? .missingVoter : hasLeaver ? .leavingReplica : .spareReplica,
      policy: rules.policy, wantsCopy: voters.staying + learners.pending < rules.voters)
  }

  private mutating func rules(of table: TableKey) -> TableRules {
    if let last, last.table == table { return last }
    let policy = stored.policy(of: table)
    let name = policy?.key ?? .settings
    let (voters, misplaced) = policies[name] ?? demands(of: policy)
    policies[name] = (voters, misplaced)
    let found = TableRules(
      table: table, policy: name, voters: voters, misplaced: misplaced,
      isRecorded: stored.hosts.kind(of: table) == .recorded)
    last = found
    return found
  }

  private func demands(of policy: PlacementPolicy?) -> (voters: Int, misplaced: Set<NodeID>) {
    let placement = stored.rules(under: policy, rules.policy)
    let options = policy == nil ? rules.options.repair : ReplicaRepairOptions()
    return (
      options.factor(under: placement),
      Set(nodes.keys.filter { !placement.hasRequiredAttributes($0) })
    )
  }
}
