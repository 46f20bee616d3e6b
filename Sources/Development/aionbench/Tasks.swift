/// Runs `body` in a task for each number, and adds the results.
func sum(
  over tasks: Range<Int>, on executor: (any TaskExecutor)? = nil,
  _ body: @escaping @Sendable (Int) async throws -> Int
) async throws -> Int {
  try await withThrowingTaskGroup { group in
    for task in tasks { group.addTask(executorPreference: executor) { try await body(task) } }
    return try await group.reduce(0, +)
  }
}

/// The longest write of one writer that never pauses.
///
/// - Parameter write: Gets a new number, and returns the time that it has taken.
func longestWrite(
  of write: @escaping @Sendable (Int) async throws -> Duration,
  during work: () async throws -> Void
) async throws -> Duration {
  _ = try await write(0)
  let writer = Task {
    var longest = Duration.zero
    for number in 0... {
      // A cancelled write would be left unsettled.
      longest = max(longest, try await Task { try await write(number) }.value)
      if Task.isCancelled { break }
    }
    return longest
  }
  defer { writer.cancel() }
  try await work()
  writer.cancel()
  return try await writer.value
}
