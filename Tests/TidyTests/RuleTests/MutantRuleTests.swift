import Testing

@Suite("Patches of mutants")
struct MutantRuleTests {
  @Test(
    "A patch must match a copied source exactly once",
    arguments: [
      ("M/A.swift", "a < b", 0), ("M/A.swift", "a > b", 1), ("M/A.swift", "a < b; a < b", 1),
      ("M/B.swift", "a < b", 1), ("N/A.swift", "a < b", 1), ("M/Old/A.swift", "a < b", 1),
    ])
  func matches(path: String, source: String, findings: Int) {
    let list = "copies M\nomits M/Old\nmutant m in A.swift\na < b\nbecomes\ntrue\nend\n"
    let rule = MutantRule(sources: [SourceFile(path: "Sources/Core/" + path, text: source)])
    #expect(rule.findings(inList: "Mutants.txt", text: list).count == findings)
  }
}
