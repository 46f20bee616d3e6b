import Testing

@Suite("Names that differ only in case")
struct LetterCaseRuleTests {
  private let rule = LetterCaseRule()

  @Test("Files and folders are found, unless they lie in different folders")
  func paths() {
    #expect(rule.findings(paths: ["a/Log/x", "a/log/y"]).map(\.path) == ["a/Log"])
    #expect(rule.findings(paths: ["a/X.md", "a/x.md"]).map(\.path) == ["a/X.md"])
    #expect(rule.findings(paths: ["a/Log/x", "a/Log/y", "b/log/x"]).isEmpty)
  }

  @Test("Targets are compared by the names of their modules")
  func targets() {
    #expect(rule.findings(targets: ["AionLog", "aionlog", "A_b", "a-b"]).count == 2)
    #expect(rule.findings(targets: ["AionLog", "aionlog-cli"]).isEmpty)
  }
}
