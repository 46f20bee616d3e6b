import AionCatalog
import AionModel
import AionNode
import Testing

@Suite("Proposing to a member")
struct NodeProposingTests {
  @Test("Submissions that arrive together share one sync and keep their order")
  func groupCommit() throws {
    let world = try NodeWorld()
    let before = world.status
    let outcomes = world.propose((1...64).map(write))
    let after = world.status
    #expect(after.syncedBatches - before.syncedBatches == 1)
    #expect(after.syncedEntries - before.syncedEntries == 64)
    let indices = try outcomes.map { try $0.get().index }
    #expect(indices == indices.sorted())
    #expect(Set(indices).count == 64)
  }

  @Test("A member that is alone keeps no applied entry in memory")
  func forgetsApplied() throws {
    let world = try NodeWorld()
    var submission = Submission(CommandBatch(write(1)))
    let address = submission.encoded.withUnsafeBytes { Int(bitPattern: $0.baseAddress) }
    world.node.propose([submission], from: 0, at: .epoch, effects: &world.effects)
    #expect(try world.effects.replies.map { try $0.outcome.get().hasChanges } == [true])
    #expect(world.effects.changeCommands == [submission.encoded])
    world.effects.removeAll()
    // Before an array is changed, it is copied if it has another owner.
    #expect(
      submission.encoded.withUnsafeMutableBytes { Int(bitPattern: $0.baseAddress) } == address)
    withExtendedLifetime(world) {}
  }

  @Test("Above the batch size, each batch has its own sync; a single larger command is accepted")
  func splitsBatches() throws {
    var options = NodeOptions.small
    options.batchSize = ByteCount(Submission(CommandBatch(write(1))).encoded.count * 2)
    let world = try NodeWorld(options: options)
    let before = world.status.syncedBatches
    #expect(try world.propose((1...9).map(write)).allSatisfy { try $0.get().hasChanges })
    #expect(world.status.syncedBatches - before == 5)
    let name = String(repeating: "n", count: Limits.nameLength.bytes)
    #expect((try? world.propose(.upsertRole(ClusterRoleDescriptor(name: name))).get()) != nil)
  }

  @Test("A command that the state machine refuses is logged and answered, and changes nothing")
  func refusals() throws {
    let world = try NodeWorld()
    let digest = world.snapshot.digest
    #expect(
      world.propose(.markNode("node-x", live: false)) == .failure(.unknownNode("node-x")))
    #expect(world.snapshot.digest == digest)
    #expect(world.status.applied == world.status.last)
  }

  @Test("Each reply has the ID of its submission, also if the submission was refused")
  func repliesInOrder() throws {
    let world = try NodeWorld()
    let outcomes = world.propose([write(1), .markNode("node-x", live: true), write(2)])
    #expect((try? outcomes[0].get()) != nil)
    #expect(outcomes[1] == .failure(.unknownNode("node-x")))
    #expect((try? outcomes[2].get()) != nil)
  }

  @Test("Catalog version and placement epoch are the indices of the entries that changed them")
  func versions() throws {
    let world = try NodeWorld()
    let role = try world.propose(write(1)).get()
    #expect(role.catalogVersion == CatalogVersion(role.index))
    let node = try world.propose(
      .upsertNode(NodeDescriptor(id: "node-a", rpcEndpoint: "a:1"))
    ).get()
    #expect(node.placementEpoch == PlacementEpoch(node.index))
    #expect(node.catalogVersion == CatalogVersion(role.index))
    let again = try world.propose(write(1)).get()
    #expect(!again.hasChanges)
    #expect(again.catalogVersion == CatalogVersion(role.index))
  }
}
