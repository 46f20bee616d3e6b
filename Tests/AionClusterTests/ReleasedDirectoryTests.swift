import AionCluster
import Foundation
import TestSupport
import Testing

@Suite("What release 0.3.0 has written")
struct ReleasedDirectoryTests {
  @Test("Its directory opens with the digest that it recorded in its backup, and takes writes")
  func opens() async throws {
    let folder = try DataFolder()
    let fixture = Checkout.file("fixtures/releases/0.3.0").path
    try FileManager.default.copyItem(atPath: fixture + "/member", toPath: folder.path)
    let plane = try await folder.open(DurableConfiguration(nodeID: "a"))
    let state = plane.snapshot()
    #expect(try state.digest == CatalogBackup(path: fixture + "/backup").snapshot.digest)
    #expect(state.featureLevel == 2 && state.tables().count == 6 && state.shardCount == 20)
    #expect(state.metadata(Array("schema".utf8), in: 3)?.value == Array("v3".utf8))
    #expect(!state.shardChanges().isEmpty && plane.status().snapshotIndex > 0)
    try await plane.putMetadata([1], value: [])
    await plane.close()
  }
}
