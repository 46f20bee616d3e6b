import AionModel
import AionPlane
import AionRPC
import Foundation
import TestSupport
import Testing

@Suite("aionctl databases restore", .timeLimit(.minutes(5)))
struct AionCtlRestoreTests {
  @Test("A database that was dropped by mistake comes back out of last night's backup")
  func dropped() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let file = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID()).backup").path
    defer { try? FileManager.default.removeItem(atPath: file) }
    func run(_ arguments: String..., expecting exitCode: Int32 = 0) async throws -> Program {
      let told = try await Program.aionctl(
        arguments + ["-s", "\(endpoint.address)", "--timeout", "60"])
      #expect(told.exitCode == exitCode, "\(told)")
      return told
    }
    _ = try await run("nodes", "add", "a", "a:1")
    _ = try await run("nodes", "add", "b", "b:1")
    _ = try await run("databases", "create", "shop")
    _ = try await run("shards", "place", "shop/16384/0", "a:leader", "b:follower")
    _ = try await run("snapshot", "save", file)
    _ = try await run("databases", "restore", "shop", "--from", file, expecting: 1)
    _ = try await run("databases", "drop", "shop", "--purge")
    _ = try await run("nodes", "remove", "a")
    let shown = try await run("databases", "restore", "shop", "--from", file, "--dry-run")
    #expect(shown.errors.contains("1 replica on a left out"), "\(shown)")
    #expect(shared.snapshot.databases().isEmpty)
    _ = try await run("databases", "restore", "shop", "--from", file)
    #expect(shared.snapshot.database(2)?.name == "shop")
    #expect(shared.snapshot.shards(in: 2).map { $0.leader?.node } == ["b"])
    let copy = try await run("databases", "restore", "shop", "--from", file, "--as", "monday")
    #expect(copy.errors.contains("new id, 3"), "\(copy)")
    _ = try await run("databases", "restore", "shop", "--from", "/nowhere", expecting: 1)
    await endpoint.close()
  }

  @Test("A kept database that has changed since the backup is not passed off as the backup's")
  func changedSince() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let file = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID()).backup").path
    defer { try? FileManager.default.removeItem(atPath: file) }
    @discardableResult
    func run(_ line: String, expecting exitCode: Int32 = 0) async throws -> Program {
      let words = line.split(separator: " ").map(String.init)
      let told = try await Program.aionctl(
        words + ["-s", "\(endpoint.address)", "--timeout", "60"])
      #expect(told.exitCode == exitCode, "\(told)")
      return told
    }
    try await run("databases create shop")
    try await run("databases create empty --template shop")
    try await run("metadata put tea 5 --database shop")
    let template = try await run("databases create copy --template shop", expecting: 1)
    #expect(template.errors.contains("would not be copied"))
    try await run("snapshot save \(file)")
    let verified = try await Program.aionctl(["snapshot", "verify", file, "--json"])
    #expect(verified.output.contains(/"keys": ?1,/), "\(verified)")
    #expect(try await run("metadata count --database shop").output == "1\n")
    #expect(try await run("metadata quota").output.contains("ROOM"))
    try await run("databases drop shop --yes")
    try await run("databases restore shop --from \(file)")
    for change in ["put tea ruined", "put jam 7", "delete tea"] {
      try await run("metadata \(change) --database shop")
      try await run("databases drop shop --yes")
      let refused = try await run("databases restore shop --from \(file)", expecting: 1)
      #expect(refused.errors.contains("undrop"))
      #expect(refused.errors.contains("--new-id"))
      try await run("databases undrop shop")
      try await run("metadata put tea 5 --database shop")
    }
    try await run("databases drop shop --yes")
    try await run("databases restore shop --from \(file) --new-id")
    #expect(shared.snapshot.metadata(prefix: [], in: 4).entries.map(\.value) == [Array("5".utf8)])
    await endpoint.close()
  }

  @Test("For a snapshot out of a data directory, aionctl names the programs that read it")
  func snapshotFile() async throws {
    let fixtures = Checkout.file("fixtures").path
    let names = try FileManager.default.subpathsOfDirectory(atPath: fixtures)
    let name = try #require(names.filter { $0.hasSuffix(".snap") }.min())
    let told = try await Program.aionctl(["snapshot", "verify", fixtures + "/" + name])
    #expect(told.exitCode == 1)
    #expect(told.errors.contains("aiond rehearse --stay"), "\(told)")
  }
}
