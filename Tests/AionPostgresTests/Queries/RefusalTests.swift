import AionPostgres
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

  private static let answered = Answer.list(
    #"""
    SELECT 1 BETWEEN ASYMMETRIC 0 AND 2, int '1' + 1, bool 't' => t|2|t
    SELECT 1 INTERSECT DISTINCT SELECT 1 => 1
    SELECT x FROM (VALUES (1), (1)) v(x) GROUP BY DISTINCT x => 1
    SELECT count(*) FROM shards HAVING true ORDER BY count(*) => 0
    """#)

  @Test("Another spelling of a form that is offered is answered", arguments: answered)
  func spelling(answer: Answer) throws {
    #expect(try reader.rows(answer.expression) == [answer.result])
  }
}
