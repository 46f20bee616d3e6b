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
      guard ["plans", "sequences", "temp", "temporary"].contains(where: { accept($0) }) else {
        throw unexpected()
      }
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
    if isReset { return .set([Assignment(try settingName(), nil)], isLocal: false) }
    let isLocal = accept("local")
    if !isAt("session", "authorization"), !isAt("session", "characteristics") {
      _ = accept("session")
    }
    if accept("session", "characteristics", "as", "transaction") {
      let defaults = try transactionModes().map { Assignment("default_\($0.name)", $0.value) }
      return .set(defaults, isLocal: isLocal)
    }
    if accept("transaction") {
      guard !isAt("snapshot") else { throw notOffered("SET TRANSACTION SNAPSHOT") }
      return .set(try transactionModes(), isLocal: true)
    }
    if isAt("role") || isAt("session") {
      throw PostgresError.notOffered(
        "a session stays with the role that it began with", hint: "Connect as the other role.")
    }
    if accept("names") {
      return .set([Assignment("client_encoding", try value())], isLocal: isLocal)
    }
    let name = accept("time", "zone") ? "timezone" : try settingName()
    guard accept(sign: "=") || accept("to") || name == "timezone" else { throw unexpected() }
    let isDefault = name == "timezone" && accept("local")
    return .set([Assignment(name, isDefault ? nil : try value())], isLocal: isLocal)
  }

  /// Parses the value of a setting. A list is joined with commas.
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
      return .begin(tag: "BEGIN", modes: try transactionModes())
    }
    if accept("start") {
      try expect("transaction")
      return .begin(tag: "START TRANSACTION", modes: try transactionModes())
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
    let chains = accept("and", "chain")
    if !chains { _ = accept("and", "no", "chain") }
    return isCommit ? .commit(chains: chains) : .rollback(chains: chains)
  }

  /// Parses transaction modes into the equivalent settings.
  private mutating func transactionModes() throws(PostgresError) -> [Assignment] {
    var modes: [Assignment] = []
    while !isAtEnd, !isAt(sign: ";") {
      if accept("isolation", "level") {
        modes.append(Assignment("transaction_isolation", try isolationLevel()))
      } else if accept("read") {
        let isReadOnly = accept("only")
        if !isReadOnly { try expect("write") }
        modes.append(Assignment("transaction_read_only", "\(isReadOnly)"))
      } else if !accept(sign: ",") {
        let isNegated = accept("not")
        try expect("deferrable")
        modes.append(Assignment("transaction_deferrable", "\(!isNegated)"))
      }
    }
    return modes
  }

  private mutating func isolationLevel() throws(PostgresError) -> String {
    if accept("serializable") { return "serializable" }
    if accept("repeatable", "read") { return "repeatable read" }
    if accept("read", "committed") { return "read committed" }
    try expect("read", "uncommitted")
    return "read uncommitted"
  }

  // MARK: - Unsupported statements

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

  /// The alternative to an unsupported statement, or nil if no statement begins with the word.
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

  /// The table named after the first word, as in `DELETE FROM public.nodes`.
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
  /// The refusal of a write to a table.
  static func readOnly(_ command: String, _ table: String?, at place: Int) -> PostgresError {
    PostgresError(
      "25006", "cannot execute \(command): tables are only read here", hint: advice(for: table),
      position: place)
  }

  /// Names the commands that change the table.
  fileprivate static func advice(for table: String?) -> String {
    switch table {
    case "nodes": "`aionctl nodes add`, `mark` and `remove` change them."
    case "shards", "replicas": "`aionctl shards place`, `lead` and `remove` change them."
    case "named_tables", "ranges": "`aionctl tables` and `aionctl shards split` change them."
    case "policies", "policy_attachments": "`aionctl policies` changes them."
    case "node_attributes": "`aionctl nodes set` changes them."
    case "metadata": "`aionctl metadata` changes it."
    case "databases": "CREATE, ALTER and DROP DATABASE change them."
    case "roles": "CREATE, ALTER and DROP ROLE change them."
    default: "`aionctl --help` lists the commands that change the control plane."
    }
  }
}
