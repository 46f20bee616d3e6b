import ClusterRig
import TestSupport
import Testing

@Suite(
  "Statements nest as deeply as the threads of a member allow",
  .enabled(if: Psql.isInstalled, "\(Psql.reason)"), .timeLimit(.minutes(5)))
struct SmallStackTests {
  @Test("Where their stacks are small, deep ones are refused, and the member lives")
  func refusal() async throws {
    // The default stack size of a thread on macOS.
    let group = try ServedGroup(founders: 1, after: "ulimit -s 512")
    defer { group.rig.close() }
    _ = try await group.rig.leader()
    let queries = String(repeating: "(SELECT ", count: 40) + "1" + String(repeating: ")", count: 40)
    let part = String(repeating: " + 1", count: 25) + ")"
    let sums = String(repeating: "(", count: 9) + "1" + String(repeating: part, count: 9)
    let program = try await Program.run(
      "psql",
      [
        "-X", "-w", "-Atq", "-d", group.target([1]), "-c", "SELECT \(queries) FROM nodes",
        "-c", "SELECT \(sums) FROM nodes", "-c", "\\d nodes", "-c", "SELECT count(*) FROM nodes",
      ])
    let refusals = program.errors.split(separator: "\n").filter {
      $0.hasSuffix("the statement is nested too deeply for this server's stack")
    }
    #expect(refusals.count == 2, "\(program.errors)")
    #expect(program.output.hasPrefix("node|text|"))
    #expect(program.output.hasSuffix("\n0\n"))
  }
}
