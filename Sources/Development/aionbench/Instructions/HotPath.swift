import AionCluster
import ArgumentParser

/// The code paths that callers wait for most, each as a workload of a number of operations.
enum HotPath: String, CaseIterable, ExpressibleByArgument {
  /// Writes of one thread with the blocking call. Each write is a log batch.
  case writeAlone = "write-alone"
  /// Writes of 64 concurrent tasks.
  case write64 = "write-64"
  case write1024 = "write-1024"
  /// Encodes, decodes and applies the writes of a client's session, without a log.
  case applySession = "apply-session"
  /// Typed puts of 64 tasks, each of one of 1,024 accounts.
  case put64 = "put-64"
  /// Typed gets of one task.
  case get
  /// Transactions of 64 tasks, each of which reads and writes two accounts.
  case transfer64 = "transfer-64"
  /// Finds the shard of a key, and its leader.
  case resolve
  /// Opens a directory whose snapshot has this number of shards.
  case openShards = "open-shards"
  /// Opens a directory, and replays this number of log entries.
  case openEntries = "open-entries"

  static var names: String { allCases.map(\.rawValue).joined(separator: ", ") }

  /// Two numbers of operations. The difference between both runs is the cost of the operations,
  /// without the start and end of the process.
  var counts: (shorter: Int, longer: Int) {
    switch self {
    case .writeAlone: (1_000, 5_000)
    case .write64, .put64, .transfer64: (64 * 50, 64 * 250)
    case .write1024: (1_024 * 5, 1_024 * 25)
    case .applySession, .resolve, .get: (10_000, 50_000)
    case .openShards, .openEntries: (10_000, 50_000)
    }
  }

  /// Fills the directory for `run`. This is not measured.
  func prepare(_ count: Int, at path: String) async throws {
    switch self {
    case .openShards: try await RecoverWorkload.fill(path, shards: count, entries: 0)
    case .openEntries: try await RecoverWorkload.fill(path, shards: 1_000, entries: count)
    case .put64, .get, .transfer64: try await AccountWorkload.fill(path)
    case .writeAlone, .write64, .write1024, .applySession, .resolve: break
    }
  }

  /// Runs the operations.
  func run(_ count: Int, at path: String) async throws {
    var configuration = DurableConfiguration()
    // The snapshot at the close is no part of an opening. `aionbench recover` measures it.
    if self == .openShards || self == .openEntries { configuration.spareLimit = .zero }
    let plane = try await DurableControlPlane.open(at: path, configuration: configuration)
    switch self {
    case .writeAlone: try await write(count, by: .threads(1), to: plane)
    case .write64: try await write(count, by: .tasks(64), to: plane)
    case .write1024: try await write(count, by: .tasks(1_024), to: plane)
    case .applySession: try applyInSession(count)
    case .put64: try await AccountWorkload(plane).put(count, by: 64)
    case .get: try await AccountWorkload(plane).get(count)
    case .transfer64: try await AccountWorkload(plane).transfer(count, by: 64)
    case .resolve: try await resolve(count, in: plane)
    case .openShards, .openEntries: break
    }
    await plane.close()
  }

  private func write(
    _ count: Int, by writers: CommitWriters, to plane: DurableControlPlane
  ) async throws {
    let shards = try await CommitWorkload.prepare(plane, writers: writers.count)
    let each = count / writers.count
    let written = try await writers.write(to: shards, of: plane) { $0 < each }
    guard written == count else { throw BenchmarkFailure("\(written) of \(count) writes") }
  }

  /// The session has 16 writes in flight, beside 63 other sessions.
  private func applyInSession(_ count: Int) throws {
    var state = ClusterState()
    state.apply(CommandBatch(Array(repeating: .openSession, count: 64)), at: 1)
    let record = BenchmarkRecord()
    for number in 1...UInt64(count) {
      var batch = record.nextChange()
      batch.stamp = SessionStamp(
        session: 1, sequence: SequenceNumber(number),
        answeredBelow: SequenceNumber(max(number, 16) - 15))
      let decoded = try CommandBatch(decoding: batch.encoded())
      guard try state.apply(decoded, at: LogIndex(number + 1)).get().hasChanges else {
        throw BenchmarkFailure("a write changed nothing")
      }
    }
  }

  private func resolve(_ count: Int, in plane: DurableControlPlane) async throws {
    let shards = try await CommitWorkload.prepare(plane, writers: 64)
    for number in 0..<count {
      let key = withUnsafeBytes(of: number.littleEndian) { Array($0) }
      _ = try await plane.resolveWriteShard(of: shards[0].table, key: key)
    }
  }
}
