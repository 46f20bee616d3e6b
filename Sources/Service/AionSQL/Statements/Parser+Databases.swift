extension Parser {
  /// - Returns: nil if the statement concerns another kind of object.
  mutating func databaseStatement() throws(PostgresError) -> DatabaseStatement? {
    guard ahead() == .word("database") else { return nil }
    let (isCreation, isDrop) = (isAt("create"), isAt("drop"))
    advance()
    advance()
    if isDrop {
      let ifExists = accept("if", "exists")
      let name = try name()
      _ = accept("with")
      // FORCE has no effect: this server has no connections to that database.
      if accept(sign: "(") {
        try expect("force")
        try expect(sign: ")")
      }
      return .drop(name, ifExists: ifExists)
    }
    let name = try name()
    if isCreation {
      _ = accept("with")
      var options: [DatabaseOption] = []
      while !isAtEnd, !isAt(sign: ";") { options += try creationOption() }
      return .create(name, options)
    }
    if accept("rename", "to") { return .rename(name, to: try self.name()) }
    if accept("owner", "to") { return .alter(name, [.owner(try ownerName())]) }
    if accept("set", "tablespace") { return .alter(name, [.tablespace(try self.name())]) }
    if isAt("set") || isAt("reset") {
      throw notOffered("a setting of a database", hint: "SET changes a setting for one session.")
    }
    _ = accept("with")
    var options: [DatabaseOption] = []
    repeat { options.append(try option()) } while !isAtEnd && !isAt(sign: ";")
    return .alter(name, options)
  }

  /// Parses an option of `CREATE DATABASE`. The `=` is optional.
  private mutating func creationOption() throws(PostgresError) -> [DatabaseOption] {
    if accept("owner") {
      _ = accept(sign: "=")
      return [.owner(try ownerName())]
    }
    let words: [(String, (String) -> [DatabaseOption])] = [
      ("template", { [.template($0)] }), ("encoding", { [.encoding($0)] }),
      ("locale", { [.collate($0), .ctype($0)] }), ("lc_collate", { [.collate($0)] }),
      ("lc_ctype", { [.ctype($0)] }), ("tablespace", { [.tablespace($0)] }),
    ]
    for (word, options) in words where accept(word) {
      _ = accept(sign: "=")
      return options(try nameOrString())
    }
    return [try option()]
  }

  private mutating func option() throws(PostgresError) -> DatabaseOption {
    if accept("connection", "limit") {
      _ = accept(sign: "=")
      return .connectionLimit(try connectionLimit())
    }
    if accept("allow_connections") { return .allowsConnections(try truth()) }
    if accept("is_template") { return .isTemplate(try truth()) }
    throw unexpected()
  }

  /// Returns nil for -1, which means no limit.
  mutating func connectionLimit() throws(PostgresError) -> UInt32? {
    let limit = try wholeNumber()
    guard limit >= -1, limit <= Int(Int32.max) else {
      throw PostgresError(.invalidParameterValue, "invalid connection limit: \(limit)")
    }
    return limit == -1 ? nil : UInt32(limit)
  }

  private mutating func truth() throws(PostgresError) -> Bool {
    _ = accept(sign: "=")
    if accept("true") || accept("on") { return true }
    if accept("false") || accept("off") { return false }
    throw unexpected()
  }

  /// The empty name stands for the session's role.
  private mutating func ownerName() throws(PostgresError) -> String {
    accept("current_user") || accept("session_user") ? "" : try name()
  }

  private mutating func nameOrString() throws(PostgresError) -> String {
    if case .string = token.kind { return try string() }
    return try name()
  }
}
