import AionModel
import AionPlane
import AionRPC
import Synchronization
import Testing

/// One state that several endpoints serve, of which one is the leader. Clients see a group, but
/// there is no Raft behind it.
final class SharedPlane: Sendable {
  private struct Contents {
    var state = ClusterState(InMemoryLog().snapshot())
    /// The proposal time of the next changes; the epoch if it is to be unknown.
    var time = WallTime.epoch
    var leader: ReplicaID? = 1
    var addresses: [ReplicaID: String] = [:]
    var waiting: [CheckedContinuation<Void, Never>] = []
    /// The faults of the next writes.
    var mishaps: [Mishap] = []
    var proposals = 0
    var heartbeats: [Heartbeat] = []
    /// The answer to heartbeats.
    var standing = NodeStanding.live(for: .seconds(60))
    var holdsAnswers = false
    /// The errors of members whose disks have failed.
    var diskFaults: [ReplicaID: ClusterError] = [:]
    /// The number of answers with such an error.
    var toldDiskFaults = 0
    /// The members that answer no reads.
    var hanging: Set<ReplicaID> = []
    /// The state from which linearizable reads are answered, if it is another one.
    var relayTarget: SharedPlane?
    /// Changes to the statuses that members report.
    var claims: [ReplicaID: Claim] = [:]
  }

  /// A fault of a write.
  enum Mishap {
    case none, loseAnswer(@Sendable () async -> Void), forgetSession
    /// The write is not applied: `arrive` gets it, and no answer comes.
    case delay(arrive: @Sendable (CommandBatch) -> Void)
  }

  typealias Claim = @Sendable (inout ServiceStatus) -> Void

  let cluster: ClusterID
  let feed: ChangeFeed
  private let contents = Mutex(Contents())

  init(historyLimit: Int = 65_536, cluster: ClusterID = 7) {
    self.cluster = cluster
    feed = ChangeFeed(after: .zero, limit: historyLimit)
  }

  var snapshot: ClusterSnapshot { contents.withLock { $0.state.snapshot } }
  var proposals: Int { contents.withLock { $0.proposals } }
  var leader: ReplicaID? { contents.withLock { $0.leader } }

  func propose(at time: WallTime) { contents.withLock { $0.time = time } }

  func lead(_ replica: ReplicaID?) { contents.withLock { $0.leader = replica } }

  fileprivate var members: [ServiceStatus.Member] {
    contents.withLock { contents in
      contents.addresses.sorted { $0.key < $1.key }.map { replica, address in
        let peer = PeerIdentity(replica: replica, name: "node-\(replica)", address: address)
        return ServiceStatus.Member(peer: peer, votes: true)
      }
    }
  }

  /// Removes a member from the group.
  func remove(_ replica: ReplicaID) {
    contents.withLock { contents in
      contents.addresses[replica] = nil
      if contents.leader == replica { contents.leader = nil }
    }
  }

  func failDisk(of replica: ReplicaID, _ fault: ClusterError) {
    contents.withLock { $0.diskFaults[replica] = fault }
  }

  /// Changes the status that a member reports.
  func claim(_ replica: ReplicaID, _ claim: @escaping Claim) {
    contents.withLock { $0.claims[replica] = claim }
  }

  fileprivate func claim(of replica: ReplicaID) -> Claim? {
    contents.withLock { $0.claims[replica] }
  }

  func hang(_ replica: ReplicaID) { contents.withLock { _ = $0.hanging.insert(replica) } }

  fileprivate func hangs(_ replica: ReplicaID) -> Bool {
    contents.withLock { $0.hanging.contains(replica) }
  }

  /// Answers linearizable reads from another state, like a member that forwards them to its leader.
  func relayReads(to group: SharedPlane) { contents.withLock { $0.relayTarget = group } }

  fileprivate var relayTarget: SharedPlane? { contents.withLock { $0.relayTarget } }

  var toldDiskFaults: Int { contents.withLock { $0.toldDiskFaults } }

  fileprivate func diskFault(of replica: ReplicaID) -> ClusterError? {
    contents.withLock { contents in
      let fault = contents.diskFaults[replica]
      if fault != nil { contents.toldDiskFaults += 1 }
      return fault
    }
  }

  func address(of replica: ReplicaID, is address: Address) {
    contents.withLock { $0.addresses[replica] = "\(address)" }
  }

  /// The heartbeats that the leader has received.
  var heartbeats: [Heartbeat] { contents.withLock { $0.heartbeats } }

  func tellAgents(_ standing: NodeStanding) { contents.withLock { $0.standing = standing } }

  /// While this is set, heartbeats are received and not answered.
  func holdAnswers(_ holds: Bool) { contents.withLock { $0.holdsAnswers = holds } }

  fileprivate var holdsAnswers: Bool { contents.withLock { $0.holdsAnswers } }

  /// Waits until the leader has received `count` heartbeats.
  func untilHeard(_ count: Int) async throws {
    try await until { heartbeats.count >= count }
  }

  fileprivate func hear(_ heartbeat: Heartbeat) -> HeartbeatAnswer {
    contents.withLock { contents in
      contents.heartbeats.append(heartbeat)
      return HeartbeatAnswer(
        heartbeat.isGoodbye ? .departed : contents.standing, registration: 7, isDraining: true,
        catalogVersion: 3, placementEpoch: 9)
    }
  }

  func next(_ mishaps: Mishap...) { contents.withLock { $0.mishaps = mishaps } }

  /// Applies a batch, whichever member is the leader.
  @discardableResult
  func apply(_ batch: CommandBatch) -> BatchOutcome {
    let (outcome, waiting) = contents.withLock { contents in
      let index = contents.state.snapshot.applied.next
      let outcome = contents.state.apply(batch, at: index)
      let changes = contents.state.change(by: batch, at: index, to: outcome).map { [$0] } ?? []
      feed.publish(changes, encoded: [batch.encoded()], times: [contents.time], through: index)
      defer { contents.waiting = [] }
      return (outcome, contents.waiting)
    }
    for continuation in waiting { continuation.resume() }
    return outcome
  }

  /// Waits until something more is applied, or the task is cancelled.
  private func untilMore(than index: LogIndex) async throws(ClusterError) {
    await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        let isThere = contents.withLock { contents in
          if contents.state.snapshot.applied > index || Task.isCancelled { return true }
          contents.waiting.append(continuation)
          return false
        }
        if isThere { continuation.resume() }
      }
    } onCancel: {
      // Wakes all waiting tasks. Each checks its own condition.
      let waiting = contents.withLock { contents in
        defer { contents.waiting = [] }
        return contents.waiting
      }
      for continuation in waiting { continuation.resume() }
    }
    if Task.isCancelled { throw .cancelled }
  }

  func refusal() -> ClusterError {
    contents.withLock { contents in
      .notLeader(
        leader: contents.leader.flatMap { try? NodeID("node-\($0)") },
        address: contents.leader.flatMap { contents.addresses[$0] })
    }
  }

  fileprivate func takeMishap() -> Mishap {
    contents.withLock { contents in
      contents.proposals += 1
      return contents.mishaps.isEmpty ? .none : contents.mishaps.removeFirst()
    }
  }

  fileprivate func snapshot(atLeast index: LogIndex) async throws(ClusterError) -> ClusterSnapshot {
    while true {
      let snapshot = snapshot
      if snapshot.applied >= index { return snapshot }
      try await untilMore(than: snapshot.applied)
    }
  }
}

/// One of the members.
struct SharedReplica: ControlPlaneService {
  let plane: SharedPlane
  let replica: ReplicaID
  var pins = PinnedStates()
  var contact: MemberContact? { nil }
  var asLeader: any LeaderService { self }

  func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    guard plane.leader == replica else { throw plane.refusal() }
    switch plane.takeMishap() {
    case .none: return try plane.apply(batch).get()
    case .loseAnswer(let meanwhile):
      plane.apply(batch)
      await meanwhile()
      throw .outcomeUnknown
    case .delay(let arrive):
      arrive(batch)
      await untilCancelled()
      throw .cancelled
    case .forgetSession:
      if let stamp = batch.stamp { plane.apply(CommandBatch(.closeSession(stamp.session))) }
      return try plane.apply(batch).get()
    }
  }

  func snapshot(_ freshness: Freshness) async throws(ClusterError) -> ClusterSnapshot {
    switch freshness {
    case .linearizable:
      if plane.hangs(replica) { await untilCancelled() }
      if let fault = plane.diskFault(of: replica) { throw fault }
      guard plane.leader != nil else { throw plane.refusal() }
      return (plane.relayTarget ?? plane).snapshot
    case .local(let index): return try await plane.snapshot(atLeast: index)
    }
  }

  func watch(_ interest: Interest, from index: LogIndex) throws(ClusterError) -> ChangeWatch {
    try WatcherQuota(limit: 1).watch(interest, from: index, in: plane.feed)
  }

  func forceRemoval(of replica: ReplicaID) throws(ClusterError) {
    throw .membershipRefused(.notAMember(9))
  }

  func status() async -> ServiceStatus {
    let identity = PeerIdentity(replica: replica, name: "node-\(replica)", address: "127.0.0.1:1")
    var status = ServiceStatus(
      cluster: plane.cluster, replica: identity, role: plane.leader == replica ? .leader : .follower
    )
    status.leader = plane.leader
    status.applied = plane.snapshot.applied
    status.featureLevel = plane.snapshot.featureLevel
    status.members = plane.members
    (status.release, status.usedSpace) = ("9.9.9", .kibibytes(1_536))
    plane.claim(of: replica)?(&status)
    return status
  }

  func heartbeat(_ heartbeat: Heartbeat) async throws(ClusterError) -> HeartbeatAnswer {
    guard plane.leader == replica else { throw plane.refusal() }
    let answer = plane.hear(heartbeat)
    while plane.holdsAnswers, !Task.isCancelled { await Task.yield() }
    return answer
  }

  func manage(_ management: Management) async throws(ClusterError) -> ServiceStatus {
    guard case .transferLeadership(let target) = management else {
      throw .membershipRefused(.notAMember(9))
    }
    guard plane.leader == replica else { throw plane.refusal() }
    plane.lead(target)
    return await status()
  }
}

extension SharedPlane {
  /// Starts an endpoint for a member.
  ///
  /// - Parameter clientLevel: The feature level that every client is taken to know; nil uses the
  ///   level that the client reports.
  func serve(
    _ replica: ReplicaID, heartbeat: Duration = .seconds(1), clientLevel: FeatureLevel? = nil,
    founding: FoundingMarks? = nil,
    _ change: (inout Endpoint.Setup) -> Void = { _ in }
  ) async throws -> Endpoint {
    let server = OperationServer(
      SharedReplica(plane: self, replica: replica), heartbeat: heartbeat)
    let host = TestHost(replica, cluster: cluster, founding: founding) { request, client, items in
      var client = client
      if let clientLevel { client.knownLevel = clientLevel }
      return await server.serve(request, for: client, through: items)
    }
    let endpoint = try await Endpoint.start(for: host, change)
    address(of: replica, is: endpoint.address)
    return endpoint
  }
}

extension RemoteControlPlane {
  /// A client that knows these members.
  convenience init(
    to endpoints: Endpoint..., token: String? = nil,
    _ change: (inout RemoteConfiguration) -> Void = { _ in }
  ) {
    var configuration = RemoteConfiguration(
      addresses: endpoints.map(\.address), name: "test", seed: 1)
    configuration.token = token
    configuration.timeout = .seconds(60)
    change(&configuration)
    self.init(configuration)
  }
}
