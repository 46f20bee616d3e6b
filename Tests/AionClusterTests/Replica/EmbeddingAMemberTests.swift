import AionCluster
import AionInspection
import AionRaft
import Testing

@Suite("Embedding the directory of a group's member", .timeLimit(.minutes(5)))
struct EmbeddingAMemberTests {
  private func change(_ step: ConfigurationChange.Step, in group: ReplicaGroup) async throws {
    try await waitUntil {
      (try? await group.leader().changeMembership(ConfigurationChange(steps: [step]))) != nil
    }
  }

  @Test("One voter of several is refused, and the reader takes it", arguments: [false, true])
  func refused(hasGrown: Bool) async throws {
    let group = try await ReplicaGroup.founded(hasGrown ? 1 : 3, electionTicks: 50)
    if hasGrown {
      try await group.open(2, .join)
      try await change(.addLearner(2), in: group)
      try await change(.addVoter(2), in: group)
    }
    for number in 0..<2 { try await group.write(number) }
    let id = await group.leader().identity.replica
    await group.closeAll()
    let folder = try #require(group.folder(of: id))
    for each in [folder, try folder.copy()] {
      try await each.expectRefusal(saying: "DirectoryReader", .init(nodeID: NodeID("node-\(id)")))
      #expect(try DirectoryReader(at: each.path).state().role(named: "role-0") != nil)
    }
  }

  @Test("A group that has shrunk to one opens and takes writes, and so does its copy")
  func shrunk() async throws {
    let group = try await ReplicaGroup.founded(2, electionTicks: 50)
    try await group.write(0)
    let id = await group.leader().identity.replica
    try await change(.remove(id == 1 ? 2 : 1), in: group)
    await group.closeAll()
    let folder = try #require(group.folder(of: id))
    for each in [try folder.copy(), folder] {
      let plane = try await each.open(.init(nodeID: NodeID("node-\(id)")))
      try await plane.upsertRole(ClusterRoleDescriptor(name: "later"))
      await plane.close()
      #expect(plane.snapshot().roles().count == 2)
    }
  }

  @Test("The backup of a follower has every acknowledged write")
  func backup() async throws {
    let group = try await ReplicaGroup.founded(3)
    try await group.write(0)
    let follower = try #require(group[await group.leader().identity.replica == 1 ? 2 : 1])
    let file = try DataFolder().path
    try await waitUntil { (try? await follower.backup(to: file)) != nil }
    await group.closeAll()
    #expect(try CatalogBackup(path: file).snapshot.roles().count == 1)
  }
}
