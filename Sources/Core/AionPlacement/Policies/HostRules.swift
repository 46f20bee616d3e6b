package import AionCatalog
package import AionModel

/// Which nodes can run a replica of a table, by the table's kind of leadership.
struct HostRules: Sendable {
  /// Has only hosts and tables, and nothing in a cluster without hosts.
  private var records = ClusterSnapshot()

  init() {}

  init(_ state: ClusterSnapshot) {
    guard !state.hostRecords.isEmpty else { return }
    records.hostRecords = state.hostRecords
    records.tableRecords = state.tableRecords
  }

  var isEmpty: Bool { records.hostRecords.isEmpty }

  /// Recorded for all tables of a cluster without hosts, because any node will do there.
  func kind(of table: TableKey) -> LeadershipKind {
    isEmpty ? .recorded : records.leadership(of: table)
  }

  /// The nodes that cannot take a new replica of this kind.
  func unable(among nodes: [NodeDescriptor], for kind: LeadershipKind) -> Set<NodeID> {
    guard kind != .recorded else { return [] }
    // A PostgreSQL primary is reported without a host.
    let needsHost =
      kind == .granted
      || records.hostRecords.elements.contains { $0.value.record.leadership == kind }
    return Set(
      nodes.lazy.map(\.id).filter {
        records.host(of: $0).map { $0.leadership != kind } ?? needsHost
      })
  }

  func differsInHosts(from other: HostRules) -> Bool {
    records.differences(of: HostRecord.self, since: other.records).contains {
      $0?.leadership != $1?.leadership
    }
  }

  /// Whether a shard that is the same in both states may be of another kind.
  func differsInKinds(from other: HostRules) -> Bool {
    isEmpty != other.isEmpty
      || records.differences(of: TableDescriptor.self, since: other.records).contains {
        ($0 ?? $1)?.routing == .modulo && $0?.leadership != $1?.leadership
      }
  }
}

extension CommandBatch {
  /// Refuses replicas of a reported table on hosts with granted leadership, whose engines never
  /// elect, and another address for a running host. The state machine cannot refuse them, because
  /// released logs may have such entries.
  package func checkHosts(in current: @autoclosure () -> ClusterSnapshot) throws(ClusterError) {
    for command in commands {
      // Clients and peers would call an address at which the host does not listen.
      if case .upsertNode(let node) = command, node.isLive, case let state = current(),
        state.hostProcess(of: node.id) != nil, let address = state.node(node.id)?.rpcEndpoint,
        address != node.rpcEndpoint
      {
        throw Refusals.invalidArgument(
          "node \(node.id) runs a host at \(address); restart that with the new address")
      }
      for node in command.newReportedReplicas(in: current)
      where current().host(of: node)?.leadership == .granted {
        throw Refusals.invalidArgument(
          "node \(node) has a host with granted leadership, which cannot run a reported table; "
            + "choose granted leadership, or start hosts with reported leadership")
      }
    }
  }
}

extension Command {
  fileprivate func newReportedReplicas(in current: () -> ClusterSnapshot) -> [NodeID] {
    if case .changeShard(let key, .placements(let wanted), _) = self,
      let shard = current().hostedShard(key), shard.kind == .reported
    {
      return wanted.map(\.node).filter { shard.replica(on: $0) == nil }
    }
    guard case .createTable(let request, let placements) = self, request.leadership == .reported
    else { return [] }
    let state = current()
    // This may be the retry of a write that has succeeded.
    guard state.table(named: request.name, in: request.database, schema: request.schema) == nil
    else { return [] }
    if request.routing == .modulo, let id = request.id {
      let table = TableKey(database: request.database, relation: id)
      return state.shards(of: table).flatMap(\.placements).map(\.node)
    }
    guard placements.isEmpty else { return placements.joined().map(\.node) }
    // The planner avoids such hosts if there is another node.
    let nodes = state.nodes().map(\.id)
    return nodes.allSatisfy { state.host(of: $0)?.leadership == .granted } ? nodes : []
  }
}
