/// Runs `work` on the caller's actor, and cancels it if `condition` returns true first. It returns
/// only once `work` has.
nonisolated(nonsending) func withCancellation<Answer>(
  _ work: nonisolated(nonsending) () async throws -> Answer,
  when condition: @escaping @Sendable () async -> Bool
) async throws -> Answer {
  let actor: (any Actor)? = #isolation
  let loan = Loan<Answer>()
  nonisolated(nonsending) func lend(
    _ lent: nonisolated(nonsending) @escaping () async throws -> Answer
  ) async {
    loan.work = lent
    await loan.race(on: actor, against: condition)
    loan.work = nil
  }
  await withoutActuallyEscaping(work, do: lend)
  return try loan.outcome.get()
}

/// Only a child task can be cancelled alone. Its parent waits meanwhile, so no two tasks use the
/// work or its outcome at a time.
private final class Loan<Answer>: @unchecked Sendable {
  var work: (nonisolated(nonsending) () async throws -> Answer)?
  private(set) var outcome = Result<Answer, any Error>.failure(CancellationError())

  func race(on actor: (any Actor)?, against condition: @escaping @Sendable () async -> Bool) async {
    await withTaskGroup(of: Bool.self) { group in
      group.addTask {
        await self.run(on: actor)
        return true
      }
      group.addTask { await condition() }
      for await isOver in group where isOver { group.cancelAll() }
    }
  }

  private func run(on actor: isolated (any Actor)?) async {
    guard let work else { return }
    do { outcome = .success(try await work()) } catch { outcome = .failure(error) }
  }
}
