import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("Docs/Reference/Metrics.md", .serialized, .timeLimit(.minutes(5)))
struct MetricsPageTests {
  /// `| name | type | help |`, as a row of the page.
  private func rows(of page: String) -> [String: String] {
    let families = page.matches(of: /# HELP (\w+) (.+)\n# TYPE \w+ (\w+)\n/)
    return Dictionary(
      families.map { (String($0.1), "| `\($0.1)` | \($0.3) | \($0.2) |") },
      uniquingKeysWith: { first, _ in "\(first), declared twice" })
  }

  @Test("It has every metric with its type and help, as /metrics declares them, and no other")
  func page() async throws {
    let file = Checkout.file("Docs/Reference/Metrics.md")
    let documented = Dictionary(
      try String(contentsOf: file, encoding: .utf8)
        .matches(of: /\n(\| `((?:aion|process)\w+)` \| \w+ \| [^|\n]+ \|)/)
        .map { (String($0.2), String($0.1)) },
      uniquingKeysWith: { first, _ in "\(first), and a second row" })
    let options = ["--postgres", "127.0.0.1:0", "--api", "127.0.0.1:0"]
    try await ClusterRig.runSecurely(founders: 1, options: options) { rig, _ in
      // The leader takes up the watch of nodes a moment after its election.
      var shown: [String: String] = [:]
      try await keepLooking(for: "metrics of nodes") {
        shown = rows(of: try await rig.answeredPage("/metrics", of: 1).text)
        return shown["aion_nodes_silence_seconds"] != nil
      }
      for name in Set(documented.keys).union(shown.keys).sorted() {
        #expect(documented[name] == shown[name], "correct the row of \(name)")
      }
    }
  }
}
