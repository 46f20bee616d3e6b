public import AionModel
public import AionPlane

/// The control plane of another process, or of a group of processes, over a network. It has every
/// contract that a local one has.
///
///     let plane = RemoteControlPlane(
///       RemoteConfiguration(addresses: [Address("10.0.0.1:7432")!], name: "app"))
///     try await plane.createDatabase(CreateDatabaseRequest(name: "shop", owner: "anna"))
///
/// It finds the leader by itself, also after a change. A write takes effect exactly once, even if
/// messages are lost: it belongs to a session (Docs/Reference/Semantics.md), and is repeated until
/// there is an answer or the time is over. If a leader commits a write and dies before it answers,
/// the next leader recognizes the repetition, and returns the stored outcome. Reads see every write
/// that was acknowledged before, unless `reading` says otherwise.
///
/// After `outcomeUnknown` and `cancelled` a write may have taken effect; after `unreachable` it has
/// not. A later linearizable read or transaction comes after such a write, if that applies at all.
///
/// If a member does not answer within `attemptTimeout`, the client pings it, and prefers the other
/// members for another `attemptTimeout`, and beyond that until the pong arrives. So a slow member
/// is soon asked again, and a frozen one does not hold up calls after the election of its
/// successor.
///
/// The client asks to be relayed when a member names a leader that it has just failed to reach, as
/// behind a firewall, and tries the direct way again every 2 s. With `isRelayed` it connects again
/// after a request without a result, because a load balancer may then choose another member.
public final class RemoteControlPlane: ControlPlane, ClusterCatalog, TxnCoordinator,
  CommandProposer
{
  let link: GroupLink
  let writes: SessionProposer<GroupLink>
  let timeout: Duration
  let freshness: Freshness
  let cause: String?

  public convenience init(_ configuration: RemoteConfiguration) {
    self.init(configuration, time: { .now })
  }

  /// A test can pass its own clock.
  ///
  /// - Parameters:
  ///   - time: The clock for the deadlines of calls, for avoiding a silent member, and for
  ///     discovery.
  ///   - sleep: Makes the pause before another attempt.
  package convenience init(
    _ configuration: RemoteConfiguration,
    time: @escaping @Sendable () -> ContinuousClock.Instant,
    sleep: @escaping @Sendable (Duration) async -> Void = { try? await Task.sleep(for: $0) }
  ) {
    let link = GroupLink(configuration, time: time, sleep: sleep)
    let writes = SessionProposer(
      link, pause: { await link.pause(before: $0.number) }, wait: link.wait(for:isOwn:))
    self.init(link, writes, timeout: configuration.timeout, freshness: .linearizable)
  }

  private init(
    _ link: GroupLink, _ writes: SessionProposer<GroupLink>, timeout: Duration,
    freshness: Freshness, cause: String? = nil
  ) {
    self.cause = cause
    self.link = link
    self.writes = writes
    self.timeout = timeout.bounded
    self.freshness = freshness
  }

  /// The same control plane with another timeout for each call. Connections and session are shared.
  public func within(_ timeout: Duration) -> RemoteControlPlane {
    RemoteControlPlane(link, writes, timeout: timeout, freshness: freshness, cause: cause)
  }

  /// The same control plane with a reason for its changes, which the log records with them.
  /// Connections and session are shared.
  public func because(_ cause: String?) -> RemoteControlPlane {
    RemoteControlPlane(link, writes, timeout: timeout, freshness: freshness, cause: cause)
  }

  /// The same control plane with another freshness of its reads. Connections and session are
  /// shared.
  public func reading(_ freshness: Freshness) -> RemoteControlPlane {
    RemoteControlPlane(link, writes, timeout: timeout, freshness: freshness, cause: cause)
  }

  /// Closes the session and all connections; calls fail with `unreachable` from then on.
  public func close() async {
    _ = try? await timed { () async throws(ClusterError) in try await self.writes.closeSession() }
    link.directory.close()
  }

  /// Runs a call with a deadline. If a surrounding call has an earlier deadline, that one counts.
  ///
  /// - Parameter deadline: The deadline of a call that has begun already.
  nonisolated(nonsending) func timed<Answer: Sendable>(
    until deadline: ContinuousClock.Instant? = nil,
    _ call: nonisolated(nonsending) () async throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    let deadline = deadline ?? CallDeadline.earlier(than: link.time() + timeout)
    let outcome = await CallDeadline.$current.withValue(deadline) {
      do throws(ClusterError) {
        return Result<Answer, ClusterError>.success(try await call())
      } catch {
        return .failure(error)
      }
    }
    return try outcome.get()
  }
}

// MARK: - Proposing

extension RemoteControlPlane {
  /// The wall clock of this machine.
  public var now: WallTime { link.now }

  /// Sends the batch to the leader, and repeats it until there is an answer or the time is over. It
  /// applies at most once.
  ///
  /// - Throws: The refusal of the state machine. After `outcomeUnknown` and `cancelled` the write
  ///   may have taken effect.
  public func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    do { return try await outcome(of: batch) } catch { throw error.forCaller }
  }

  /// - Throws: As `propose`, and `cancelledUnsent`.
  @inline(__always)
  nonisolated(nonsending) func outcome(
    of batch: CommandBatch
  ) async throws(ClusterError) -> Applied {
    if Enclosure.current != nil { return try await outcome(enclosed: batch) }
    return try await outcome(asItIs: batch)
  }

  @inline(__always)
  nonisolated(nonsending) func outcome(
    asItIs batch: CommandBatch
  ) async throws(ClusterError) -> Applied {
    guard let (call, stamp) = begin(batch) else { return noted(try await write(batch)) }
    await call.wait()
    guard let applied = call.applied() else {
      return noted(try await write(batch, stamp, after: call))
    }
    writes.noteApplied(stamp)
    writes.endWrite(stamp)
    return noted(applied)
  }

  private func noted(_ applied: Applied) -> Applied {
    link.configuration.applied?(applied)
    for warning in applied.warnings { link.configuration.notice(warning) }
    return applied
  }

  // These are never inlined: every waiting call would hold the memory that they need.

  /// Sends the first attempt, if a session and a connection are open.
  @inline(never)
  private func begin(_ batch: CommandBatch) -> (ShortCall, SessionStamp)? {
    guard batch.stamp == nil, !batch.opensSession, let member = link.directory.connected,
      let stamp = writes.beginWrite()
    else { return nil }
    let operation = Operation.propose(completed(batch, with: stamp))
    guard link.directory.cluster.refusal(of: operation) == nil else {
      writes.endWrite(stamp)
      return nil
    }
    return (ShortCall(operation, to: member, over: link, within: timeout), stamp)
  }

  /// The batch with this control plane's cause, unless it has its own, and with the stamp.
  private func completed(_ batch: CommandBatch, with stamp: SessionStamp?) -> CommandBatch {
    var batch = batch
    if let cause { batch = batch.completing(origin: ChangeOrigin(cause: cause)) }
    batch.stamp = stamp
    return batch
  }

  @inline(never)
  private func write(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    let batch = completed(batch, with: batch.stamp)
    return try await timed { () async throws(ClusterError) in try await self.writes.propose(batch) }
  }

  @inline(never)
  private func write(
    _ batch: CommandBatch, _ stamp: SessionStamp, after call: ShortCall
  ) async throws(ClusterError) -> Applied {
    let (batch, first) = (completed(batch, with: stamp), call.attempt())
    return try await timed(until: call.deadline) { () async throws(ClusterError) in
      let outcome: BatchOutcome
      do throws(ClusterError) {
        let answer = try await self.link.answer(to: Operation.propose(batch), after: first)
        guard case .applied(let applied) = answer else { throw .unreadable }
        outcome = .success(applied)
      } catch {
        outcome = .failure(error)
      }
      return try await self.writes.continueWrite(batch, stamp, after: outcome)
    }
  }

  /// Fetches the complete state. To read more than once or twice, use `CachedControlPlane`. Unlike
  /// `read`, it does not wait for writes that have ended without an outcome.
  public func snapshot() async throws(ClusterError) -> ClusterSnapshot {
    try await refuseInTransactionOfCluster("snapshot()")
    return try await timed { () async throws(ClusterError) in
      try await self.link.snapshot(self.freshness)
    }
  }

  /// Fetches the complete state, and runs `body` on it. Overdue keys are deleted first.
  public func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    try await refuseInTransactionOfCluster("read { … }")
    return try body(
      try await timed { () async throws(ClusterError) in
        if self.hasUnsettledWrites { try await self.settle(before: .ofClosure) }
        if self.freshness == .linearizable, ReadScope.ofClosure == .anything {
          _ = try await self.link.answer(to: ExpiryRequest())
        }
        return try await self.link.snapshot(self.freshness)
      })
  }

  /// Answers one query. If the answer is longer than a frame, it is computed here from the complete
  /// state.
  package func answer(to query: Query) async throws(ClusterError) -> ReadAnswer {
    if Enclosure.current != nil { try await noteEnclosedRead(of: .catalog) }
    if hasUnsettledWrites { return try await settleAndAnswer(query) }
    guard let call = begin(query) else { return try await answer(to: query, after: nil) }
    await call.wait()
    if let answer = call.readAnswer() { return answer }
    return try await answer(to: query, after: call)
  }

  /// Sends the first attempt, if a connection is open.
  @inline(never)
  private func begin(_ query: Query) -> ShortCall? {
    guard let member = link.directory.connected else { return nil }
    return ShortCall(Operation.read(query, freshness), to: member, over: link, within: timeout)
  }

  @inline(never)
  func answer(
    to query: Query, after call: ShortCall?
  ) async throws(ClusterError) -> ReadAnswer {
    let first = call?.attempt()
    return try await timed(until: call?.deadline) { () async throws(ClusterError) in
      do throws(ClusterError) {
        return try await self.link.answer(to: query, self.freshness, after: first)
      } catch {
        guard error == .answerTooLong else { throw error }
        return try await self.link.snapshot(self.freshness).answer(to: query)
      }
    }
  }

  func key(of shard: ShardReference) async throws(ClusterError) -> ShardKey {
    if case .key(let key) = shard { return key }
    guard let key = try await answer(to: .key(shard)).keys.first else { throw .unknownShard(shard) }
    return key
  }
}

// MARK: - The group

extension RemoteControlPlane {
  /// The addresses of members that this client knows.
  public var addresses: [Address] { link.directory.addresses }

  /// The cluster that this client keeps to; nil until it has met one. It changes only when the
  /// client moves to a restored group (`RemoteConfiguration.cluster`).
  public var cluster: ClusterID? { link.directory.cluster.id }

  /// The status of the member at an address; nil: of the leader, as far as it is known.
  public func status(at address: Address? = nil) async throws(ClusterError) -> ServiceStatus {
    try await timed { () async throws(ClusterError) in try await self.link.status(at: address) }
  }

  /// Changes the group or one of its members. The request is not repeated: after `outcomeUnknown`
  /// look at the status.
  ///
  /// - Parameter address: The member that is to do it; nil: the leader.
  /// - Returns: The status afterwards.
  @discardableResult
  package func manage(
    _ management: Management, at address: Address? = nil
  ) async throws(ClusterError) -> ServiceStatus {
    try await timed { () async throws(ClusterError) in
      let answer = try await self.link.answer(to: Operation.manage(management), at: address)
      guard case .status(let status) = answer else { throw .unreadable }
      return status
    }
  }

  /// Removes a member also if no live majority stays, which `manage(.remove)` refuses. The group
  /// then takes no writes until enough of the other voters are back.
  @discardableResult
  public func forceRemoval(of replica: ReplicaID) async throws(ClusterError) -> ServiceStatus {
    try await timed { () async throws(ClusterError) in
      let answer = try await self.link.answer(to: ForcedRemoval(replica))
      guard case .status(let status) = answer else { throw .unreadable }
      return status
    }
  }

  /// Sends one heartbeat of a node to the leader. `NodeAgent` sends them regularly, and keeps track
  /// of the answers.
  ///
  /// - Throws: `unreachable` when no leader answers in time; the reason when a registration is
  ///   refused.
  public func heartbeat(
    _ heartbeat: Heartbeat
  ) async throws(ClusterError) -> HeartbeatAnswer {
    try await timed { () async throws(ClusterError) in
      let answer = try await self.link.answer(to: Operation.heartbeat(heartbeat))
      guard case .heartbeat(let reply) = answer else { throw .unreadable }
      return reply
    }
  }

  /// Follows the changes at one member from an index on, for as long as `page` returns true.
  /// `ChangePage.contact` shows whether that member is cut off.
  ///
  /// - Throws: `compacted`, `unreachable`, or `cancelled`, also when `page` ended it.
  public func follow(
    from index: LogIndex, eachPage page: (ChangePage) async -> Bool
  ) async throws(ClusterError) {
    try await link.follow(from: index, in: era, eachPage: page)
  }
}
