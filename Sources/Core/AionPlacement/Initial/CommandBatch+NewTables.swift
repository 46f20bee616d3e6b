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
    in snapshot: ClusterSnapshot, by settings: ShardingConfiguration,
    observed: ClusterObservations = ClusterObservations()
  ) throws(ClusterError) -> CommandBatch {
    guard commands.count <= Limits.commandsPerBatch else { return self }
    try checkHosts(in: snapshot)
    try checkExistingTables(in: snapshot)
    var length = 0
    _ = placing(in: snapshot) { request, state in
      var sample = request
      sample.shardCount = 1
      sample.splitPoints = []
      let placements = sample.placements(ofShards: 1, in: state, by: settings.policy)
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
      .createTable(
        $0,
        placements: $0.placements(
          ofShards: $0.shardCount(by: settings), in: $1, by: settings.policy, observed: observed))
    }
  }

  /// The caller would wait for ever for the leases of a table whose leaders are only recorded.
  private func checkExistingTables(in state: ClusterSnapshot) throws(ClusterError) {
    // A transaction puts its conditions and its metadata between its tables.
    let isTransaction = commands.contains(where: \.isCondition)
    let commands = commands.filter { !isTransaction || !$0.subjects.movesNoVersion }
    // After another kind of command, the name may be free.
    for request in commands.prefix(while: { $0.unplacedTable != nil }).compactMap(\.unplacedTable) {
      guard request.ifNotExists, let kind = request.leadership, kind != .recorded,
        let table = state.table(named: request.name, in: request.database, schema: request.schema),
        table.leadership == .recorded
      else { continue }
      throw Refusals.invalidArgument(
        "\(table.title) exists already, and its leadership is recorded, not \(kind); "
          + "drop it, or choose another name")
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
      if place < last, !commands[place].isCondition {
        state.rehearse(CommandBatch(batch.commands[place]).hidingKeys(in: snapshot))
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

}
