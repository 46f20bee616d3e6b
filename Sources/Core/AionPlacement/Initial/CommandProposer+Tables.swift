public import AionModel
public import AionPlane

extension CommandProposer {
  /// Creates a table whose shards own ranges of a hash, with one log entry.
  ///
  /// - Parameters:
  ///   - shards: Their number; nil: the default of the settings.
  ///   - ifNotExists: Whether to return the key of a table that has this name already.
  /// - Throws: `unknownDatabase`, `Refusals.tableExists`, `Refusals.tableNotPlaced`.
  @discardableResult
  public func createTable(
    _ name: String, in database: DatabaseID, shards: Int? = nil, ifNotExists: Bool = false
  ) async throws(ClusterError) -> TableKey {
    try await createTable(
      CreateTableRequest(
        name: name, database: database, shardCount: shards, ifNotExists: ifNotExists))
  }

  /// Creates a table with one log entry. Its shards are placed by the nearest stored policy, or
  /// else by the settings.
  ///
  /// Without a kind of leadership in the request, the table gets that of the nodes on which it is
  /// placed, and the call fails if those disagree. With `ifNotExists`, an existing table stays as
  /// it is. But if it is recorded and the request names another kind, the call fails, because no
  /// host would get a lease. A reported table cannot be placed on hosts with granted leadership,
  /// and uses nodes without a host only if no node has a reported host.
  ///
  /// The catalog never gives out a table id twice. But it forgets an id of your own once that table
  /// is dropped, and may then give it to another table.
  ///
  /// A granted table that is created while nodes are down begins with the voters that are live, and
  /// the caller gets a warning (`Applied.warnings`, `RemoteConfiguration.notice`). The absent nodes
  /// get learners, which become voters once their nodes have returned and caught up, unless
  /// maintenance is paused. An original follower that you have demoted becomes a voter again in the
  /// same way after its node restarts; to keep fewer voters, attach a policy that asks for fewer.
  /// Only maintenance spreads a table to nodes that were unknown at its creation.
  ///
  /// - Parameter settings: For a control plane in this process. If they are all defaults, an
  ///   embedded one or a member uses its own, as a server always does.
  /// - Throws: `unknownDatabase`; `tableExists`, `tableNotPlaced`, `unknownPolicy`,
  ///   `invalidArgument` and `overLimit` of `Refusals`; its `unacceptedLoss` if a kept table has
  ///   the request's id.
  @discardableResult
  public func createTable(
    _ request: CreateTableRequest, settings: ShardingConfiguration = ShardingConfiguration()
  ) async throws(ClusterError) -> TableKey {
    try request.check()
    let batch = try await placingNewTables(of: CommandBatch(.createTable(request)), by: settings)
    let outcomes = try await propose(batch).outcomes
    guard case .createdTable(let key)? = outcomes.first else {
      preconditionFailure("creating a table answered \(outcomes)")
    }
    return key
  }

  /// The batch with placements for each `createTable` that has none, to create tables together with
  /// other changes. A client of a server returns it as it is, because the leader places the shards.
  public func placingNewTables(
    of batch: CommandBatch, by settings: ShardingConfiguration = ShardingConfiguration()
  ) async throws(ClusterError) -> CommandBatch {
    guard _parts.client == nil else { return batch }
    let own = settings == ShardingConfiguration() ? _parts.store?.placer : nil
    return try (own ?? settings).placing(batch, in: try await currentState(for: .nothing))
  }
}

extension ShardingConfiguration: ShardPlacer {
  package func placing(
    _ batch: CommandBatch, in state: ClusterSnapshot
  ) throws(ClusterError) -> CommandBatch {
    try check()
    return try batch.placingNewTables(in: state, by: self)
  }
}
