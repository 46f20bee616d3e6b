import AionCluster
import Testing

@Suite("Tasks on the thread of the log", .timeLimit(.minutes(5)))
struct ExecutorTests {
  private static func role(_ name: String) -> CommandBatch {
    CommandBatch(.upsertRole(ClusterRoleDescriptor(name: name)))
  }

  @Test("Tasks that are ready together share one sync")
  func oneBatch() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open()
    _ = try await plane.propose(.raiseFeatureLevel(to: .newest))
    let before = plane.status().syncedBatches
    try await withTaskExecutorPreference(plane.executor) {
      try await withThrowingDiscardingTaskGroup { group in
        for number in 0..<500 { group.addTask { try await plane.propose(Self.role("r\(number)")) } }
      }
    }
    #expect(plane.snapshot().roles().count == 500)
    #expect(plane.status().syncedBatches == before + 1)
    await plane.close()
  }

  @Test("Their writes are durable, beside those of other tasks and of threads")
  func mixed() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open()
    try await withThrowingDiscardingTaskGroup { group in
      for task in 0..<8 {
        group.addTask(executorPreference: task < 4 ? plane.executor : nil) {
          for number in 0..<50 { try await plane.propose(Self.role("task-\(task)-\(number)")) }
        }
      }
      _ = try await onThreads(2) { thread in
        (0..<50).map { plane.outcomeBlocking(of: Self.role("thread-\(thread)-\($0)")) }
      }
    }
    await plane.close()
    let reopened = try await folder.open()
    #expect(reopened.snapshot().roles().count == 500)
    await reopened.close()
  }

  @Test("Such a task can close the control plane, and continues afterwards")
  func closing() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open()
    let outcome = await withTaskExecutorPreference(plane.executor) {
      await plane.close()
      await Task.yield()
      return await plane.outcome(of: Self.role("late"))
    }
    #expect(outcome == .failure(.closed))
  }
}
