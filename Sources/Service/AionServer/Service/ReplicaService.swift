import AionCluster
import AionLeadership
import AionLog
import AionModel
import AionPlacement
import AionPlane
import AionRPC
import AionRaft

/// The operations that this member offers to clients. Our protocol and HTTP both end here.
///
/// The member itself knows only its log, and released commands cannot gain checks. This type adds
/// what needs the running leader: its settings, its clock, and what it has observed. For example,
/// it chooses the nodes of a new table, so that the logged command has them, and a replay decides
/// nothing.
///
/// It keeps no state. Each call looks the member up anew, and is refused if that is starting or
/// closed.
struct ReplicaService: ControlPlaneService {
  let switchboard: Switchboard

  var cluster: ClusterID { switchboard.cluster }
  var pins: PinnedStates { switchboard.pins }
  var expirer: Expirer? { switchboard.plane?.expirer }
  var asLeader: any LeaderService { self }

  func plane() throws(ClusterError) -> ReplicatedControlPlane {
    guard let plane = switchboard.plane else { throw .closed }
    return plane
  }

  // While the process shuts down, it refuses clients with `notLeader`, so that they look for the
  // next leader.

  func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    guard let plane = switchboard.planeForWrites else { throw .nobodyLeads }
    do throws(ClusterError) {
      try batch.checkForHosts(by: plane)
      if batch.hasUntimedDrops { return try await dropKeeping(batch) }
      return try await batch.hasUnplacedTables ? createTables(of: batch) : plane.propose(batch)
    } catch {
      throw error == .closed ? .nobodyLeads : error
    }
  }

  func propose(
    _ batch: CommandBatch, done: @escaping @Sendable (Result<Applied, ClusterError>) -> Void
  ) -> Bool {
    guard let plane = switchboard.planeForWrites, !batch.hasUnplacedTables, !batch.hasUntimedDrops,
      (try? batch.checkForHosts(by: plane)) != nil
    else { return false }
    return plane.propose(batch) { outcome in
      done(outcome.mapError { $0 == .closed ? .nobodyLeads : $0 })
    }
  }

  func snapshot(
    for query: Query, _ freshness: Freshness,
    done: @escaping @Sendable (Result<ClusterSnapshot, ClusterError>) -> Void
  ) -> Bool {
    guard !query.needsLeader, let plane = switchboard.plane else { return false }
    if case .local(let index) = freshness {
      guard case let state = plane.snapshot(), state.applied >= index else { return false }
      done(.success(state))
      return true
    }
    plane.confirmRead { [weak plane] outcome in
      done(outcome.flatMap { _ in plane.map { .success($0.snapshot()) } ?? .failure(.closed) })
    }
    return true
  }

  func sharesSnapshot(for query: Query) -> Bool { !query.needsLeader }

  func snapshot(_ freshness: Freshness) async throws(ClusterError) -> ClusterSnapshot {
    let plane = try plane()
    switch freshness {
    case .linearizable:
      try await plane.confirmRead()
      return plane.snapshot()
    case .local(let index): return try await plane.snapshot(atLeast: index)
    }
  }

  func answer(
    to query: Query, _ freshness: Freshness
  ) async throws(ClusterError) -> ReadAnswer {
    guard query.needsLeader, freshness == .linearizable else {
      return try await snapshot(freshness).answer(to: query)
    }
    return try await leases(query)
  }

  func heartbeat(_ heartbeat: Heartbeat) async throws(ClusterError) -> HeartbeatAnswer {
    guard case .heartbeat(let answer) = try await supervise(.heartbeat(heartbeat)) else {
      preconditionFailure("the heartbeat of \(heartbeat.node) has another kind of answer")
    }
    return answer
  }

  /// Answers a query about leases. Only the leader knows the remaining time of a lease. Other
  /// members redirect the client if there is such a time.
  private func leases(_ query: Query) async throws(ClusterError) -> ReadAnswer {
    let leading = try? switchboard.leading()
    let state: ClusterSnapshot
    if let leading {
      try await leading.confirm()
      state = leading.plane.snapshot()
    } else {
      state = try await snapshot(.linearizable)
    }
    var answer = try state.answer(to: query)
    for place in answer.leases.indices
    where state.node(answer.leases[place].leader)?.registration != nil {
      guard let leading else { throw switchboard.notLeader }
      answer.leases[place].expiresAfter = try switchboard.watch.timeLeft(
        of: answer.leases[place], under: leading)
    }
    return answer
  }

  func changes(from index: LogIndex) async throws(ClusterError) -> ChangePage {
    try await plane().changePage(from: index)
  }

  func watch(_ interest: Interest, from index: LogIndex) throws(ClusterError) -> ChangeWatch {
    try switchboard.watchers.watch(interest, from: index, in: plane().feed)
  }

  func status() async -> ServiceStatus {
    guard let plane = switchboard.plane else {
      var status = ServiceStatus(
        cluster: switchboard.cluster, replica: switchboard.identity, role: .follower)
      status.release = Release.version
      return status
    }
    // Clients take a leader with a problem for one that takes no writes.

    let health = switchboard.health
    var status = ServiceStatus(
      plane.status(), replica: switchboard.identity, book: switchboard.book,
      problem: health?.problems.first(where: \.kind.stopsWrites)?.text)
    status.drains = await drains(in: plane.snapshot())
    status.unfitNodes = await unfitNodes(in: plane.snapshot())
    status.isMaintenancePaused = plane.snapshot().isMaintenancePaused
    status.maintenanceOff = switchboard.watch.maintenanceOff
    if switchboard.watch.onlyKeepsVoters { status.onlyKeepsVoters = true }
    status.differingSettings = switchboard.differingSettings
    status.accessWarnings = switchboard.warnings
    status.historyStart = plane.historyStart
    status.lastBackup = switchboard.backups.last
    status.leftOverBackups = switchboard.leftOverBackups
    status.lostFiles = plane.status().storage.lostFiles
    status.slowness = health?.slowParts.first?.text
    status.followers = switchboard.followers()
    status.postgres = switchboard.watch.standbys?.status
    return status
  }

  private func unfitNodes(in state: ClusterSnapshot) async -> [ServiceStatus.UnfitNode] {
    // With stored policies, the first count goes through all shards.
    let executor = state.policyRecords.isEmpty ? nil : globalConcurrentExecutor
    return await withTaskExecutorPreference(executor) {
      switchboard.replication.misplacedVoters(in: state).map {
        ServiceStatus.UnfitNode(
          node: $0.node, voters: $0.count,
          missing: $0.missing.map(\.description).joined(separator: ","))
      }
    }
  }

  private func drains(in state: ClusterSnapshot) async -> [ServiceStatus.Drain] {
    let draining = state.nodes().filter(\.isDraining)
    guard !draining.isEmpty else { return [] }
    // The first count goes through all shards.
    let left = await withTaskExecutorPreference(globalConcurrentExecutor) {
      switchboard.replication.drains(in: state)
    }
    return draining.map { node in
      let drain = left.first { $0.node == node.id }
      var shown = ServiceStatus.Drain(
        node: node.id, replicasLeft: drain?.replicasLeft ?? 0,
        obstacle: drain?.obstacle?.description)
      shown.isManual = drain?.obstacle?.isManual == true
      shown.activity = switchboard.watch.latest.activity(near: node.id, at: .now)
      return shown
    }
  }

  func manage(_ management: Management) async throws(ClusterError) -> ServiceStatus {
    let plane = try plane()
    switch management {
    case .add(let peer): try await add(peer, by: plane)
    case .promote(let replica): try await promote(replica, by: plane)
    case .remove(let replica): try await plane.remove(replica)
    case .transferLeadership(let replica):
      // Only the leader knows which voter has the longest log.
      guard replica != nil || plane.status().role == .leader else { throw switchboard.notLeader }
      try await plane.transferLeadership(to: replica)
    case .compact, .eraseHistory:
      if management == .eraseHistory { try await forgetRefusals(by: plane) }
      let compacted = try await plane.compactAndReport(erasingHistory: management == .eraseHistory)
      var after = await status()
      after.keptFiles = compacted.kept
      return after
    }
    return await status()
  }

  private func add(
    _ peer: PeerIdentity, by plane: ReplicatedControlPlane
  ) async throws(ClusterError) {
    guard !plane.knows(peer.replica) else {
      throw .membershipRefused(.wasMember(peer.replica))
    }
    try await plane.add(
      GroupRecord.Contact(peer.replica, name: peer.name, address: peer.address))
    switchboard.met(peer)
  }

  /// Promotes a learner that has caught up.
  private func promote(
    _ replica: ReplicaID, by plane: ReplicatedControlPlane
  ) async throws(ClusterError) {
    guard try plane.status().checkPromotion(of: replica) else { return }
    try await change(.addVoter(replica), by: plane)
  }

  private func change(
    _ step: ConfigurationChange.Step, by plane: ReplicatedControlPlane
  ) async throws(ClusterError) {
    try await plane.changeMembership(ConfigurationChange(steps: [step]))
  }
}

extension ReplicaService {
  func forceRemoval(of replica: ReplicaID) async throws(ClusterError) {
    try await change(.remove(replica), by: try plane())
  }

  var contact: MemberContact? {
    // In this order, so that the index is at least the one that the leader has confirmed.
    let age = switchboard.pulse.age
    return switchboard.plane.map { MemberContact(applied: $0.applied, age: age) }
  }
}

extension ClusterError {
  fileprivate static let nobodyLeads = ClusterError.notLeader(leader: nil, address: nil)
}

extension CommandBatch {
  /// The rules about hosts that came after their commands were released.
  fileprivate func checkForHosts(by plane: ReplicatedControlPlane) throws(ClusterError) {
    try checkHosts(in: plane.snapshot())
    // The elector takes the expiry of a host as proof that its leases are over. Only the leader's
    // own measurement of the silence proves that.
    for case .expireNode(let node, _) in commands where plane.snapshot().host(of: node) != nil {
      throw Refusals.invalidArgument(
        "node \(node) has a host that may still hold leases; use markNode")
    }
  }
}

extension Query {
  /// Whether the leader knows more about the answer than the replicated state.
  fileprivate var needsLeader: Bool {
    if case .lease = self { true } else { false }
  }
}

extension ServiceStatus {
  fileprivate init(
    _ status: ReplicaStatus, replica: PeerIdentity, book: PeerBook, problem: String?
  ) {
    let storage = status.storage
    let membership = status.membership
    self.init(
      cluster: storage.clusterID, replica: replica,
      role: Role(status.role, isLearner: membership.learners.contains(replica.replica)))
    leader = status.leader
    term = storage.term
    committed = storage.committedIndex
    applied = storage.appliedIndex
    last = storage.lastIndex
    snapshot = storage.snapshotIndex
    catalogVersion = storage.catalogVersion
    placementEpoch = storage.placementEpoch
    queuedWrites = storage.queuedWrites
    self.problem = problem
    release = Release.version
    usedSpace = storage.disk?.used
    freeSpace = storage.disk?.free
    featureLevel = status.featureLevel
    members = membership.members.map { id in
      let unknown = PeerIdentity(replica: id, name: "", address: "")
      var member = Member(
        peer: id == replica.replica ? replica : book[id] ?? unknown,
        votes: membership.voters.contains(id),
        matched: status.progress.first { $0.replica == id }?.match)
      member.knownLevel = status.memberLevels.first { $0.replica == id }?.level
      return member
    }
  }
}

extension ServiceStatus.Role {
  fileprivate init(_ role: RoleName, isLearner: Bool) {
    self =
      switch role {
      case .leader: .leader
      case .follower: isLearner ? .learner : .follower
      case .preCandidate, .candidate: .candidate
      }
  }
}
