public import AionServer

/// An engine of one node, with what the checks need besides the host's calls. Write it in your
/// tests, around your engine.
public protocol CheckedEngine: ShardEngine {
  /// Where the other engines reach it.
  var address: String { get }

  /// Called once its host runs, which it asks for leases.
  func attach(_ host: ShardHost) async

  /// Writes as a client would ask this node to. Returns once the write is acknowledged, and throws
  /// or waits otherwise.
  func write(_ value: String, forKey key: String, in shard: ShardKey) async throws

  /// Reads as a client would ask this node to. Throws or waits if the node may not answer.
  ///
  /// - Returns: nil if there is no such row.
  func read(key: String, in shard: ShardKey) async throws -> String?

  /// Drops all messages from and to the other engines, or ends that.
  func setCutOff(_ isCutOff: Bool) async

  /// Has every write to the engine's disk fail from now on, as on a full disk.
  ///
  /// - Returns: False if the test cannot arrange that. The story is then skipped.
  func failDiskWrites() async -> Bool

  /// Ends the engine. Another one may open its directory afterwards.
  func close() async
}

extension CheckedEngine {
  /// By default, failed writes are not tried.
  public func failDiskWrites() async -> Bool { false }

  /// Ends a node without a hand-over, and waits until the next one can start in its directory.
  func end(with host: ShardHost?, within patience: Duration) async {
    await host?.stop(within: .zero)
    // A call of the engine may return only once that is closed.
    await close()
    await host?.untilUnlocked(atMost: patience)
  }
}
