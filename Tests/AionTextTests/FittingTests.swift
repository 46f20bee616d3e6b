import AionText
import Testing

@Suite("Text fits a terminal")
struct FittingTests {
  private var table: TextTable {
    var table = TextTable([("SHARD", .left), ("ADVICE", .left), ("NONE", .left), ("LAG", .right)])
    table.add(["t/0", "bring back n1, or: aionctl shards recover t/0", "-", "12"])
    table.add(["t/1", "-", "-", "0"])
    return table
  }

  @Test("Prose moves below its row, and a command stays on one line")
  func narrow() {
    #expect(
      table.text(within: 40) == """
        SHARD  LAG
        t/0     12
          advice: bring back n1, or:
            aionctl shards recover t/0
        t/1      0
        """)
  }

  @Test("A table that fits, or goes to a pipe, stays as it is", arguments: [nil, 80])
  func wide(width: Int?) { #expect(table.text(within: width) == table.text()) }

  @Test("Wrapping loses no word", arguments: 12...30)
  func words(width: Int) {
    let text = "the 表 has no quorum; run aionctl status and then wait"
    #expect(
      text.wrapped(to: width).split(whereSeparator: \.isWhitespace) == text.split(separator: " "))
    #expect(text.wrapped(to: width).split(separator: "\n").allSatisfy { $0.count <= width })
  }
}
