import AionModel
import Testing

@Suite("Text on a terminal")
struct ShownTextTests {
  @Test(
    "What a terminal obeys or hides is escaped, also in the error for a refused name",
    arguments: [
      "\u{1B}", "\u{85}", "\u{9B}", "\u{200B}", "\u{2028}", "\u{202E}", "\u{2066}",
    ] as [Unicode.Scalar])
  func hidden(scalar: Unicode.Scalar) {
    #expect(scalar.inQuotes.hasPrefix("\\u{") && scalar.jsonEscape.count == 6)
    let name = "\(scalar)" + String(repeating: "n", count: 5_000)
    let error = #expect(throws: ClusterError.self) { try NameRule.database.check(name) }
    #expect(error?.message.unicodeScalars.contains(scalar) == false)
  }

  @Test(
    "Letters of any script stay, and take the columns that a terminal gives them",
    arguments: [("shop", 4), ("e\u{301}té", 3), ("数据库", 6), ("가게", 4), ("👩\u{200D}💻", 2)])
  func columns(text: String, count: Int) {
    #expect(text.unicodeScalars.map(\.inQuotes).joined() == text && text.columns == count)
  }
}
