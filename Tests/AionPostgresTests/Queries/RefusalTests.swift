import AionPostgres
import AionSQL
import Testing

@Suite("Valid SQL is answered, or refused as not offered")
struct RefusalTests {
  private let reader: Reader

  init() throws { reader = Reader(source: try MemorySource()) }

  /// Statements, each with the words by which its refusal names the cause.
  private static let refused = Answer.list(
    #"""
    SELECT 'a' LIKE ANY (ARRAY['a']) => ANY with this operator
    SELECT 'a' !~ ALL (ARRAY['a']) => ALL with this operator
    SELECT 1 BETWEEN SYMMETRIC 2 AND 0 => BETWEEN SYMMETRIC
    SELECT (ARRAY[1, 2])[1:2] => a slice
    SELECT (ARRAY[1, 2])[:2] => a slice
    SELECT 1 ORDER BY 1 FETCH FIRST 1 ROW WITH TIES => WITH TIES
    SELECT 1 ORDER BY 1 USING < => USING
    SELECT ~5 => prefix operator ~
    SELECT |/ 4 => prefix operator |/
    SELECT x'1F' => a bit string
    SELECT B'10' => a bit string
    SELECT current_time => CURRENT_TIME
    SELECT 'a' IS NORMALIZED => IS NORMALIZED
    SELECT (now(), now()) OVERLAPS (now(), now()) => OVERLAPS
    SELECT make_interval(days=>1) => an argument by name
    SELECT json_agg(node ORDER BY node) FROM nodes => aggregate json_agg
    SELECT mode() WITHIN GROUP (ORDER BY node) FROM nodes => WITHIN GROUP
    SELECT array_agg(node) OVER () FROM nodes => with OVER
    SELECT node FROM nodes GROUP BY ROLLUP (node) => ROLLUP
    SELECT node FROM nodes GROUP BY node, CUBE (node) => CUBE
    SELECT node FROM nodes GROUP BY GROUPING SETS ((node), ()) => a grouping set
    SELECT 1 FROM nodes TABLESAMPLE SYSTEM (1) => TABLESAMPLE
    SELECT 1 FROM shards ORDER BY count(*) => need an aggregate column
    SELECT 1 FROM shards HAVING true => need an aggregate column
    SELECT count(*) OVER (), unnest(ARRAY['x', 'y']) FROM (VALUES (1), (2)) v => window functions
    SELECT count(s.*) FROM shards s => a whole row
    SELECT 1 = ANY (array_agg(shard)) FROM shards => this ANY or ALL
    SELECT count(*) <> ALL (ARRAY[1]) FROM shards => this ANY or ALL
    SELECT 'a' ~ '[[:ascii:]]' => [:ascii:]
    SELECT now() > 'yesterday' => 'yesterday'
    SELECT extract(milliseconds FROM now()) => milliseconds
    SELECT extract(decade FROM interval '1 year') => decade
    COPY nodes TO STDOUT (FORMAT 'binary') => text and csv
    COPY nodes TO STDOUT (FORMAT 'csv', QUOTE '|') => QUOTE
    COPY nodes TO STDOUT (FORCE_QUOTE *, FORMAT 'csv') => FORCE_QUOTE
    COPY nodes TO STDOUT (ENCODING 'latin1') => encoding
    """#)

  @Test("The refusal names the cause", arguments: refused)
  func refusal(answer: Answer) throws {
    let error = try #require(try reader.rows(answer.expression).first)
    #expect(error.hasPrefix("error 0A000") && error.contains(answer.result), "\(error)")
  }

  @Test(
    "An array may have more elements than a function of SQLite has arguments",
    arguments: [128, 10_001])
  func longArray(count: Int) throws {
    let array = "ARRAY[\((1...count).map(String.init).joined(separator: ","))]"
    #expect(
      try reader.rows(
        "SELECT cardinality(a), a[101], \(count) = ANY (a) FROM (SELECT \(array) a) s")
        == ["\(count)|101|t"])
  }

  @Test("No search in a text outlasts the time of its query", .timeLimit(.minutes(5)))
  func longSearch() throws {
    let (text, part) = ("repeat('a', 2000000)", "repeat('a', 1000000) || 'b'")
    #expect(try reader.rows("SELECT strpos(\(text), \(part))") == ["0"])
    var short = reader
    short.limits.time = .milliseconds(200)
    #expect(
      try short.rows("SELECT \(text) LIKE ('%' || \(part))")
        == ["error 57014 canceling statement due to statement timeout"])
  }

  @Test("Subqueries that are too deep for SQLite are too complex")
  func deepQuery() throws {
    let text =
      String(repeating: "SELECT 1 WHERE 1 IN (", count: 15) + "SELECT 1"
      + String(repeating: ")", count: 15)
    let answer = try #require(try reader.rows(text).first)
    #expect(answer == "1" || answer.hasPrefix("error 54001"), "\(answer)")
  }

  private static let answered = Answer.list(
    #"""
    SELECT 1 BETWEEN ASYMMETRIC 0 AND 2, int '1' + 1, bool 't' => t|2|t
    SELECT strpos('äaabaabab', 'aabab'), strpos('a', ''), strpos('a', 'b') => 5|1|0
    SELECT replace('aaaäa', 'aa', 'b'), replace('a', '', 'b'), rtrim('äxäy', 'yä') => baäa|a|äx
    SELECT 1 INTERSECT DISTINCT SELECT 1 => 1
    SELECT x FROM (VALUES (1), (1)) v(x) GROUP BY DISTINCT x => 1
    SELECT count(*) FROM shards HAVING true ORDER BY count(*) => 0
    """#)

  @Test("Another spelling of a form that is offered is answered", arguments: answered)
  func spelling(answer: Answer) throws {
    #expect(try reader.rows(answer.expression) == [answer.result])
  }
}
