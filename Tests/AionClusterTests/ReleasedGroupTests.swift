import AionCluster
import Foundation
import TestSupport
import Testing

private let releases = (1...9).map { "0.\($0).0" }

@Suite("The stopped groups and backups of all releases", .timeLimit(.minutes(5)))
struct ReleasedGroupTests {
  private func fixture(of release: String) -> String {
    Checkout.file("fixtures/releases/\(release)/group").path
  }

  private func level(of release: String) throws -> FeatureLevel {
    try CatalogBackup(path: fixture(of: release) + "/backup").snapshot.featureLevel
  }

  /// As `aionctl` of that release has printed it.
  private func recordedDigest(of release: String) throws -> String {
    try String(contentsOfFile: fixture(of: release) + "/digest", encoding: .utf8)
      .trimmingCharacters(in: .newlines)
  }

  @Test("Each member opens with the recorded digest, and takes a write", arguments: releases)
  func group(of release: String) async throws {
    let group = try await ReplicaGroup.moved(
      from: ["a", "b", "c"].map { "\(fixture(of: release))/\($0)" })
    let members = group.ids.compactMap { group[$0] }
    #expect(members.count == 3)
    for member in members {
      try await confirmRead(on: member)
      #expect(try "\(member.snapshot().digest)" == recordedDigest(of: release))
      #expect(member.status().storage.snapshotIndex > 0)
    }
    try await group.write(1)
    for member in members {
      try await confirmRead(on: member)
      #expect(member.snapshot().roles().map(\.name) == ["role-1"])
    }
    await group.closeAll()
  }

  @Test("With one member dead, the group reaches the floor at its first write", arguments: releases)
  func floor(of release: String) async throws {
    let group = try await ReplicaGroup.moved(
      from: ["a", "b"].map { "\(fixture(of: release))/\($0)" })
    try await group.write(1)
    let leader = await group.leader()
    try await confirmRead(on: leader)
    #expect(try leader.snapshot().featureLevel == max(.floor, level(of: release)))
    await group.closeAll()
  }

  @Test("The backup has the recorded digest, is restored, and takes a write", arguments: releases)
  func backup(of release: String) async throws {
    let file = fixture(of: release) + "/backup"
    #expect(try "\(CatalogBackup(path: file).snapshot.digest)" == recordedDigest(of: release))
    let folder = try DataFolder()
    try await DurableControlPlane.restore(file, into: folder.path)
    let plane = try await folder.open()
    #expect(plane.snapshot().database(named: "shop3")?.owner == "anna")
    #expect(plane.snapshot().nodes().map(\.id) == ["node2", "node3"])
    #expect(try plane.snapshot().featureLevel == level(of: release))
    try await plane.upsertRole(ClusterRoleDescriptor(name: "ben"))
    #expect(try plane.snapshot().featureLevel == max(.floor, level(of: release)))
    await plane.close()
  }

  private func confirmRead(on member: ReplicatedControlPlane) async throws {
    while true {
      do throws(ClusterError) {
        _ = try await member.confirmRead()
        return
      } catch {
        guard error.isPassing else { throw error }
        await Task.yield()
      }
    }
  }
}
