import AionPostgres
import AionRPC
import Foundation
import TestSupport
import Testing

/// Inputs that could crash the process, and with it a member of the control plane.
@Suite("No query harms the process that answers it")
struct ExtremeTests {
  private let reader: Reader

  init() throws { reader = Reader(source: try .sample()) }

  @Test("Long chains of conditions are answered")
  func chains() throws {
    let falsehoods = Array(repeating: "1 = 2", count: 5_000)
    #expect(try reader.rows("SELECT \(falsehoods.joined(separator: " OR ")) OR 1 = 1") == ["t"])
    let truths = Array(repeating: "1 = 1", count: 5_000)
    #expect(try reader.rows("SELECT \(truths.joined(separator: " AND ")) AND 1 = 2") == ["f"])
    #expect(try reader.rows("SELECT false OR true AND false OR NOT false AND true") == ["t"])
  }

  @Test(
    "Deep nesting is refused, also where no parentheses show it",
    arguments: [
      ("SELECT ", "("), ("SELECT ", "NOT "), ("SELECT 1", " + 1"), ("SELECT 1", " * 1"),
      ("SELECT 'a'", " || 'a'"), ("SELECT 1", "::int"), ("SELECT 1", " = 1"),
      ("SELECT 1", " IS NULL"), ("SELECT 1", " IN (1)"), ("SELECT 1", " UNION SELECT 1"),
      ("SELECT 1", " INTERSECT SELECT 1"), ("SELECT * FROM nodes", " CROSS JOIN nodes"),
    ])
  func nesting(start: String, part: String) throws {
    #expect(
      try reader.rows(start + String(repeating: part, count: 20_000))
        == ["error 54001 more than 100 levels of nesting"])
  }

  @Test("Brackets side by side do not add up to more")
  func brackets() throws {
    for (start, part) in [("1", " + 1"), ("'a'", " || 'a'")] {
      let group = String(repeating: part, count: 85) + ")"
      let text = String(repeating: "(", count: 9) + start + String(repeating: group, count: 9)
      let refusal = try reader.rows("SELECT " + text + part)
      #expect(
        refusal == ["error 54001 more than 250 levels of nesting"]
          || Self.stackMayBeFull && refusal == [Self.stackIsFull])
    }
  }

  /// Without optimisation a level takes 40 KiB of the stack, which is then full before the limit.
  #if DEBUG
    private static let stackMayBeFull = true
  #else
    private static let stackMayBeFull = false
  #endif
  private static let stackIsFull =
    "error 54001 the statement is nested too deeply for this server's stack"

  @Test("Parts that are needed several times do not multiply without end", .sweep)
  func multiplying() throws {
    let nested = { (start: String, end: String, depth: Int) in
      "SELECT " + String(repeating: start, count: depth) + "1"
        + String(repeating: end, count: depth)
    }
    #expect(
      try reader.rows(nested("CASE ", " WHEN 1 THEN 1 WHEN 2 THEN 2 END", 40))
        == ["error 54001 the statement is too complex"])
    let spans = try reader.rows(nested("extract(day FROM '1 day'::interval * ", ")", 25))
    // SQLite's own limit, which some releases do not have.
    #expect(spans == ["1"] || spans.first?.hasPrefix("error 54001") == true, "\(spans)")
  }

  @Test("Long lists are read in proportion to their length", .sweep)
  func lists() throws {
    let many = { Array(repeating: "1", count: $0).joined(separator: ",") }
    #expect(try reader.rows("SELECT 5 IN (\(many(50_000)), 5)") == ["t"])
    for text in [
      "SELECT \(many(300_000))", "SELECT \(many(70_000)), now()", "VALUES (\(many(70_000)))",
    ] {
      #expect(
        try reader.rows(text) == ["error 54011 target lists can have at most 1664 entries"])
    }
  }

  @Test(
    "Regular expressions that the C library takes too long for are refused",
    arguments: [
      String(repeating: "(", count: 20_000) + "a" + String(repeating: ")", count: 20_000),
      String(repeating: "a*", count: 20_000), String(repeating: "a|", count: 20_000),
      "((a*)*){1,250}", "(a{250}){250}", String(repeating: "(\u{301}a)*", count: 200),
      "a\u{600}{250}\u{600}{250}",
    ])
  func patterns(pattern: String) throws {
    #expect(
      try reader.rows("SELECT 'a' ~ '\(pattern)'")
        == ["error 2201B invalid regular expression: regular expression is too complex"])
  }

  @Test("Regular expressions take time in proportion to the text, which has a limit")
  func longTexts() throws {
    #expect(
      try reader.rows("SELECT '\(String(repeating: "a", count: 1_100_000))' ~ 'a.*b'")
        == ["error 54000 the text is too long for this regular expression"])
    // Restarting at each character would take 10^11 steps.
    #expect(
      try reader.rows("SELECT '\(String(repeating: "a", count: 1_000_000))' ~ 'a.*b'") == ["f"])
  }

  /// Numbers and times at the limits of their ranges.
  private static let values = [
    "9223372036854775807", "(-9223372036854775807 - 1)", "-1", "1e308", "'infinity'::timestamptz",
    "'-infinity'::timestamptz + '1 us'", "'106751991 days'::interval", "ARRAY[NULL, 1]",
  ]

  @Test(
    "Functions take whatever there is",
    arguments: [
      "left('abc', ?)", "right('abc', ?)", "substring('abc', ?, ?)", "split_part('a-b', '-', ?)",
      "round(?, ?)", "mod(?, ?)", "? / ?", "date_trunc('day', ?)", "date_trunc('year', ?)",
      "extract(second FROM ?)", "to_timestamp(?)", "generate_series(?, ?)",
      "generate_series(?, ?, -1)", "array_length(ARRAY[1], ?)", "(ARRAY[1])[?]", "?::text",
      "? + '1 day'::interval", "format_type(1700, ?)", "pg_size_pretty(?)",
      "?::numeric(1000, 500)", "?::numeric(1, -1000)", "round(1.5, ?)", "trunc(1.5, ?)",
      "'5 days'::interval - ?", "pg_get_indexdef(16385, ?)", "col_description(16384, ?)",
      "pg_encoding_to_char(?)",
    ])
  func functions(call: String) throws {
    let parts = call.components(separatedBy: "?")
    var results = 0
    for first in Self.values {
      for second in parts.count > 2 ? Self.values : [""] {
        let text = parts[0] + first + parts[1] + (parts.count > 2 ? second + parts[2] : "")
        let answer = try reader.rows("SELECT \(text)")
        results += answer.first?.hasPrefix("error") == true ? 0 : 1
      }
    }
    #expect(results > 0)
  }

  @Test(
    "Limits of types are refused where PostgreSQL refuses them",
    arguments: [
      (
        "numeric(5, 9223372036854775807)",
        "NUMERIC scale 9223372036854775807 must be between -1000 and 1000"
      ),
      (
        "numeric(5, -9223372036854775807)",
        "NUMERIC scale -9223372036854775807 must be between -1000 and 1000"
      ),
      ("numeric(1001)", "NUMERIC precision 1001 must be between 1 and 1000"),
      ("numeric(0, 0)", "NUMERIC precision 0 must be between 1 and 1000"),
      ("numeric(5, 1, 1)", "invalid NUMERIC type modifier"),
      ("text(5)", "type modifier is not allowed for type \"text\""),
      ("varchar(-1)", "length for type varchar must be at least 1"),
      ("varchar(9223372036854775807)", "length for type varchar cannot exceed 10485760"),
    ])
  func limits(type: String, message: String) throws {
    #expect(try reader.rows("SELECT 100::\(type)") == ["error 22023 \(message)"])
  }

  @Test("Short lists of long texts do not fill the memory")
  func joining() throws {
    let long = "(SELECT replace('aaaaaaaaaa', 'a', '\(String(repeating: "b", count: 100_000))') x)"
    for call in [
      "array_to_string(ARRAY(SELECT i FROM generate_series(1, 3000) i), x) FROM \(long) y",
      "concat(\(Array(repeating: "x", count: 20).joined(separator: ", "))) FROM \(long) y",
      "concat_ws(\(Array(repeating: "x", count: 20).joined(separator: ", "))) FROM \(long) y",
    ] {
      #expect(try reader.rows("SELECT \(call)") == ["error 54000 a value is too long"])
    }
  }

  @Test("Blanks in times are passed over in proportion to their number")
  func blanks() throws {
    let blanks = String(repeating: " ", count: 1_000_000)
    for (text, result) in [
      ("interval '\(blanks)'", "error 22007 invalid input syntax for type interval: \"\(blanks)\""),
      ("interval '1\(blanks)day\(blanks)2 hours\(blanks)'", "1 day 02:00:00"),
      ("timestamp '\(blanks)2026-01-02\(blanks)03:04\(blanks)'", "2026-01-02 03:04:00"),
    ] {
      let rows = try reader.rows("SELECT \(text)")
      #expect(rows == [result], "\(rows.first?.prefix(100) ?? "")")
    }
  }

  @Test("Texts that take long to read are refused before")
  func slowTexts() throws {
    #expect(
      try reader.rows("SELECT to_char(now(), repeat('-', 16000000))")
        == ["error 54000 a pattern of to_char has 1000 bytes at most"])
    let zeros = String(repeating: "0", count: 300)
    #expect(
      try reader.rows("SELECT interval '\(zeros)1 day'")
        == ["error 22007 invalid input syntax for type interval: \"\(zeros)1 day\""])
  }

  @Test("What aggregates collect is counted together", .sweep)
  func collecting() throws {
    let query = { (count: Int) in
      // SQLite merges identical aggregates.
      let arrays = (1...count).map { "cardinality(array_agg(i + \($0)))" }
      return "SELECT \(arrays.joined(separator: ", ")) FROM generate_series(1, 100000) i"
    }
    #expect(try reader.rows(query(2)) == ["100000|100000"])
    #expect(try reader.rows(query(20)) == ["error 53200 out of memory"])
    // The memory of one group is free again for the next.
    #expect(
      try reader.rows(
        "SELECT sum(n) FROM (SELECT cardinality(array_agg(x)) n FROM generate_series(1, 300000) i, "
          + "(VALUES (1), (2), (3)) v(x) GROUP BY i % 100) g") == ["900000"])
  }

  @Test("Many texts are put together in proportion to their length")
  func aggregatedTexts() throws {
    #expect(
      try reader.rows(
        "SELECT length(string_agg('0123456789', ', ')) FROM generate_series(1, 300000) i")
        == ["3599998"])
  }

  @Test("No number is too far off to be the place of a column")
  func places() throws {
    for word in ["ORDER", "GROUP"] {
      for number in ["9223372036854775807", "-9223372036854775807", "-9223372036854775808"] {
        let answer = try reader.rows("SELECT node FROM nodes \(word) BY \(number)")
        #expect(!answer.isEmpty)
      }
    }
  }

  private static let range =
    "error 22008 date/time field value out of range: \"294276-12-31 24:00\""

  @Test(
    "A time of day ends at 24:00, an offset at 15:59, and digits are those of ASCII",
    arguments: [
      ("24:00", "2026-01-03 00:00:00+00"), ("23:59:60", "2026-01-03 00:00:00+00"),
      ("24:30", "error 22008"), ("24:00:00.1", "error 22008"), ("23:59:60.5", "error 22008"),
      ("12:00+15:59", "2026-01-01 20:01:00+00"), ("12:00+100", "2026-01-02 11:00:00+00"),
      ("12:00+16", "error 22009"), ("12:00+99", "error 22009"), ("12:00+01:60", "error 22009"),
      ("１２:00", "error 22007"), ("12:00:00.５", "error 22007"),
      ("12:00:00.1234567891", "2026-01-02 12:00:00.123457+00"),
    ])
  func clocks(clock: String, result: String) throws {
    let answer = try #require(try reader.rows("SELECT timestamptz '2026-01-02 \(clock)'").first)
    #expect(answer.hasPrefix(result))
  }

  @Test("A date ignores its time, also 24:00")
  func dateWithClock() throws {
    #expect(try reader.rows("SELECT date '2026-01-02 24:00'") == ["2026-01-02"])
  }

  @Test(
    "At the ends they give what PostgreSQL gives",
    arguments: [
      ("100::numeric(5, 1000)", "error 22003 numeric field overflow"),
      ("0.5::numeric(2, 2), 150::numeric(2, -1), 0::numeric(1, 1000)", "0.5|150|0"),
      ("0.05::numeric(1, 2), 0.5::numeric(1, 2)", "error 22003 numeric field overflow"),
      ("round(9223372036854775807, -19), round(4e18, -19)", "10000000000000000000|0"),
      ("timestamp '294276-12-31 24:00'", range),
      ("substring('abc', 2, 2147483647)", "bc"), ("left('abc', -2147483648)", ""),
      ("pg_size_pretty(9223372036854775807)", "8192 PB"),
      ("date_trunc('day', '-infinity'::timestamptz)", "-infinity"),
      ("extract(epoch FROM 'infinity'::timestamptz)", "Infinity"),
      ("extract(month FROM 'infinity'::timestamptz)", "null"),
      ("date '2026-01-01' + 2147483647", "error 22008 date out of range"),
      ("date '2026-01-01' - 2147483647", "error 22008 date out of range"),
      ("date '2026-01-01' - (-1)", "2026-01-02"), ("date 'infinity' - 1", "infinity"),
      ("date '2026-01-01' + NULL::int", "null"),
      ("timestamp '294276-12-31' + interval '1 day'", "error 22008 timestamp out of range"),
      ("interval '1 day' + 'infinity'::timestamptz", "infinity"),
    ])
  func ends(call: String, result: String) throws {
    #expect(try reader.rows("SELECT \(call)") == [result])
  }
}
