import AionCluster

/// Scopes or holds of an embedded store, whose bodies do nothing.
struct RenewalLoad {
  enum Kind: String, CaseIterable { case scopes, holds }

  private static let workers = Keyspace<String>("worker/")
  private static let owners = Keyspace<HoldOwner>("owner/")

  let plane: DurableControlPlane
  let kind: Kind
  let count: Int
  let ttl: Duration

  /// The processor time of this process over one TTL, in percent of a core.
  func percentOfCore() async throws -> Double {
    let (starts, started) = AsyncThrowingStream<Void, any Error>.makeStream()
    return try await withThrowingTaskGroup(of: Void.self) { group in
      for number in 0..<count {
        group.addTask {
          do { try await keep("\(number)") { started.yield() } } catch {
            started.finish(throwing: error)
            throw error
          }
        }
      }
      for try await _ in starts.prefix(count) {}
      // Begins between two renewals, so that the TTL has exactly four of them, and ends after a key
      // without renewals would have gone.
      try await Task.sleep(for: ttl * 3 / 8)
      let start = ContinuousClock.now
      let usedBefore = ProcessorTime.own()
      try await Task.sleep(for: ttl)
      let share = (ProcessorTime.own() - usedBefore) / (ContinuousClock.now - start)
      let lost = try await missingKeys()
      guard lost == 0 else { throw BenchmarkFailure("\(lost) \(kind) have lost their keys") }
      group.cancelAll()
      try await group.waitForAll()
      return 100 * share
    }
  }

  /// Keeps the key until the task is cancelled, and throws if it is lost before.
  private func keep(_ key: String, onStart: @escaping @Sendable () -> Void) async throws {
    let body: @Sendable () async -> Void = {
      onStart()
      while !Task.isCancelled { try? await Task.sleep(for: .seconds(3_600)) }
    }
    switch kind {
    case .scopes: try await plane.withKey(JobQueue.value, at: key, in: Self.workers, ttl: ttl, body)
    case .holds: try await plane.whileHolding(key, in: Self.owners, ttl: ttl) { _ in await body() }
    }
  }

  private func missingKeys() async throws -> Int {
    let keys =
      switch kind {
      case .scopes: Set(try await plane.keys(Self.workers))
      case .holds: Set(try await plane.keys(Self.owners))
      }
    return (0..<count).count { !keys.contains("\($0)") }
  }
}
