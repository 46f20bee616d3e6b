/// Runs `body`, and then `cleanup` to its end, also if `body` throws or the task is cancelled.
nonisolated(nonsending) package func withCleanup<Answer, Failure>(
  _ body: nonisolated(nonsending) () async throws(Failure) -> Answer,
  cleanup: @escaping @Sendable () async -> Void
) async throws(Failure) -> Answer {
  let answer: Answer
  do { answer = try await body() } catch {
    await Task { await cleanup() }.value
    throw error
  }
  await Task { await cleanup() }.value
  return answer
}
