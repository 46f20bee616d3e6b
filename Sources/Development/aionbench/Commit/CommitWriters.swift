import AionCluster

/// The kind and number of the writers. Each has its own shard.
enum CommitWriters: CustomStringConvertible {
  case tasks(Int)
  /// Threads, which write with the blocking call.
  case threads(Int)
  /// Tasks that prefer the executor of the control plane.
  case tasksOnLogThread(Int)

  var count: Int {
    switch self {
    case .tasks(let count), .threads(let count), .tasksOnLogThread(let count): count
    }
  }

  var description: String {
    switch self {
    case .tasks(let count): "\(count) task\(count == 1 ? "" : "s")"
    case .tasksOnLogThread(let count): "\(Self.tasks(count)) on the log's thread"
    case .threads(let count): "\(count) blocking thread\(count == 1 ? "" : "s")"
    }
  }

  /// - Parameter goesOn: Whether a writer continues after this number of writes.
  /// - Returns: The number of acknowledged writes.
  func write(
    to shards: [ShardKey], of plane: DurableControlPlane,
    while goesOn: @escaping @Sendable (Int) -> Bool
  ) async throws -> Int {
    try await withThrowingTaskGroup(of: Int.self) { group in
      for shard in shards {
        group.addTask {
          switch self {
          case .tasks: try await writeAsynchronously(to: shard, of: plane, while: goesOn)
          case .tasksOnLogThread:
            try await withTaskExecutorPreference(plane.executor) {
              try await writeAsynchronously(to: shard, of: plane, while: goesOn)
            }
          case .threads:
            try await onThread { () throws(ClusterError) in
              try writeBlocking(to: shard, of: plane, while: goesOn)
            }
          }
        }
      }
      return try await group.reduce(0, +)
    }
  }

  private func writeAsynchronously(
    to shard: ShardKey, of plane: DurableControlPlane, while goesOn: (Int) -> Bool
  ) async throws -> Int {
    var count = 0
    while goesOn(count) {
      try await plane.updatePlacement(of: shard, to: CommitWorkload.placements(count, of: shard))
      count += 1
    }
    return count
  }

  private func writeBlocking(
    to shard: ShardKey, of plane: DurableControlPlane, while goesOn: (Int) -> Bool
  ) throws(ClusterError) -> Int {
    var count = 0
    while goesOn(count) {
      let placements = CommitWorkload.placements(count, of: shard)
      try plane.proposeAndWait(
        CommandBatch(.updatePlacement(shard, to: placements, expecting: nil)))
      count += 1
    }
    return count
  }

  private func onThread(
    _ body: @escaping @Sendable () throws(ClusterError) -> Int
  ) async throws -> Int {
    let ending = Waiter<Int>()
    let isStarted = DedicatedThread.start {
      do throws(ClusterError) { ending.resume(.success(try body())) } catch {
        ending.resume(.failure(error))
      }
    }
    guard isStarted else { throw BenchmarkFailure("the system refuses another thread") }
    return try await ending.wait()
  }
}
