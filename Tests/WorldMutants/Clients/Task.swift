/// Hides the standard library's `Task` in this module, so that each task which the copied code
/// starts runs on the `TaskScheduler` of its world. The child tasks of a group do so by themselves.
struct Task<Success: Sendable, Failure: Error>: Sendable {
  private let task: _Concurrency.Task<Success, Failure>

  var result: Result<Success, Failure> {
    get async { await task.result }
  }

  func cancel() { task.cancel() }
}

extension Task where Failure == Never {
  @discardableResult
  init(@_implicitSelfCapture operation: @escaping @Sendable () async -> Success) {
    task = .init(executorPreference: TaskScheduler.current, operation: operation)
  }

  var value: Success {
    get async { await task.value }
  }

  @discardableResult
  static func detached(
    priority: TaskPriority? = nil, operation: @escaping @Sendable () async -> Success
  ) -> Task {
    let world = WorldOfTask()
    return Task(
      task: .detached(executorPreference: world.scheduler) { await world.enter(operation) })
  }
}

extension Task where Failure == any Error {
  @discardableResult
  init(@_implicitSelfCapture operation: @escaping @Sendable () async throws -> Success) {
    task = .init(executorPreference: TaskScheduler.current, operation: operation)
  }

  var value: Success {
    get async throws { try await task.value }
  }

  @discardableResult
  static func detached(
    priority: TaskPriority? = nil, operation: @escaping @Sendable () async throws -> Success
  ) -> Task {
    let world = WorldOfTask()
    return Task(
      task: .detached(executorPreference: world.scheduler) { try await world.enter(operation) })
  }
}

extension Task where Success == Never, Failure == Never {
  static var isCancelled: Bool { _Concurrency.Task.isCancelled }

  static func yield() async { await TaskScheduler.current?.pause(for: .zero) }
}

/// The task-local values that even a detached task must keep.
private struct WorldOfTask {
  let scheduler = TaskScheduler.current
  let mutant = Mutant.current

  func enter<Answer>(_ operation: () async throws -> Answer) async rethrows -> Answer {
    try await TaskScheduler.$current.withValue(scheduler) {
      try await Mutant.$current.withValue(mutant) { try await operation() }
    }
  }
}
