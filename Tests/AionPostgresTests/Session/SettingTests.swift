import AionPostgres
import AionRPC
import AionSQL
import Testing

@Suite("A setting is honored or refused")
struct SettingTests {
  private let reader: Reader

  init() throws { reader = Reader(source: try MemorySource()) }

  /// The rows, warnings and codes of errors that messages give, in a session that begins so.
  ///
  /// - Parameter messages: Simple queries, with ` // ` between them.
  private func answers(_ messages: String, _ startup: [String: String] = [:]) throws -> String {
    var session = Session(user: SessionUser("anna", as: .admin))
    let greeting = try session.begin(
      StartupMessage(parameters: startup.map { StartupMessage.Parameter($0, $1) }),
      key: ProcessKey(process: 1, secret: 1))
    let lines =
      try greeting.flatMap { Transcript.lines(.send($0)) }
      + messages.split(separator: " // ").flatMap { try reader.run(.query(String($0)), &session) }
    return lines.compactMap { line in
      switch line.prefix(while: \.isLetter) {
      case "row": String(line.dropFirst(4))
      case "copy": String(line.dropFirst(5).dropLast())
      case "error": String(line.dropFirst(6).prefix(5))
      case "notice": "warning"
      default: nil
      }
    }.joined(separator: " ")
  }

  /// The expected values are PostgreSQL 15's answers.
  private static let honored = Answer.list(
    """
    BEGIN // SET LOCAL lock_timeout = '1d' // COMMIT // SHOW lock_timeout => 0
    BEGIN // SET row_security = off // ROLLBACK // SHOW row_security => on
    BEGIN // SET row_security = off // COMMIT // SHOW row_security => off
    BEGIN // SET row_security = off // SHOW x // COMMIT // SHOW row_security => 42704 on
    SET row_security = off; SHOW x // SHOW row_security => 42704 on
    SET LOCAL row_security = off // SHOW row_security => warning on
    SET LOCAL row_security = off; SHOW row_security // SHOW row_security => off on
    BEGIN; SET search_path = a; SET LOCAL search_path = b; END // SHOW search_path => a
    BEGIN; SAVEPOINT s; SET row_security = off; ROLLBACK TO s; END; SHOW row_security => on
    BEGIN; SAVEPOINT s; SET row_security = off; RELEASE s; END; SHOW row_security => off
    SET row_security = off // BEGIN; RESET ALL; ROLLBACK // SHOW row_security => off
    SELECT set_config('row_security', 'no', true) // SHOW row_security => off on
    SELECT set_config('row_security', 'no', false) // SHOW row_security => off off
    BEGIN ISOLATION LEVEL SERIALIZABLE; SHOW transaction_isolation => serializable
    BEGIN; SET TRANSACTION READ ONLY, DEFERRABLE; SHOW transaction_deferrable => on
    BEGIN READ ONLY; END; SHOW transaction_read_only => off
    BEGIN READ ONLY; COMMIT AND CHAIN; SHOW transaction_read_only; END => on
    BEGIN READ ONLY; ROLLBACK AND NO CHAIN; SHOW transaction_read_only => off
    COMMIT AND CHAIN => 25P01
    BEGIN; TABLE nodes; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE => 25001
    BEGIN; SAVEPOINT s; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE => 25001
    BEGIN READ ONLY; TABLE nodes; SET TRANSACTION READ WRITE => 25001
    BEGIN; TABLE nodes; SET TRANSACTION READ ONLY; SHOW transaction_read_only => on
    BEGIN; SET default_transaction_read_only = on; SHOW transaction_read_only => off
    SET TRANSACTION READ ONLY // SHOW transaction_read_only => warning off
    SET TRANSACTION NONSENSE // DISCARD NONSENSE // SET jit = nonsense => 42601 42601 22023
    SET default_transaction_read_only = on // DROP DATABASE x // CREATE ROLE x => 25006 25006
    SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY // DROP ROLE x => 25006
    SET TRANSACTION READ ONLY; DROP ROLE x => 25006
    SET client_min_messages = error // COMMIT // SHOW client_min_messages => error
    SET lock_timeout = '1.5s'; SET statement_timeout = '2600 us'; SHOW statement_timeout => 3
    SET lock_timeout = '1e30' // SET lock_timeout = '.' => 22023 22023
    SHOW work_mem; SET work_mem = '1GB'; SHOW work_mem; RESET ALL; SHOW work_mem => 4MB 1GB 4MB
    SET synchronize_seqscans TO false; SHOW synchronize_seqscans => off
    SHOW my.tenant // SET My.Tenant = 'a b' // SELECT current_setting('my.tenant') => 42704 a b
    SET server_version = '9' // SHOW password_encryption => 55P02 scram-sha-256
    SET DateStyle = 'iso, dmy' // SET DateStyle = ISO // SHOW DateStyle => ISO, DMY
    SET search_path = '' // TABLE nodes // TABLE public.nodes // SELECT current_schema => 42P01 null
    SET search_path = x // SELECT 'public.nodes'::regclass => public.nodes
    SET search_path = x // SELECT 'nodes'::regclass // SELECT to_regclass('nodes') => 42P01 null
    SET search_path = x // SELECT current_schemas(true) => {pg_catalog}
    TABLE schemata // SET search_path = information_schema // TABLE schemata LIMIT 0 => 42P01
    SET IntervalStyle = iso_8601 // SELECT interval '14 mon -2 d 3:04:05.6' => P1Y2M-2DT3H4M5.6S
    SET IntervalStyle = iso_8601 // SELECT interval '0', interval '-0.5 s'::text => PT0S|PT-0.5S
    SET IntervalStyle = iso_8601 // COPY (SELECT interval '1 day') TO STDOUT => P1D
    """)

  private static let refused = Answer.list(
    """
    SET TimeZone='Europe/Berlin' // SET TIME ZONE 2 // SHOW TimeZone => 0A000 0A000 UTC
    SELECT set_config('TimeZone', 'Asia/Tokyo', false) => 0A000
    BEGIN; SET LOCAL TIME ZONE 'Europe/Berlin' => 0A000
    SET transform_null_equals = on // SET array_nulls = off // SET array_nulls = on => 55P02 55P02
    SET aion.nosuch = 1 // SET enable_nosuch = on // SET geqo = 7 => 42704 42704 22023
    SET TIME ZONE 'Etc/UTC' // SET TIME ZONE '+00:00' // SET TIME ZONE LOCAL; SELECT 1 => 1
    SET DateStyle = German // SET IntervalStyle = sql_standard => 22023 22023
    SET extra_float_digits = 0 // SET extra_float_digits = -1 => 22023 22023
    SET standard_conforming_strings = off // SET standard_conforming_strings = true => 55P02
    SET password_encryption = md5 // SET client_encoding = LATIN1 => 22023 22023
    SET session_authorization = root // SET TRANSACTION SNAPSHOT '1' => 55P02 0A000
    SET default_transaction_read_only = on; DROP ROLE x => 25006
    """)

  @Test("In statements", arguments: honored + refused)
  func statements(answer: Answer) throws {
    #expect(try answers(answer.expression) == answer.result)
  }

  @Test("Options of the connection hold, and RESET and DISCARD ALL go back to them")
  func options() throws {
    let options =
      #"--statement-timeout=7s -c application_name=a\ b -cdefault_transaction_read_only=1"#
    let change = "SET statement_timeout = 1 // SET application_name = c"
    for reset in ["DISCARD ALL", "RESET ALL", "RESET statement_timeout; RESET application_name"] {
      let text =
        "\(change) // \(reset) // SHOW statement_timeout; SHOW application_name; DROP ROLE x"
      #expect(try answers(text, ["options": options]) == "7000 a b 25006")
    }
  }

  @Test(
    "An option that would not be honored refuses the connection",
    arguments: [
      "-c timezone=Asia/Tokyo", "-c role=reader", "-c transaction_read_only=on", "-e", "-c",
      "-c jit",
    ])
  func refusedOptions(options: String) {
    #expect(throws: PostgresError.self) { try answers("", ["options": options]) }
  }

  @Test(
    "A setting that changes no answer comes with the connection",
    arguments: [
      "client_min_messages=panic", "client_min_messages=FATAL", "DateStyle=ISO MDY",
      "DateStyle=default", "lock_timeout=1.5s", "geqo=off", "work_mem=4MB", "lc_messages=C",
      "tcp_keepalives_idle=60", "log_statement=all", "idle_session_timeout=1h", "my.tenant=7",
    ])
  func harmless(setting: String) throws {
    let parts = setting.split(separator: "=").map(String.init)
    #expect(try answers("SELECT 1", [parts[0]: parts[1]]) == "1")
    #expect(
      try answers("SELECT 1", ["options": "-c " + setting.replacing(" ", with: #"\ "#)]) == "1")
  }

  @Test("A session keeps a limited number of settings of its own")
  func custom() throws {
    let many = (1...100).map { "SET my.n\($0) = 1" }.joined(separator: ";")
    #expect(try answers("\(many) // SET my.n1 = 2 // SET my.more = 1 // SHOW my.n1") == "54000 2")
  }

  @Test("Another time zone in PGTZ refuses the connection")
  func chosenZone() throws {
    #expect(throws: PostgresError.self) { try answers("", ["timezone": "Asia/Tokyo"]) }
    #expect(try answers("SHOW TimeZone", ["timezone": "UTC"]) == "UTC")
  }

  @Test("The time zone that JDBC sends unasked gets a warning")
  func driverZone() throws {
    #expect(try answers("SHOW TimeZone", ["TimeZone": "Asia/Tokyo"]) == "warning UTC")
    #expect(try answers("SHOW TimeZone", ["TimeZone": "GMT", "DateStyle": "ISO"]) == "UTC")
  }

  @Test("The client is told of a value that a rollback puts back")
  func reports() throws {
    #expect(
      try reader.run("BEGIN; SET application_name = x", "ROLLBACK").suffix(5) == [
        "application_name is x", "ready inTransaction", "ROLLBACK", "application_name is ",
        "ready idle",
      ])
  }

  @Test("A binary cursor gives binary values")
  func binaryCursor() throws {
    #expect(try answers("BEGIN; DECLARE c BINARY CURSOR FOR VALUES (65); FETCH c") == "\0\0\0A")
  }
}
