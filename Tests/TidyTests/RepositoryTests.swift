import Testing

/// This checkout keeps every rule. Each failure names the place and what to do about it.
@Suite("The repository is tidy")
struct RepositoryTests {
  let repository = Repository.here

  @Test("Imports point down and are declared")
  func imports() throws { try expectNothing(from: ImportRule(manifest: repository.manifest)) }

  @Test("Files and lines are short")
  func lengths() throws { try expectNothing(from: LengthRule()) }

  @Test("Functions fit on a screen")
  func functions() throws { try expectNothing(from: FunctionLengthRule()) }

  @Test("No banned word is used")
  func bannedTokens() throws { try expectNothing(from: BannedTokenRule()) }

  @Test("What is public is documented")
  func documentation() throws {
    let contracts = try Repository.swiftFiles.get().flatMap(DocumentationRule().requirements)
    try expectNothing(from: DocumentationRule(contracts: Set(contracts)))
  }

  @Test("Pages and comments name only files that are there")
  func references() throws {
    let rule = DeadReferenceRule(exists: repository.contains)
    for page in ["README.md", "CHANGELOG.md"] + pages(under: "Docs") + pages(under: "fixtures") {
      report(rule.findings(inPage: page, text: try repository.text(of: page)))
    }
    // The frozen examples name the pages of their release.
    let exempt = ["Tests/TidyTests/", "Tests/ReleasedExamplesTests/"]
    for file in try Repository.swiftFiles.get() where !exempt.contains(where: file.path.hasPrefix) {
      report(rule.findings(inCommentsOf: file))
    }
  }

  @Test("Every claim of Raft has tests, and they exist")
  func claims() throws {
    let page = "Docs/Internals/Safety.md"
    let rule = NamedTestRule(tests: try tests)
    let text = try section("Raft", of: page)
    let rows = rule.rows(inPage: text)
    #expect(rows.count > 50 && rows.allSatisfy { !$0.tests.isEmpty })
    report(rule.findings(inPage: page, text: text))
  }

  @Test(
    "Every claim has tests, and they exist",
    arguments: ["Granted leadership", "Transactions, retries, locks and expiry"])
  func claims(chapter: String) throws {
    let page = "Docs/Internals/Safety.md"
    let rule = NamedTestRule(tests: try tests)
    let text = try section(chapter, of: page)
    let rows = rule.rows(inPage: text)
    #expect(rows.count > 10 && rows.allSatisfy { !$0.tests.isEmpty })
    report(rule.findings(inPage: page, text: text))
  }

  @Test("The checklist and the names of the tests have the same rules")
  func checklist() throws {
    let page = "Docs/Internals/Safety.md"
    let rule = NamedTestRule(tests: try tests)
    let text = try section("Checklist", of: page)
    let rules = rule.rows(inPage: text).compactMap { Int($0.subject) }
    let tested = try Repository.swiftFiles.get().filter(\.isTest).flatMap(\.lines)
      .filter { $0.contains("\"Checklist ") }
      .compactMap { $0.firstMatch(of: /"Checklist (\d+):/).flatMap { Int($0.1) } }
    #expect(rules == Array(1...78))
    #expect(Set(tested) == Set(rules))
    report(rule.findings(inPage: page, text: text))
  }

  /// The functions of all tests, as `ClaimTests/appliesInOrder`, and the transcripts.
  private var tests: Set<String> {
    get throws {
      let functions = try Repository.swiftFiles.get().filter(\.isTest).flatMap { file in
        let name = file.path.split(separator: "/").last?.dropLast(".swift".count) ?? ""
        return file.code.filter { $0.contains("func ") }
          .compactMap { $0.firstMatch(of: /func `?(\w+)/).map { "\(name)/\($0.1)" } }
      }
      let transcripts = ["raft", "leadership"].flatMap { repository.files(under: "fixtures/" + $0) }
        .compactMap {
          $0.split(separator: "/").last.map { String($0.dropLast(".txt".count)) }
        }
      return Set(functions + transcripts)
    }
  }

  @Test("The ways of a write and of a failover name files and functions that are there")
  func namedCode() throws {
    let page = "Docs/Internals/Architecture.md"
    let files = Dictionary(
      try Repository.swiftFiles.get().map { ($0.path, $0.code) }, uniquingKeysWith: { $1 })
    let rule = NamedCodeRule { files[$0] }
    let text = try repository.text(of: page)
    #expect(rule.rows(inPage: text).count >= 20)
    report(rule.findings(inPage: page, text: text))
  }

  @Test("The glossary defines no word twice")
  func glossary() throws {
    let page = "Docs/Reference/Glossary.md"
    let words = try repository.text(of: page).matches(of: #/\n\| ([^|]+) \| /#)
      .map { String($0.1) }.filter { $0 != "word" }
    #expect(words.count > 30)
    let twice = Dictionary(grouping: words) { $0 }.filter { $1.count > 1 }.keys.sorted()
    #expect(twice.isEmpty, "\(page) defines \(twice) twice")
  }

  @Test("The list of errors has every SQLSTATE of the sources, and no other")
  func errorCodes() throws {
    let page = "Docs/Reference/Errors.md"
    let code = #/\b(?:ZA\d{3}|XX\d{3}|\d[0-9A-Z]{4})\b/#
    let quoted = #/"(ZA\d{3}|XX\d{3}|\d[0-9A-Z]{4})"/#
    // The first cell of a row, such as | 25001, 25P01 | … |
    let cells = try repository.text(of: page).linesKeepingEmpty.filter { $0.hasPrefix("| ") }
      .compactMap { $0.split(separator: "|").first.map { String($0) } }
    let listed = Set(cells.flatMap { cell in cell.matches(of: code).map { String($0.0) } })
    let shipped = ["Sources/Core/", "Sources/Service/", "Sources/Programs/"]
    var used: Set<String> = []
    for file in try Repository.swiftFiles.get() where file.path.contains(anyOf: shipped) {
      for line in file.lines where line.contains(anyOf: ["\""]) {
        for match in line.matches(of: quoted) { used.insert(String(match.1)) }
      }
    }
    let missing = used.subtracting(listed).sorted()
    let stale = listed.subtracting(used).sorted()
    #expect(used.contains("ZA001"))
    #expect(missing.isEmpty, "add \(missing) to the errors in \(page)")
    #expect(stale.isEmpty, "\(page) lists \(stale), which no source gives")
  }

  @Test("The index links to every page")
  func index() throws {
    let rule = DeadReferenceRule(exists: repository.contains)
    let index = "Docs/README.md"
    var linked: Set<String> = [index]
    linked.formUnion(rule.links(in: try repository.text(of: index), of: index).map { $0.file })
    for page in pages(under: "Docs") {
      #expect(linked.contains(page), "add \(page) to its index")
    }
  }

  @Test("Links name only headings that are there")
  func anchors() throws {
    let rule = DeadReferenceRule(exists: repository.contains)
    for page in ["README.md", "CHANGELOG.md"] + pages(under: "Docs") {
      for (file, anchor) in rule.links(in: try repository.text(of: page), of: page) {
        guard let anchor, repository.contains(file) else { continue }
        let anchors = rule.anchors(in: try repository.text(of: file))
        #expect(anchors.contains(anchor), "\(page) links to \(file)#\(anchor); correct the link")
      }
    }
  }

  @Test("The page of specified names has types and functions that are there")
  func contracts() throws {
    let page = "Docs/Shards/Placement.md"
    let declaration = /\b(?:func|struct|class|enum|protocol|typealias|case|let|var) `?(\w+)/
    let declared = Set(
      try Repository.swiftFiles.get().filter { !$0.isTest }
        .flatMap(\.code).flatMap { $0.matches(of: declaration).map { String($0.1) } })
    // The first cell of a row, such as | `TxnScope.validateFragment(label:)` | … |
    let text = try section("Names in Swift", of: page)
    let cells = text.linesKeepingEmpty.filter { $0.hasPrefix("| `") }
      .compactMap { $0.split(separator: "|").first }
    #expect(cells.count > 5)
    for name in cells.flatMap({ $0.matches(of: /`(\w+)[`.\x28]/).map { String($0.1) } })
    where !name.hasPrefix("Aion") {
      #expect(declared.contains(name), "\(page) names \(name), which is declared nowhere")
    }
  }

  /// `MetricsPageTests` holds that page against the metrics themselves.
  @Test("Pages name only metrics that Docs/Reference/Metrics.md has")
  func metrics() throws {
    let list = "Docs/Reference/Metrics.md"
    let metrics = Set(
      try repository.text(of: list).matches(of: /\n\| `(aion\w+)` \|/).map { String($0.1) })
    #expect(metrics.count > 90)
    for page in pages(under: "Docs") where page != list {
      for name in try repository.text(of: page).matches(of: /\baion(?:db)?_\w*[a-z]\b/) {
        #expect(metrics.contains(String(name.0)), "\(page) names \(name.0), which \(list) lacks")
      }
    }
  }

  @Test("Raft's quorum arithmetic knows nothing of the rest of raft")
  func quorums() throws {
    let declaration = /(?:struct|enum|class|protocol|typealias) (\w+)/
    let files = try Repository.swiftFiles.get().filter { $0.target == "AionRaft" }
    let (quorums, rest) = (
      files.filter { $0.path.contains("/Quorum/") }, files.filter { !$0.path.contains("/Quorum/") }
    )
    let foreign = Set(
      rest.flatMap(\.code).flatMap { $0.matches(of: declaration).map { String($0.1) } })
    #expect(!quorums.isEmpty && foreign.contains("RaftCore"))
    for file in quorums {
      for (line, text) in file.code.enumerated() {
        for word in text.matches(of: /\w+/) where foreign.contains(String(word.0)) {
          report([file.finding(at: line, "\(word.0) is raft's; quorums count voters alone.")])
        }
      }
    }
  }

  @Test("No two paths or targets differ only in case")
  func letterCase() throws {
    let top = try repository.topLevel
    report(LetterCaseRule().findings(paths: top + top.flatMap(repository.files)))
    report(LetterCaseRule().findings(targets: Array(try repository.manifest.targets.keys)))
  }

  @Test("Each patch of a mutant still matches its source")
  func mutants() throws {
    let rule = MutantRule(sources: try Repository.swiftFiles.get())
    let lists = repository.files(under: "Tests").filter { $0.hasSuffix("/Mutants.txt") }
    #expect(!lists.isEmpty)
    for list in lists { report(rule.findings(inList: list, text: try repository.text(of: list))) }
  }

  @Test("Every fixture is used")
  func fixtures() throws {
    let rule = UnusedFixtureRule()
    report(
      rule.findings(
        fixtures: repository.files(under: "fixtures"),
        swiftFiles: try Repository.swiftFiles.get().filter {
          !$0.path.hasPrefix("Tests/TidyTests/Rule")
        })
    )
  }

  @Test("The top level holds what the house style lists, and nothing else")
  func topLevel() throws {
    let allowed: Set<String> = [
      "CHANGELOG.md", "Docs", "LICENSE", "Package.resolved", "Package.swift", "README.md",
      "Sources", "Tests",
      "fixtures", "tools",
    ]
    for name in try repository.topLevel where !allowed.contains(name) {
      Issue.record("\(name): the top level stays small; move it under one of \(allowed.sorted()).")
    }
  }

  /// One section of a page. All other lines are empty, so that findings keep their line numbers.
  private func section(_ heading: String, of page: String) throws -> String {
    var isInside = false
    var lines: [String] = []
    for line in try repository.text(of: page).linesKeepingEmpty {
      if line.hasPrefix("## ") { isInside = line == "## \(heading)" }
      lines.append(isInside ? line : "")
    }
    return lines.joined(separator: "\n")
  }

  private func pages(under folder: String) -> [String] {
    repository.files(under: folder).filter { $0.hasSuffix(".md") }
  }

  private func expectNothing(from rule: some Rule) throws {
    let files = try Repository.swiftFiles.get()
    #expect(!files.isEmpty)
    for file in files { report(rule.findings(in: file)) }
  }

  private func report(_ findings: [Finding]) {
    for finding in findings {
      let place = SourceLocation(
        fileID: "Tidy/" + finding.path, filePath: finding.path, line: finding.line, column: 1)
      Issue.record("\(finding)", sourceLocation: place)
    }
  }
}
