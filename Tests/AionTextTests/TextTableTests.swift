import AionText
import Testing

@Suite("Tables for a terminal")
struct TextTableTests {
  @Test("Columns are aligned by their width on a terminal, and hidden characters are escaped")
  func alignment() {
    var table = TextTable([("name", .left), ("n", .right), ("note", .left)])
    table.add(["東京都", "12", ""])
    table.add(["a\nb", "3", "\u{1B}[2J"])
    #expect(
      table.text() == #"""
        name     n  note
        東京都  12
        a\nb     3  \u{1B}[2J
        """#)
  }

  @Test("A later part of a table has no header, and the widths that it is given")
  func parts() {
    var table = TextTable([("step", .left), ("plan", .left)], widths: [7, 0])
    table.add(["lead", "b"])
    #expect(table.text(hasHeader: false) == "lead     b")
  }

  @Test("Minor columns give way before the last ones")
  func minor() {
    var table = TextTable([("name", .left), ("since", .left), ("count", .left)])
    table.add(["a", "noon", "3"])
    #expect(table.text(within: 12).hasPrefix("name  since\n"))
    #expect(table.text(within: 12, minor: [1]).hasPrefix("name  count\n"))
  }
}
