import AionCluster
import Foundation
import TestSupport
import Testing

@Suite("The example in README.md")
struct ReadmeTests {
  /// The lines after the one that begins with `start`, up to the one that is `end`.
  private func lines(of path: String, after start: String, upTo end: String) throws -> [String] {
    let all = try Checkout.text(of: path).split(separator: "\n", omittingEmptySubsequences: false)
    let first = try #require(all.firstIndex { $0.hasPrefix(start) })
    return all[(first + 1)...].prefix { $0 != end }.map(String.init)
  }

  @Test("It is the same code as in this test")
  func sameWords() throws {
    let readme = try lines(of: "README.md", after: "import AionCluster", upTo: "```")
      .drop { $0.isEmpty }
    let source = try lines(
      of: "Tests/ReadmeTests/Example.swift", after: "func example(", upTo: "  return leader"
    ).map { String($0.dropFirst(2)) }
    #expect(Array(readme) == source)
  }

  @Test("It works twice in a row, and its changes are there when the directory is opened again")
  func works() async throws {
    let directory = FileManager.default.temporaryDirectory
      .appending(path: "aion-readme-\(UUID().uuidString)").path(percentEncoded: false)
    defer { try? FileManager.default.removeItem(atPath: directory) }
    let leader = try await example(directory: directory)
    #expect(try await example(directory: directory) == leader)

    let plane = try await DurableControlPlane.open(at: directory)
    let table = try #require(try await plane.table(named: "ORDERS", in: .default))
    #expect(
      try await plane.shards(of: table.key).map(\.voters.count) == Array(repeating: 3, count: 16))
    #expect(try await plane.liveNodes().map(\.id) == ["node-ap", "node-eu", "node-us"])
    #expect(try await plane.leader(of: leader.shard) == leader)
    await plane.close()
  }
}
