import AionRPC
import ClusterRig
import ServerSupport
import StoreEngine
import StoreRig
import StoreService
import TestSupport
import Testing

/// A member, and three nodes with one row.
struct Shop {
  let rig: ClusterRig
  let store: StoreCluster

  /// Both outputs.
  @discardableResult
  func aionctl(_ words: String, ending status: Int32 = 0) async throws -> String {
    let ended = try await Ended(
      "aionctl",
      words.split(separator: " ").map(String.init) + rig.clientOptions + ["--timeout", "120"])
    #expect(ended.status == status, "\(words): \(ended.errors)")
    return ended.output + ended.errors
  }

  func row() async throws -> String? {
    try await store.waitUntilWhole()
    return try await store.client().perform(.get("k"), within: .seconds(120))
  }

  /// Waits for all three nodes first.
  func confirmRestore() async throws {
    try await keepLooking(for: "the hosts") {
      try await !aionctl("shards confirm").contains(/has not told|waits/)
    }
    try await aionctl("shards confirm --apply")
    try await keepLooking(for: "the restored cache") {
      store.catalog.snapshot().cluster.restored > .zero
    }
  }

  static func run(_ body: (Shop) async throws -> Void) async throws {
    let folder = try LoopbackMembers()
    defer { folder.remove() }
    let rig = try ClusterRig(
      program: try #require(ProgramPath.find("aiond")), folder: "\(folder.folder)/rig", founders: 1,
      hasAPI: true)
    defer { rig.close() }
    try await run(on: rig, body)
  }

  static func run(on rig: ClusterRig, _ body: (Shop) async throws -> Void) async throws {
    let store = try await StoreCluster(rig, folder: rig.folder, nodes: 3, shards: 1, timeToLive: 3)
    defer { store.close() }
    try await keepLooking(for: "a write") {
      (try? await store.client().perform(.put("k", "v"))) == "v"
    }
    try await body(Shop(rig: rig, store: store))
  }
}
