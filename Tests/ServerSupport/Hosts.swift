package import AionRPC
import Foundation
import Synchronization
import Testing

/// Engines that share one log for each shard, so that every replica is caught up.
package final class SharedLog: ShardEngine {
  private let positions = Mutex<[ShardKey: ReplicaPosition]>([:])

  package init() {}

  package func replicas() -> [StoredReplica] { [] }

  package func assign(_ assignment: ShardAssignment) -> ShardStatus {
    if assignment.duty != .follow {
      let first = ReplicaPosition(epoch: assignment.epoch, offset: 1)
      positions.withLock { $0[assignment.shard] = max(first, $0[assignment.shard] ?? first) }
    }
    return status(of: assignment.shard)
  }

  package func status(of shard: ShardKey) -> ShardStatus {
    let position = positions.withLock { $0[shard] } ?? .zero
    return ShardStatus(position: position, acknowledged: position)
  }

  package func drop(_ shard: ShardKey) {}
}

extension LoopbackMembers {
  /// A host that no test waits out.
  package func hostConfiguration(
    _ node: NodeID, disk: String = "disk"
  ) throws -> ShardHost.Configuration {
    let directory = "\(folder)/\(disk)-\(node)"
    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    var settings = ShardHost.Configuration(node: node, address: "\(node):1", directory: directory)
    settings.timeToLive = .hour
    return settings
  }

  package func startHosts(
    _ nodes: [NodeID], engine: any ShardEngine, on plane: RemoteControlPlane
  ) async throws -> [ShardHost] {
    var hosts: [ShardHost] = []
    for node in nodes {
      hosts.append(try await ShardHost.start(hostConfiguration(node), engine: engine, on: plane))
    }
    return hosts
  }
}

extension RemoteControlPlane {
  /// As `complete`, and begins again if the machine was too busy for the change's time limits.
  package func insist(on goal: ShardGoal, of shard: ShardKey) async throws {
    try await keepLooking(for: "\(goal)") { () -> Bool in
      do { try await complete(goal, of: shard) } catch Refusals.changeIncomplete { return false }
      return true
    }
  }
}
