import AionCatalog
import AionModel

/// Commands about three hosts, and one shard whose leadership is granted.
///
/// A simulated member has no elector, so the clients also propose what a leader would. They decide
/// from the last state that one of them has read, so some steps are outdated when they apply.
struct HostCommands {
  /// Other commands do not know these nodes. A table on nodes with and without hosts is refused.
  private let nodes: [NodeID] = ["host-1", "host-2", "host-3"]
  private let tableName = "hosted"

  func batch(for state: ClusterSnapshot, _ generator: inout SplitMix64) -> CommandBatch {
    if state.awaitsConfirmation { return CommandBatch(.confirmRestore) }
    guard let table = state.table(named: tableName, in: .default),
      let shard = state.hostedShard(ShardKey(table: table.key, shard: 0))
    else { return founding(in: state) }
    // Only the hosts' lists of their copies would end the withholding.
    if shard.record.guards.isWithheld { return CommandBatch(.dropTable(table.key)) }
    return CommandBatch(command(about: shard, in: state, &generator))
  }

  private func founding(in state: ClusterSnapshot) -> CommandBatch {
    let placements = nodes.map {
      ShardPlacement(shard: 0, node: $0, role: $0 == nodes[0] ? .leader : .follower)
    }
    var commands = nodes.flatMap { [registration(of: $0), host(on: $0, disk: 1)] }
    if state.database(.default) == nil { commands.append(.bootstrapDefault(owner: "ada")) }
    let request = CreateTableRequest(name: tableName, database: .default)
    return CommandBatch(commands + [.createTable(request, placements: [placements])])
  }

  private var timeToLive: TimeToLive {
    guard let time = TimeToLive(milliseconds: 5_000) else { preconditionFailure("it is not zero") }
    return time
  }

  private func registration(of node: NodeID) -> Command {
    .registerNode(node, rpcEndpoint: "\(node):1", agent: AgentID(1), timeToLive: timeToLive)
  }

  private func host(on node: NodeID, disk: UInt64) -> Command {
    var host = HostIdentity(node: node, agent: AgentID(1), disk: DiskID(disk), leadership: .granted)
    host.traits = HostTraits(hasInventory: true)
    return .registerHost(host)
  }

  private func command(
    about shard: HostedShard, in state: ClusterSnapshot, _ generator: inout SplitMix64
  ) -> Command {
    let node = generator.one(of: nodes)
    switch generator.below(16) {
    case 0...2:
      return .changeShard(shard.key, to: generator.below(4) == 0 ? .survivor : .leader(node))
    case 3...8:
      let action = step(of: shard, toward: node, in: state, &generator)
      return .advanceShard(ShardStep(action, of: shard.key, at: shard.record.revision))
    case 9, 10: return .reserveStop([node], for: generator.below(2) == 0 ? nil : timeToLive)
    case 11, 12: return .rebuildCopy(shard.key, on: node, force: generator.below(2) == 0)
    case 13: return host(on: node, disk: UInt64(generator.number(in: 1...2)))
    case 14:
      let last = RelationID(shard.key.table.relation.rawValue + UInt64(generator.below(20)))
      return Command(.skipTableIDs(through: last))
    default: return Command(.withhold(isBehindHosts: true))
    }
  }

  private func step(
    of shard: HostedShard, toward node: NodeID, in state: ClusterSnapshot,
    _ generator: inout SplitMix64
  ) -> ShardStep.Action {
    if shard.record.stage != .serving, let process = state.hostProcess(of: node) {
      return .grant(node, process: process, alone: false)
    }
    return generator.one(of: [
      .seal(reason: "its leader is silent"), .revoke(for: node, returns: false),
      .cancel(reason: "it takes too long"),
    ])
  }
}
