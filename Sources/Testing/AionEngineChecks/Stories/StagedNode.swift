package import AionServer

/// A host with its engine, in this process or as a program. The functions are those of
/// `CheckedEngine`.
package protocol StagedNode: Sendable {
  typealias Launch =
    @Sendable (ShardHost.Configuration, MemberServer) async throws -> any StagedNode

  /// Whether the node has ended by itself, which is how a program refuses to start.
  var hasEnded: Bool { get }

  func write(_ value: String, forKey key: String, in shard: ShardKey) async throws
  func read(key: String, in shard: ShardKey) async throws -> String?
  func setCutOff(_ isCutOff: Bool) async throws
  func failDiskWrites() async -> Bool
  func close() async
}

struct HostedEngine: StagedNode {
  private let engine: any CheckedEngine
  private let host: ShardHost
  private let patience: Duration
  /// An engine in this process refuses to start by throwing.
  var hasEnded: Bool { false }

  init(
    _ engine: any CheckedEngine, _ configuration: ShardHost.Configuration,
    on plane: RemoteControlPlane, patience: Duration
  ) async throws {
    var configuration = configuration
    configuration.address = engine.address
    self.engine = engine
    self.patience = patience
    do { host = try await ShardHost.start(configuration, engine: engine, on: plane) } catch {
      await engine.close()
      throw error
    }
    await engine.attach(host)
  }

  func write(_ value: String, forKey key: String, in shard: ShardKey) async throws {
    try await engine.write(value, forKey: key, in: shard)
  }

  func read(key: String, in shard: ShardKey) async throws -> String? {
    try await engine.read(key: key, in: shard)
  }
  func setCutOff(_ isCutOff: Bool) async { await engine.setCutOff(isCutOff) }
  func failDiskWrites() async -> Bool { await engine.failDiskWrites() }

  func close() async { await engine.end(with: host, within: patience) }
}
