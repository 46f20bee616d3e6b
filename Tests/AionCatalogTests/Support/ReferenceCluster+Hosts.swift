import AionCatalog
import AionModel

/// The records of hosts and of changes of shards. They move the placement epoch.
struct ReferenceHosting: Equatable {
  struct Host: Equatable {
    var agent: AgentID
    var leadership: LeadershipKind
    var disk: DiskID
    var diskSince: UInt64
    var formerDisk: DiskID = 0
    var longestLease: TimeToLive
    var stopSince: UInt64?
    var stopLimit: TimeToLive?
  }

  struct Change: Equatable {
    var stage = ShardLeadership.Stage.serving
    var goal: ShardGoal?
    var origin: ShardOrigin?
    var sibling: ShardID?
    var home: NodeID?
    var term: UInt64 = 0
  }

  var hosts: [NodeID: Host] = [:]
  var changes: [ShardKey: Change] = [:]
  var revisions: [ShardKey: UInt64] = [:]
}

extension ReferenceHosting {
  init(_ snapshot: ClusterSnapshot) {
    for host in snapshot.hostRecords.elements.map(\.value.record) {
      hosts[host.key] = Host(
        agent: host.agent, leadership: host.leadership, disk: host.disk,
        diskSince: host.diskSince.rawValue, formerDisk: host.formerDisk,
        longestLease: host.longestLease, stopSince: host.stop?.since.rawValue,
        stopLimit: host.stop?.limit)
    }
    for own in snapshot.leadershipRecords.elements.map(\.value.record) {
      changes[own.key] = Change(
        stage: own.stage, goal: own.goal, origin: own.origin, sibling: own.sibling, home: own.home,
        term: own.term)
      revisions[own.key] = own.revision.rawValue
    }
  }
}

extension ReferenceCluster {
  mutating func applyToHosts(_ command: Command, at index: UInt64) throws(ClusterError) {
    switch command {
    case .registerHost(let identity): try register(identity, index)
    case .changeShard(let key, let goal, let expected): try change(key, to: goal, expected, index)
    case .advanceShard(let step):
      // An impossible step does nothing.
      var after = self
      if after.take(step, index) { self = after }
    case .reserveStop(let stopping, let limit, let others):
      for node in stopping {
        try checkExists(node)
        if hosting.hosts[node] == nil { throw Refusals.noHost(node) }
      }
      let unknown = hosting.hosts.filter {
        $1.stopLimit != nil && !(stopping + others).contains($0)
      }
      if limit != nil, let first = unknown.keys.min() {
        throw Refusals.cannotStop("a stop of \(first) was reserved meanwhile")
      }
      for node in stopping {
        hosting.hosts[node]?.stopLimit = limit
        hosting.hosts[node]?.stopSince = limit == nil ? nil : index
      }
    case .confirmRestore:
      for shard in shards where extras.awaitsConfirmation && kind(of: shard.key) == .granted {
        guard case .sealed? = hosting.changes[shard.key]?.stage else {
          throw Refusals.unconfirmed(())
        }
      }
      extras.awaitsConfirmation = false
    case .applyOnce:
      throw Refusals.invalidArgument("applyOnce must be the first command of its batch")
    case .claimKey:
      if featureLevel < 7 { throw .needsFeatureLevel(7, current: featureLevel) }
      throw Refusals.invalidArgument("claimKey must be the first command of its batch")
    default: try applyToExtras(command, at: index)
    }
  }

  /// A batch that begins with `applyOnce`.
  mutating func apply(
    _ batch: CommandBatch, once key: [UInt8], _ fingerprint: UInt64, at index: UInt64
  ) -> BatchOutcome {
    if featureLevel < 2 { return .failure(.needsFeatureLevel(2, current: featureLevel)) }
    if key.isEmpty || key.count > 255 {
      return .failure(Refusals.invalidArgument("an idempotency key has 1 to 255 bytes"))
    }
    if let (known, applied) = keyed[key] {
      return known == fingerprint ? .success(applied) : .failure(Refusals.keyReused(applied.index))
    }
    var rest = batch
    rest.commands.removeFirst()
    let outcome = applyCommands(rest, at: index)
    guard case .success(var applied) = outcome else { return outcome }
    applied.outcomes = [.done] + applied.outcomes
    keyed[key] = (fingerprint, applied)
    return .success(applied)
  }

  /// Follows a restore, which is no command. The new numbers are taken from the real state.
  mutating func restore(as restored: ClusterSnapshot) {
    catalogVersion = restored.catalogVersion
    placementEpoch = restored.placementEpoch
    lastTable = restored.cluster.lastTableID.rawValue
    extras.awaitsConfirmation = extras.awaitsConfirmation || !hosting.hosts.isEmpty
    for shard in shards where kind(of: shard.key) != .granted {
      replace(shard) { _ in restored.placementEpoch }
    }
  }

  func kind(of key: ShardKey) -> LeadershipKind { table(key.table)?.leadership ?? .recorded }

  func checkRecorded(_ key: ShardKey) throws(ClusterError) {
    if kind(of: key) != .recorded { throw Refusals.otherLeadership((key, kind(of: key))) }
  }

  func checkGrants(_ node: NodeID) throws(ClusterError) {
    if hosting.hosts[node]?.leadership != .granted { throw Refusals.noHost(node) }
  }

  private mutating func register(_ new: HostIdentity, _ index: UInt64) throws(ClusterError) {
    try checkExists(new.node)
    guard let process = nodes.first(where: { $0.id == new.node })?.registration,
      process.agent == new.agent
    else { return }
    var host = ReferenceHosting.Host(
      agent: new.agent, leadership: new.leadership, disk: new.disk, diskSince: index,
      longestLease: process.timeToLive)
    if let old = hosting.hosts[new.node] {
      host.formerDisk = old.disk == new.disk ? old.formerDisk : old.disk
      if old.disk == new.disk { host.diskSince = old.diskSince }
      if old.agent == new.agent {
        host.stopSince = old.stopSince
        host.stopLimit = old.stopLimit
      }
      if shards.contains(where: { $0.leader?.node == new.node }) {
        host.longestLease = max(host.longestLease, old.longestLease)
      }
    }
    hosting.hosts[new.node] = host
  }

  private mutating func change(
    _ key: ShardKey, to goal: ShardGoal, _ expected: [ShardPlacement]?, _ index: UInt64
  ) throws(ClusterError) {
    let old = try shard(key)
    let isGranted = kind(of: key) == .granted
    if kind(of: key) == .recorded { throw Refusals.otherLeadership((key, .recorded)) }
    if let expected, topology(expected) != topology(old.placements) {
      throw .placementChanged(key, expected: expected, current: old.placements)
    }
    if isGranted, extras.awaitsConfirmation { throw Refusals.unconfirmed(()) }
    var draft = ShardDraft(old, in: self, at: index)
    if draft.change.sibling != nil || goal != .survivor && !draft.isServing {
      throw Refusals.shardBusy((key, ""))
    }
    switch goal {
    case .leader(let node):
      if draft.roles[node] == nil { throw .notAReplica(key, node) }
      if draft.roles[node] == .learner { throw .notAVoter(key, node) }
      if !isLive(node) { throw .nodeDown(node) }
      draft.change.goal = goal
      draft.change.home = nil
    case .placements(let wanted):
      try check(ShardDescriptor(key: key, placements: wanted))
      let nodes = wanted.map(\.node).sorted()
      for node in nodes where isGranted && draft.roles[node] == nil { try checkGrants(node) }
      draft.roles = draft.roles.filter { $1 != .learner || nodes.contains($0) }
      draft.addLearners(nodes)
      draft.aim(at: wanted)
    case .split(let point):
      if !isGranted { throw Refusals.otherLeadership((key, .reported)) }
      draft.change.goal = .split(at: try splitPoint(of: key, asked: point))
    case .survivor:
      if !isGranted { throw Refusals.otherLeadership((key, .reported)) }
      draft.seal(.survivor)
    }
    store(draft)
  }
}
