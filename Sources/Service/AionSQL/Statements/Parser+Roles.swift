import AionModel

extension Parser {
  /// - Returns: nil if the statement concerns another kind of object.
  mutating func roleStatement() throws(PostgresError) -> RoleStatement? {
    guard case .word(let object) = ahead(), ["role", "user", "group"].contains(object) else {
      return nil
    }
    let isCreation = isAt("create")
    let isDrop = isAt("drop")
    advance()
    advance()
    if isDrop {
      let ifExists = accept("if", "exists")
      var names = [try name()]
      while accept(sign: ",") { names.append(try name()) }
      return .drop(names, ifExists: ifExists)
    }
    let name = accept("current_user") ? "" : try name()
    if !isCreation, isAt("rename") || isAt("set") || isAt("reset") || isAt("in") {
      throw PostgresError.notOffered(
        "only the rights, the password and the limits of a role are changed here",
        hint: isAt("rename")
          ? "Use CREATE ROLE with the new name, ALTER DATABASE … OWNER TO, and DROP ROLE."
          : "SET changes a setting for one session.")
    }
    _ = accept("with")
    var options = isCreation && object == "user" ? [RoleOption.login(true)] : []
    while !isAtEnd, !isAt(sign: ";") {
      // No role has these attributes.
      if accept("noreplication") || accept("nobypassrls") { continue }
      options.append(try roleOption())
    }
    return isCreation ? .create(name, options) : .alter(name, options)
  }

  private mutating func roleOption() throws(PostgresError) -> RoleOption {
    guard case .word(let word) = token.kind else { throw unexpected() }
    let plain = ["superuser", "createdb", "createrole", "inherit", "login"]
    let isOn = !word.hasPrefix("no")
    let right = isOn ? word : String(word.dropFirst(2))
    if plain.contains(right) {
      advance()
      return switch right {
      case "superuser": .superuser(isOn)
      case "createdb": .createDatabase(isOn)
      case "createrole": .createRole(isOn)
      case "inherit": .inherit(isOn)
      default: .login(isOn)
      }
    }
    if accept("connection", "limit") { return .connectionLimit(try connectionLimit()) }
    _ = accept("encrypted")
    if accept("password") { return .password(accept("null") ? nil : try string()) }
    if accept("valid", "until") {
      let text = try string()
      if text == "infinity" { return .validUntil(nil) }
      return .validUntil(WallTime(microsecondsSince2000: try Timestamp.read(text)))
    }
    if ["replication", "bypassrls", "in", "role", "admin", "user", "sysid"].contains(right) {
      throw .notOffered(
        "roles have no \(word.uppercased()) here",
        hint: "Leave it out. A role reads its own databases; a superuser reads and follows all.",
        at: token.place)
    }
    throw unexpected()
  }
}
