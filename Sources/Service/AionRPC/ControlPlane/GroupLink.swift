import AionModel
import AionPlane
import AionWire
import Synchronization

/// Sends requests to a group: finds the leader, follows redirects, and repeats requests that had no
/// effect, until the call's time is over.
///
/// As a proposer it makes one attempt that reaches a leader. The session around it decides whether
/// another one is safe.
final class GroupLink: CommandProposer {
  let directory: ReplicaDirectory
  let timeouts: AttemptTimeouts
  let nodes = RunningNodes()
  let pinTickets = PinTickets(after: .random(in: 0 ... .max))
  let configuration: RemoteConfiguration
  let time: @Sendable () -> ContinuousClock.Instant
  let sleep: @Sendable (Duration) async -> Void
  private let generator: Mutex<SplitMix64>

  init(
    _ configuration: RemoteConfiguration, time: @escaping @Sendable () -> ContinuousClock.Instant,
    sleep: @escaping @Sendable (Duration) async -> Void
  ) {
    var configuration = configuration
    configuration.timeout = configuration.timeout.bounded
    configuration.attemptTimeout = configuration.attemptTimeout.bounded
    self.configuration = configuration
    self.time = time
    self.sleep = sleep
    directory = ReplicaDirectory(configuration, now: time)
    timeouts = AttemptTimeouts(configuration.attemptTimeout)
    generator = Mutex(SplitMix64(seed: configuration.seed))
  }

  var now: WallTime { .now }

  nonisolated(nonsending) func propose(
    _ batch: CommandBatch
  ) async throws(ClusterError) -> Applied {
    guard case .applied(let applied) = try await answer(to: Operation.propose(batch)) else {
      throw .unreadable
    }
    return applied
  }

  func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    try body(try await snapshot())
  }

  func snapshot() async throws(ClusterError) -> ClusterSnapshot {
    try await snapshot(.linearizable)
  }

  /// Waits before the next attempt: longer with each, with jitter.
  ///
  /// - Returns: false when there is no time left for one.
  func pause(before attempt: Int) async -> Bool {
    guard timeLeft > .zero, !Task.isCancelled else { return false }
    let most = min(5 << min(attempt, 10), 500)
    let milliseconds = generator.withLock { Int.random(in: most / 2...most, using: &$0) }
    await sleep(min(.milliseconds(milliseconds), timeLeft))
    return timeLeft > .zero && !Task.isCancelled
  }

  /// Waits for the opening of a session, until the call is cancelled or its time is over. The
  /// call's own opening has the same deadline, and gives a better reason.
  func wait(
    for opening: SessionProposer<GroupLink>.Opening, isOwn: Bool
  ) async -> Result<SessionID, ClusterError> {
    await FirstOf.wait(atMost: isOwn ? nil : timeLeft) { await opening.value }
      ?? .failure(Task.isCancelled ? .cancelledUnsent : .unreachable(reason: "no session in time"))
  }

  /// The remaining time of the call.
  var timeLeft: Duration { CallDeadline.left(at: time(), else: configuration.timeout) }
}

// MARK: - Asking

extension GroupLink {
  /// The result of one attempt.
  enum Attempt: Error {
    case answered(OperationAnswer)
    /// Nothing was done.
    case notDone(ClusterError)
    /// There is no connection to the member.
    case notReached(ClusterError, at: Address, isHangUp: Bool = false, isTimeout: Bool = false)
    /// The member refuses this client, and will refuse it again; another one may accept it.
    case turnedAway(ClusterError)
    /// The server belongs to another cluster.
    case otherCluster(ClusterError, at: Address)
    /// Whether anything was done is not known.
    case notKnown(ClusterError, isTimeout: Bool = false)

    /// Whether the attempt has used up its time.
    fileprivate var isTimeout: Bool {
      switch self {
      case .notReached(_, _, _, let isTimeout), .notKnown(_, let isTimeout): isTimeout
      case .answered, .notDone, .turnedAway, .otherCluster: false
      }
    }
  }

  /// The time of a request whose items may take longer than a call.
  enum StreamTime {
    /// A day.
    case long
    /// A day, as long as bytes arrive; the request ends after this time without any.
    case whileAlive(Duration)

    fileprivate static let day = Duration.seconds(86_400)
  }

  /// Repeats the request until the answer is not "ask another member".
  ///
  /// - Parameters:
  ///   - address: The member to ask; nil: the leader, as far as it is known.
  ///   - isTriedOnce: Whether the caller itself repeats the request.
  ///   - item: Called with each item before the answer; returning false ends the request with
  ///     `cancelled`.
  /// - Throws: The refusal; `unreachable` when no member answers in time; `outcomeUnknown` when the
  ///   request may have taken effect and the answer was lost.
  nonisolated(nonsending) func answer(
    to operation: some GroupRequest, at address: Address? = nil, isTriedOnce: Bool = false,
    stream: StreamTime? = nil, eachItem item: ([UInt8]) async -> Bool = { _ in true }
  ) async throws(ClusterError) -> OperationAnswer {
    let first = await attempt(operation, at: address, stream, afterTimeouts: 0, eachItem: item)
    switch first {
    case .answered(.refused), .notDone, .notReached, .turnedAway, .otherCluster, .notKnown:
      return try await retry(
        operation, after: first, at: address, isTriedOnce: isTriedOnce, stream: stream,
        eachItem: item)
    case .answered(let answer):
      discover(at: time())
      return answer
    }
  }

  /// Handles a first attempt without a result, and makes the others. A function of its own, because
  /// most requests do not need the memory that it takes.
  @inline(never)
  nonisolated(nonsending) func retry(
    _ operation: some GroupRequest, after first: Attempt, at address: Address?, isTriedOnce: Bool,
    stream: StreamTime?, eachItem item: ([UInt8]) async -> Bool
  ) async throws(ClusterError) -> OperationAnswer {
    var first: Attempt? = first
    var (attempts, timedOut, refusals, misses, hangUps) = (0, 0, 0, 0, 0)
    var strangers: Set<Address> = []
    var unreached = UnreachedMembers()
    while true {
      let failure: ClusterError
      let attempt: Attempt
      if let made = first.take() {
        attempt = made
      } else {
        attempt = await self.attempt(
          operation, at: address, stream, afterTimeouts: timedOut, eachItem: item)
      }
      switch attempt {
      case .answered(.refused(let error)):
        guard address == nil, directory.mayAsk(another: error, for: operation) else { throw error }
        failure = error
      case .answered(let answer):
        discover(at: time())
        return answer
      case .notDone(let error): failure = error
      case .notReached(let own, let member, let isHangUp, _):
        let error = unreached.adding(own, at: member)
        misses += 1
        hangUps = isHangUp ? hangUps + 1 : 0
        if let limit = configuration.hangUpLimit, hangUps >= limit * directory.addresses.count {
          throw error
        }
        // Another member may be reachable. All of them are tried before the next pause.
        if address == nil, !isTriedOnce, !misses.isMultiple(of: directory.addresses.count),
          timeLeft > .zero
        {
          continue
        }
        failure = error
      // One member's bad certificate must not end the call while another member is merely slow.
      case .turnedAway(.other("08001", let reason)) where address == nil && directory.hasSilent:
        failure = .unreachable(reason: reason)
      case .turnedAway(let error):
        refusals += 1
        guard address == nil, refusals < directory.addresses.count else { throw error }
        if timeLeft > .zero { continue }
        failure = .unreachable(reason: error.message)
      case .otherCluster(let error, let stranger):
        let isNew = strangers.insert(stranger).inserted
        guard address == nil, !strangers.isSuperset(of: directory.addresses) else { throw error }
        if isNew, timeLeft > .zero { continue }
        failure = error
      case .notKnown(let error, _):
        guard operation.mayBeRepeated else { throw error == .cancelled ? error : .outcomeUnknown }
        failure = error
      }
      attempts += 1
      if attempt.isTimeout { timedOut += 1 }
      guard !isTriedOnce, failure.isWorthAnother, await pause(before: attempts) else {
        guard Task.isCancelled else { throw failure }
        // A write that may have had an effect has left the loop above.
        throw operation.isOfSession ? .cancelledUnsent : .cancelled
      }
    }
  }

  /// - Parameter timedOut: The call's attempts that have used up their time. Each doubles the time
  ///   of this one. Redirects do not: an election brings many, and the next member may hang.
  private nonisolated(nonsending) func attempt(
    _ operation: some GroupRequest, at fixed: Address?, _ stream: StreamTime?,
    afterTimeouts timedOut: Int, eachItem item: ([UInt8]) async -> Bool
  ) async -> Attempt {
    // Where another member can be asked, one member does not get all the time of the call.
    // A stream has no such limit: it has a time of its own, and only one attempt.
    let isWrite = !operation.mayBeRepeated
    let doubled = configuration.attemptTimeout * (1 << min(timedOut, 10))
    let limit =
      fixed == nil && stream == nil ? max(doubled, timeouts.current(isWrite: isWrite)) : nil
    if configuration.greetsAllBeforeWriting, !operation.mayBeRepeated,
      let refusal = await directory.cluster.disagreement()
    {
      return .notDone(refusal)
    }
    let member: ReplicaDirectory.Member
    if fixed == nil, let connected = directory.connected {
      member = connected
    } else {
      do throws(Attempt) {
        member = try await connect(to: fixed, within: limit.map { _ in doubled })
      } catch {
        return error
      }
      // A member without a group has nothing to tell but its status, and may end up in any group.
      if fixed == nil, !directory.cluster.isOwn(member.connection.welcome),
        operation as? Operation != .status
      {
        directory.failed(member.address)
        return .notDone(.notLeader(leader: nil, address: nil))
      }
    }
    if let refusal = directory.cluster.refusal(of: operation) { return .notDone(refusal) }
    let left = timeLeft
    let time = stream != nil ? StreamTime.day : operation.isShort ? min(left, limit ?? left) : left
    let silence: Duration? = if case .whileAlive(let silence) = stream { silence } else { nil }
    let request = request(within: time, isForAnyMember: fixed == nil)
    let begun = limit != nil && operation.isShort ? self.time() : nil
    do throws(RequestFailure) {
      let payload = try await member.connection.call(
        encoded: request.encoded(with: operation), timeout: silence ?? time,
        isRenewed: silence != nil, isMovable: limit != nil && operation.isMovable,
        credit: request.credit, eachItem: item)
      let answer = try decode(payload, from: member)
      // A redirect is quick also in a slow group.
      if case .refused = answer { return .answered(answer) }
      if let begun { timeouts.noteAnswer(after: self.time() - begun, isWrite: isWrite) }
      return .answered(answer)
    } catch {
      if begun != nil, error == .timedOut { timeouts.noteTimeout(after: time, isWrite: isWrite) }
      // The caller can use this member's state instead, so the member has not failed.
      if case .notUnderstood = error, operation is QueryRequest { return .notDone(.queryUnknown) }
      return attempt(at: member, failedBecause: error)
    }
  }

  /// A request without its payload.
  func request(within timeout: Duration, isForAnyMember: Bool) -> Request {
    var request = Request([], timeout: timeout, credit: 64)
    request.mayBePassedOn = isForAnyMember && (configuration.isRelayed || directory.isOnDetour)
    return request
  }

  /// The member to ask, and the connection to it.
  ///
  /// - Throws: The result of the attempt, if there is no connection.
  @inline(never)
  private func connect(
    to fixed: Address?, within limit: Duration?
  ) async throws(Attempt) -> ReplicaDirectory.Member {
    guard let address = fixed ?? directory.next else {
      throw .notDone(.unreachable(reason: "no address of a member is known"))
    }
    let left = timeLeft
    let opened = await directory.connection(to: address, within: min(left, limit ?? left))
    if case .success(let connection) = opened { return (address, connection) }
    if Task.isCancelled { throw .notDone(.cancelled) }
    guard case .failure(let end) = opened else {
      directory.unanswered(address)
      throw .notReached(
        ClusterError(.network("no connection in time"), at: address), at: address, isTimeout: true)
    }
    if end.isFinal { directory.refused(address) } else { directory.unreached(address) }
    let failure = ClusterError(end, at: address)
    if case .refused(.cluster) = end { throw .otherCluster(failure, at: address) }
    throw end.isFinal
      ? .turnedAway(failure) : .notReached(failure, at: address, isHangUp: end.isHangUp)
  }

  func decode(
    _ payload: AnswerPayload, from member: ReplicaDirectory.Member
  ) throws(RequestFailure) -> OperationAnswer {
    let (address, connection) = member
    let answer: OperationAnswer
    do throws(WireError) { answer = try payload.decoded() } catch {
      throw .disconnected(.fault(.undecodable(.response, error)))
    }
    switch answer {
    case .refused(.notLeader(_, let leader)):
      directory.noteLeader(leader.flatMap { Address($0) }, from: address, over: connection)
    case .refused(.closed), .refused(.storageFailed), .refused(.diskFull):
      directory.failed(address, over: connection)
    case .applied, .heartbeat: directory.led(address)
    default: break
    }
    return answer
  }

  func attempt(
    at member: ReplicaDirectory.Member, failedBecause failure: RequestFailure
  ) -> Attempt {
    let (address, connection) = member
    switch failure {
    case .cancelled: return .notKnown(.cancelled)
    case .disconnected(let end):
      directory.failed(address, over: connection)
      return .notKnown(ClusterError(end, at: address))
    case .timedOut:
      directory.unanswered(address, over: connection)
      return .notKnown(.unreachable(reason: "\(address): \(failure)"), isTimeout: true)
    case .tooManyRequests(let limit): return .notDone(.busy(.queueFull(limit: limit)))
    case .forbidden(let needs, let has):
      let message = RequestFailure.words(
        needs: needs, has: connection.welcome.narrowRole ?? "\(has)")
      return .notDone(.other(sqlState: "42501", message: message))
    case .foreignNode:
      return .notDone(.other(sqlState: "42501", message: failure.description))
    case .notUnderstood:
      // In a group that is being upgraded another member may know it.
      directory.failed(address, over: connection)
      return .turnedAway(.requestUnknown(at: address))
    case .answerTooLong: return .notKnown(.answerTooLong)
    }
  }
}

extension ReplicaDirectory {
  /// Whether a refusal concerns only the member that gave it, so that another one may answer.
  fileprivate func mayAsk(another refusal: ClusterError, for operation: some GroupRequest) -> Bool {
    switch refusal {
    case .notLeader, .closed: true
    // Only the session may repeat a write that was begun there.
    case .storageFailed, .diskFull: operation.mayBeRepeated && addresses.count > 1
    default: false
    }
  }
}
