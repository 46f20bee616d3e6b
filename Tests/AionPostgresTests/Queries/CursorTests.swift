import AionPostgres
import AionRPC
import AionSQL
import Testing

@Suite("Rows come in parts")
struct CursorTests {
  private let reader: Reader

  init() throws { reader = Reader(source: try .sample()) }

  @Test("By a cursor of SQL, as psql reads with FETCH_COUNT")
  func cursor() throws {
    #expect(
      try reader.run(
        "BEGIN", "DECLARE c NO SCROLL CURSOR FOR SELECT node FROM nodes ORDER BY 1",
        "FETCH FORWARD 2 FROM c", "FETCH 2 FROM c", "FETCH ALL c", "CLOSE c", "COMMIT") == [
          "BEGIN", "ready inTransaction", "DECLARE CURSOR", "ready inTransaction",
          "columns node text", "row node-a", "row node-b", "FETCH 2", "ready inTransaction",
          "columns node text", "row node-c", "FETCH 1", "ready inTransaction",
          "columns node text", "FETCH 0", "ready inTransaction",
          "CLOSE CURSOR", "ready inTransaction", "COMMIT", "ready idle",
        ])
    #expect(
      try reader.run("DECLARE c CURSOR FOR SELECT 1").first
        == "error 25P01 DECLARE CURSOR can only be used in transaction blocks")
  }

  @Test("By a portal of the extended protocol, with parameters and types that the server finds out")
  func portal() throws {
    var session = Session(user: reader.user)
    let text =
      "SELECT shard, node FROM replicas WHERE node = $1 AND table_id > $2 ORDER BY table_id, 1"
    let messages: [FrontendMessage] = [
      .parse(name: "s", text: text, types: []), .describe(.statement("s")),
      .bind(
        Binding(
          statement: "s", formats: [.text, .binary],
          values: [Array("node-a".utf8), [0, 0, 0, 0, 0, 0, 0, 5]])),
      .execute(portal: "", maximumRows: 3), .execute(portal: "", maximumRows: 3), .sync,
    ]
    #expect(
      try messages.flatMap { try reader.run($0, &session) } == [
        "parseComplete", "parameterDescription([25, 20])", "columns shard int8, node text",
        "bindComplete", "row 0|node-a", "row 1|node-a", "row 0|node-a", "portalSuspended",
        "row 1|node-a", "SELECT 1", "ready idle",
      ])
  }

  @Test("By a cursor of SQL that is described, and read in binary, as psycopg 3 does")
  func described() throws {
    var session = Session(user: reader.user)
    let text =
      "DECLARE c CURSOR FOR SELECT shard, node FROM replicas WHERE table_id = $1 ORDER BY 1, 2"
    let messages: [FrontendMessage] = [
      .query("BEGIN"), .parse(name: "", text: text, types: []),
      .bind(Binding(values: [Array("100".utf8)])), .execute(portal: "", maximumRows: 0),
      .describe(.portal("c")), .parse(name: "", text: "FETCH FORWARD 1 FROM c", types: []),
      .bind(Binding(resultFormats: [.binary])), .describe(.portal("")),
      .execute(portal: "", maximumRows: 0), .sync,
    ]
    let zero = String(repeating: "\0", count: 8)
    #expect(
      try messages.flatMap { try reader.run($0, &session) } == [
        "BEGIN", "ready inTransaction", "parseComplete", "bindComplete", "DECLARE CURSOR",
        "columns shard int8, node text", "parseComplete", "bindComplete",
        "columns shard int8, node text", "row \(zero)|node-a", "FETCH 1", "ready inTransaction",
      ])
  }

  @Test("By FETCH from a portal that was bound and not executed yet")
  func bound() throws {
    var session = Session(user: reader.user)
    let text = "SELECT node FROM nodes WHERE node > $1 ORDER BY 1"
    let messages: [FrontendMessage] = [
      .query("BEGIN"), .parse(name: "", text: text, types: []),
      .bind(Binding(portal: "p", values: [Array("a".utf8)])), .sync, .query("FETCH 0 FROM p"),
      .query("FETCH 1 FROM p"), .execute(portal: "p", maximumRows: 1), .sync,
      .query("FETCH ALL FROM p; FETCH ALL FROM p"),
    ]
    #expect(
      try messages.flatMap { try reader.run($0, &session) } == [
        "BEGIN", "ready inTransaction", "parseComplete", "bindComplete", "ready inTransaction",
        "columns node text", "FETCH 0", "ready inTransaction",
        "columns node text", "row node-a", "FETCH 1", "ready inTransaction",
        "row node-b", "portalSuspended", "ready inTransaction",
        "columns node text", "row node-c", "FETCH 1", "columns node text", "FETCH 0",
        "ready inTransaction",
      ])
  }

  @Test("By COPY, as text and as CSV")
  func copy() throws {
    #expect(
      try reader.run("COPY (SELECT node, NULL FROM nodes ORDER BY 1 LIMIT 1) TO STDOUT") == [
        "copyOut(columns: 2)", "copy node-a\t\\N\n", "copyDone", "COPY 1", "ready idle",
      ])
    #expect(
      try reader.run("COPY databases (name) TO STDOUT WITH (FORMAT csv, HEADER)").prefix(3) == [
        "copyOut(columns: 1)", "copyData(\"name\\n\")", "copy shop\n",
      ])
    #expect(try reader.run("COPY nodes FROM STDIN").first?.hasPrefix("error 25006") == true)
  }

  @Test(
    "By COPY with options as asyncpg and others write them",
    arguments: [
      ("FORMAT 'csv', HEADER False", "a b,\n"), ("FORMAT 'text'", "a b\t\\N\n"),
      ("FORMAT \"csv\", HEADER 'off', ENCODING 'utf-8'", "a b,\n"),
      ("FORMAT 'csv', DELIMITER ' ', NULL '-', HEADER 0, QUOTE '\"', ESCAPE '\"'", "\"a b\" -\n"),
    ])
  func copyOptions(options: String, line: String) throws {
    let lines = try reader.run("COPY (SELECT 'a b', NULL) TO STDOUT (\(options))")
    #expect(lines.prefix(2) == ["copyOut(columns: 2)", "copy \(line)"])
  }

  @Test("Of all shards, however many parts they fill")
  func long() throws {
    var small = reader
    small.limits.part = 20
    #expect(try small.rows("SELECT shard, node FROM replicas").count == 12)
  }

  @Test("However many rows there are, only a part of them is in memory")
  func endless() throws {
    let text = "SELECT a FROM generate_series(1, 10000) a, generate_series(1, 5000) b"
    var session = Session(user: reader.user)
    guard case .work(.open(let order)) = session.handle(.query(text)).last else {
      return #expect(Bool(false))
    }
    let limits = QueryCursor.Limits()
    let cursor = try QueryCursor(
      order.query, order.values, in: reader.source.snapshot, for: order.session, now: .epoch,
      limits: limits)
    let part = try cursor.read(atMost: nil, as: .rows([]))
    #expect(!part.isLast)
    #expect((limits.part..<limits.part + 100).contains(part.bytes.count))
  }
}
