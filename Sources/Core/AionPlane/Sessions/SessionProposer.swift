package import AionCatalog
package import AionModel
import Synchronization

/// Makes the writes of another proposer apply exactly once. It puts a stamp on each write, and
/// repeats the write with the same stamp until its outcome is known.
///
///     let plane = SessionProposer(remote) { attempt in await pause(for: attempt) }
///     try await plane.createDatabase(…)
///
/// It opens a session with the first write, and a new one when that session has expired. Any number
/// of tasks may use it at the same time. The other proposer answers the reads. They come after
/// the writes that it has given up, which an empty batch under the same stamp settles.
package final class SessionProposer<Base: CommandProposer>: CommandProposer, ControlPlane,
  ClusterCatalog, TxnCoordinator
{
  /// A failed attempt that is about to be repeated.
  package struct Attempt: Hashable, Sendable {
    /// The number of attempts so far: 1, 2, …
    package var number: Int
    /// The error of the last attempt.
    package var error: ClusterError
  }

  /// An attempt to open a session.
  package typealias Opening = Task<Result<SessionID, ClusterError>, Never>

  /// Waits for an opening, which this call or another one has begun.
  package typealias Wait =
    @Sendable (Opening, _ isOwn: Bool) async -> Result<SessionID, ClusterError>

  private struct State {
    var session: ClientSession?
    /// The task that opens a session. All writes wait for the same one.
    var opening: Opening?
  }

  /// The proposer that receives the batches.
  package let base: Base
  let pause: @Sendable (Attempt) async -> Bool
  private let wait: Wait
  private let state = Mutex(State())
  package let unsettled = UnsettledWrites()
  package let numbers = NumberBlocks()

  /// - Parameter pause: Waits before the next attempt. If it returns false, there is no further
  ///   attempt, and the caller gets the last error.
  package convenience init(_ base: Base, pause: @escaping @Sendable (Attempt) async -> Bool) {
    self.init(base, pause: pause, wait: { opening, _ in await opening.value })
  }

  /// - Parameter wait: May end before the opening does, if the call has a deadline.
  package init(
    _ base: Base, pause: @escaping @Sendable (Attempt) async -> Bool, wait: @escaping Wait
  ) {
    self.base = base
    self.pause = pause
    self.wait = wait
  }

  /// The clock of the other proposer.
  package var now: WallTime { base.now }

  /// The other proposer.
  package var wrappedPlane: (any CommandProposer)? { base }

  /// The current session; nil before the first write.
  package var session: SessionID? { state.withLock { $0.session?.id } }

  /// Not for use outside this package.
  package var _parts: _PlaneParts {
    _PlaneParts(base._parts.kind, settler: self, numbers: numbers)
  }

  /// Reads through the other proposer, once and without a session.
  package func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    if hasUnsettledWrites { try await settle(before: .ofClosure) }
    return try await base.read(body)
  }

  /// The state of the other proposer.
  package func snapshot() async throws(ClusterError) -> ClusterSnapshot {
    try await base.snapshot()
  }
}

// MARK: - Writing

extension SessionProposer {
  /// Proposes the batch until its outcome is known. A batch that has a stamp already is proposed
  /// once, unchanged.
  ///
  /// - Throws: The refusal of the state machine, or the error of the last attempt. `outcomeUnknown`
  ///   if an attempt may have taken effect and there is no answer.
  package func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    guard batch.stamp == nil else { return try await base.propose(batch) }
    var progress = Progress()
    return try await write(batch, &progress)
  }

  /// Begins a write whose first attempt the caller makes itself, with the returned stamp. The
  /// caller must then call `endWrite` or `continueWrite`.
  ///
  /// - Returns: nil if no session is open, or if it has no room for another write.
  package func beginWrite() -> SessionStamp? {
    state.withLock { state in
      guard let sequence = try? state.session?.begin() else { return nil }
      return state.session?.stamp(sequence)
    }
  }

  /// Ends a write that was answered, or never sent.
  package func endWrite(_ stamp: SessionStamp) { end(stamp.sequence, in: stamp.session) }

  /// Goes on as `propose` does after its first attempt.
  package func continueWrite(
    _ batch: CommandBatch, _ stamp: SessionStamp, after first: BatchOutcome
  ) async throws(ClusterError) -> Applied {
    var progress = Progress(unhandled: first, firstStamp: stamp)
    if let applied = try await write(batch, stamp.sequence, in: stamp.session, &progress) {
      return applied
    }
    return try await write(batch, &progress)
  }

  private func write(
    _ batch: CommandBatch, _ progress: inout Progress
  ) async throws(ClusterError) -> Applied {
    while true {
      let session = try await openSession(&progress)
      guard let sequence = try await begin(in: session, &progress) else { continue }
      if let applied = try await write(batch, sequence, in: session, &progress) { return applied }
    }
  }

  /// - Returns: nil if the session has expired, and the write is to be made in a new one.
  private func write(
    _ batch: CommandBatch, _ sequence: SequenceNumber, in session: SessionID,
    _ progress: inout Progress
  ) async throws(ClusterError) -> Applied? {
    let outcome = await outcome(of: batch, sequence, in: session, &progress)
    if let stamp = progress.firstStamp.take() {
      do throws(ClusterError) {
        _ = try progress.result(outcome)
        noteApplied(stamp)
      } catch {
        if error.leavesChangeOpen { noteAbandoned(batch, stamp) }
      }
    }
    end(sequence, in: session)
    guard case .failure(.sessionExpired(session)) = outcome, !progress.mayHaveTakenEffect,
      await mayRetry(&progress, after: .sessionExpired(session))
    else { return try progress.result(outcome) }
    return nil
  }

  /// Closes the session. Otherwise the state keeps it until it has to make room for newer ones.
  ///
  /// - Throws: As `propose`.
  package func closeSession() async throws(ClusterError) {
    let closed = state.withLock { state in
      defer { state.session = nil }
      return state.session?.id
    }
    if let closed { _ = try await base.propose(.closeSession(closed)) }
  }

  /// The attempts at one write so far.
  private struct Progress {
    var attempts = 0
    /// An attempt may have taken effect: its outcome is not known.
    var mayHaveTakenEffect = false
    /// The outcome of an attempt that the caller has made itself.
    var unhandled: BatchOutcome?
    /// The stamp of the first attempt in the present session.
    var firstStamp: SessionStamp?

    /// The result for the caller.
    func result(_ outcome: BatchOutcome) throws(ClusterError) -> Applied {
      if case .failure(let error) = outcome, mayHaveTakenEffect { throw error.afterUnknownOutcome }
      return try outcome.get()
    }
  }

  private func outcome(
    of batch: CommandBatch, _ sequence: SequenceNumber, in session: SessionID,
    _ progress: inout Progress
  ) async -> BatchOutcome {
    var stamped = batch
    while true {
      do throws(ClusterError) {
        if let made = progress.unhandled.take() { return .success(try made.get()) }
        guard let stamp = stamp(sequence, in: session) else {
          return .failure(.sessionExpired(session))
        }
        stamped.stamp = stamp
        if progress.firstStamp == nil { progress.firstStamp = stamp }
        return .success(try await base.propose(stamped))
      } catch {
        if error.leavesChangeOpen { progress.mayHaveTakenEffect = true }
        switch ClientSession.retry(after: error) {
        case .never: return .failure(error)
        case .inNewSession:
          forget(session)
          return .failure(error)
        case .again, .elsewhere:
          guard await mayRetry(&progress, after: error) else { return .failure(error) }
        }
      }
    }
  }

  private func mayRetry(_ progress: inout Progress, after error: ClusterError) async -> Bool {
    progress.attempts += 1
    return await pause(Attempt(number: progress.attempts, error: error))
  }
}

// MARK: - The session

extension SessionProposer {
  /// The current session. Opens one if there is none.
  private func openSession(_ progress: inout Progress) async throws(ClusterError) -> SessionID {
    while true {
      if let session { return session }
      let (opening, isOwn) = opening()
      switch await wait(opening, isOwn) {
      case .success(let session): return session
      case .failure(let error):
        guard error.isWorthRepeating(isOwn: isOwn), await mayRetry(&progress, after: error) else {
          throw error
        }
      }
    }
  }

  /// The attempt that is in progress, or a new one. It goes on if no write waits for it any more.
  private func opening() -> (Opening, isOwn: Bool) {
    state.withLock { state in
      if let opening = state.opening { return (opening, false) }
      let opening = Opening { await self.open() }
      state.opening = opening
      return (opening, true)
    }
  }

  /// Makes one attempt to open a session. If the answer is lost, the state drops the unused session
  /// when it needs room.
  private func open() async -> Result<SessionID, ClusterError> {
    defer { state.withLock { $0.opening = nil } }
    if let session { return .success(session) }
    do throws(ClusterError) {
      guard case .opened(let session) = try await base.outcome(of: .openSession) else {
        preconditionFailure("opening a session answered something else")
      }
      state.withLock { $0.session = ClientSession(id: session) }
      return .success(session)
    } catch {
      return .failure(error)
    }
  }

  /// Begins a write. If the session has no room for it, pauses instead.
  ///
  /// - Returns: nil after such a pause, and if the session was given up in the meantime.
  private func begin(
    in session: SessionID, _ progress: inout Progress
  ) async throws(ClusterError) -> SequenceNumber? {
    do throws(ClusterError) {
      return try state.withLock { state throws(ClusterError) in
        state.session?.id == session ? try state.session?.begin() : nil
      }
    } catch {
      guard !Task.isCancelled, await mayRetry(&progress, after: error) else { throw error }
      // A pause need not suspend, and the oldest write needs a thread to end.
      await Task.yield()
      return nil
    }
  }

  private func stamp(_ sequence: SequenceNumber, in session: SessionID) -> SessionStamp? {
    state.withLock { $0.session?.id == session ? $0.session?.stamp(sequence) : nil }
  }

  private func end(_ sequence: SequenceNumber, in session: SessionID) {
    state.withLock { if $0.session?.id == session { $0.session?.end(sequence) } }
  }

  private func forget(_ session: SessionID) {
    state.withLock { if $0.session?.id == session { $0.session = nil } }
    // No write of an expired session applies any more.
    unsettled.remove { $0?.session == session }
  }
}

extension ClusterError {
  /// Whether the error may come from before the log: from the connection, or from a check of the
  /// server. Such an error says nothing about earlier attempts.
  var mayPrecedeLog: Bool {
    switch self {
    case .other(let sqlState, _): !Refusals.isOfStateMachine(sqlState)
    case .unreachable, .membershipRefused, .limitExceeded(.commandBatchLength, _, _): true
    default: false
    }
  }
}

extension SessionProposer: ChangeSource where Base: ChangeSource {
  package func changePage(from index: LogIndex) async throws(ClusterError) -> ChangePage {
    try await base.changePage(from: index)
  }
}

extension ClusterError {
  /// If an earlier attempt may have taken effect, the error of the last one must not suggest that
  /// nothing has changed.
  package var afterUnknownOutcome: ClusterError {
    !leavesChangeOpen && (ClientSession.retry(after: self) != .never || mayPrecedeLog)
      ? .outcomeUnknown : self
  }
}
