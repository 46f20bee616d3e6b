import TestSupport
import Testing

@Suite("The example of two nodes", .processGroup, .timeLimit(.minutes(5)))
struct TwoNodesTests {
  @Test("Real processes execute, refuse, cancel and lose fragments")
  func story() async throws {
    let run = try await Program.run("two-nodes", ["--orders", "1000"])
    #expect(run.exitCode == 0, "\(run.errors)\(run.output)")
    for words in [
      "node-a registered at", "1000 orders of", "what it names has moved since",
      "its time was over",
      "cancelled by its name", "node node-a is down", "Done.",
    ] {
      #expect(run.output.contains(words), "\(words) is missing in:\n\(run.output)\(run.errors)")
    }
  }
}
