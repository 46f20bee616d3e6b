import AionCatalog
import AionModel

/// A hosted shard while a command changes it.
struct ShardDraft {
  let key: ShardKey
  let index: UInt64
  var change: ReferenceHosting.Change
  var roles: [NodeID: ReplicaRole] = [:]
  var epochs: [NodeID: UInt64] = [:]

  init(_ shard: ShardDescriptor, in cluster: ReferenceCluster, at index: UInt64) {
    key = shard.key
    self.index = index
    change = cluster.hosting.changes[key] ?? .init()
    for placement in shard.placements {
      roles[placement.node] = placement.role
      epochs[placement.node] = placement.leaseEpoch.rawValue
    }
  }

  var leader: NodeID { roles.first { $1 == .leader }?.key ?? "none" }
  var voters: [NodeID] { roles.filter { $1 != .learner }.keys.sorted() }
  var isServing: Bool { change.stage == .serving && change.origin == nil }
  var isRevoked: Bool { if case .revoked = change.stage { true } else { false } }
  var isSealed: Bool { if case .sealed = change.stage { true } else { false } }
  var placements: [ShardPlacement] {
    roles.map { ShardPlacement(shard: key.shard, node: $0, role: $1) }
  }

  mutating func addLearners(_ nodes: [NodeID]) {
    for node in nodes where roles[node] == nil {
      roles[node] = .learner
      epochs[node] = index
    }
  }

  mutating func aim(at wanted: [ShardPlacement]) {
    change.goal = .placements(
      wanted.sorted { $0.node < $1.node }.map {
        ShardPlacement(shard: key.shard, node: $0.node, role: $0.role)
      })
  }

  mutating func seal(_ rule: ShardLeadership.SealRule) {
    change.stage = .sealed(GrantEpoch(index), rule)
    change.goal = nil
  }

  mutating func grant(to node: NodeID, alone: Bool) {
    if isRevoked, node == leader { change.goal = nil }
    for voter in voters { roles[voter] = alone ? .learner : .follower }
    roles[node] = .leader
    epochs[node] = index
    change.stage = .serving
  }

  /// A former voter stays as a learner if the goal names it.
  mutating func setVoters(_ new: [NodeID], leader: NodeID) {
    var named: [NodeID] = []
    if case .placements(let wanted)? = change.goal { named = wanted.map(\.node) }
    for node in voters { roles[node] = named.contains(node) ? .learner : nil }
    for node in new { roles[node] = node == leader ? .leader : .follower }
  }
}

extension ReferenceCluster {
  /// - Returns: Whether the step is possible. If not, the cluster must be discarded.
  mutating func take(_ step: ShardStep, _ index: UInt64) -> Bool {
    guard let old = try? shard(step.shard), kind(of: old.key) != .recorded,
      step.revision.rawValue == hosting.revisions[old.key] ?? old.leader?.leaseEpoch.rawValue
    else { return false }
    var draft = ShardDraft(old, in: self, at: index)
    guard allows(step.action, of: draft) else { return false }
    let leader = draft.leader
    switch step.action {
    case .seal: draft.seal(.majority)
    case .grant(let node, _, let alone): draft.grant(to: node, alone: alone)
    case .revoke(let node, let returns):
      draft.change.stage = .revoked(to: node)
      if returns, draft.change.home == nil { draft.change.home = leader }
    case .beginVoters(let next): draft.change.stage = .changingVoters(next)
    case .commitVoters:
      guard case .changingVoters(let next) = draft.change.stage else { return false }
      draft.setVoters(next.map(\.node), leader: leader)
      for voter in next { draft.epochs[voter.node] = voter.placing.rawValue }
      draft.change.stage = .serving
    case .divide(let position): guard divide(&draft, after: position) else { return false }
    case .finishSplit:
      guard let origin = draft.change.origin.take() else { return false }
      release(ShardKey(table: old.key.table, shard: origin.shard), index)
    case .aim(let node, let returns):
      draft.change.goal = .leader(node)
      draft.change.home = returns ? draft.change.home ?? leader : nil
    case .cancel:
      if draft.isServing, draft.change.goal == nil { draft.change.home = nil }
      draft.change.stage = .serving
      draft.change.goal = nil
    case .elected(let node, let voters, let term):
      draft.addLearners(voters)
      draft.setVoters(voters, leader: node)
      if term > draft.change.term { draft.epochs[node] = index }
      draft.change.term = term
    case .recover(let holders):
      draft.addLearners(holders)
      draft.seal(holders.isEmpty ? .majority : .holders(holders))
      draft.aim(at: old.placements)
    case .suspect, .renew, .reopen, .regroup, .settle, .dropLearners, .feed, .include: return false
    }
    store(draft)
    return true
  }

  private func allows(_ action: ShardStep.Action, of draft: ShardDraft) -> Bool {
    let mayGrant = kind(of: draft.key) == .granted && !extras.awaitsConfirmation
    let hasGrant = !draft.isRevoked && !draft.isSealed
    func isVoter(_ replica: ShardReplica) -> Bool {
      draft.voters.contains(replica.node) && draft.epochs[replica.node] == replica.placing.rawValue
    }
    switch action {
    case .seal, .commitVoters, .finishSplit: return mayGrant
    case .grant(let node, let registration, let alone):
      let isFit =
        alone || draft.voters.contains(node) && placing(of: node, draft) == draft.epochs[node]
      return mayGrant && !hasGrant && draft.change.sibling == nil && draft.roles[node] != nil
        && isFit
        && process(on: node) == registration.rawValue
    case .revoke(let node, _): return mayGrant && draft.isServing && draft.voters.contains(node)
    case .beginVoters(let next):
      return mayGrant && draft.isServing && next.contains { $0.node == draft.leader && isVoter($0) }
        && next.allSatisfy { isVoter($0) || placing(of: $0.node, draft) == $0.placing.rawValue }
    case .divide: return mayGrant && isPausedForSplit(draft)
    case .aim: return draft.isServing
    case .cancel: return hasGrant
    case .elected(let node, let voters, let term):
      return kind(of: draft.key) == .reported && voters.contains(node)
        && (term > draft.change.term || term == draft.change.term && node == draft.leader)
    case .recover: return kind(of: draft.key) == .granted && extras.awaitsConfirmation
    // Hosted runs with the reference stay at feature level 2.
    case .suspect, .renew, .reopen, .regroup, .settle, .dropLearners, .feed, .include: return false
    }
  }

  private mutating func divide(_ draft: inout ShardDraft, after position: ReplicaPosition) -> Bool {
    guard case .split(let asked)? = draft.change.goal.take(),
      let point = try? splitPoint(of: draft.key, asked: asked)
    else { return false }
    let key = addRange(to: draft.key, from: point, draft.index)
    var sibling = ShardDraft(ShardDescriptor(key: key, placements: []), in: self, at: draft.index)
    sibling.roles = draft.roles.filter { $1 != .learner }
    sibling.epochs = draft.epochs
    sibling.epochs[draft.leader] = draft.index
    sibling.change.origin = ShardOrigin(shard: draft.key.shard, position: position)
    store(sibling)
    draft.change.sibling = key.shard
    return true
  }

  private mutating func release(_ key: ShardKey, _ index: UInt64) {
    guard let narrowed = try? shard(key) else { return }
    var draft = ShardDraft(narrowed, in: self, at: index)
    draft.change.sibling = nil
    if isPausedForSplit(draft) { draft.grant(to: draft.leader, alone: false) }
    store(draft)
  }

  /// Whether the grant is revoked for the leader itself, whose process and disk are still the same.
  private func isPausedForSplit(_ draft: ShardDraft) -> Bool {
    guard let grant = draft.epochs[draft.leader], let process = process(on: draft.leader) else {
      return false
    }
    return draft.change.stage == .revoked(to: draft.leader) && process < grant
      && placing(of: draft.leader, draft) == grant
  }

  private func placing(of node: NodeID, _ draft: ShardDraft) -> UInt64? {
    draft.epochs[node].map { max($0, hosting.hosts[node]?.diskSince ?? 0) }
  }

  private func process(on id: NodeID) -> UInt64? {
    nodes.first { $0.id == id && $0.isLive && $0.registration?.agent == hosting.hosts[id]?.agent }?
      .registration?.epoch.rawValue
  }

  mutating func store(_ draft: ShardDraft) {
    replace(ShardDescriptor(key: draft.key, placements: draft.placements)) {
      PlacementEpoch(draft.epochs[$0.node] ?? 0)
    }
    var change = draft.change
    if change.stage == .serving {
      if change.goal == .leader(draft.leader) { change.goal = nil }
      if case .placements(let wanted)? = change.goal, topology(wanted) == topology(draft.placements)
      {
        change.goal = nil
      }
      if change.home == draft.leader { change.home = nil }
    }
    if change == hosting.changes[draft.key] { return }
    hosting.changes[draft.key] = change == .init() ? nil : change
    hosting.revisions[draft.key] = change == .init() ? nil : draft.index
  }
}
