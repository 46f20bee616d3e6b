package import AionCatalog
import AionModel

/// The leaders that the replaced group has left at work, while a restore is not confirmed. Routes
/// and conditions go by them, because the backup may name nodes that are long gone.
package struct FormerLeaders: Sendable {
  struct Leader: Sendable {
    let node: NodeID
    let epoch: PlacementEpoch
    let voters: Int
    /// The voters that run and report no fault; none if the shard does not serve all its keys.
    let working: [NodeID]
  }

  private(set) var leaders: [ShardKey: Leader] = [:]
  /// The next entry that corrects routes; nil if none is needed, or the feature level has none.
  package private(set) var routing: CommandBatch?

  init() {}

  /// Takes time for all copies.
  package init(by elector: Elector) {
    let state = elector.state
    var copies: [ShardKey: [AdoptionPlanner.Held]] = [:]
    for (node, _) in state.hostRecords.elements {
      for copy in elector.listedCopies(on: node) ?? [] where state.hasShard(of: copy) {
        copies[copy.shard, default: []].append((node, copy))
      }
    }
    var routes: [Command] = []
    for (key, held) in copies.sorted(by: { $0.key < $1.key }) {
      guard let shard = state.hostedShard(key), let leader = elector.leader(of: shard, among: held)
      else { continue }
      leaders[key] = leader
      guard leader.node != shard.leader.node || leader.epoch != shard.leader.leaseEpoch else {
        continue
      }
      routes.append(Command(.route(key, to: leader.node, leader.epoch)))
    }
    guard !routes.isEmpty else { return }
    // Only a withheld shard can be routed. The confirmation would begin with that step anyway.
    let first = state.cluster.restored == .zero ? [Command(.withhold(isBehindHosts: false))] : []
    routing = CommandBatch(first + routes.prefix(Limits.commandsPerBatch / 2))
  }
}

/// What the elector keeps until a restore is confirmed.
///
/// Invariant: whatever may change the former leaders makes another search due.
struct Interim: Sendable {
  /// The catalog before this leader has corrected any route.
  private(set) var backup: ClusterSnapshot?
  private(set) var found = FormerLeaders()
  /// Of the catalog at the last search; nil if a host has had news since.
  private var searched: (epoch: PlacementEpoch, level: FeatureLevel)?

  mutating func outdate() { searched = nil }

  fileprivate mutating func takeSearch(in state: ClusterSnapshot) -> Bool {
    if let searched, searched == (state.placementEpoch, state.featureLevel) { return false }
    backup = backup ?? state
    searched = (state.placementEpoch, state.featureLevel)
    return true
  }

  fileprivate mutating func note(_ leaders: FormerLeaders) { found = leaders }
}

extension Elector {
  /// Whether `FormerLeaders` may differ from the last time that this was true.
  package mutating func takeSearchForLeaders() -> Bool {
    state.mayBeBehindHosts && !state.cluster.isBehindHosts && interim.takeSearch(in: state)
  }

  package mutating func repeatSearchForLeaders() { interim.outdate() }

  package mutating func note(_ leaders: FormerLeaders) {
    if state.awaitsConfirmation { interim.note(leaders) }
  }

  /// Nil unless the shard's route leads to a former leader that has a majority.
  func interimQuorum(of shard: HostedShard) -> (voters: Int, working: Int)? {
    guard state.awaitsConfirmation, !state.cluster.isBehindHosts,
      let leader = interim.found.leaders[shard.key], leader.node == shard.leader.node,
      case let working = leader.working.filter(hasHost), working.contains(leader.node),
      working.count * 2 > leader.voters
    else { return nil }
    return (leader.voters, working.count)
  }

  fileprivate func leader(
    of shard: HostedShard, among held: [AdoptionPlanner.Held]
  ) -> FormerLeaders.Leader? {
    func report(_ node: NodeID) -> ReplicaReport? {
      hosts.nodes[node]?.process?.interimReports[shard.key]
    }
    func term(_ own: AdoptionPlanner.Held) -> UInt64 { report(own.node)?.election?.term ?? 0 }
    let isGranted = shard.kind == .granted
    let claim = isGranted ? held.leader : held.filter { term($0) > 0 }.max { term($0) < term($1) }
    guard let (node, copy) = claim, let facts = copy.facts else { return nil }
    let epoch = isGranted ? copy.position.epoch : shard.leader.leaseEpoch
    // The host has missed a grant that the catalog has.
    guard epoch >= shard.leader.leaseEpoch else { return nil }
    let voters = report(node)?.election?.voters ?? facts.voters
    let behind = report(node)?.behind ?? []
    let working = held.filter { $0.copy.duty != nil }.map(\.node).filter {
      voters.contains($0) && !behind.contains($0) && report($0)?.isFailing != true
    }
    let range = state.table(shard.key.table)?.ranges.range(of: shard.key.shard)
    let wasSplit = facts.range.end != range?.end
    return FormerLeaders.Leader(
      node: node, epoch: epoch, voters: voters.count, working: wasSplit ? [] : working)
  }
}

extension ReplicaReport {
  fileprivate var isFailing: Bool { position == nil || stall != nil }
}

extension ClusterSnapshot {
  /// Whether it is a copy of that very shard, and does not only share its key.
  fileprivate func hasShard(of copy: HeldCopy) -> Bool {
    guard let table = table(copy.shard.table), copy.isOfTable(created: table.created) else {
      return false
    }
    return table.ranges.range(of: copy.shard.shard)?.start ?? [] == copy.start
  }
}
