import AionModel
import AionRPC
import ClusterRig
import TestSupport
import Testing

@Suite("aionctl databases drop", .linux, .needs("script"), .timeLimit(.minutes(5)))
struct AionCtlDropTests {
  /// Types the command and an answer at a terminal.
  private func type(_ arguments: [String], answer: String) async throws -> Int32 {
    let aionctl = try #require(ProgramPath.find("aionctl"))
    let command = "exec '\(aionctl)' \(arguments.joined(separator: " "))"
    return try await Program.run(
      "/bin/sh",
      ["-c", #"echo "$0" | script --quiet --return --command "$1" /dev/null"#, answer, command]
    ).exitCode
  }

  @Test("It asks a person before shards go, and no script")
  func question() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let plane = RemoteControlPlane(to: endpoint)
    func create(_ name: String) async throws {
      let id = try await plane.createDatabase(CreateDatabaseRequest(name: name, owner: "a")).id
      let leader = ShardPlacement(shard: 0, node: "a", role: .leader)
      try await plane.upsertShard(
        ShardDescriptor(
          key: ShardKey(database: id, relation: 7, shard: 0), placements: [leader]))
    }
    for name in ["a", "b", "c"] { try await create(name) }
    func drop(_ name: String, _ options: String...) -> [String] {
      ["databases", "drop", name, "-s", "\(endpoint.address)", "--timeout", "60"] + options
    }
    #expect(try await type(drop("a"), answer: "") == 1)
    #expect(shared.snapshot.databases().map(\.name) == ["a", "b", "c"])
    #expect(try await type(drop("a"), answer: "y") == 0)
    #expect(try await type(drop("b", "--yes"), answer: "") == 0)
    #expect(try await Program.aionctl(drop("c")).exitCode == 0)
    #expect(shared.snapshot.databases().isEmpty)
    await plane.close()
    await endpoint.close()
  }
}
