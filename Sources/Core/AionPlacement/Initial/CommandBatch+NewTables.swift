package import AionCatalog
import AionModel

extension CommandBatch {
  package var hasUnplacedTables: Bool { commands.contains { $0.unplacedTable != nil } }

  /// Chooses the placements of each new table that has none, in the state that the commands before
  /// it leave.
  ///
  /// A table that cannot be placed stays as it is, and the state machine refuses it. A refusal here
  /// would be wrong for the retry of a write that has succeeded.
  package func placingNewTables(
    in snapshot: ClusterSnapshot, by settings: ShardingConfiguration
  ) -> CommandBatch {
    guard let last = commands.lastIndex(where: { $0.unplacedTable != nil }),
      commands.count <= Limits.commandsPerBatch
    else { return self }
    var (batch, state) = (self, ClusterState(snapshot))
    state.apply(CommandBatch(.raiseFeatureLevel(to: .newest)), at: snapshot.applied.next)
    // No entry has room for more shards.
    var room = Limits.commandBatchLength.bytes / 8
    for place in 0...last {
      if let request = commands[place].unplacedTable {
        let placements = request.placements(in: state.snapshot, by: settings)
        batch.commands[place] = .createTable(request, placements: placements)
        room -= placements.count
      }
      guard place < last, room > 0,
        case .success = state.apply(
          CommandBatch(batch.commands[place]), at: state.snapshot.applied.next)
      else { break }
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
  fileprivate func placements(
    in state: ClusterSnapshot, by settings: ShardingConfiguration
  ) -> [[ShardPlacement]] {
    guard (try? check()) != nil else { return [] }
    let stored = policy.flatMap(state.policy(named:)) ?? state.policy(of: .database(database))
    let count = min(statedShardCount ?? settings.defaultShardCount, Limits.shardsPerTable)
    let keys = (0..<UInt32(clamping: count)).map {
      ShardKey(database: database, relation: id ?? state.cluster.lastTableID, shard: ShardID($0))
    }
    let plans = try? planInitialPlacements(
      of: keys, on: state.nodes(), policy: settings.policy.overridden(by: stored, in: state),
      beside: Dictionary(uniqueKeysWithValues: state.replicaCounts()))
    return plans?.map(\.shard.placements) ?? []
  }
}
