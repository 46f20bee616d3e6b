package import AionCatalog
package import AionModel

extension CommandBatch {
  package var hasUnplacedTables: Bool { commands.contains { $0.unplacedTable != nil } }

  /// Chooses the placements of each new table that has none, in the state that the commands before
  /// it leave.
  ///
  /// A table that cannot be placed stays as it is, and the state machine refuses it. A refusal here
  /// would be wrong for the retry of a write that has succeeded.
  ///
  /// - Throws: `limitExceeded` if the placements cannot fit into one entry. A request of a few
  ///   bytes can ask for millions of shards, so they are counted before they are made.
  package func placingNewTables(
    in snapshot: ClusterSnapshot, by settings: ShardingConfiguration
  ) throws(ClusterError) -> CommandBatch {
    guard commands.count <= Limits.commandsPerBatch else { return self }
    var length = 0
    _ = placing(in: snapshot) { request, state in
      var sample = request
      sample.shardCount = 1
      sample.splitPoints = []
      let placements = sample.placements(in: state, by: settings)
      // Each placement has the name of its node, its role, and the headers of three fields.
      let shortest = (state.nodes().lazy.map(\.id.name.utf8.count).min() ?? 0) + 6
      length += request.shardCount(by: settings) * (4 + placements.joined().count * shortest)
      return .createTable(sample, placements: placements)
    }
    guard length <= Limits.commandBatchLength.bytes else {
      throw .limitExceeded(
        .commandBatchLength, asked: length, allowed: Limits.commandBatchLength.bytes)
    }
    return placing(in: snapshot) {
      .createTable($0, placements: $0.placements(in: $1, by: settings))
    }
  }

  private func placing(
    in snapshot: ClusterSnapshot, with placed: (CreateTableRequest, ClusterSnapshot) -> Command
  ) -> CommandBatch {
    guard let last = commands.lastIndex(where: { $0.unplacedTable != nil }) else { return self }
    var batch = self
    var state = ClusterState(snapshot)
    state.apply(CommandBatch(.raiseFeatureLevel(to: .newest)), at: snapshot.applied.next)
    for place in 0...last {
      if let request = commands[place].unplacedTable, (try? request.check()) != nil {
        batch.commands[place] = placed(request, state.snapshot)
      }
      // A refusal does not end the loop: the command may name a shard that a sample lacks.
      if place < last {
        state.apply(CommandBatch(batch.commands[place]), at: state.snapshot.applied.next)
      }
    }
    return batch
  }
}

extension Command {
  fileprivate var unplacedTable: CreateTableRequest? {
    guard case .createTable(let request, let placements) = self else { return nil }
    return placements.isEmpty && request.routing != .modulo ? request : nil
  }
}

extension CreateTableRequest {
  fileprivate func shardCount(by settings: ShardingConfiguration) -> Int {
    min(statedShardCount ?? settings.defaultShardCount, Limits.shardsPerTable)
  }

  fileprivate func placements(
    in state: ClusterSnapshot, by settings: ShardingConfiguration
  ) -> [[ShardPlacement]] {
    let stored = policy.flatMap(state.policy(named:)) ?? state.policy(of: .database(database))
    let keys = (0..<UInt32(clamping: shardCount(by: settings))).map {
      ShardKey(database: database, relation: id ?? state.cluster.lastTableID, shard: ShardID($0))
    }
    let rules = settings.policy.overridden(by: stored, in: state)
    func placements(on nodes: [NodeDescriptor]) -> [[ShardPlacement]] {
      let plans = try? planInitialPlacements(
        of: keys, on: nodes, policy: rules,
        beside: Dictionary(uniqueKeysWithValues: state.replicaCounts()))
      return plans?.map(\.shard.placements) ?? []
    }
    func grants(_ node: NodeID) -> Bool { state.host(of: node)?.leadership == .granted }
    let voters = placements(on: state.nodes())
    guard let first = voters.first, first.count < rules.replicationFactor,
      leadership ?? .granted == .granted, first.allSatisfy({ grants($0.node) })
    else { return voters }
    // Nodes that are away get learners, which the elector promotes when their nodes return.
    var nodes = state.nodes()
    for place in nodes.indices where nodes[place].isSilent && grants(nodes[place].id) {
      nodes[place].isLive = true
    }
    return zip(voters, placements(on: nodes)).map { voters, complete in
      let away = complete.filter { !state.isLive($0.node) }.prefix(
        max(0, rules.replicationFactor - voters.count))
      return voters + away.map { ShardPlacement(shard: $0.shard, node: $0.node, role: .learner) }
    }
  }
}
