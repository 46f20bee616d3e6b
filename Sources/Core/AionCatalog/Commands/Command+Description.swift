import AionModel

extension Command: CustomStringConvertible {
  /// Describes the command on one line, for people. The hash of a password appears as `<redacted>`.
  public var description: String {
    var words = Words()
    write(to: &words)
    return words.text
  }

  /// Adds the description of the command.
  package func write(to words: inout Words) {
    switch self {
    case .bootstrapDefault, .createDatabase, .dropDatabase, .renameDatabase, .setDatabaseOwner,
      .setDatabaseTablespace, .setDatabaseConnectionLimit, .setDatabaseAllowsConnections,
      .setDatabaseIsTemplate, .restoreDatabase:
      words.add(databaseWords)
    case .upsertRole(let role):
      words.add("upsert ")
      words.add(role)
    case .dropRole(let name):
      words.add("drop role ")
      words.quote(name)
    case .upsertNode, .markNode, .removeNode, .setNodeDraining, .registerNode, .expireNode:
      writeNodeWords(to: &words)
    case .upsertShard(let shard):
      words.add("upsert shard ")
      words.add(shard.key)
      words.add(" on ")
      words.add(shard.placements)
    case .removeShards(let table):
      words.add("remove the shards of table ")
      words.add(table)
    case .removeShard(let key):
      words.add("remove shard ")
      words.add(key)
    case .updatePlacement(let key, let placements, let expected):
      words.add("place ")
      words.add(key)
      words.add(" on ")
      words.add(placements)
      guard let expected else { return }
      words.add(", expecting ")
      words.add(expected)
    case .transferLeadership(let key, let node):
      words.add("transfer leadership of ")
      words.add(key)
      words.add(" to ")
      words.add(node)
    case .beginTxn, .allocateReadSnapshot, .prepareTxn, .decideTxn, .forgetTxn:
      writeTransactionWords(to: &words)
    case .openSession: words.add("open a session")
    case .closeSession(let session):
      words.add("close session ")
      words.add(session)
    case .raiseFeatureLevel(let level): words.add("raise the feature level to \(level)")
    }
  }

  private func writeNodeWords(to words: inout Words) {
    switch self {
    case .upsertNode(let node):
      words.add("upsert node ")
      words.add(node.id)
      words.add(" at ")
      words.quote(node.rpcEndpoint)
      words.add(node.isLive ? ", live" : ", down")
      if node.isDraining { words.add(", draining") }
    case .markNode(let id, let live):
      words.add("mark node ")
      words.add(id)
      words.add(live ? " live" : " down")
    case .removeNode(let id):
      words.add("remove node ")
      words.add(id)
    case .setNodeDraining(let id, let draining):
      words.add(draining ? "drain node " : "stop draining node ")
      words.add(id)
    case .registerNode(let id, let endpoint, let agent, let timeToLive, let renewing):
      words.add("register node ")
      words.add(id)
      words.add(" at ")
      words.quote(endpoint)
      words.add(", agent \(agent), time to live \(timeToLive)")
      if let renewing { words.add(", renewing \(renewing)") }
    case .expireNode(let id, let registration):
      words.add("expire node ")
      words.add(id)
      words.add(", registered at \(registration)")
    default: break
    }
  }

  private var databaseWords: String {
    switch self {
    case .bootstrapDefault(let owner): "bootstrap the default database, owner \(quoted(owner))"
    case .createDatabase(let request, let createdAt): "\(request.words), created \(createdAt)"
    case .dropDatabase(let id): "drop database \(id)"
    case .renameDatabase(let id, let name): "rename database \(id) to \(quoted(name))"
    case .setDatabaseOwner(let id, let owner): "set owner of database \(id) to \(quoted(owner))"
    case .setDatabaseTablespace(let id, let tablespace):
      "set tablespace of database \(id) to \(tablespace.map(\.description) ?? "the default")"
    case .setDatabaseConnectionLimit(let id, let limit):
      "set connection limit of database \(id) to \(limit.map(String.init) ?? "none")"
    case .setDatabaseAllowsConnections(let id, let allowed):
      "\(allowed ? "allow" : "forbid") connections to database \(id)"
    case .setDatabaseIsTemplate(let id, let isTemplate):
      "mark database \(id) as \(isTemplate ? "a template" : "no template")"
    case .restoreDatabase(let database):
      "restore database \(database.id), created \(database.createdAt): "
        + CreateDatabaseRequest(like: database).words.dropFirst("create database ".count)
    default: ""
    }
  }

  private func writeTransactionWords(to words: inout Words) {
    switch self {
    case .beginTxn(let scope):
      words.add("begin a transaction, ")
      words.add(scope)
    case .allocateReadSnapshot(let shards):
      words.add("allocate a read snapshot of ")
      words.list(shards) { $0.add($1) }
    case .prepareTxn(let txn, let participants):
      words.add("prepare transaction \(txn) with ")
      words.list(participants) { words, participant in
        words.add(participant.shard)
        guard let leader = participant.leader else { return }
        words.add(" led by ")
        words.add(leader)
      }
    case .decideTxn(let txn, let decision): words.add("\(decision) transaction \(txn)")
    case .forgetTxn(let txn): words.add("forget transaction \(txn)")
    default: break
    }
  }
}

extension CommandBatch: CustomStringConvertible {
  /// Describes the batch on one line: its session, the versions that it expects, and its commands,
  /// separated by semicolons.
  public var description: String {
    var conditions: [String] = []
    if let expectedCatalogVersion { conditions.append("catalog version \(expectedCatalogVersion)") }
    if let expectedPlacementEpoch { conditions.append("placement epoch \(expectedPlacementEpoch)") }
    let prefix = conditions.isEmpty ? "" : "if \(conditions.joined(separator: " and ")): "
    let session = stamp.map { "\($0): " } ?? ""
    return session + prefix + commands.map(\.description).joined(separator: "; ")
  }
}

extension SessionStamp: CustomStringConvertible {
  /// The session and the sequence numbers, for people.
  public var description: String {
    var words = Words()
    write(to: &words)
    return words.text
  }

  /// Adds the description of the stamp.
  package func write(to words: inout Words) {
    words.add("session ")
    words.add(session)
    words.add(", write ")
    words.add(sequence)
    words.add(", answered below ")
    words.add(answeredBelow)
  }
}

extension CreateDatabaseRequest {
  fileprivate var words: String {
    var parts = ["create database \(quoted(name))", "owner \(quoted(owner))"]
    if let template { parts.append("template \(quoted(template))") }
    parts.append("encoding \(quoted(encoding))")
    parts.append("collate \(quoted(collate))")
    parts.append("ctype \(quoted(ctype))")
    if let tablespace { parts.append("tablespace \(tablespace)") }
    if let connectionLimit { parts.append("connection limit \(connectionLimit)") }
    if isTemplate { parts.append("a template") }
    if !allowsConnections { parts.append("no connections") }
    return parts.joined(separator: ", ")
  }
}

extension Words {
  fileprivate mutating func add(_ role: ClusterRoleDescriptor) {
    add("role ")
    quote(role.name)
    if role.canLogin { add(", login") }
    if role.isSuperuser { add(", superuser") }
    if role.canCreateDatabase { add(", createdb") }
    if role.canCreateRole { add(", createrole") }
    if !role.inheritsPrivileges { add(", noinherit") }
    if let limit = role.connectionLimit {
      add(", connection limit ")
      add(UInt64(limit))
    }
    if let validUntil = role.validUntil { add(", valid until \(validUntil)") }
    if let passwordHash = role.passwordHash { add(", password \(passwordHash)") }
  }

  fileprivate mutating func add(_ placements: [ShardPlacement]) {
    bytes.append(UInt8(ascii: "["))
    list(placements) { words, placement in
      words.add(placement.node)
      words.bytes.append(UInt8(ascii: " "))
      words.add(placement.role.description)
    }
    bytes.append(UInt8(ascii: "]"))
  }

  fileprivate mutating func add(_ scope: TxnScope) {
    switch scope {
    case .local: add("local")
    case .singleShard(let key):
      add("on ")
      add(key)
    case .readOnlyMultiShard(let snapshot, let shards):
      add("reading ")
      list(shards) { $0.add($1) }
      add(" at \(snapshot)")
    case .multiShardWrite(let coordinator, let shards):
      add("writing ")
      list(shards) { $0.add($1) }
      add(", coordinator ")
      add(coordinator)
    }
  }
}

/// The text in quotation marks, with its control characters escaped.
private func quoted(_ text: String) -> String {
  var words = Words()
  words.quote(text)
  return words.text
}
