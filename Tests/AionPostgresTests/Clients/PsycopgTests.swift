import AionPostgres
import TestSupport
import Testing

@Suite(
  "psycopg reads and follows", .enabled("\(Psycopg.reason)") { await Psycopg.isInstalled },
  .timeLimit(.minutes(5)))
struct PsycopgTests {
  private let source: MemorySource

  init() throws { source = try .sample() }

  /// Runs lines of Python and returns their output.
  private func output(_ lines: String) async throws -> String {
    let server = try await PostgresServer.start(for: source)
    let program = try await Psycopg.run(lines, on: server)
    await server.close()
    #expect(program.errors == "")
    return program.output
  }

  @Test("Values of Python's types go both ways", arguments: ["psycopg2", "psycopg"])
  func parameters(driver: String) async throws {
    let output = try await output(
      """
      from datetime import date, datetime, timedelta, timezone
      cursor = \(driver).connect(target).cursor()
      def show(text, *values):
          cursor.execute(text, values)
          print(*cursor.fetchall())
      year = datetime(2000, 1, 1, tzinfo=timezone.utc)
      show("SELECT node, is_live FROM nodes WHERE node = %s", "node-a")
      show("SELECT shard FROM shards WHERE table_id = ANY(%s) AND leader <> %s",
           [100, 300], "node-a")
      show("SELECT name FROM databases WHERE created_at < %s - %s ORDER BY 1",
           year, timedelta(days=1))
      show("SELECT min(created_at)::date FROM databases WHERE created_at BETWEEN %s AND %s",
           date(1970, 1, 1), datetime(2000, 1, 1))
      show("SELECT %s, %s::text, %s, %s", "it's \\\\ \\"é\\"", None, 1.5, True)
      show("SELECT array_agg(node ORDER BY node), now() > %s FROM nodes", year)
      """)
    // psycopg2 writes the number into the statement, where it is a numeric.
    let number = driver == "psycopg2" ? "Decimal('1.5')" : "1.5"
    #expect(
      output == """
        ('node-a', True)
        (1,)
        ('bank',) ('shop',)
        (datetime.date(1970, 1, 1),)
        ('it\\'s \\\\ "é"', None, \(number), True)
        (['node-a', 'node-b', 'node-c'], True)

        """)
  }

  @Test("Rows come in parts, by a cursor on the server", arguments: ["psycopg2", "psycopg"])
  func cursors(driver: String) async throws {
    let output = try await output(
      """
      cursor = \(driver).connect(target).cursor("parts")
      cursor.itersize = 2
      cursor.execute("SELECT node, leaders FROM nodes WHERE node <> %s ORDER BY 1", ("node-d",))
      print(*cursor)
      """)
    #expect(output == "('node-a', 2) ('node-b', 2) ('node-c', 0)\n")
  }

  @Test("Rows come in binary from a cursor on the server, and so does what it says of them")
  func binary() async throws {
    let output = try await output(
      """
      cursor = psycopg.connect(target).cursor("parts", binary=True)
      cursor.execute("SELECT node, leaders, is_live FROM nodes ORDER BY 1")
      print(cursor.description[1].name, cursor.fetchone(), *cursor.fetchall())
      """)
    #expect(output == "leaders ('node-a', 2, True) ('node-b', 2, True) ('node-c', 0, True)\n")
  }

  @Test("COPY fills a file, and gives rows")
  func copy() async throws {
    let output = try await output(
      """
      import io
      file = io.StringIO()
      text = "COPY (SELECT node, is_live FROM nodes ORDER BY 1) TO STDOUT WITH CSV HEADER"
      psycopg2.connect(target).cursor().copy_expert(text, file)
      print(file.getvalue().split())
      text = "COPY (SELECT node, leaders FROM nodes WHERE leaders = %s ORDER BY 1) TO STDOUT"
      with psycopg.connect(target).cursor().copy(text, [2]) as copy:
          copy.set_types(["text", "int8"])
          print(*copy.rows())
      """)
    #expect(
      output == """
        ['node,is_live', 'node-a,t', 'node-b,t', 'node-c,t']
        ('node-a', 2) ('node-b', 2)

        """)
  }

  @Test("Changes come as JSON, and the slot moves to what was confirmed")
  func changes() async throws {
    let output = try await output(
      """
      import datetime, json
      following = psycopg2.extras.LogicalReplicationConnection
      stream = psycopg2.connect(target, connection_factory=following).cursor()
      stream.create_replication_slot("audit", output_plugin="json")
      connection = psycopg2.connect(target)
      connection.autocommit = True
      cursor = connection.cursor()
      cursor.execute("CREATE ROLE zoe")
      cursor.execute("DROP ROLE zoe")
      class Enough(Exception): pass
      def show(message):
          line = json.loads(message.payload)
          print(line["table"], line["action"], line.get("row", line.get("key"))["name"])
          message.cursor.send_feedback(flush_lsn=message.data_start, force=True)
          if line["action"] == "delete": raise Enough(f"0/{message.data_start:X}")
      stream.start_replication(slot_name="audit", decode=True)
      try: stream.consume_stream(show)
      except Enough as end: place = str(end)
      confirmed = None
      while confirmed != place:
          cursor.execute("SELECT confirmed_flush_lsn FROM pg_replication_slots")
          confirmed = cursor.fetchone()[0]
      cursor.execute("SELECT client_addr, state, reply_time > %s FROM pg_stat_replication",
                     [datetime.date(2000, 1, 2)])
      print(*cursor.fetchone())
      """)
    #expect(output == "roles insert zoe\nroles delete zoe\n127.0.0.1 streaming True\n")
  }
}
