import TestSupport
import Testing

@Suite("Killed while writing")
struct KillTests {
  @Test("After each SIGKILL no acknowledged write is lost, and no batch applied in part")
  func rounds() async throws {
    let seed = 20_261_122
    let rounds = TestRun.count(full: 20, quick: 5)
    let arguments = ["--rounds", String(rounds), "--tasks", "64", "--seed", String(seed)]
    let crash = try await Program.run("crash", arguments)
    #expect(
      crash.exitCode == 0, "repeat with tools/crash \(arguments.joined(separator: " "))\n\(crash)")
    #expect(crash.output.contains("PASSED"))
    #expect(crash.output.split(separator: "\n").count { $0.hasPrefix("round ") } == rounds)
  }
}
