import Testing

@Suite("Arrays as text are those of PostgreSQL 15")
struct ArrayTextTests {
  private let reader: Reader

  init() throws { reader = Reader(source: try MemorySource()) }

  @Test(
    "Blanks around an element are dropped, unless they are quoted or escaped",
    arguments: [
      (#"{"a", "b"}"#, "{a,b}"), (" { a b , c } ", #"{"a b",c}"#), ("{ }", "{}"),
      (#"{a\ ,\ b}"#, #"{"a "," b"}"#), (#"{""}"#, #"{""}"#), ("{\u{A0}a}", "{\u{A0}a}"),
      (#"{\NULL,nUll,"null"}"#, #"{"NULL",NULL,"null"}"#), ("{a\u{C}b}", "{\"a\u{C}b\"}"),
      ("{\"a\\\"\u{301}\"}", "{\"a\\\"\u{301}\"}"),
    ])
  func accepted(text: String, written: String) throws {
    #expect(try reader.rows("SELECT '\(text)'::text[]") == [written])
  }

  @Test("A quoted element after a blank is found")
  func found() throws {
    #expect(try reader.rows(#"SELECT 'b' = any('{"a", "b"}'::text[])"#) == ["t"])
  }

  @Test(
    "A missing element, a stray quote and text after the end are refused",
    arguments: [
      "{a,,b}", "{a,}", "{,a}", #"{"a"b}"#, #"{a"b"}"#, #"{"a" "b"}"#, #"{"a""b"}"#, "{a}x",
      #"{a\}"#, #"{"a}"#, #"{"a"\b}"#, "{",
    ])
  func refused(text: String) throws {
    let answer = try #require(try reader.rows("SELECT '\(text)'::text[]").first)
    #expect(answer.hasPrefix("error 22P02"), "\(answer)")
  }
}
