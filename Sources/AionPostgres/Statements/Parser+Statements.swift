extension Parser {
  mutating func statement() throws(PostgresError) -> Statement {
    if isAt(sign: "("), isQuery() { return .query(try query()) }
    guard case .word(let word) = token.kind else { throw unexpected() }
    switch word {
    case "show": return try show()
    case "set", "reset": return try set()
    case "begin", "start", "commit", "end", "rollback", "abort", "savepoint", "release":
      return try transaction()
    case "discard":
      advance()
      if accept("all") { return .discardAll }
      _ = try name()
      return .nothing(tag: "DISCARD")
    case "deallocate":
      advance()
      _ = accept("prepare")
      return accept("all") ? .deallocate(nil) : .deallocate(try name())
    case "unlisten":
      advance()
      if !accept(sign: "*") { _ = try name() }
      return .nothing(tag: "UNLISTEN")
    case "close":
      advance()
      return .close(accept("all") ? nil : try name())
    case "select", "values", "with", "table":
      if word == "select", let constants = constants() { return .constants(constants) }
      return .query(try query())
    case "declare": return try declaration()
    case "fetch": return try fetch()
    case "copy": return try copy()
    case "create", "alter", "drop":
      if let statement = try roleStatement() { return .change(.role(statement)) }
      if let statement = try databaseStatement() { return .change(.database(statement)) }
      throw refusal(of: word)
    default:
      if let command = try replicationCommand(word) { return .replicate(command) }
      throw refusal(of: word)
    }
  }

  // MARK: - Settings

  private mutating func show() throws(PostgresError) -> Statement {
    advance()
    if accept("all") { return .showAll }
    if accept("transaction", "isolation", "level") { return .show("transaction_isolation") }
    if accept("time", "zone") { return .show("timezone") }
    if accept("session", "authorization") { return .show("session_authorization") }
    return .show(try settingName())
  }

  private mutating func settingName() throws(PostgresError) -> String {
    var name = try name()
    while accept(sign: ".") { name += ".\(try self.name())" }
    return name
  }

  private mutating func set() throws(PostgresError) -> Statement {
    let isReset = accept("reset")
    if !isReset { advance() }
    if isReset, accept("all") { return .resetAll }
    if isReset, isAt("role") || isAt("session") {
      advance()
      _ = accept("authorization")
      return .nothing(tag: "RESET")
    }
    if isReset { return .set(try settingName(), nil) }
    if isAt("session", "characteristics") || isAt("transaction") {
      while !isAtEnd, !isAt(sign: ";") { advance() }
      return .nothing(tag: "SET")
    }
    if !isAt("session", "authorization") { _ = accept("session") || accept("local") }
    if isAt("role") || isAt("session") {
      throw PostgresError.notOffered(
        "a session stays with the role that it began with", hint: "Connect as the other role.")
    }
    if accept("names") { return .set("client_encoding", try value()) }
    let name = accept("time", "zone") ? "timezone" : try settingName()
    guard accept(sign: "=") || accept("to") || name == "timezone" else { throw unexpected() }
    return .set(name, try value())
  }

  /// The value of a setting; several are joined with commas.
  private mutating func value() throws(PostgresError) -> String? {
    if accept("default") { return nil }
    var values: [String] = []
    repeat {
      switch token.kind {
      case .string(let text), .name(let text), .word(let text), .number(let text):
        advance()
        values.append(text)
      case .sign("-"): values.append("\(try wholeNumber())")
      default: throw unexpected()
      }
    } while accept(sign: ",")
    return values.joined(separator: ", ")
  }

  // MARK: - Transactions

  private mutating func transaction() throws(PostgresError) -> Statement {
    if accept("begin") {
      _ = accept("work") || accept("transaction")
      return .begin(tag: "BEGIN", isRepeatable: try transactionModes())
    }
    if accept("start") {
      try expect("transaction")
      return .begin(tag: "START TRANSACTION", isRepeatable: try transactionModes())
    }
    if accept("savepoint") { return .savepoint(try name()) }
    if accept("release") {
      _ = accept("savepoint")
      return .release(try name())
    }
    let isCommit = isAt("commit") || isAt("end")
    advance()
    _ = accept("work") || accept("transaction")
    if !isCommit, accept("to") {
      _ = accept("savepoint")
      return .rollbackTo(try name())
    }
    if isAt("prepared") {
      throw PostgresError.notOffered(
        "there are no prepared transactions", hint: "Nothing is needed: changes are done at once.")
    }
    if accept("and") {
      _ = accept("no")
      try expect("chain")
    }
    return isCommit ? .commit : .rollback
  }

  /// - Returns: Whether all statements of the transaction are to see one version.
  private mutating func transactionModes() throws(PostgresError) -> Bool {
    var isRepeatable = false
    while !isAtEnd, !isAt(sign: ";") {
      if accept("isolation", "level") {
        if accept("repeatable", "read") || accept("serializable") {
          isRepeatable = true
        } else if !accept("read", "committed"), !accept("read", "uncommitted") {
          throw unexpected()
        }
      } else if accept("read", "write") {
        // The default of many clients; writes are refused one by one.
      } else if !accept("read", "only"), !accept("deferrable"), !accept("not", "deferrable"),
        !accept(sign: ",")
      {
        throw unexpected()
      }
    }
    return isRepeatable
  }

  // MARK: - What is not offered

  private func refusal(of word: String) -> PostgresError {
    let error = { (state: SQLState, message: String, hint: String?) in
      PostgresError(state, message, hint: hint, position: token.place)
    }
    switch word {
    case "insert", "update", "delete", "merge", "truncate":
      return .readOnly(word.uppercased(), tableAhead, at: token.place)
    case "create", "alter", "drop":
      return error(
        .featureNotSupported, "\(word.uppercased()) is offered for roles and databases only",
        PostgresError.advice(for: nil))
    case "grant", "revoke":
      return error(
        .featureNotSupported, "\(word.uppercased()) is not offered here",
        "ALTER ROLE changes what a role may. It sees the shards of the databases that it owns: "
          + "ALTER DATABASE … OWNER TO gives it one.")
    default:
      return Self.hint(for: word).map { notOffered(word.uppercased(), hint: $0) } ?? unexpected()
    }
  }

  /// What to do in place of a statement of PostgreSQL; nil: the word begins none.
  private static func hint(for word: String) -> String? {
    switch word {
    case "vacuum", "analyze", "analyse", "cluster", "reindex", "refresh", "checkpoint":
      "Nothing is needed: the tables show the current state, and the log compacts itself."
    case "lock":
      "Nothing is needed to read one version: BEGIN ISOLATION LEVEL REPEATABLE READ does that."
    case "comment", "security": "The catalog keeps no comments or labels."
    case "listen", "notify": "pg_recvlogical and CREATE SUBSCRIPTION follow the changes."
    case "prepare", "execute": "Drivers prepare statements through the protocol, which is offered."
    case "explain": "Conditions on database_id, table_id, shard and node use an index."
    case "move": "FETCH moves a cursor forward."
    case "reassign": "ALTER DATABASE … OWNER TO gives a database to another role."
    case "do", "call", "import", "load": PostgresError.advice(for: nil)
    default: nil
    }
  }

  /// The table that is named behind the first word, as in `DELETE FROM public.nodes`.
  var tableAhead: String? {
    let others = ["into", "from", "only", "table", "public"].map(Token.Kind.word) + [.sign(".")]
    var distance = 1
    while others.contains(ahead(distance)) { distance += 1 }
    switch ahead(distance) {
    case .word(let name), .name(let name): return name
    default: return nil
    }
  }
}

extension PostgresError {
  /// Refuses to write into a table.
  static func readOnly(_ command: String, _ table: String?, at place: Int) -> PostgresError {
    PostgresError(
      "25006", "cannot execute \(command): tables are only read here", hint: advice(for: table),
      position: place)
  }

  /// What changes that which a table shows.
  fileprivate static func advice(for table: String?) -> String {
    switch table {
    case "nodes": "`aionctl nodes add`, `mark` and `remove` change them."
    case "shards", "replicas": "`aionctl shards place`, `lead` and `remove` change them."
    case "databases": "CREATE, ALTER and DROP DATABASE change them."
    case "roles": "CREATE, ALTER and DROP ROLE change them."
    default: "`aionctl --help` lists the commands that change the control plane."
    }
  }
}
