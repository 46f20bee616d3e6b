import AionCluster
import Synchronization

/// Tasks that move the leaders of random shards of `RecoverWorkload`, and time each write.
struct TimedWriters {
  let plane: DurableControlPlane
  let count: Int
  let shards: Int

  private final class Stop: Sendable { let isRequested = Atomic(false) }

  /// Writes for as long as `work` takes.
  func write(
    during work: () async throws -> Void
  ) async throws -> (figures: ServiceFigures, time: Duration) {
    let stop = Stop()
    return try await withThrowingTaskGroup(of: [UInt32].self) { group in
      let start = ContinuousClock.now
      for writer in 0..<count { group.addTask { try await write(as: writer, until: stop) } }
      try await work()
      let time = ContinuousClock.now - start
      stop.isRequested.store(true, ordering: .relaxed)
      let latencies = try await group.reduce(into: []) { $0 += $1 }
      return (ServiceFigures(latencies: latencies, in: time.seconds), time)
    }
  }

  /// - Returns: The latency of each write, in microseconds.
  private func write(as writer: Int, until stop: Stop) async throws -> [UInt32] {
    var generator = SplitMix64(seed: UInt64(writer))
    var latencies: [UInt32] = []
    repeat {
      // No two writers have the same shard, so every write changes a leader.
      let number = Int.random(in: 0..<shards / count, using: &generator) * count + writer
      let key = RecoverWorkload.shard(number, leader: 0).key
      let placements = try plane.read { $0.shard(key)?.placements ?? [] }
      guard let follower = placements.first(where: { $0.role == .follower }) else {
        throw BenchmarkFailure("\(key) has no follower")
      }
      let start = ContinuousClock.now
      try await plane.propose(CommandBatch(.transferLeadership(key, to: follower.node)))
      latencies.append(UInt32(clamping: Int((ContinuousClock.now - start).seconds * 1_000_000)))
    } while !stop.isRequested.load(ordering: .relaxed)
    return latencies
  }
}
