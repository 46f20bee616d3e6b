import Foundation
import TestSupport
import Testing

@Suite("tools/aionsim")
struct ProgramTests {
  private func aionsim(_ arguments: String...) throws -> Program {
    try Program.run("aionsim", arguments)
  }

  @Test("The same seed prints the same bytes in every process", arguments: ["5", "8", "9"])
  func sameBytes(seed: String) throws {
    let first = try aionsim("run", "--seed", seed, "--lite", "--verbose")
    let second = try aionsim("run", "--seed", seed, "--lite", "--verbose")
    #expect(first.outputBytes == second.outputBytes)
    #expect(first.output.count > 1_000)
    #expect(first.exitCode == 0)
    #expect(first.output.hasSuffix("\nPASSED\n"))
  }

  @Test("A sweep prints its coverage, as text and as JSON")
  func sweep() throws {
    let swept = try aionsim("sweep", "--seeds", "3", "--lite", "--json")
    #expect(swept.exitCode == 0)
    let parsed = try JSONSerialization.jsonObject(with: Data(swept.outputBytes)) as? [String: Any]
    #expect(parsed?["seeds"] as? Int == 3)
    #expect((parsed?["coverage"] as? [String: Int])?["election"] ?? 0 > 0)
  }

  @Test("Wrong usage ends with 64")
  func usage() throws {
    #expect(try aionsim("run").exitCode == 64)
    #expect(try aionsim("run", "--seed", "1", "--without", "gravity").exitCode == 64)
    #expect(try aionsim("run", "--seed", "1", "--replicas", "8").exitCode == 64)
    #expect(try aionsim("sweep", "--minutes", "0").exitCode == 64)
  }

  @Test("A seed without a violation has nothing to shrink")
  func shrink() throws {
    let shrunk = try aionsim("shrink", "--seed", "5", "--lite")
    #expect(shrunk.exitCode == 0)
    #expect(shrunk.output == "seed 5 violates no property\n")
  }
}
