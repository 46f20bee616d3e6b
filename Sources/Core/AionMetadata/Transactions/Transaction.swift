import AionModel
import AionPlane

/// Runs the closure of `atomically` until it commits.
///
/// Transactions are optimistic: the store locks nothing while a closure runs, so another writer may
/// change a key that the closure has read. Each run is an `Attempt`, which turns its reads into
/// conditions of the commit. If a condition fails, the batch changes nothing, and this type runs
/// the closure again. The invariant is that at most one attempt commits, and only while all that it
/// has read is still true.
///
/// For example, two tasks each read a counter of 5, and put 6. The first commit applies. The
/// condition of the second fails, so its closure runs again, reads 6, and puts 7.
///
/// Transactions of one process avoid such conflicts by waiting for each other (`Turn`). The first
/// attempt takes a turn only for its commit. After a conflict, the whole closure runs in a turn, so
/// that no other transaction of this process can outdate its reads again.
final class Transaction {
  private let source: TransactionSource
  private var turn: Turn?
  /// Nil until it has committed, and if it has written nothing.
  private(set) var index: LogIndex?

  /// After a conflict, the next attempt begins at once: rivals in other processes learn of their
  /// conflicts at the same time, so each has a fair chance. Only after this many conflicts does the
  /// transaction pause for a random time, so that fewer rivals collide.
  private static let attemptsBetweenPauses = 4
  private static let longestPause = Duration.milliseconds(200)

  init(on source: TransactionSource) { self.source = source }

  nonisolated(nonsending) func run<Answer>(
    _ body: nonisolated(nonsending) (AtomicEdit) async throws -> Answer, atMost attempts: Int
  ) async throws -> Answer {
    if let enclosure = Enclosure.current {
      if let outer = enclosure.transaction(on: source.identity) as? Attempt,
        let answer = try await outer.join(body)
      {
        // The closure may have caught the refusal of its write.
        try outer.requireIntact()
        return answer
      }
      try await source.plane.refuseInTransactionOfCluster(
        "a transaction through another control plane of its store")
    }
    defer { turn?.end() }
    var conflicts = 0
    var faults = attempts > 1 ? source.faults : nil
    while true {
      try await source.begin()
      let attempt = Attempt(on: source)
      let outcome = await outcome(of: body, in: attempt)
      let (draft, ofEdit) = await attempt.finish()
      if faults.take()?.repeatsClosure(writing: draft.batch) == true {
        Picks.release(draft.picks)
        continue
      }
      let hasReturned = if case .success = outcome { true } else { false }
      // The closure may have caught the error of its edit.
      let failure: ClusterError? =
        if let ofEdit { ofEdit } else { await conclude(draft, commits: hasReturned) }
      let isConflict = failure.map { Refusals.conditionFailed ~= $0 } == true
      Picks.release(draft.picks, lost: failure.flatMap(draft.pickedKey))
      guard let failure else { return try outcome.get() }
      guard isConflict else {
        // In an outage, release all transactions that wait behind this one. Otherwise each would
        // begin only when the one before it has timed out.
        if failure.isTemporary { turn?.end(withSuccessors: true) }
        _ = try outcome.get()
        throw failure
      }
      conflicts += 1
      guard conflicts < attempts else { throw Refusals.tooManyConflicts((attempts, failure)) }
      try await prepareAttempt(after: conflicts, like: draft)
    }
  }

  nonisolated(nonsending) private func outcome<Answer>(
    of body: nonisolated(nonsending) (AtomicEdit) async throws -> Answer, in attempt: Attempt
  ) async -> Result<Answer, any Error> {
    turn?.beginClosure()
    defer { turn?.endClosure() }
    let edit = AtomicEdit(of: attempt, on: source, isGuest: false)
    let enclosure = (Enclosure.current ?? Enclosure()).adding(attempt, on: source.handle)
    return await Enclosure.$current.withValue(enclosure) {
      do { return .success(try await body(edit)) } catch { return .failure(error) }
    }
  }

  /// - Returns: The error of the commit, or a conflict.
  nonisolated(nonsending) private func conclude(
    _ draft: TransactionDraft, commits: Bool
  ) async -> ClusterError? {
    do throws(ClusterError) {
      guard commits, draft.hasWrites else {
        if let catalog = draft.catalog {
          try await source.confirm(catalog, at: draft.reads.checkedAt)
        }
        return nil
      }
      let needsTurn = turn?.isOver ?? true
      if needsTurn { await takeTurn(for: draft.updateClaims) }
      if Task.isCancelled { throw .cancelled }
      try await source.recheck(
        draft.reads, isConflictLikely: needsTurn && turn?.isContended == true)
      index = try await source.commit(draft.batch).index
      return nil
    } catch {
      if case .preconditionFailed = error, draft.catalog != nil { return .catalogChanged }
      return error
    }
  }

  nonisolated(nonsending) private func prepareAttempt(
    after conflicts: Int, like draft: TransactionDraft
  ) async throws(ClusterError) {
    if conflicts.isMultiple(of: Self.attemptsBetweenPauses) {
      turn?.end()
      let longest = min(.milliseconds(2 * conflicts), Self.longestPause)
      try? await Task.sleep(for: longest * Double.random(in: 0...1))
    }
    let wanted = draft.readClaims
    if turn?.isOver != false || turn?.claims.includes(wanted) != true {
      await takeTurn(for: wanted)
    }
    if Task.isCancelled { throw .cancelled }
  }

  nonisolated(nonsending) private func takeTurn(for claims: Turn.Claims) async {
    turn?.end()
    turn = Turn(for: claims, on: source.identity)
    await turn?.wait()
  }
}
