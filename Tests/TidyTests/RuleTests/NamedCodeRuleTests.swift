import Testing

@Suite("Pages that walk through the code")
struct NamedCodeRuleTests {
  private let rule = NamedCodeRule { path in
    path == "Sources/Core/AionRaft/A.swift"
      ? ["struct A {", "  mutating func step() {}", "}"] : nil
  }

  private func advice(_ row: String) -> [String] {
    rule.findings(inPage: "Docs/Page.md", text: "# Page\n\n\(row)\n").map(\.advice)
  }

  @Test("Names that the file declares are right")
  func right() {
    #expect(advice("1. Steps (once). (`A`, `step` in `Core/AionRaft/A.swift`)").isEmpty)
  }

  @Test("A name that is not declared there is told, with its line")
  func wrongName() {
    let row = "1. Steps. (`stop`, `step` in `Core/AionRaft/A.swift`)"
    #expect(advice(row) == ["Sources/Core/AionRaft/A.swift declares no `stop`; correct the row."])
    #expect(rule.findings(inPage: "Docs/Page.md", text: "\n\(row)").map(\.line) == [2])
  }

  @Test("A file that is not there is told, and a row without a name")
  func wrongFile() {
    #expect(
      advice("2. Is. (`A` in `Core/AionRaft/B.swift`)")
        == ["Sources/Core/AionRaft/B.swift is not there; correct the row."])
    #expect(
      advice("2. Is. (in `Core/AionRaft/A.swift`)")
        == ["the row names nothing in Sources/Core/AionRaft/A.swift; name it."])
  }

  @Test("Other lines are left alone")
  func otherLines() {
    #expect(advice("1. Calls `nothing`.").isEmpty)
    #expect(advice("See (`nothing` in `A.swift`)").isEmpty)
  }
}
