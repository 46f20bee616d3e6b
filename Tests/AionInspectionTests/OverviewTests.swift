import AionInspection
import AionModel
import Foundation
import Testing

@Suite("What a person needs first")
struct OverviewTests {
  @Test("It tells whose directory it is, what it holds, and what the next start would do")
  func sound() throws {
    let shop = try Workshop()
    for number in 1...40 { try shop.write(Workshop.node(NodeID("node-\(number)")), commit: nil) }
    let before = try shop.contents()
    let overview = try Overview(of: try shop.data())
    #expect(overview.verdict == .clean)
    #expect(overview.lines.count < 25)
    let text = overview.lines.joined(separator: "\n")
    #expect(text.contains(#"member      1 "node-a", the only one"#), "\(text)")
    #expect(text.contains("entries 1 to 40"), "\(text)")
    #expect(text.contains("history     from entry 1"), "\(text)")
    #expect(text.contains("2026-03-01T12:00:40"), "\(text)")
    #expect(text.contains("next start  opens: reads 40 entries of the log"), "\(text)")
    #expect(try shop.contents() == before)
  }

  @Test("An incomplete last batch is no damage, and the files stay as they are")
  func torn() throws {
    let shop = try Workshop()
    try shop.write(Workshop.node("a"))
    try shop.write(Workshop.node("b"))
    let name = "log/" + (try #require(try shop.names(in: "log").last))
    let bytes = try Data(contentsOf: shop.file(name))
    let end = try #require(bytes.lastIndex { $0 != 0 })
    try bytes.prefix(end - 20).write(to: shop.file(name))
    let before = try shop.contents()
    let overview = try Overview(of: try shop.data())
    #expect(overview.verdict == .torn)
    #expect(overview.log.lastIndex == 1)
    #expect(overview.nextStart.words.contains("incomplete batch"), "\(overview.nextStart.words)")
    #expect(try shop.contents() == before)
  }

  @Test("Nobody is told to delete the only copy; a member of several recovers by itself")
  func advice() throws {
    let alone = try Workshop()
    let several = try Workshop(founders: [1, 2, 3])
    for shop in [alone, several] {
      for number in 1...9 { try shop.write(Workshop.node(NodeID("node-\(number)"))) }
      try shop.damage("log/00000000000000000001.log", at: 400)
    }
    let lone = try Overview(of: try alone.data())
    #expect(lone.nextStart.outcome == "refuses")
    #expect(lone.advice.first?.contains("delete nothing") == true, "\(lone.advice)")
    let member = try Overview(of: try several.data())
    #expect(member.nextStart.outcome == "recovers")
    #expect(member.verdict == .damaged)
    #expect(!member.findings.isEmpty)
  }

  @Test("A directory without an identity is told of all the same")
  func withoutIdentity() throws {
    let shop = try Workshop()
    try shop.write(Workshop.node("a"))
    for name in ["identity", "identity.copy"] {
      try FileManager.default.removeItem(at: shop.file(name))
    }
    let overview = try Overview(of: try shop.data())
    #expect(overview.verdict == .damaged)
    #expect(overview.cluster == "0000000000000000000000000a100001")
  }

  @Test("A path that is no data directory is named for what it is")
  func otherPaths() throws {
    let shop = try Workshop()
    #expect(throws: NotADataDirectory.self) { try DataDirectory(path: shop.path + "/nowhere") }
    #expect(throws: NotADataDirectory.self) { try DataDirectory(path: shop.path + "/log") }
    #expect(throws: NotADataDirectory.self) { try DataDirectory(path: "/etc") }
    let folder = shop.path + "/snapshots"
    try Data().write(to: shop.file("snapshots/dpkg.log"))
    let refusal = #expect(throws: NotADataDirectory.self) { try DataDirectory(path: folder) }
    #expect(refusal?.description.contains("is not a data directory") == true)
  }
}
