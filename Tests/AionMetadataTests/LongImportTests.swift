import AionServer
import ServerSupport
import TestSupport
import Testing

@Suite("Imports of many keys", .serialized, .timeLimit(.minutes(5)))
final class LongImportTests {
  private let members: LoopbackMembers

  init() throws { members = try LoopbackMembers() }
  deinit { members.remove() }

  private func line(_ key: String, _ text: String = "") -> String {
    #"{"key":"\#(key)","text":"\#(text)"}"# + "\n"
  }

  @Test(
    "A key that is there twice is refused with both lines, in any order of the keys",
    arguments: [
      ("abb", "line 4: line 3"), ("abca", "line 5: line 2"), ("bacb", "line 5: line 2"),
      ("badcd", "line 6: line 4"),
    ])
  func twice(keys: String, lines: String) async throws {
    try await members.withServer { server in
      let file = "# keys\n" + keys.map { line(String($0)) }.joined()
      let message = try await server.metadata("import -", input: file, exiting: 64)
      #expect(message.contains("\(lines) has the same key"))
    }
  }

  @Test("Each line is compared with its own key, across pages and in any order")
  func compared() async throws {
    try await members.withServer { server in
      let present = stride(from: 10_000, to: 16_000, by: 2).map { line("k\($0)", "\($0)") }
      try await server.metadata("import -", input: present.joined())
      let wanted = stride(from: 10_000, to: 16_000, by: 3).map { line("k\($0)", "\($0)") }
      let counts = try await server.metadata("import - --json", input: wanted.reversed().joined())
      #expect(counts.contains(#""unchanged":1000,"written":1000"#))
      #expect(try await server.metadata("export k") == Set(present + wanted).sorted().joined())
    }
  }

  @Test("A swap of unique values that two batches split is refused with advice that works")
  func splitSwap() async throws {
    func numbered(_ key: String, _ number: Int) -> String { line(key, #"{\"n\":\#(number)}"#) }
    // The value that shrinks is written first, and the one that grows after all these keys.
    let others = (10_000..<18_200).map { line("k\($0)") }.joined()
    let swap = others + numbered("z/1", 20) + numbered("z/2", 1)
    try await members.withServer { server in
      try await server.metadata("import -", input: numbered("z/1", 1) + numbered("z/2", 20))
      try await server.metadata("index create z/ --by n --unique")
      let message = try await server.metadata("import - --replace", input: swap, exiting: 1)
      #expect(message.contains("drop the index meanwhile"))
      try await server.metadata("index drop z/ --by n --unique")
      try await server.metadata("import - --replace", input: swap)
      try await server.metadata("index create z/ --by n --unique")
    }
  }

  @Test("Every batch of a long file is written")
  func batches() async throws {
    try await members.withServer { server in
      let long = String(repeating: "a", count: 200_000)
      let file = (100..<145).map { line("k\($0)", "\($0)" + long) }.joined()
      try await server.metadata("import -", input: file)
      #expect(try await server.metadata("export k") == file)
    }
  }
}
