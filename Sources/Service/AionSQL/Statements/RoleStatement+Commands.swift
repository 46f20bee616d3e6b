import AionCatalog
import AionModel

extension RoleStatement {
  /// Whether the statement changes nothing but the password of the named role.
  func isOwnPassword(of name: String) -> Bool {
    guard case .alter(let role, let options) = self, !options.isEmpty,
      role.isEmpty || FoldedName(role) == FoldedName(name)
    else {
      return false
    }
    return options.allSatisfy { if case .password = $0 { true } else { false } }
  }

  private func checkPermission(of user: SessionUser) throws(PostgresError) {
    if user.mayChangeRoles || user.mayChangeOwnPassword && isOwnPassword(of: user.name) { return }
    let verb = tag.split(separator: " ")[0].lowercased()
    throw PostgresError(
      .insufficientPrivilege, "permission denied to \(verb) role",
      hint: "A superuser, or a role with CREATEROLE, may.")
  }

  func commands(
    in state: ClusterSnapshot, by user: SessionUser, hash: PasswordHashing
  ) throws(PostgresError) -> [Command] {
    try checkPermission(of: user)
    switch self {
    case .create(let name, let options):
      guard state.role(named: name) == nil else {
        throw PostgresError(.duplicateObject, "role \"\(name)\" already exists")
      }
      var role = ClusterRoleDescriptor(name: name)
      for option in options { try option.apply(to: &role, hash: hash) }
      try Self.check(role.isSuperuser, user)
      try Self.checkTakesNoDatabase(as: name, in: state, user)
      return [.upsertRole(role)]
    case .alter(let name, let options):
      let old = try Self.role(name.isEmpty ? user.name : name, in: state)
      var role = old
      for option in options { try option.apply(to: &role, hash: hash) }
      if !isOwnPassword(of: user.name) { try Self.check(old.isSuperuser || role.isSuperuser, user) }
      if role.passwordHash != old.passwordHash, FoldedName(role.name) != FoldedName(user.name) {
        try Self.checkTakesNoDatabase(as: role.name, in: state, user)
      }
      return [.upsertRole(role)]
    case .drop(let names, let ifExists):
      var commands: [Command] = []
      for name in names where !ifExists || state.role(named: name) != nil {
        let role = try Self.role(name, in: state)
        guard !user.isRole || FoldedName(role.name) != FoldedName(user.name) else {
          throw PostgresError(
            "55006", "current user cannot be dropped", hint: "Connect as another role.")
        }
        try Self.check(role.isSuperuser, user)
        try Self.checkOwnsNothing(role, in: state)
        commands.append(.dropUnusedRole(name: role.name))
      }
      return commands
    }
  }

  private static func role(
    _ name: String, in state: ClusterSnapshot
  ) throws(PostgresError) -> ClusterRoleDescriptor {
    guard let role = state.role(named: name) else {
      throw PostgresError(.undefinedObject, "role \"\(name)\" does not exist")
    }
    return role
  }

  /// A later role of the same name would inherit the databases.
  private static func checkOwnsNothing(
    _ role: ClusterRoleDescriptor, in state: ClusterSnapshot
  ) throws(PostgresError) {
    let owned = state.databases().filter { $0.isOwned(by: role.name) }
    guard !owned.isEmpty else { return }
    throw PostgresError(
      "2BP01", "role \"\(role.name)\" cannot be dropped because some objects depend on it",
      detail: owned.prefix(100).map { "owner of database \($0.name)" }.joined(separator: "\n"),
      hint: "ALTER DATABASE … OWNER TO gives a database to another role.")
  }

  /// A user who chooses the password for an owner's name can read that owner's keys. A kept
  /// database counts, because its drop can be undone.
  private static func checkTakesNoDatabase(
    as name: String, in state: ClusterSnapshot, _ user: SessionUser
  ) throws(PostgresError) {
    guard !user.isSuperuser else { return }
    let databases = state.databases() + state.keptObjects().compactMap(\.database)
    guard let owned = databases.first(where: { $0.isOwned(by: name) }) else { return }
    throw PostgresError(
      .insufficientPrivilege,
      "must be superuser to create the owner of a database, or to set its password",
      detail: "\(name) is the owner of database \(owned.name)")
  }

  private static func check(
    _ concernsSuperuser: Bool, _ user: SessionUser
  ) throws(PostgresError) {
    guard concernsSuperuser, !user.isSuperuser else { return }
    throw PostgresError(
      .insufficientPrivilege, "must be superuser to create, change or drop a superuser")
  }
}

extension RoleOption {
  fileprivate func apply(
    to role: inout ClusterRoleDescriptor, hash: PasswordHashing
  ) throws(PostgresError) {
    switch self {
    case .superuser(let isOn): role.isSuperuser = isOn
    case .createDatabase(let isOn): role.canCreateDatabase = isOn
    case .createRole(let isOn): role.canCreateRole = isOn
    case .inherit(let isOn): role.inheritsPrivileges = isOn
    case .login(let isOn): role.canLogin = isOn
    case .connectionLimit(let limit): role.connectionLimit = limit
    case .validUntil(let end): role.validUntil = end
    case .password(nil): role.passwordHash = nil
    case .password(let text?): role.passwordHash = try hash(text)
    }
  }
}
