import AionCatalog
import AionModel

extension DatabaseStatement {
  func commands(
    in state: ClusterSnapshot, by user: SessionUser, now: WallTime
  ) throws(PostgresError) -> [Command] {
    switch self {
    case .create(let name, let options):
      guard user.mayCreateDatabases else {
        throw PostgresError(.insufficientPrivilege, "permission denied to create database")
      }
      guard state.database(named: name) == nil else {
        throw PostgresError("42P04", "database \"\(name)\" already exists")
      }
      var request = CreateDatabaseRequest(name: name, owner: user.name)
      for option in options { try option.apply(to: &request, user, state) }
      if let template = request.standardTemplate, state.database(named: template) == nil {
        request.template = nil
      }
      if let refusal = request.template.flatMap(state.objection(toTemplate:)) {
        throw PostgresError(SQLState(refusal.sqlState), refusal.message)
      }
      return [.createDatabase(request, createdAt: now)]
    case .alter(let name, let options):
      let id = try Self.database(name, in: state, of: user).id
      var commands: [Command] = []
      for option in options { commands.append(try option.command(for: id, user, state)) }
      return commands
    case .rename(let name, let newName):
      let id = try Self.database(name, in: state, of: user).id
      guard user.mayCreateDatabases else {
        throw PostgresError(
          .insufficientPrivilege, "permission denied to rename database",
          hint: "A superuser, or an owner with CREATEDB, may.")
      }
      return [.renameDatabase(id, to: newName)]
    case .drop(let name, let ifExists):
      if ifExists, state.database(named: name) == nil { return [] }
      let id = try Self.database(name, in: state, of: user).id
      return [.dropKeeping(.database(id))]
    }
  }

  /// Finds a database that the user may change: its own, or any for a superuser.
  private static func database(
    _ name: String, in state: ClusterSnapshot, of user: SessionUser
  ) throws(PostgresError) -> DatabaseDescriptor {
    guard let database = state.database(named: name) else {
      throw PostgresError(.invalidCatalogName, "database \"\(name)\" does not exist")
    }
    guard user.isSuperuser || user.owns(database) else {
      throw PostgresError(.insufficientPrivilege, "must be owner of database \(database.name)")
    }
    return database
  }
}

extension DatabaseOption {
  fileprivate func apply(
    to request: inout CreateDatabaseRequest, _ user: SessionUser, _ state: ClusterSnapshot
  ) throws(PostgresError) {
    switch self {
    case .owner(let name): request.owner = try Self.owner(name, user, state)
    case .template(let name): request.template = name
    case .encoding(let encoding):
      guard Encoding.number(of: encoding) >= 0 else {
        throw PostgresError(
          .undefinedObject, "\(encoding) is not a valid encoding name",
          hint: "Name an encoding of PostgreSQL, such as UTF8.")
      }
      request.encoding = encoding
    case .collate(let locale): request.collate = locale
    case .ctype(let locale): request.ctype = locale
    case .tablespace(let name): request.tablespace = try Self.tablespace(name)
    case .connectionLimit(let limit): request.connectionLimit = limit
    case .allowsConnections(let isOn): request.allowsConnections = isOn
    case .isTemplate(let isOn): request.isTemplate = isOn
    }
  }

  fileprivate func command(
    for database: DatabaseID, _ user: SessionUser, _ state: ClusterSnapshot
  ) throws(PostgresError) -> Command {
    switch self {
    case .owner(let name): return .setDatabaseOwner(database, to: try Self.owner(name, user, state))
    case .tablespace(let name):
      return .setDatabaseTablespace(database, to: try Self.tablespace(name))
    case .connectionLimit(let limit): return .setDatabaseConnectionLimit(database, to: limit)
    case .allowsConnections(let isOn): return .setDatabaseAllowsConnections(database, to: isOn)
    case .isTemplate(let isOn): return .setDatabaseIsTemplate(database, to: isOn)
    case .template, .encoding, .collate, .ctype:
      throw PostgresError.notOffered("this stays as it was when the database was created")
    }
  }

  private static func owner(
    _ name: String, _ user: SessionUser, _ state: ClusterSnapshot
  ) throws(PostgresError) -> String {
    // A client with a certificate, or an anonymous client, can own databases without a role.
    if name.isEmpty || FoldedName(name) == FoldedName(user.name) { return user.name }
    guard let role = state.role(named: name) else {
      throw PostgresError(.undefinedObject, "role \"\(name)\" does not exist")
    }
    guard user.isSuperuser else {
      throw PostgresError(.insufficientPrivilege, "must be member of role \"\(name)\"")
    }
    return role.name
  }

  private static func tablespace(_ name: String) throws(PostgresError) -> TablespaceID {
    switch name {
    case "pg_default": return .pgDefault
    case "pg_global": return .pgGlobal
    default:
      throw PostgresError(.undefinedObject, "tablespace \"\(name)\" does not exist")
    }
  }
}
