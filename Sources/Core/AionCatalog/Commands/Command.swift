public import AionModel

/// One change to the replicated state. Docs/Semantics.md says what each command checks and does.
///
/// A command carries everything that applying it needs, including times, so that every member
/// reaches the same state.
public enum Command: Hashable, Sendable {
  /// Creates the default database, unless it exists.
  case bootstrapDefault(owner: String)
  /// Creates a database under the next id.
  indirect case createDatabase(CreateDatabaseRequest, createdAt: WallTime)
  /// Removes a database and all its shards.
  case dropDatabase(DatabaseID)
  /// Changes the name of a database.
  case renameDatabase(DatabaseID, to: String)
  /// Changes the owner of a database.
  case setDatabaseOwner(DatabaseID, to: String)
  /// Changes the default tablespace of a database; nil: the cluster's default.
  case setDatabaseTablespace(DatabaseID, to: TablespaceID?)
  /// Limits the concurrent connections to a database; nil: no limit.
  case setDatabaseConnectionLimit(DatabaseID, to: UInt32?)
  /// Allows or forbids connections to a database.
  case setDatabaseAllowsConnections(DatabaseID, to: Bool)
  /// Marks a database as a template, or removes the mark.
  case setDatabaseIsTemplate(DatabaseID, to: Bool)
  /// Creates a database from a backup under the id that it has there. No other database may ever
  /// have had this id. Needs feature level 1.
  indirect case restoreDatabase(DatabaseDescriptor)

  /// Creates a role or replaces it.
  indirect case upsertRole(ClusterRoleDescriptor)
  /// Removes a role; does nothing if it does not exist.
  case dropRole(name: String)

  /// Registers a node or replaces its descriptor. A known node keeps its draining mark.
  case upsertNode(NodeDescriptor)
  /// Marks a node live or down.
  case markNode(NodeID, live: Bool)
  /// Removes a node. It is refused while the node hosts replicas.
  case removeNode(NodeID)
  /// Starts or stops draining a node. Planners move all replicas away from a draining node.
  case setNodeDraining(NodeID, to: Bool)
  /// Registers a node for its agent, which must send heartbeats from then on. With `renewing` the
  /// agent continues an earlier registration: the command does nothing if another agent has
  /// registered the node since, and is refused if the node was removed.
  indirect case registerNode(
    NodeID, rpcEndpoint: String, agent: AgentID, timeToLive: TimeToLive,
    renewing: PlacementEpoch? = nil)
  /// Marks a node down because its agent was silent for too long or has signed off. Does nothing if
  /// the node has a newer registration.
  case expireNode(NodeID, registration: PlacementEpoch)

  /// Creates a shard or replaces its placements.
  case upsertShard(ShardDescriptor)
  /// Removes all shards of a table.
  case removeShards(of: TableKey)
  /// Removes one shard. Needs feature level 1.
  case removeShard(ShardKey)
  /// Replaces the placements of a shard.
  ///
  /// With `expecting`, the command is refused unless the shard has these nodes with these roles.
  /// The epochs in `expecting` are ignored.
  case updatePlacement(ShardKey, to: [ShardPlacement], expecting: [ShardPlacement]? = nil)
  /// Makes the shard's replica on this node its leader, and the old leader a follower.
  case transferLeadership(ShardKey, to: NodeID)

  /// Creates a transaction under the next id.
  case beginTxn(TxnScope)
  /// Returns the index of this log entry as the timestamp for reading the shards. Stores nothing.
  case allocateReadSnapshot([ShardKey])
  /// Marks a transaction prepared, and stores its participants with their leaders.
  case prepareTxn(TxnID, participants: [TxnParticipant])
  /// Commits or aborts a transaction.
  case decideTxn(TxnID, TxnDecision)
  /// Removes the record of a decided transaction.
  case forgetTxn(TxnID)

  /// Opens a session under the next id.
  case openSession
  /// Removes a session with its stored outcomes; does nothing if it is not open.
  case closeSession(SessionID)

  /// Raises the feature level, and never lowers it. Proposed only when every member knows the
  /// level.
  case raiseFeatureLevel(to: FeatureLevel)
}

extension Command {
  /// The feature levels that the command needs.
  public var levels: CommandLevels {
    switch self {
    case .removeShard, .restoreDatabase: CommandLevels(needed: 1, known: 1)
    // Release 0.1.0 does not know the command itself.
    case .raiseFeatureLevel(let level): CommandLevels(needed: .first, known: max(level, 1))
    default: .first
    }
  }
}
