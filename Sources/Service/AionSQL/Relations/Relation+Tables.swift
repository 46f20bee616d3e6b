import AionCatalog
import AionModel

// What the control plane knows, as tables.

extension Relation {
  static let tables: [Relation] = [
    Relation(
      .tables, "databases",
      [
        Column(name: "id", type: .int8), Column(name: "name", type: .text),
        Column(name: "owner", type: .text, summary: "A role."),
        Column(name: "encoding", type: .text), Column(name: "lc_collate", type: .text),
        Column(name: "lc_ctype", type: .text),
        Column(name: "tablespace_id", type: .int8, summary: "Null: the cluster's default."),
        Column(name: "connection_limit", type: .int8, summary: "Null: no limit."),
        Column(name: "is_template", type: .bool), Column(name: "allows_connections", type: .bool),
        Column(name: "created_at", type: .timestamptz),
      ], keyLength: 1, summary: "Databases of the cluster.",
      rows: .listed { context in context.state.databases().map(\.row) }),
    Relation(
      .tables, "roles",
      [
        Column(name: "name", type: .text), Column(name: "can_login", type: .bool),
        Column(name: "is_superuser", type: .bool),
        Column(name: "can_create_databases", type: .bool),
        Column(name: "can_create_roles", type: .bool), Column(name: "inherits", type: .bool),
        Column(name: "connection_limit", type: .int8, summary: "Null: no limit."),
        Column(name: "valid_until", type: .timestamptz, summary: "When its password expires."),
        Column(name: "has_password", type: .bool),
      ], keyLength: 1, summary: "Roles of the cluster, without their passwords.",
      rows: .listed { context in context.state.roles().map(\.row) }),
    Relation(
      .tables, "nodes",
      [
        Column(name: "node", type: .text),
        Column(name: "endpoint", type: .text, summary: "Where other nodes reach it."),
        Column(name: "is_live", type: .bool), Column(name: "is_draining", type: .bool),
        Column(
          name: "time_to_live", type: .interval,
          summary: "Silent for so long, it is marked down; null: it has no agent."),
        Column(name: "registered_at", type: .int8, summary: "The log index of its registration."),
        Column(name: "leaders", type: .int8), Column(name: "followers", type: .int8),
        Column(name: "learners", type: .int8),
      ], keyLength: 1, summary: "Nodes that host replicas of shards.",
      rows: .listed { context in
        context.state.nodes().map { node in
          let counts = context.state.replicaCounts(on: node.id)
          return node.row
            + [SQLValue(counts.leaders), SQLValue(counts.followers), SQLValue(counts.learners)]
        }
      }),
    Relation(
      .tables, "shards",
      [
        Column(name: "database_id", type: .int8), Column(name: "table_id", type: .int8),
        Column(name: "shard", type: .int8),
        Column(name: "leader", type: .text, summary: "The node whose replica leads."),
        Column(name: "epoch", type: .int8, summary: "The leader's fencing token."),
        Column(name: "voters", type: .int4), Column(name: "learners", type: .int4),
      ], keyLength: 3, summary: "Shards of all tables.", rows: .shards),
    Relation(
      .tables, "replicas",
      [
        Column(name: "database_id", type: .int8), Column(name: "table_id", type: .int8),
        Column(name: "shard", type: .int8), Column(name: "node", type: .text),
        Column(name: "role", type: .text, summary: "leader, follower or learner."),
        Column(name: "epoch", type: .int8, summary: "The log index that put it there."),
      ], keyLength: 4, summary: "Replicas of shards, each on its node.", rows: .replicas),
    Relation(
      .tables, "changes",
      [
        Column(name: "log_index", type: .int8, summary: "The log entry."),
        Column(name: "number", type: .int4, summary: "The command's place in the entry, from 0."),
        Column(
          name: "proposed_at", type: .timestamptz, summary: "By the clock of who proposed it."),
        Column(name: "command", type: .text, summary: "The command in words."),
      ], keyLength: 2, summary: "The newest commands that this member applied since it started.",
      rows: .listed { context in
        context.session.user.reading == .everything ? context.server.changes.flatMap(\.rows) : []
      }),
    Relation(
      .tables, "version",
      [
        Column(name: "log_index", type: .int8, summary: "The newest entry that is in here."),
        Column(name: "catalog_version", type: .int8, summary: "When what exists changed last."),
        Column(
          name: "placement_epoch", type: .int8, summary: "When where it runs changed last."),
      ], summary: "The version of the state that a statement reads; one row.",
      rows: .listed { context in
        let state = context.state
        return [
          [
            SQLValue(state.applied.rawValue), SQLValue(state.catalogVersion.rawValue),
            SQLValue(state.placementEpoch.rawValue),
          ]
        ]
      }),
  ]
}

extension SQLValue {
  fileprivate init(_ number: UInt32?) { self = number.map { SQLValue($0) } ?? .null }
  init(_ time: WallTime?) { self = time.map { .integer($0.microsecondsSince2000) } ?? .null }
}

extension DatabaseDescriptor {
  var row: [SQLValue] {
    [
      SQLValue(id.rawValue), SQLValue(name), SQLValue(owner), SQLValue(encoding), SQLValue(collate),
      SQLValue(ctype), SQLValue(tablespace?.rawValue), SQLValue(connectionLimit),
      SQLValue(isTemplate), SQLValue(allowsConnections), SQLValue(createdAt),
    ]
  }
}

extension ClusterRoleDescriptor {
  var row: [SQLValue] {
    [
      SQLValue(name), SQLValue(canLogin), SQLValue(isSuperuser), SQLValue(canCreateDatabase),
      SQLValue(canCreateRole), SQLValue(inheritsPrivileges), SQLValue(connectionLimit),
      SQLValue(validUntil), SQLValue(passwordHash != nil),
    ]
  }
}

extension NodeDescriptor {
  /// Without the numbers of its replicas.
  var row: [SQLValue] {
    [
      SQLValue(id.name), SQLValue(rpcEndpoint), SQLValue(isLive), SQLValue(isDraining),
      registration.map { SQLValue(Int64($0.timeToLive.milliseconds) * 1_000) } ?? .null,
      registration.map { SQLValue($0.epoch.rawValue) } ?? .null,
    ]
  }
}

extension ShardKey {
  /// One of the first three columns of `shards` and `replicas`.
  func value(_ column: Int) -> SQLValue {
    switch column {
    case 0: SQLValue(database.rawValue)
    case 1: SQLValue(table.relation.rawValue)
    default: SQLValue(shard.rawValue)
    }
  }
}

extension ShardDescriptor {
  var row: [SQLValue] { (0..<7).map(value) }

  /// A column of `shards`.
  func value(_ column: Int) -> SQLValue {
    switch column {
    case 0...2: key.value(column)
    case 3: SQLValue(leader?.node.name)
    case 4: leader.map { SQLValue($0.leaseEpoch.rawValue) } ?? .null
    case 5: SQLValue(placements.count { $0.role.isVoting })
    default: SQLValue(placements.count { !$0.role.isVoting })
    }
  }

  func row(of replica: ShardPlacement) -> [SQLValue] {
    (0..<6).map { replica.value($0, in: key) }
  }
}

extension ShardPlacement {
  /// A column of `replicas`.
  func value(_ column: Int, in key: ShardKey) -> SQLValue {
    switch column {
    case 0...2: key.value(column)
    case 3: SQLValue(node.name)
    case 4: SQLValue(role.description)
    default: SQLValue(leaseEpoch.rawValue)
    }
  }
}
