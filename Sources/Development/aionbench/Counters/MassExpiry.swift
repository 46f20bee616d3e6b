import AionCluster

/// Many keys of an embedded store that expire within one second, beside one writer.
struct MassExpiry {
  struct Figures {
    /// From the first key that is loaded until the second begins.
    let longestWriteBefore: Duration
    let longestWriteDuring: Duration
    /// From the beginning of the second.
    let untilGone: Duration
  }

  /// A write waits for the batch before it, so larger batches would only measure themselves.
  private static let keysPerBatch = 1_000
  /// A first guess. A machine that needs longer loads the keys again.
  private static let loadingPerKey = Duration.microseconds(15)
  private static let timeout = Duration.seconds(300)

  let keys: Int
  let folder: String

  /// The deadlines are chosen before the keys are loaded, and must lie after the loading.
  func measure() async throws -> Figures {
    var lead = Self.loadingPerKey * keys + .seconds(1)
    for attempt in 1...4 {
      let figures = try await withDurableControlPlane(at: "\(folder)/\(attempt)") {
        try await measure(on: $0, expiringIn: lead)
      }
      if let figures { return figures }
      lead *= 2
    }
    throw BenchmarkFailure("\(keys) keys cannot be loaded in \(lead / 2); lower --keys")
  }

  /// - Returns: Nil if the loading has lasted until the first deadline.
  private func measure(
    on plane: DurableControlPlane, expiringIn lead: Duration
  ) async throws -> Figures? {
    try await plane.setMetadataRoom(Limits.largestMetadataRoom)
    let others = Keyspace<Int>("other/")
    let write: @Sendable (Int) async throws -> Duration = { number in
      try await ContinuousClock().measure { try await plane.put(number, at: "a", in: others) }
    }
    let first = plane.now.sinceEpoch + lead
    var isLoadedInTime = false
    let before = try await longestWrite(of: write) {
      // Neighbours get different deadlines, so the keys do not go in the order of the tree.
      try await JobQueue(on: plane, length: keys).fill(inBatchesOf: Self.keysPerBatch) {
        .at(WallTime(sinceEpoch: first + .milliseconds($0 % 1_000)))
      }
      isLoadedInTime = plane.now.sinceEpoch < first
      try await wait(on: plane, until: first)
    }
    guard isLoadedInTime else { return nil }
    var untilGone = Duration.zero
    let during = try await longestWrite(of: write) {
      while case let left = try await plane.count(JobQueue.jobs), left > 0 {
        guard plane.now.sinceEpoch < first + Self.timeout else {
          throw BenchmarkFailure("\(left) keys are left \(Self.timeout) after their deadlines")
        }
        try await Task.sleep(for: .milliseconds(10))
      }
      untilGone = plane.now.sinceEpoch - first
    }
    return Figures(longestWriteBefore: before, longestWriteDuring: during, untilGone: untilGone)
  }

  /// Fails if a key goes before the first deadline.
  private func wait(on plane: DurableControlPlane, until first: Duration) async throws {
    while case let count = try await plane.count(JobQueue.jobs), plane.now.sinceEpoch < first {
      guard count == keys else { throw BenchmarkFailure("\(keys - count) keys have gone early") }
      try await Task.sleep(for: .milliseconds(10))
    }
  }
}
