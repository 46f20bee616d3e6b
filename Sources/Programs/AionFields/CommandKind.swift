package import AionCatalog

/// The kind of a command, for filters and for counting.
package enum CommandKind: String, CaseIterable, Sendable {
  case bootstrapDefault, createDatabase, dropDatabase, renameDatabase, setDatabaseOwner
  case setDatabaseTablespace, setDatabaseConnectionLimit, setDatabaseAllowsConnections
  case setDatabaseIsTemplate, restoreDatabase
  case upsertRole, dropRole
  case upsertNode, markNode, removeNode, setNodeDraining, registerNode, expireNode
  case upsertShard, removeShards, removeShard, updatePlacement, transferLeadership
  case beginTxn, allocateReadSnapshot, prepareTxn, decideTxn, forgetTxn
  case openSession, closeSession, raiseFeatureLevel
}

extension Command {
  package var kind: CommandKind {
    switch self {
    case .bootstrapDefault: .bootstrapDefault
    case .createDatabase: .createDatabase
    case .dropDatabase: .dropDatabase
    case .renameDatabase: .renameDatabase
    case .setDatabaseOwner: .setDatabaseOwner
    case .setDatabaseTablespace: .setDatabaseTablespace
    case .setDatabaseConnectionLimit: .setDatabaseConnectionLimit
    case .setDatabaseAllowsConnections: .setDatabaseAllowsConnections
    case .setDatabaseIsTemplate: .setDatabaseIsTemplate
    case .restoreDatabase: .restoreDatabase
    case .upsertRole: .upsertRole
    case .dropRole: .dropRole
    case .upsertNode: .upsertNode
    case .markNode: .markNode
    case .removeNode: .removeNode
    case .setNodeDraining: .setNodeDraining
    case .registerNode: .registerNode
    case .expireNode: .expireNode
    case .upsertShard: .upsertShard
    case .removeShards: .removeShards
    case .removeShard: .removeShard
    case .updatePlacement: .updatePlacement
    case .transferLeadership: .transferLeadership
    case .beginTxn: .beginTxn
    case .allocateReadSnapshot: .allocateReadSnapshot
    case .prepareTxn: .prepareTxn
    case .decideTxn: .decideTxn
    case .forgetTxn: .forgetTxn
    case .openSession: .openSession
    case .closeSession: .closeSession
    case .raiseFeatureLevel: .raiseFeatureLevel
    }
  }
}
