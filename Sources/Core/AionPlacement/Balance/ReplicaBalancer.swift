import AionModel

/// The reasons for which replicas of shards that need no repair change.
struct BalanceGoals: OptionSet {
  let rawValue: Int

  /// Even load. The spread of the shards that may move for load is always widened.
  static let load = BalanceGoals(rawValue: 1)
  /// The spread of all shards, also of those with two voters, surplus voters or unneeded learners.
  static let everySpread = BalanceGoals(rawValue: 2)
  /// No more voters than the replication factor.
  static let noSurplus = BalanceGoals(rawValue: 4)
}

/// Moves replicas of shards that need no repair. First, caught-up learners replace the followers
/// for which they were added, and surplus voters go. Then full nodes shed replicas, the spread is
/// widened, and the load is evened out.
struct ReplicaBalancer {
  var pass: ReplicaPass
  let delta: Int
  /// By shard: whether this pass may still change it.
  var isOpen: [Bool]
  /// Whether a learner was to take over from a voter when the pass began.
  private(set) var hasMovesUnderWay = false
  private let caughtUp: Set<ReplicaCatchupKey>

  init(_ pass: ReplicaPass, caughtUp: Set<ReplicaCatchupKey>, minLoadDelta: Int) {
    self.pass = pass
    self.caughtUp = caughtUp
    delta = max(minLoadDelta, 2)
    isOpen = pass.table.shards.indices.map {
      pass.goals == .load ? pass.needsNoRepair($0) : pass.isSound($0)
    }
  }

  /// - Parameter beginsMoves: False to finish only the moves that are under way.
  mutating func plans(beginsMoves: Bool = true) -> [ReplicaRepairPlan] {
    guard !pass.nodes.awaitsReports else { return [] }
    letLearnersTakeOver()
    dropFullVoters()
    if pass.goals.contains(.noSurplus) { dropSurplus() }
    guard beginsMoves else { return pass.plans }
    shed()
    widenSpread()
    guard pass.goals.contains(.load), !pass.nodes.observed.awaitsSizes else { return pass.plans }
    if pass.goals != .load {
      for shard in isOpen.indices where isOpen[shard] { isOpen[shard] = pass.needsNoRepair(shard) }
    }
    if pass.space.isWeighted { evenBytes() } else { evenLoad() }
    return pass.plans
  }

  /// Moves a follower or learner to another node. With `.learnerFirst`, it adds a learner for the
  /// follower.
  mutating func move(
    _ replica: Replica, of shard: Int, to choice: NodeChooser.Choice, because cause: RepairCause
  ) -> Bool {
    var edit = ShardEdit(pass.table[shard])
    let node = pass.describe(choice)
    let moved: Bool
    if replica.isVoting, pass.options.repairMode == .learnerFirst {
      guard learners(of: shard, inWayOf: cause) < pass.options.maxLearnersPerShard,
        edit.replicas.count < PlacementLimits.placementsPerShard
      else { return false }
      edit.add(choice.node, as: .learner)
      moved = pass.emit(shard, edit, .stageLearner(node, because: cause, dropping: nil))
      if moved { pass.anticipateLeave(of: shard, from: replica.node) }
    } else {
      guard !replica.isVoting || pass.canReplace(replica.node, in: shard) else { return false }
      edit.remove(replica.node)
      edit.add(choice.node, as: replica.role)
      moved = pass.emit(
        shard, edit,
        replica.isVoting
          ? .replaceVoter(by: node, because: cause)
          : .stageLearner(node, because: cause, dropping: pass.nodes.ids[replica.node]))
    }
    if moved { isOpen[shard] = false }
    return moved
  }

  /// The learners that count against the shard's limit. Those of a shard that is still open are
  /// unneeded, and must not keep its spread narrow.
  private func learners(of shard: Int, inWayOf cause: RepairCause) -> Int {
    if case .narrowSpread = cause, pass.goals.contains(.everySpread) { return 0 }
    return pass.table.tally(shard).learners
  }

  /// Has caught-up learners replace followers. A learner that is not caught up yet counts as if it
  /// had, so that no second one is added for the same reason.
  private mutating func letLearnersTakeOver() {
    for shard in pass.table.shards.indices where isOpen[shard] {
      guard pass.table.tally(shard).learners > 0, let change = pass.takeOver(in: shard) else {
        continue
      }
      let key = pass.key(of: change.learner, in: shard)
      isOpen[shard] = false
      hasMovesUnderWay = true
      guard caughtUp.contains(key), pass.nodes.isLive[change.learner], !pass.isFull else {
        pass.anticipateLeave(of: shard, from: change.follower)
        continue
      }
      var edit = ShardEdit(pass.table[shard])
      edit.setRole(.follower, of: change.learner)
      guard pass.mayReplaceAtOnce(change.follower, in: shard) else {
        let reason = ReplicaRepairReason.promoteLearner(key.node, because: change.cause)
        if pass.emit(shard, edit, reason) { pass.anticipateLeave(of: shard, from: change.follower) }
        continue
      }
      edit.remove(change.follower)
      pass.emit(shard, edit, .promoteLearnerInPlace(key.node, because: change.cause))
    }
  }

  /// Removes the follower that is closest to the other voters, else the one on the most loaded
  /// node.
  private mutating func dropSurplus() {
    for shard in pass.table.shards.indices where isOpen[shard] && !pass.isFull {
      let voters = pass.table.tally(shard).voters
      guard voters > pass.factor else { continue }
      isOpen[shard] = false
      var followers: [(conflicts: NodeChooser.Conflicts, load: Int, node: Int)] = []
      for replica in pass.table[shard] where replica.role == .follower {
        let conflicts = pass.conflicts(of: replica.node, in: shard, apartFrom: .voters)
        followers.append((conflicts, pass.burden(of: replica.node), replica.node))
      }
      for (conflicts, _, node) in followers.sorted(by: >) {
        let id = pass.nodes.ids[node]
        let load = pass.load.replicas[node]
        var edit = ShardEdit(pass.table[shard])
        edit.remove(node)
        let reason = ReplicaRepairReason.dropVoter(
          id, because: conflicts > 0 ? .narrowSpread(id) : .unevenLoad(id, replicas: load),
          voters: voters, asked: pass.factor)
        if pass.emit(shard, edit, reason) { break }
      }
    }
  }

  private mutating func widenSpread() {
    guard !pass.nodes.spread.attributes.isEmpty, !pass.nodes.awaitsLabels else { return }
    var crowded: [(replica: Replica, conflicts: NodeChooser.Conflicts)] = []
    for shard in pass.table.shards.indices where isOpen[shard] {
      if pass.isFull { return }
      crowded.removeAll(keepingCapacity: true)
      for replica in pass.table[shard] where replica.role == .follower {
        let own = pass.conflicts(of: replica.node, in: shard, apartFrom: .voters)
        if own > 0 { crowded.append((replica, own)) }
      }
      if crowded.count > 1, pass.nodes.observed.spreadsTables {
        crowded.sort { pass.burden(of: $0.replica.node) > pass.burden(of: $1.replica.node) }
      }
      for (replica, own) in crowded {
        guard
          let choice = pass.choose(
            for: shard, apartFrom: .voters, moving: replica.node, conflictsBelow: own)
        else { continue }
        if move(
          replica, of: shard, to: choice, because: .narrowSpread(pass.nodes.ids[replica.node]))
        {
          break
        }
      }
    }
  }
}
