public import AionModel

/// One change to the replicated state. Docs/Reference/Semantics.md says what each command checks
/// and does.
///
/// A command carries everything that applying it needs, including times, so that every member
/// reaches the same state.
///
/// Each case has a struct in a file of its name, which conforms to `CatalogCommand`.
public enum Command: Hashable, Sendable {
  /// Creates the default database, unless it exists.
  case bootstrapDefault(owner: String)
  /// Creates a database under the next id.
  indirect case createDatabase(CreateDatabaseRequest, createdAt: WallTime)
  /// Removes a database with its tables, shards and metadata.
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
  /// have had this id.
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
  /// Removes one shard.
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

  /// Opens a session. The leader of a group logs `openRandomSession` in its place.
  case openSession
  /// Removes a session with its stored outcomes; does nothing if it is not open.
  case closeSession(SessionID)

  /// Raises the feature level, and never lowers it. Proposed only when every member knows the
  /// level.
  case raiseFeatureLevel(to: FeatureLevel)

  // The commands below need feature level 2.

  /// Creates a table with its shards. `placements` has the replicas for each range, with shards
  /// numbered from 0. If it is empty, a server chooses them, and so does `createTable(_:)`.
  indirect case createTable(CreateTableRequest, placements: [[ShardPlacement]] = [])
  /// Changes the name of a table, and its schema unless that is nil.
  indirect case renameTable(TableKey, to: String, schema: String? = nil)
  /// Replaces the definition of a table that has the expected version.
  case alterTable(TableKey, definition: [UInt8], expecting: LogIndex)
  /// Removes a table with its shards. It is refused while the table has an undecided transaction.
  case dropTable(TableKey)
  /// Gives a new shard the values from `at` on; nil: the upper half of a range of hashes.
  case splitShard(ShardKey, at: [UInt8]? = nil)

  /// Stores a policy or replaces it, whether or not the nodes can satisfy it.
  indirect case setPolicy(PlacementPolicy)
  /// Removes a policy that is attached to nothing.
  case dropPolicy(name: String)
  /// Attaches a policy; nil detaches the one that the target has.
  indirect case attachPolicy(String?, to: PolicyTarget)
  /// Sets attributes of a node, and removes others by their keys.
  case setNodeAttributes(NodeID, to: [NodeAttributeConstraint], removing: [String] = [])
  /// Pauses or resumes maintenance.
  case setMaintenancePaused(Bool)

  /// Stores a value of the engine. `expecting` is the index that the entry must have; zero if it
  /// must not exist.
  case putMetadata([UInt8], value: [UInt8], in: DatabaseID = .cluster, expecting: LogIndex? = nil)
  /// Removes a value of the engine; does nothing if there is none.
  case deleteMetadata([UInt8], in: DatabaseID = .cluster, expecting: LogIndex? = nil)

  /// `dropDatabase`, but refused while the database has an undecided transaction.
  case dropIdleDatabase(DatabaseID)
  /// `dropRole`, but refused while the role owns a database.
  case dropUnusedRole(name: String)
  /// `beginTxn` on shards that exist, with a record of its coordinator and start.
  indirect case startTxn(TxnScope, coordinator: NodeID, at: WallTime)

  /// Begins a change of a shard whose leadership is granted or reported.
  indirect case changeShard(ShardKey, to: ShardGoal, expecting: [ShardPlacement]? = nil)
  /// Stores the process and the disk of a node's host.
  indirect case registerHost(HostIdentity)
  /// Takes a step of a change; does nothing if the step is outdated.
  indirect case advanceShard(ShardStep)
  /// Reserves a stop of nodes, unless another node than those `beside` has one; a nil time ends it.
  /// It looks at no shard: `RemoteControlPlane.reserveStop` does.
  case reserveStop([NodeID], for: TimeToLive?, beside: [NodeID] = [])
  /// Lets a restored group grant shards again, once all of them are sealed.
  case confirmRestore

  /// As the first command, makes its batch apply once. A later batch with this key changes nothing:
  /// it gets the first one's outcome, or is refused if it has another fingerprint.
  case applyOnce(key: [UInt8], fingerprint: UInt64)

  // The commands below need feature level 3.

  /// Drops a table or a database, and keeps it for `undrop`. A server fills in a nil time.
  indirect case dropKeeping(DropTarget, until: WallTime? = nil)
  /// Brings back a kept table or database, under its own name or this one.
  indirect case undrop(DropTarget, as: String? = nil)
  /// Ends the keeping of a table or database.
  case purge(DropTarget)
  /// Erases a node's copy of a granted shard once a majority does without it, and fills it again.
  /// With `force` no majority is needed, and writes may be lost.
  indirect case rebuildCopy(ShardKey, on: NodeID, force: Bool = false)
  /// Removes a node, if it exists. No process can register it until `upsertNode` adds it again.
  case barNode(NodeID)
  /// Brings the catalog in line with the copies of the hosts; does nothing if it is outdated.
  indirect case reconcile(Reconciliation)

  // The commands below need feature level 5.

  /// Refuses its batch with `Refusals.conditionFailed` unless the condition holds. Writes nothing.
  case check(StateCondition)
  /// Removes all values of the engine with keys that begin with a prefix, which must not be empty.
  case deleteMetadataPrefix([UInt8], in: DatabaseID = .cluster)

  // The commands below need feature level 6.

  /// Opens a session under an id that the leader has drawn. Clients propose `openSession`.
  case openRandomSession(SessionID)
  /// Sets the most that all metadata may take. It is refused if the metadata takes more already.
  case setMetadataRoom(ByteCount)

  // The commands below need feature level 7.

  /// What the leader of a group logs for `applyOnce`. Only keys from the entries up to
  /// `expiredThrough` may go for it. The owner stands for the credential of the batch's author.
  indirect case claimKey([UInt8], fingerprint: UInt64, owner: UInt32, expiredThrough: LogIndex)
  /// What a control plane logs for `dropKeeping` of a database. Its time does not depend on the
  /// number of keys, and it is refused if dropped databases would keep more than the room.
  indirect case dropHidingKeys(DatabaseID, until: WallTime? = nil)
  /// As `putMetadata`, and gives the key this expiry. With nil, the key keeps the one that it has.
  indirect case putExpiring(
    [UInt8], value: [UInt8], in: DatabaseID = .cluster, expecting: LogIndex? = nil,
    expiry: KeyExpiry?)
  /// Renews a key that was put with `KeyExpiry.unlessRenewed`, if it still has this index.
  indirect case renewMetadata([UInt8], in: DatabaseID = .cluster, expecting: LogIndex)
  /// The leader's deletion of a key. It is skipped unless the key's expiry was set or last renewed
  /// by the entry `since`.
  indirect case expireMetadata([UInt8], in: DatabaseID, since: LogIndex)
  /// Adds to the integer of a key, which counts as 0 if it does not exist. Only a key that it
  /// creates gets the expiry.
  indirect case addToMetadata(
    [UInt8], amount: Int, in: DatabaseID = .cluster, atLeast: Int? = nil, atMost: Int? = nil,
    expiry: KeyExpiry? = nil)
  /// Removes the keys from one key up to another, without that one. Nil means no upper bound.
  indirect case deleteMetadataRange(from: [UInt8], before: [UInt8]?, in: DatabaseID = .cluster)
  /// Reserves numbers of the sequence with this name, none of them below `first`. The control plane
  /// fills in the time.
  indirect case reserveNumbers([UInt8], count: Int, first: Int = 1, at: WallTime? = nil)
  /// Adds up to 2,000 further keys to an index, and begins it if it does not exist. `createIndex`
  /// repeats it until the index is built.
  indirect case buildIndex(IndexDefinition)
  /// Removes an index, if it exists.
  indirect case dropIndex(IndexDefinition)

  /// Removes an index unless it is built. `createIndex` sends it after a build has failed. It needs
  /// feature level 9.
  indirect case dropUnfinishedIndex(IndexDefinition)
}

extension Command {
  /// Hands the struct of this command to the visitor.
  @inline(__always)
  func accept<Visitor: CommandVisitor>(
    _: Visitor.Type, _ target: inout Visitor.Target
  ) throws(Visitor.Failure) -> Visitor.Output {
    switch self {
    case .bootstrapDefault(let owner): try Visitor.visit(BootstrapDefault(owner: owner), &target)
    case .createDatabase(let request, let time):
      try Visitor.visit(CreateDatabase(request: request, createdAt: time), &target)
    case .dropDatabase(let id): try Visitor.visit(DropDatabase(id: id), &target)
    case .renameDatabase(let id, let name):
      try Visitor.visit(RenameDatabase(id: id, name: name), &target)
    case .setDatabaseOwner(let id, let owner):
      try Visitor.visit(SetDatabaseOwner(id: id, owner: owner), &target)
    case .setDatabaseTablespace(let id, let tablespace):
      try Visitor.visit(SetDatabaseTablespace(id: id, tablespace: tablespace), &target)
    case .setDatabaseConnectionLimit(let id, let limit):
      try Visitor.visit(SetDatabaseConnectionLimit(id: id, limit: limit), &target)
    case .setDatabaseAllowsConnections(let id, let isAllowed):
      try Visitor.visit(SetDatabaseAllowsConnections(id: id, isAllowed: isAllowed), &target)
    case .setDatabaseIsTemplate(let id, let isTemplate):
      try Visitor.visit(SetDatabaseIsTemplate(id: id, isTemplate: isTemplate), &target)
    case .restoreDatabase(let database):
      try Visitor.visit(RestoreDatabase(database: database), &target)
    case .upsertRole(let role): try Visitor.visit(UpsertRole(role: role), &target)
    case .dropRole(let name): try Visitor.visit(DropRole(name: name), &target)
    case .upsertNode(let node): try Visitor.visit(UpsertNode(node: node), &target)
    case .markNode(let id, let isLive): try Visitor.visit(MarkNode(id: id, isLive: isLive), &target)
    case .removeNode(let id): try Visitor.visit(RemoveNode(id: id), &target)
    case .setNodeDraining(let id, let isDraining):
      try Visitor.visit(SetNodeDraining(id: id, isDraining: isDraining), &target)
    case .registerNode(let id, let endpoint, let agent, let time, let renewing):
      try Visitor.visit(
        RegisterNode(
          id: id, endpoint: endpoint, agent: agent, timeToLive: time, renewing: renewing), &target)
    case .expireNode(let id, let registration):
      try Visitor.visit(ExpireNode(id: id, registration: registration), &target)
    case .upsertShard(let shard): try Visitor.visit(UpsertShard(shard: shard), &target)
    case .removeShards(let table): try Visitor.visit(RemoveShards(table: table), &target)
    case .removeShard(let key): try Visitor.visit(RemoveShard(key: key), &target)
    case .updatePlacement(let key, let placements, let expected):
      try Visitor.visit(
        UpdatePlacement(key: key, placements: placements, expected: expected), &target)
    case .transferLeadership(let key, let node):
      try Visitor.visit(TransferLeadership(key: key, node: node), &target)
    case .beginTxn(let scope): try Visitor.visit(BeginTxn(scope: scope), &target)
    case .allocateReadSnapshot(let shards):
      try Visitor.visit(AllocateReadSnapshot(shards: shards), &target)
    case .prepareTxn(let txn, let participants):
      try Visitor.visit(PrepareTxn(txn: txn, participants: participants), &target)
    case .decideTxn(let txn, let decision):
      try Visitor.visit(DecideTxn(txn: txn, decision: decision), &target)
    case .forgetTxn(let txn): try Visitor.visit(ForgetTxn(txn: txn), &target)
    case .openSession: try Visitor.visit(OpenSession(), &target)
    case .closeSession(let session): try Visitor.visit(CloseSession(session: session), &target)
    case .raiseFeatureLevel(let level): try Visitor.visit(RaiseFeatureLevel(level: level), &target)
    case .createTable(let request, let placements):
      try Visitor.visit(CreateTable(request: request, placements: placements), &target)
    case .renameTable(let key, let name, let schema):
      try Visitor.visit(RenameTable(key: key, name: name, schema: schema), &target)
    case .alterTable(let key, let bytes, let version):
      try Visitor.visit(AlterTable(key: key, definition: bytes, expected: version), &target)
    case .dropTable(let key): try Visitor.visit(DropTable(key: key), &target)
    case .splitShard(let key, let at): try Visitor.visit(SplitShard(key: key, point: at), &target)
    case .setPolicy(let policy): try Visitor.visit(SetPolicy(policy: policy), &target)
    case .dropPolicy(let name): try Visitor.visit(DropPolicy(name: name), &target)
    case .attachPolicy(let name, let object):
      try Visitor.visit(AttachPolicy(name: name, target: object), &target)
    case .setNodeAttributes(let id, let attributes, let removed):
      try Visitor.visit(
        SetNodeAttributes(id: id, attributes: attributes, removed: removed), &target)
    case .setMaintenancePaused(let isPaused):
      try Visitor.visit(SetMaintenancePaused(isPaused: isPaused), &target)
    case .putMetadata(let key, let value, let database, let index):
      try Visitor.visit(
        PutMetadata(target: .init(key, in: database, expecting: index), value: value), &target)
    case .deleteMetadata(let key, let database, let index):
      try Visitor.visit(DeleteMetadata(target: .init(key, in: database, expecting: index)), &target)
    case .dropIdleDatabase(let id):
      try Visitor.visit(DropIdleDatabase(drop: .init(id: id)), &target)
    case .dropUnusedRole(let name):
      try Visitor.visit(DropUnusedRole(drop: .init(name: name)), &target)
    case .startTxn(let scope, let node, let time):
      try Visitor.visit(
        StartTxn(begin: .init(scope: scope), coordinator: node, time: time), &target)
    case .changeShard(let key, let goal, let expected):
      try Visitor.visit(ChangeShard(key: key, goal: goal, expected: expected), &target)
    case .registerHost(let host): try Visitor.visit(RegisterHost(host: host), &target)
    case .advanceShard(let step): try Visitor.visit(AdvanceShard(step: step), &target)
    case .reserveStop(let nodes, let limit, let others):
      try Visitor.visit(ReserveStop(nodes: nodes, limit: limit, others: others), &target)
    case .confirmRestore: try Visitor.visit(ConfirmRestore(), &target)
    case .applyOnce(let key, let fingerprint):
      try Visitor.visit(ApplyOnce(key: key, fingerprint: fingerprint), &target)
    case .dropKeeping(let object, let until):
      try Visitor.visit(DropKeeping(target: object, until: until), &target)
    case .undrop(let object, let name):
      try Visitor.visit(Undrop(target: object, name: name), &target)
    case .purge(let object): try Visitor.visit(Purge(target: object), &target)
    case .rebuildCopy(let key, let node, let force):
      try Visitor.visit(RebuildCopy(key: key, node: node, isForced: force), &target)
    case .barNode(let id): try Visitor.visit(BarNode(id: id), &target)
    case .reconcile(let step): try Visitor.visit(Reconcile(step: step), &target)
    case .check(let condition): try Visitor.visit(CheckCondition(condition: condition), &target)
    case .deleteMetadataPrefix(let bytes, let id):
      try Visitor.visit(DeleteMetadataPrefix(prefix: .init(database: id, bytes: bytes)), &target)
    case .openRandomSession(let id): try Visitor.visit(OpenRandomSession(session: id), &target)
    case .setMetadataRoom(let room): try Visitor.visit(SetMetadataRoom(room: room), &target)
    case .claimKey(let key, let fingerprint, let owner, let index):
      try Visitor.visit(
        ClaimKey(key: key, fingerprint: fingerprint, owner: owner, expiredThrough: index), &target)
    case .dropHidingKeys(let id, let until):
      try Visitor.visit(DropHidingKeys(id: id, until: until), &target)
    case .putExpiring(let key, let value, let id, let index, let expiry):
      try Visitor.visit(
        PutExpiring(
          put: PutMetadata(target: .init(key, in: id, expecting: index), value: value),
          expiry: expiry), &target)
    case .renewMetadata(let key, let id, let index):
      try Visitor.visit(
        RenewMetadata(key: .init(database: id, bytes: key), expected: index), &target)
    case .expireMetadata(let key, let id, let since):
      try Visitor.visit(ExpireMetadata(key: .init(database: id, bytes: key), since: since), &target)
    case .addToMetadata(let key, let amount, let id, let least, let most, let expiry):
      try Visitor.visit(
        Addition(
          key: .init(database: id, bytes: key), amount: amount, least: least, most: most,
          expiry: expiry), &target)
    case .deleteMetadataRange(let start, let end, let id):
      try Visitor.visit(
        DeleteMetadataRange(range: .init(in: id, from: start, before: end)), &target)
    case .reserveNumbers(let name, let count, let first, let time):
      try Visitor.visit(ReserveNumbers(name: name, count: count, first: first, time: time), &target)
    case .buildIndex(let index): try Visitor.visit(BuildIndex(definition: index), &target)
    case .dropIndex(let index): try Visitor.visit(DropIndex(definition: index), &target)
    case .dropUnfinishedIndex(let index):
      try Visitor.visit(DropUnfinishedIndex(definition: index), &target)
    }
  }

  /// The commands that can be decoded, in the order of the cases. No other command can be encoded.
  static let decoders: [CommandDecoder] = [
    BootstrapDefault.decoder, CreateDatabase.decoder, DropDatabase.decoder, RenameDatabase.decoder,
    SetDatabaseOwner.decoder, SetDatabaseTablespace.decoder, SetDatabaseConnectionLimit.decoder,
    SetDatabaseAllowsConnections.decoder, SetDatabaseIsTemplate.decoder, RestoreDatabase.decoder,
    UpsertRole.decoder, DropRole.decoder, UpsertNode.decoder, MarkNode.decoder, RemoveNode.decoder,
    SetNodeDraining.decoder, RegisterNode.decoder, ExpireNode.decoder, UpsertShard.decoder,
    RemoveShards.decoder, RemoveShard.decoder, UpdatePlacement.decoder, TransferLeadership.decoder,
    BeginTxn.decoder, AllocateReadSnapshot.decoder, PrepareTxn.decoder, DecideTxn.decoder,
    ForgetTxn.decoder, OpenSession.decoder, CloseSession.decoder, RaiseFeatureLevel.decoder,
    CreateTable.decoder, RenameTable.decoder, AlterTable.decoder, DropTable.decoder,
    SplitShard.decoder, SetPolicy.decoder, DropPolicy.decoder, AttachPolicy.decoder,
    SetNodeAttributes.decoder, SetMaintenancePaused.decoder, PutMetadata.decoder,
    DeleteMetadata.decoder, DropIdleDatabase.decoder, DropUnusedRole.decoder, StartTxn.decoder,
    ChangeShard.decoder, RegisterHost.decoder, AdvanceShard.decoder, ReserveStop.decoder,
    ConfirmRestore.decoder, ApplyOnce.decoder, DropKeeping.decoder, Undrop.decoder, Purge.decoder,
    RebuildCopy.decoder, BarNode.decoder, Reconcile.decoder, CheckCondition.decoder,
    DeleteMetadataPrefix.decoder, OpenRandomSession.decoder, SetMetadataRoom.decoder,
    ClaimKey.decoder, DropHidingKeys.decoder, PutExpiring.decoder, RenewMetadata.decoder,
    ExpireMetadata.decoder, Addition.decoder, DeleteMetadataRange.decoder, ReserveNumbers.decoder,
    BuildIndex.decoder, DropIndex.decoder, DropUnfinishedIndex.decoder,
  ]
}
