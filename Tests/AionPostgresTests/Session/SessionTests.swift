import AionModel
import AionPostgres
import AionRPC
import AionSQL
import Testing

@Suite("A session answers")
struct SessionTests {
  /// A session's replies to simple queries, one line for each message.
  private func transcript(_ texts: String...) -> [String] {
    var session = Session(user: SessionUser("anna", as: .reader))
    return texts.flatMap { session.handle(.query($0)) }.map(Self.line)
  }

  private static func line(_ action: Session.Action) -> String {
    switch action {
    case .send(.textRow(let values)):
      "row " + values.map { $0 ?? "null" }.joined(separator: "|")
    case .send(.commandComplete(let tag)): tag
    case .send(.readyForQuery(let status)): "ready \(status)"
    case .send(.error(let error)): "error \(error.sqlState) \(error.message)"
    case .send(.notice(let notice)): "notice \(notice.message)"
    case .send(.rowDescription(let columns, _)):
      "columns " + columns.map { "\($0.name) \($0.type.name)" }.joined(separator: ", ")
    case .send(.parameterStatus(let name, let value)): "\(name) is \(value)"
    case .send(let message): "\(message)"
    case .work(let work): "work \(work)"
    case .close: "close"
    }
  }

  @Test("Settings are shown, set and put back")
  func settings() {
    #expect(
      transcript("SHOW timezone; SET application_name = 'x'", "RESET application_name") == [
        "columns TimeZone text", "row UTC", "SHOW", "SET", "application_name is x", "ready idle",
        "SET", "application_name is ", "ready idle",
      ])
    #expect(
      transcript("SET aion.freshness = 'old'").first
        == "error 22023 invalid value for parameter \"aion.freshness\": \"old\"")
    #expect(
      transcript("SHOW nosuch").first
        == "error 42704 unrecognized configuration parameter \"nosuch\"")
  }

  @Test("A failed transaction waits for its end")
  func transaction() {
    #expect(
      transcript("BEGIN", "SHOW nosuch", "SHOW jit", "COMMIT") == [
        "BEGIN", "ready inTransaction",
        "error 42704 unrecognized configuration parameter \"nosuch\"", "ready failed",
        "error 25P02 current transaction is aborted, commands ignored until end of transaction "
          + "block", "ready failed", "ROLLBACK", "ready idle",
      ])
  }

  @Test("An empty text, and one that is none")
  func empty() {
    #expect(transcript(" ; -- nothing") == ["emptyQueryResponse", "ready idle"])
    #expect(
      transcript("SHOW jit SHOW jit") == [
        "error 42601 syntax error at or near \"SHOW\"", "ready idle",
      ])
  }

  @Test(
    "What changes tables is refused with what to do instead",
    arguments: [
      ("DELETE FROM shards", "25006", "aionctl shards"),
      ("INSERT INTO public.nodes VALUES ('x')", "25006", "aionctl nodes"),
      ("UPDATE ONLY roles SET can_login = true", "25006", "ALTER and DROP ROLE"),
      ("COPY \"databases\" FROM STDIN", "25006", "DROP DATABASE"),
      ("TRUNCATE", "25006", "aionctl --help"), ("CREATE TABLE x ()", "0A000", "aionctl --help"),
      ("GRANT SELECT ON shards TO anna", "0A000", "ALTER DATABASE"),
      ("VACUUM", "0A000", "Nothing is needed"), ("LOCK shards", "0A000", "REPEATABLE READ"),
      ("COMMENT ON ROLE anna IS ''", "0A000", "no comments"), ("LISTEN x", "0A000", "SUBSCRIPTION"),
      ("CALL x()", "0A000", "aionctl --help"), ("REASSIGN OWNED BY a TO b", "0A000", "OWNER TO"),
      ("ALTER ROLE anna RENAME TO b", "0A000", "CREATE ROLE"),
      ("ALTER ROLE anna REPLICATION", "0A000", "superuser"),
      ("ALTER DATABASE shop SET jit = off", "0A000", "one session"),
    ])
  func refusals(text: String, state: String, advice: String) {
    var session = Session(user: SessionUser("anna", as: .admin))
    guard case .send(.error(let error)) = session.handle(.query(text)).first
    else { return #expect(Bool(false)) }
    #expect(error.sqlState.description == state)
    #expect(error.hint?.contains(advice) == true, "\(error.hint ?? "")")
  }

  @Test("After an error the extended protocol goes on at the next sync")
  func extended() {
    var session = Session(user: SessionUser("anna", as: .reader))
    let messages: [FrontendMessage] = [
      .parse(name: "", text: "SHOW jit", types: []), .bind(Binding()), .describe(.portal("")),
      .execute(portal: "", maximumRows: 0), .sync,
      .execute(portal: "none", maximumRows: 0), .parse(name: "", text: "SHOW jit", types: []),
      .sync,
    ]
    #expect(
      messages.flatMap { session.handle($0) }.map(Self.line) == [
        "parseComplete", "bindComplete", "columns jit text", "row off", "SHOW", "ready idle",
        "error 34000 portal \"none\" does not exist", "ready idle",
      ])
  }

  @Test("What is cancelled before it begins fails, and the session goes on from there")
  func cancelled() {
    var session = Session(user: SessionUser("anna", as: .admin))
    let error = "error 57014 canceling statement due to user request"
    _ = session.handle(.query("BEGIN"))
    #expect(
      session.cancel(.message(.query("SHOW jit"))).map(Self.line) == [error, "ready failed"])
    #expect(
      session.handle(.query("ROLLBACK; SHOW jit")).map(Self.line) == [
        "ROLLBACK", "columns jit text", "row off", "SHOW", "ready idle",
      ])
    #expect(
      session.cancel(.message(.parse(name: "a", text: "SHOW jit", types: []))).map(Self.line)
        == [error])
    #expect(session.cancel(.message(.describe(.statement("a")))).isEmpty)
    #expect(session.cancel(.message(.sync)).map(Self.line) == ["ready idle"])
  }

  @Test("A statement that was done is answered, and those after it are cancelled")
  func cancelledRest() throws {
    var session = Session(user: SessionUser("anna", as: .admin))
    let work = session.handle(.query("SELECT node FROM nodes; SHOW jit")).last
    guard case .work(.open(let order)) = work else { return #expect(Bool(false)) }
    let cursor = try QueryCursor(
      order.query, order.values, in: MemorySource.sample().snapshot, for: order.session,
      now: .epoch, limits: QueryCursor.Limits())
    guard case .work(.read(_, let maximum, let output)) = session.finished(.opened(cursor)).last
    else { return #expect(Bool(false)) }
    let rows = try cursor.read(atMost: maximum, as: output)
    #expect(
      session.cancel(.outcome(.rows(rows))).dropFirst().map(Self.line) == [
        "SELECT 3", "error 57014 canceling statement due to user request", "ready idle",
      ])
    #expect(
      session.handle(.query("SHOW jit")).map(Self.line) == [
        "columns jit text", "row off", "SHOW", "ready idle",
      ])
  }

  @Test("A cursor that failed fails again; a request to cancel that came too late is forgotten")
  func cursors() throws {
    let cursor = { (text: String) in
      var session = Session(user: SessionUser("anna", as: .reader))
      guard case .work(.open(let order)) = session.handle(.query(text)).last else {
        throw PostgresError(.syntaxError, text)
      }
      return try QueryCursor(
        order.query, order.values, in: MemorySource.sample().snapshot, for: order.session,
        now: .epoch, limits: QueryCursor.Limits())
    }
    let failing = try cursor("SELECT 1 / (leaders - leaders) FROM nodes")
    for _ in 0..<2 {
      #expect(throws: PostgresError.self) { try failing.read(atMost: 1, as: .rows([])) }
    }
    let long = "SELECT count(*) FROM generate_series(1, 100000)"
    let (cancelled, late) = (try cursor(long), try cursor(long))
    cancelled.cancel()
    #expect(throws: PostgresError.self) { try cancelled.read(atMost: nil, as: .rows([])) }
    late.cancel()
    late.resume()
    #expect(try late.read(atMost: nil, as: .rows([])).count == 1)
  }

  @Test("What clients ask when they connect needs no table")
  func constants() {
    #expect(
      transcript("SELECT 1, -5000000000 n, 'a' AS \"B\", true, NULL, current_user") == [
        "columns ?column? int4, n int8, B text, ?column? bool, ?column? text, current_user name",
        "row 1|-5000000000|a|t|null|anna", "SELECT 1", "ready idle",
      ])
    #expect(
      transcript("SELECT pg_catalog.set_config('search_path', '', false)", "SHOW search_path") == [
        "columns set_config text", "row ", "SELECT 1", "ready idle", "columns search_path text",
        "row ", "SHOW", "ready idle",
      ])
    #expect(
      transcript("SELECT pg_advisory_unlock_all(); CLOSE ALL; UNLISTEN *; RESET ALL;").suffix(4)
        == ["CLOSE CURSOR ALL", "UNLISTEN", "RESET", "ready idle"])
  }

  @Test("Values come in binary where that is asked for")
  func binary() {
    var session = Session(user: SessionUser("anna", as: .reader))
    let messages: [FrontendMessage] = [
      .parse(name: "", text: "SELECT 258, 'a', true", types: []),
      .bind(Binding(resultFormats: [.binary])), .execute(portal: "", maximumRows: 0),
    ]
    #expect(
      messages.flatMap { session.handle($0) }.suffix(2) == [
        .send(.row([[0, 0, 1, 2], [97], [1]])), .send(.commandComplete("SELECT 1")),
      ])
  }

  @Test("Roles are changed outside of transactions")
  func roles() {
    var admin = Session(user: SessionUser("anna", as: .admin))
    #expect(
      admin.handle(.query("CREATE USER bob PASSWORD 'x' CONNECTION LIMIT 3")) == [
        .work(
          .change(.role(.create("bob", [.login(true), .password("x"), .connectionLimit(3)]))))
      ])
    #expect(
      admin.finished(.changed) == [
        .send(.commandComplete("CREATE ROLE")), .send(.readyForQuery(.idle)),
      ])
    _ = admin.handle(.query("BEGIN"))
    guard case .send(.error(let error)) = admin.handle(.query("DROP ROLE bob")).first else {
      return #expect(Bool(false))
    }
    #expect(error.sqlState == "25001")
  }
}
