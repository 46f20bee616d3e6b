import Testing

@Suite("A combining mark hides no quote")
struct QuotingTests {
  private let reader: Reader

  init() throws { reader = Reader(source: try MemorySource()) }

  @Test(
    "Literals and names are quoted by their bytes",
    arguments: [
      ("'a''\u{301}'", "a'\u{301}"), ("quote_literal('a''\u{301}')", "'a''\u{301}'"),
      ("quote_literal('\\\u{301}')", "E'\\\\\u{301}'"),
      ("quote_ident('a\"\u{301}')", "\"a\"\"\u{301}\""),
    ])
  func quoted(expression: String, result: String) throws {
    #expect(try reader.rows("SELECT \(expression)") == [result])
  }

  @Test("So are the values of CSV")
  func csv() throws {
    let lines = try reader.run("COPY (SELECT 'a\"\u{301}', 'b,\u{301}') TO STDOUT (FORMAT 'csv')")
    #expect(lines.contains("copy \"a\"\"\u{301}\",\"b,\u{301}\"\n"), "\(lines)")
  }
}
