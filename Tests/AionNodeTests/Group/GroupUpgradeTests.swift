import AionCatalog
import AionLog
import AionModel
import AionNode
import Testing

@Suite("A group with members of several releases")
struct GroupUpgradeTests {
  private static let raise = Command.raiseFeatureLevel(to: .newest)

  /// Three founders. The last one runs the previous release.
  private func mixed() throws -> Group {
    let group = Group()
    for id in [1, 2, 3] as [ReplicaID] {
      group.options.knownLevel = id == 3 ? .floor : .newest
      try group.open(id, .bootstrap([1, 2, 3]))
    }
    group.settle()
    return group
  }

  private func message(_ outcome: Member.Outcome?) -> String {
    if case .failure(let error)? = outcome { error.message } else { "" }
  }

  /// Transfers the leadership.
  private func lead(_ group: Group, _ id: ReplicaID) {
    guard let leader = group.leader?.node.identity.replica, leader != id else { return }
    group.with(leader) { try? $0.node.transferLeadership(to: id, effects: &$0.effects) }
    group.settle()
  }

  @Test("The feature level can be raised once every member knows it; until then nothing changes")
  func raising() throws {
    let group = try mixed()
    lead(group, 1)
    #expect(message(group.propose(Self.raise)).contains("replica 3 knows level 6 only"))
    #expect((try? group.propose(write(1))?.get()) != nil)
    group.crash(3)
    group.options.knownLevel = .newest
    try group.open(3, .bootstrap([1, 2, 3]))
    group.settle()
    #expect((try? group.propose(Self.raise)?.get()) != nil)
    group.run(ticks: 5)
    #expect(group.ids.allSatisfy { group[$0].snapshot.featureLevel == .newest })
    #expect(group.digests.count == 1)
  }

  @Test("A member that is down counts as not ready, except for the floor")
  func memberDown() throws {
    let group = try Group.founded(3)
    let leader = try #require(group.leader?.node.identity.replica)
    let down = try #require(group.ids.first { $0 != leader })
    group.crash(down)
    group.run(ticks: 60)
    #expect(message(group.propose(Self.raise)).contains("replica \(down) is not heard of"))
    #expect(group.leader?.snapshot.featureLevel == .first)
    _ = group.propose(.raiseFeatureLevel(to: .floor))
    #expect(group.leader?.snapshot.featureLevel == .floor)
  }

  @Test("Commands above the group's feature level are refused before they are in the log")
  func refusedByLeader() throws {
    let group = try mixed()
    lead(group, 1)
    let last = try #require(group.leader).status.last
    let outcome = group.propose(.removeShard(ShardKey(database: 1, relation: 1, shard: 1)))
    #expect(outcome == .failure(.needsFeatureLevel(1, current: 0)))
    #expect(group.leader?.status.last == last)
    #expect(group.ids.allSatisfy { group[$0].status.fault == nil })
  }

  @Test("A write that is refused for its feature level does not affect writes beside it")
  func refusedAmongOthers() throws {
    let group = try Group.founded(1)
    let leader = try #require(group.leader)
    let commands = [write(1), .removeShard(ShardKey(database: 1, relation: 1, shard: 1)), write(2)]
    leader.node.propose(
      commands.map { Submission(CommandBatch($0)) }, from: 100, at: .epoch,
      effects: &leader.effects)
    let outcomes = leader.effects.replies.sorted { $0.id < $1.id }.map { (try? $0.outcome.get()) }
    #expect(outcomes.map { $0 != nil } == [true, false, true])
  }

  @Test("Writes of a feature level that the group has reached share one sync")
  func groupCommitAtLevel() throws {
    let world = try NodeWorld()
    _ = try world.propose([Self.raise])[0].get()
    let before = world.status.syncedBatches
    _ = world.propose(
      (1...64).map { .removeShard(ShardKey(database: 1, relation: 1, shard: ShardID($0))) })
    #expect(world.status.syncedBatches - before == 1)
  }

  @Test("An earlier release cannot continue with a directory whose group has raised its level")
  func goingBack() throws {
    let group = try Group.founded(3)
    #expect((try? group.propose(Self.raise)?.get()) != nil)
    group.settle()
    group.crash(2)
    group.options.knownLevel = .floor
    let member = try? group.open(2, .bootstrap([1, 2, 3]))
    group.settle()
    #expect(member.map { $0.status.fault != nil } ?? true)
  }

  @Test("A process that does not know the group's feature level is not admitted")
  func newcomer() throws {
    let group = try Group.founded(1)
    let leader = try #require(group.leader)
    let old = Newcomer(name: "b", address: "b:1", knownLevel: .floor)
    let older = Newcomer(name: "b", address: "b:1", knownLevel: 5)
    #expect(throws: ClusterError.self) { try leader.node.admission(of: older) }
    #expect((try? leader.node.admission(of: old)) != nil)
    #expect((try? group.propose(Self.raise)?.get()) != nil)
    #expect(throws: ClusterError.self) { try leader.node.admission(of: old) }
    #expect((try? leader.node.admission(of: Newcomer(name: "b", address: "b:1"))) != nil)
  }
}
