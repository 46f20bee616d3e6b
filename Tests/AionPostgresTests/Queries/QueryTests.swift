import AionPostgres
import AionRPC
import AionSQL
import Testing

@Suite("Queries give what PostgreSQL gives")
struct QueryTests {
  private let reader: Reader

  init() throws { reader = Reader(source: try .sample()) }

  @Test(
    "Rows of the control plane",
    arguments: [
      (
        "SELECT node, count(*) FROM replicas WHERE role = 'leader' GROUP BY 1 ORDER BY 1",
        ["node-a|2", "node-b|2"]
      ),
      ("SELECT name, owner FROM databases ORDER BY name DESC", ["shop|anna", "bank|root"]),
      (
        "SELECT concat(name, ARRAY[1] < ARRAY[2]), count(*) FROM databases GROUP BY 1 ORDER BY 1",
        ["bankt|1", "shopt|1"]
      ),
      (
        """
        SELECT d.name, s.shard, s.leader FROM shards s JOIN databases d ON d.id = s.database_id \
        WHERE s.table_id = 100 ORDER BY 2
        """, ["shop|0|node-a", "shop|1|node-b"]
      ),
      ("SELECT count(*) FROM shards WHERE database_id = 99", ["0"]),
      (
        "SELECT node FROM nodes WHERE node = 'node-a' OR endpoint = '10.0.0.3:7400' ORDER BY 1",
        ["node-a", "node-c"]
      ),
      (
        """
        SELECT count(*) FROM replicas r JOIN databases d \
        ON (r.database_id = d.id AND d.name = 'shop') OR (r.database_id = d.id AND r.table_id = 200)
        """, ["12"]
      ),
      (
        """
        SELECT n.node, s.table_id FROM shards s \
        RIGHT JOIN nodes n ON s.leader = n.node AND s.table_id = 100 ORDER BY 1
        """, ["node-a|100", "node-b|100", "node-c|null"]
      ),
      (
        """
        SELECT count(*), count(n.node) FROM nodes n \
        FULL JOIN replicas r ON r.node = n.node AND r.role = 'leader'
        """, ["13|5"]
      ),
      (
        """
        SELECT count(*), count(s.leader) FROM shards s FULL JOIN replicas r \
        ON s.shard = r.shard AND s.leader = r.node AND r.role = 'leader'
        """, ["16|8"]
      ),
      ("SELECT node FROM nodes LEFT JOIN shards ON leader = node WHERE leader IS NULL", ["node-c"]),
      ("SELECT name, has_password FROM roles ORDER BY 1", ["anna|t", "root|t"]),
      (
        "SELECT pg_has_role('anna', 'root', 'USAGE'), pg_has_role('root', 'anna', 'USAGE')",
        ["f|t"]
      ),
      ("SELECT node FROM nodes ORDER BY -(-9), node DESC LIMIT 1", ["node-c"]),
      (
        """
        SELECT pg_get_partkeydef(c.oid), d.refobjsubid FROM pg_class c \
        LEFT JOIN pg_depend d ON d.refobjid = c.oid WHERE c.relname = 'nodes'
        """, ["null|null"]
      ),
      (
        """
        SELECT node, number FROM (SELECT n.*, count(r.node) number FROM nodes n \
        LEFT JOIN replicas r ON r.node = n.node GROUP BY n.node) g ORDER BY 1
        """, ["node-a|4", "node-b|4", "node-c|4"]
      ),
      (
        """
        SELECT epoch = s.epoch FROM replicas r RIGHT JOIN shards s USING (epoch) \
        GROUP BY s.database_id, s.table_id, s.shard
        """, ["t", "t", "t", "t"]
      ),
      ("TABLE version", ["11|11|11"]),
    ])
  func tables(text: String, expected: [String]) throws {
    #expect(try reader.rows(text) == expected)
  }

  @Test(
    "Values and operators",
    arguments: [
      ("SELECT 7 / 2, -7 / 2, 7 % 2, 7 / 2.0, 2 ^ 3", "3|-3|1|3.5|8"),
      ("SELECT 1 = 1, NOT true, NULL IS NULL, 1 < NULL", "t|f|t|null"),
      ("SELECT 'a' || 1, '12'::int + 1, 1::text || 'x'", "a1|13|1x"),
      (
        "SELECT concat('a', NULL, 1, true), concat_ws('-', false, NULL, 'b')", "a1t|f-b"
      ),
      (
        "SELECT coalesce(NULL, 'x'), nullif(1, 1), greatest(1, 3, 2), least(2, NULL, 1)",
        "x|null|3|1"
      ),
      ("SELECT CASE WHEN 1 > 2 THEN 'a' ELSE 'b' END, CASE 3 WHEN 3 THEN 1 END", "b|1"),
      (
        "SELECT 'abc' LIKE 'A%', 'abc' ILIKE 'A%', 'a_c' LIKE 'a\\_c', 'abc' LIKE 'a\\_c'",
        "f|t|t|f"
      ),
      ("SELECT 'abc' ~ '^a.c$', 'abc' !~ 'b', 'ABC' ~* 'b', 'ab' SIMILAR TO '(a|b)+'", "t|f|t|t"),
      ("SELECT ARRAY[1, 2, 3], (ARRAY['x', 'y'])[2], 2 = ANY ('{1,2}'::int[])", "{1,2,3}|y|t"),
      (
        "SELECT '1 2'::int2vector::int2[], ARRAY[1.4, NULL]::int[], ARRAY[true]::text[]",
        "{1,2}|{1,NULL}|{true}"
      ),
      ("SELECT 1 = ANY (NULL::int[]), 3 > ALL (ARRAY[1, 2]), 1 > ANY (ARRAY[]::int[])", "null|t|f"),
      (
        "SELECT timestamptz '2026-01-01' + interval '36 hours', date_trunc('day', timestamptz "
          + "'2026-01-01 05:00')", "2026-01-02 12:00:00+00|2026-01-01 00:00:00+00"
      ),
      (
        "SELECT '2026-01-31 05:00+02'::timestamp, (timestamptz '2026-01-31 23:00-02')::date, "
          + "date '2026-02-01' - date '2026-01-01', date '2026-01-31' + 1",
        "2026-01-31 05:00:00|2026-02-01|31|2026-02-01"
      ),
      (
        "SELECT extract(hour FROM interval '25 hours'), extract(day FROM interval '25 hours'), "
          + "date_part('hour', '1 week 30:15:00.1'::interval), "
          + "extract(second FROM interval '25:00:00.1'), "
          + "extract(hour FROM timestamp '2026-01-02 01:00' - timestamp '2026-01-01')",
        "25|0|30|0.1|1"
      ),
      (
        "SELECT date '2026-01-01' + interval '1 hour', date_trunc('month', timestamp "
          + "'2026-01-31 05:00'), coalesce(date '2026-01-01', timestamptz '2026-01-02')",
        "2026-01-01 01:00:00|2026-01-01 00:00:00|2026-01-01 00:00:00+00"
      ),
      (
        "SELECT now()::date = current_date, date(timestamptz '2026-01-02 03:00'), "
          + "'infinity'::date, ARRAY['2026-01-02 03:00'::timestamptz]::date[]",
        "t|2026-01-02|infinity|{2026-01-02}"
      ),
      (
        "SELECT timestamptz '2026-01-01' AT TIME ZONE 'UTC', "
          + "timestamp '2026-01-01' AT TIME ZONE 'utc'",
        "2026-01-01 00:00:00|2026-01-01 00:00:00+00"
      ),
      (
        "SELECT array_to_string(ARRAY[true, NULL], ',', '?'), "
          + "array_to_string(ARRAY[date '2026-01-02', '2026-01-03'], ',')",
        "t,?|2026-01-02,2026-01-03"
      ),
      (
        "SELECT json_build_object('t', timestamptz '2026-01-02 03:04', 'd', date '2026-01-02', "
          + "'n', NULL::timestamptz, 'i', interval '2 hours')",
        """
        {"t" : "2026-01-02T03:04:00+00:00", "d" : "2026-01-02", "n" : null, "i" : "02:00:00"}
        """
      ),
      ("SELECT parse_ident('Public.\"Nodes\"')", "{public,Nodes}"),
      (
        "SELECT round(2.5), round(2.5::float8), avg(x)::int, 2.5::float8::int, round(-0.5) "
          + "FROM (VALUES (2), (3)) v(x)", "3|2|3|2|-1"
      ),
      (
        "SELECT 'abcd'::varchar(2), 'ab'::char, 1.005::numeric(5, 1), 1.5::numeric(5), "
          + "'2026-01-01 00:00:01.5'::timestamp(0)", "ab|a|1|2|2026-01-01 00:00:02"
      ),
      (
        "SELECT ARRAY[1, NULL] @> ARRAY[NULL]::int[], ARRAY[1, NULL] && ARRAY[NULL]::int[], "
          + "ARRAY[1, NULL] @> ARRAY[1]", "f|f|t"
      ),
      (
        "SELECT ARRAY[2] < ARRAY[10], ARRAY[1, 2] >= ARRAY[1], '{}'::int[] < ARRAY[NULL]::int[]",
        "t|t|t"
      ),
      (
        "SELECT quote_literal('it''s'), quote_literal('a\\b'), quote_literal(NULL)",
        "'it''s'|E'a\\\\b'|null"
      ),
      ("SELECT (1, 'a') = (1, 'a'), (1, 2) < (1, 3), 2 BETWEEN 1 AND 3, 5 IN (1, 5)", "t|t|t|t"),
      (
        "SELECT substring('abcdef' from 2 for 3), split_part('a-b-c', '-', 2), left('abc', -1)",
        "bcd|b|ab"
      ),
      ("SELECT string_agg(x, ',' ORDER BY x DESC) FROM unnest(ARRAY['a', 'c', 'b']) x", "c,b,a"),
      ("SELECT array_agg(x), sum(x), avg(x) FROM generate_series(1, 4) AS x", "{1,2,3,4}|10|2.5"),
      ("SELECT array_agg(x) FROM generate_series(1, 0) AS x", "null"),
      (
        "SELECT 0.1 + 0.2, 1e20, 123456789012345678::float8, 1.0",
        "0.3|100000000000000000000|1.2345678901234568e+17|1"
      ),
    ])
  func values(text: String, expected: String) throws {
    #expect(try reader.rows(text) == [expected], "\(text)")
  }

  @Test("The editor of Grafana finds the tables in the path, and their columns")
  func editor() throws {
    let isInPath = """
      quote_ident(table_schema) IN (
        SELECT CASE WHEN trim(s[i]) = '"$user"' THEN user ELSE trim(s[i]) END
        FROM string_to_array(current_setting('search_path'), ',') s,
          generate_series(
            1, array_upper(string_to_array(current_setting('search_path'), ','), 1)) i)
      """
    #expect(
      try reader.rows(
        """
        SELECT quote_ident(table_name) FROM information_schema.tables
        WHERE table_name ~ '^(nodes|version)' ORDER BY CASE WHEN \(isInPath) THEN 0 ELSE 1 END, 1
        """) == ["nodes", "version"])
    #expect(
      try reader.rows(
        """
        SELECT quote_ident(column_name), data_type FROM information_schema.columns
        WHERE CASE WHEN array_length(parse_ident('version'), 1) = 2 THEN false
          ELSE quote_ident(table_name) = 'version' AND \(isInPath) END
        """) == ["log_index|bigint", "catalog_version|bigint", "placement_epoch|bigint"])
  }

  @Test("Arrays are in the order of their elements")
  func arrays() throws {
    let lists = "(VALUES (ARRAY[10]), (ARRAY[2, 1]), (ARRAY[2])) v(x)"
    for order in ["x", "1", "x || 0"] {
      #expect(
        try reader.rows("SELECT x FROM \(lists) ORDER BY \(order)") == ["{2}", "{2,1}", "{10}"])
    }
    #expect(try reader.rows("SELECT min(x), max(x) FROM \(lists)") == ["{2}|{10}"])
    #expect(
      try reader.rows("SELECT x, rank() OVER (ORDER BY x DESC) FROM \(lists) ORDER BY 2")
        == ["{10}|1", "{2,1}|2", "{2}|3"])
  }

  @Test("Queries within queries")
  func nested() throws {
    #expect(
      try reader.rows("SELECT ((SELECT count(*) FROM nodes) > 1), 2 IN ((SELECT 1), 2)")
        == ["t|t"])
    #expect(try reader.rows("SELECT * FROM ((SELECT 1 a) x CROSS JOIN (SELECT 2 b) y)") == ["1|2"])
    #expect(try reader.rows("SELECT ((SELECT 1) UNION (SELECT 1)), ((SELECT 2))") == ["1|2"])
    #expect(
      try reader.rows(
        """
        WITH RECURSIVE t(n) AS (VALUES (1) UNION ALL SELECT n + 1 FROM t WHERE n < 5)
        SELECT sum(n) FROM t
        """
      ) == ["15"])
    #expect(
      try reader.rows(
        """
        SELECT node, (SELECT count(*) FROM shards WHERE leader = n.node), \
        ARRAY(SELECT shard FROM shards WHERE leader = n.node ORDER BY 1) \
        FROM nodes n ORDER BY 1
        """) == ["node-a|2|{0,0}", "node-b|2|{1,1}", "node-c|0|{}"])
    #expect(
      try reader.rows("SELECT 1 AS a UNION SELECT NULL UNION ALL SELECT 1 ORDER BY a")
        == ["1", "1", "null"])
    #expect(
      try reader.rows("SELECT * FROM (VALUES (1, 'x'), (2, 'y')) v(a, b) WHERE a = 2") == ["2|y"])
    #expect(
      try reader.rows("SELECT unnest(ARRAY[1, 2]), generate_series(5, 7)") == [
        "1|5", "2|6", "null|7",
      ])
    #expect(
      try reader.rows(
        """
        SELECT n.node, n.endpoint, count(r.node) FROM nodes n LEFT JOIN replicas r USING (node)
        GROUP BY n.node ORDER BY n.leaders DESC, 1
        """) == ["node-a|10.0.0.1:7400|4", "node-b|10.0.0.2:7400|4", "node-c|10.0.0.3:7400|4"])
    #expect(
      try reader.rows("SELECT node, row_number() OVER (ORDER BY node DESC) FROM nodes ORDER BY 1")
        == ["node-a|3", "node-b|2", "node-c|1"])
  }

  @Test(
    "What is wrong is said, in PostgreSQL's words",
    arguments: [
      ("SELECT nosuch FROM nodes", "42703 column \"nosuch\" does not exist"),
      ("SELECT \"nosuch\" FROM nodes", "42703 column \"nosuch\" does not exist"),
      ("SELECT * FROM nosuch", "42P01 relation \"nosuch\" does not exist"),
      ("SELECT n.nosuch FROM nodes n", "42703 column n.nosuch does not exist"),
      ("SELECT nosuch(1)", "42883 function nosuch(integer) does not exist here"),
      ("SELECT node + 1 FROM nodes", "42883 operator does not exist: text + integer"),
      ("SELECT '1' + '2'", "42725 operator is not unique: unknown + unknown"),
      ("SELECT -'1'", "42725 operator is not unique: - unknown"),
      ("SELECT NULL * '2'", "42725 operator is not unique: unknown * unknown"),
      ("SELECT '1' + date '2026-01-01'", "42725 operator is not unique: unknown + date"),
      ("SELECT 1::oid + 1", "42883 operator does not exist: oid + integer"),
      ("SELECT 1::oid = 1.5", "42883 operator does not exist: oid = numeric"),
      ("SELECT 1 << 1::int8", "42883 operator does not exist: integer << bigint"),
      (
        "SELECT round(1.5::float8, 1)",
        "42883 function round(double precision, integer) does not exist here"
      ),
      (
        "SELECT substring('abc' FROM 'b')",
        "0A000 substring by a regular expression is not offered here"
      ),
      ("SELECT 1 / 0 FROM nodes", "22012 division by zero"),
      (
        "SELECT node FROM nodes WHERE leaders = 'x'",
        "22P02 invalid input syntax for type bigint: \"x\""
      ),
      (
        "SELECT node, count(*) FROM replicas",
        "42803 column \"replicas.node\" must appear in the GROUP BY clause or be used in an "
          + "aggregate function"
      ),
      (
        "SELECT node, count(*) FROM nodes n RIGHT JOIN replicas r USING (node) GROUP BY n.node",
        "42803 column \"node\" must appear in the GROUP BY clause or be used in an aggregate "
          + "function"
      ),
      (
        "SELECT node, count(*) FROM nodes n FULL JOIN replicas r USING (node) GROUP BY n.node",
        "42803 column \"node\" must appear in the GROUP BY clause or be used in an aggregate "
          + "function"
      ),
      (
        "SELECT (SELECT node FROM nodes)",
        "21000 more than one row returned by a subquery used as an expression"
      ),
      ("SELECT node FROM nodes, replicas", "42702 column reference \"node\" is ambiguous"),
      ("SELECT DISTINCT ON (node) node FROM nodes", "0A000 DISTINCT ON is not offered here"),
      (
        "SELECT 9223372036854775807 + 1",
        "22003 value \"9.223372036854776e+18\" is out of range for type bigint"
      ),
      (
        "SELECT count(*), generate_series(1, 3)",
        "0A000 functions that give rows are not offered beside aggregates or GROUP BY"
      ),
      ("SELECT 0x10", "42601 trailing junk after numeric literal at or near \"0\""),
      (
        "SELECT 1_000 FROM nodes", "42601 trailing junk after numeric literal at or near \"1\""
      ),
      ("SELECT parse_ident('a b')", "22023 string is not a valid identifier: \"a b\""),
      (
        "SELECT now() AT TIME ZONE 'Europe/Berlin'", "0A000 there are no time zones but UTC here"
      ),
      ("SELECT 1 ORDER BY -1", "42P10 ORDER BY position -1 is not in select list"),
      ("SELECT $1", "42P02 there is no parameter $1"),
    ])
  func errors(text: String, expected: String) throws {
    #expect(try reader.rows(text) == ["error \(expected)"])
  }

  @Test("A role sees the shards of its own databases, a superuser all")
  func rights() throws {
    var own = reader
    own.user = SessionUser(try #require(reader.source.snapshot.role(named: "anna")))
    #expect(try own.rows("SELECT DISTINCT table_id FROM shards") == ["100"])
    #expect(try own.rows("SELECT count(*) FROM replicas") == ["6"])
    own.user = SessionUser(try #require(reader.source.snapshot.role(named: "root")))
    #expect(try own.rows("SELECT count(*) FROM replicas") == ["12"])
  }

  @Test("A query that takes too long, or too much, ends with a word")
  func limits() throws {
    var short = reader
    short.limits.time = .zero
    let text = "SELECT count(*) FROM generate_series(1, 100000) a, generate_series(1, 100000) b"
    #expect(
      try short.rows(text) == ["error 57014 canceling statement due to statement timeout"])
    #expect(
      try reader.rows("SELECT generate_series(1, 10000000)")
        == ["error 54000 generate_series gives 1,000,000 rows at most"])
  }

  @Test("Rows of functions among the items take as long as there are rows")
  func long() throws {
    // If each row read the whole array, this would reach the time limit.
    #expect(
      try reader.rows("SELECT sum(x) FROM (SELECT generate_series(1, 200000) x) s")
        == ["20000100000"])
    #expect(
      try reader.rows("SELECT unnest(ARRAY[1.5, NULL]), unnest(ARRAY['a,\"', '[', 'b'])")
        == ["1.5|a,\"", "null|[", "null|b"])
  }

  @Test("What takes long ends between two calls, and between two comparisons")
  func late() throws {
    var late = reader
    late.limits.time = .seconds(-1)
    for text in [
      "SELECT quote_ident('a')",
      "SELECT x FROM (VALUES ('{1}'::int[]), ('{2}'::int[])) v(x) ORDER BY x",
    ] {
      #expect(try late.rows(text) == ["error 57014 canceling statement due to statement timeout"])
    }
  }

  @Test(
    "Integers come back with their sign and all their digits",
    arguments: [Int64.min, -10, -1, 0, 9, 10, .max])
  func digits(number: Int64) throws {
    #expect(try reader.rows("SELECT '\(number)'::bigint, 1") == ["\(number)|1"])
  }
}
