import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("The host and the engine in Python", .linux, .needs("python3"), .timeLimit(.minutes(20)))
struct PythonNodeTests {
  @Test(
    "Three nodes in Python pass the store's demo, and its faults", .processGroup,
    arguments: [["--demo"], ["--faults", "12"]])
  func python(options: [String]) async throws {
    let node = Checkout.file("Docs/Examples/node.py").path
    let run = try await Program.run(
      "sharded-store", ["--node-program", node, "--nodes", "3", "--ttl", "3"] + options)
    #expect(
      run.exitCode == 0 && run.output.contains(/\n[1-9]\d+ writes acknowledged, 0 lost/),
      "\(run.errors)\(run.output)")
  }

  @Test("The engine keeps every promise but that of splits, which it does not make", .processGroup)
  func promises() async throws {
    let node = Checkout.file("Docs/Examples/node.py").path
    let run = try await Program.run("sharded-store", ["check", node, "--patience", "60"])
    #expect(
      run.exitCode == 0 && run.output.ranges(of: "skipped").count == 1, "\(run.errors)\(run.output)"
    )
  }

  /// The promise, its story, and a text of node.py or aion_host.py with its replacement.
  private static let mistakes: [(Int, String, String, String)] = [
    (1, "nextVoters", #"(own["voters"], own["nextVoters"])"#, #"[own["voters"]]"#),
    (
      1, "followersStore", "self.store(tuple(position), rows)",
      "self.position, self.rows = tuple(position), rows"
    ),
    (
      2, "seal", #"max(self.epoch, int(new["epoch"]))"#,
      #"int(new["epoch"]) if new.get("leader") else self.epoch"#
    ),
    (3, "positions", "Status(self.position,", "Status((self.epoch, self.position[1]),"),
    (4, "feeding", #" and self.assignment["duty"] == "lead""#, ""),
    (5, "endOfLease", "== epoch and now() < end", "== epoch"),
    (
      5, "dirtyRead", "self.confirmed()[0] < wanted", "kind != GET and self.confirmed()[0] < wanted"
    ),
    (6, "split", "status_limit=3", "splits=True"),
    (7, "damage", "if sums in ([], [checksum([position, rows])])", "if True"),
    (8, "failedWrite", "followers, self.objection,", "followers, None,"),
  ]

  @Test("A planted mistake is caught, and its promise named", .processGroup, arguments: mistakes)
  func catches(promise: Int, story: String, right: String, wrong: String) async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-python-\(UUID())")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    for name in ["node.py", "aion_host.py"] {
      let text = try Checkout.text(of: "Docs/Examples/\(name)").replacing(right, with: wrong)
      try #require(
        FileManager.default.createFile(
          atPath: "\(folder.path)/\(name)", contents: Data(text.utf8),
          attributes: [.posixPermissions: 0o755]))
    }
    var output = ""
    // On a busy machine a wrong answer may come too late to be seen.
    for _ in 1...3 where !output.hasPrefix("BROKEN") {
      let run = try await Program.run(
        "sharded-store", ["check", "\(folder.path)/node.py", "--story", story, "--patience", "60"])
      output = run.output + run.errors
      #expect(run.exitCode == (output.hasPrefix("BROKEN") ? 1 : 0), "\(output)")
    }
    #expect(
      output.contains("(promise \(promise):") && !output.contains("has not come"), "\(output)")
  }
}
