import AionCatalog
import AionModel

/// Runs the closure of `atomically` until it commits.
///
/// The first attempt takes a turn only for its commit. After a conflict, the closure itself runs in
/// a turn, so that other transactions of this process cannot outdate it again.
final class Transaction {
  private let source: TransactionSource
  private let nested: NestedCommits
  private var turn: Turn?
  /// Nil until it has committed, and if it has written nothing.
  private(set) var index: LogIndex?

  /// How long a closure may hold up others. It may be slow, or even wait for one of them.
  private static let longestTurn = Duration.seconds(1)
  /// Rivals in other processes get their answers at the same time, so an attempt at once has a fair
  /// chance. Only after so many does a random pause thin them out.
  private static let attemptsBetweenPauses = 4
  private static let longestPause = Duration.milliseconds(200)

  init(on source: TransactionSource) {
    self.source = source
    nested = NestedCommits(on: source.identity)
  }

  nonisolated(nonsending) func run<Answer>(
    _ body: nonisolated(nonsending) (AtomicEdit) async throws -> Answer, atMost attempts: Int
  ) async throws -> Answer {
    defer {
      turn?.end()
      nested.noteEnd()
    }
    var conflicts = 0
    var repeater = attempts > 1 ? source.plane.unwrapped(as: (any ClosureRepeater).self) : nil
    while true {
      try await source.begin()
      let edit = AtomicEdit(of: source)
      let outcome = await outcome(of: body, with: edit)
      if repeater.take()?.repeatsClosure(writing: edit.draft.batch) == true {
        _ = try? edit.finish()
        nested.noteRerun()
        continue
      }
      let hasReturned = if case .success = outcome { true } else { false }
      let failure = await conclude(edit, commits: hasReturned)
      guard let failure else { return try outcome.get() }
      guard Refusals.conditionFailed ~= failure else {
        // Otherwise the waiting transactions would time out one after the other.
        if failure.isOutage { turn?.end(withSuccessors: true) }
        _ = try outcome.get()
        throw failure
      }
      conflicts += 1
      guard conflicts < attempts else { throw refusal(after: attempts, last: failure) }
      nested.noteRerun()
      try await prepareAttempt(after: conflicts, like: edit.draft)
    }
  }

  private func refusal(after attempts: Int, last conflict: ClusterError) -> ClusterError {
    let refusal = Refusals.tooManyConflicts((attempts, conflict))
    guard let words = nested.words else { return refusal }
    return .other(sqlState: refusal.sqlState, message: "\(refusal.message). But \(words)")
  }

  nonisolated(nonsending) private func outcome<Answer>(
    of body: nonisolated(nonsending) (AtomicEdit) async throws -> Answer, with edit: AtomicEdit
  ) async -> Result<Answer, any Error> {
    let timer = turn.map { turn in
      Task.detached {
        try await Task.sleep(for: Transaction.longestTurn)
        turn.end(withSuccessors: true)
      }
    }
    defer { timer?.cancel() }
    return await NestedCommits.$innermost.withValue(nested) {
      do { return .success(try await body(edit)) } catch { return .failure(error) }
    }
  }

  /// - Returns: The error of the edit or of the commit. The closure may have caught the former.
  nonisolated(nonsending) private func conclude(
    _ edit: AtomicEdit, commits: Bool
  ) async -> ClusterError? {
    do throws(ClusterError) {
      let draft = try edit.finish()
      guard commits, draft.hasWrites else { return nil }
      try nested.checkCommit()
      let needsTurn = turn?.isOver ?? true
      if needsTurn { await takeTurn(for: draft.updateClaims) }
      if Task.isCancelled { throw .cancelled }
      try await source.recheck(
        draft.reads, isConflictLikely: needsTurn && turn?.isContended == true)
      try await commit(draft.batch)
      return nil
    } catch {
      return error
    }
  }

  nonisolated(nonsending) private func commit(_ batch: CommandBatch) async throws(ClusterError) {
    do { index = try await source.commit(batch).index } catch {
      if error.leavesChangeOpen { nested.noteCommit(of: batch, at: nil) }
      throw error
    }
    nested.noteCommit(of: batch, at: index)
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

extension ClusterError {
  var isOutage: Bool {
    if case .unreachable = self { return true }
    if case .notLeader = self { return true }
    return self == .outcomeUnknown
  }
}
