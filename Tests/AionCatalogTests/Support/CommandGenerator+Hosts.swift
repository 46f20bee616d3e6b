import AionCatalog
import AionModel

// A split or a change of voters takes several steps in the right order. Among all other commands
// that would hardly happen, so hosted shards have runs of their own.
extension CommandGenerator {
  /// Calls `apply` for each batch of a run with hosts, and `restore` where the state is restored.
  static func hostedRun(
    seed: UInt64, level: FeatureLevel = 2, restore: (ClusterSnapshot) -> Void,
    apply: (CommandBatch, BatchOutcome, ClusterSnapshot) throws -> Void
  ) throws {
    var generator = CommandGenerator(seed: seed)
    var state = ClusterState()
    let hosts = hostNames.flatMap { Command.host($0) }
    var batch = CommandBatch(
      [.raiseFeatureLevel(to: level), .bootstrapDefault(owner: "ada")] + hosts)
    for turn in 0..<600 {
      let outcome = state.apply(batch, at: state.snapshot.applied.next)
      try apply(batch, outcome, state.snapshot)
      if turn == 400 {
        let now = WallTime(nanosecondsSince1970: 1_800_000_000_000_000_000)
        state = ClusterState(try state.snapshot.refounded(at: now, savedAt: nil))
        restore(state.snapshot)
      }
      let parts = 0..<(generator.oneIn(6) ? 2 : 1)
      batch = CommandBatch(parts.flatMap { _ in generator.hostedCommands(in: state.snapshot) })
      if generator.oneIn(20) { batch.commands.insert(generator.once(), at: 0) }
    }
  }

  private static let hostNames: [NodeID] = ["a", "b", "c", "d", "übung"]

  mutating func once() -> Command {
    let (key, fingerprint) = (bytes(), UInt64(small(2)))
    guard oneIn(2) else { return .applyOnce(key: key, fingerprint: fingerprint) }
    return .claimKey(key, fingerprint: fingerprint, owner: UInt32(small(2)), expiredThrough: 9)
  }

  private mutating func someNodes() -> [NodeID] { Self.hostNames.filter { _ in oneIn(2) } }

  private mutating func hostedCommands(in state: ClusterSnapshot) -> [Command] {
    guard let key = one(of: state.shards())?.key, state.shardCount > 2 || !oneIn(4) else {
      let kind = [nil, nil, .granted, .reported, LeadershipKind.recorded][small(5)]
      let request = CreateTableRequest(name: name(), database: .default, leadership: kind)
      return [.createTable(request, placements: [placements(of: .orders(0))])]
    }
    let node = nodeID()
    let agent = AgentID(UInt64(1 + small(2)))
    let kind: LeadershipKind = oneIn(8) ? .reported : .granted
    var host = HostIdentity(node: node, agent: agent, disk: oneIn(4) ? 2 : 1, leadership: kind)
    let time: TimeToLive = oneIn(2) ? .seconds(3) : .seconds(9)
    if state.featureLevel >= .keepsCopies {
      host.traits = oneIn(4) ? nil : HostTraits(hasInventory: true, splits: !oneIn(9))
      if oneIn(4) { return [commandOnCopies(of: key, in: state)] }
    }
    switch small(40) {
    case 0...2:
      return [
        .registerNode(node, rpcEndpoint: "h:1", agent: agent, timeToLive: time),
        .registerHost(host),
      ]
    case 3: return [oneIn(2) ? .registerHost(host) : .removeNode(node)]
    case 4: return [.markNode(node, live: !oneIn(5))]
    case 5, 6: return [.reserveStop([node], for: oneIn(2) ? time : nil, beside: someNodes())]
    case 7: return [.dropTable(key.table)]
    case 8: return [oneIn(2) ? .splitShard(key) : once()]
    case 9:
      return [
        oneIn(2)
          ? .transferLeadership(key, to: node) : .updatePlacement(key, to: placements(of: key))
      ]
    case 10, 11: return [.confirmRestore]
    case 12...19:
      let goals: [ShardGoal] = [
        .leader(node), .placements(placements(of: key)), .placements(placements(of: key)),
        .split(at: nil), .split(at: point(for: .hash)), .survivor,
      ]
      let expected = oneIn(2) ? nil : oneIn(8) ? placements(of: key) : state.shard(key)?.placements
      return [.changeShard(key, to: goals[small(goals.count)], expecting: expected)]
    default:
      guard let shard = state.hostedShard(key) else {
        return [.advanceShard(ShardStep(.commitVoters, of: key, at: 1))]
      }
      let revision = oneIn(12) ? shard.record.revision.next : shard.record.revision
      return [.advanceShard(ShardStep(action(for: shard, in: state), of: key, at: revision))]
    }
  }

  private mutating func commandOnCopies(of key: ShardKey, in state: ClusterSnapshot) -> Command {
    let node = one(of: state.shard(key)?.placements ?? [])?.node ?? "a"
    let kept = one(of: state.keptObjects())?.target ?? .table(key.table)
    var adoption = ShardAdoption(voters: someNodes(), surveyed: state.applied)
    adoption.lost = [node]
    let actions: [ShardStep.Action] = [
      .suspect(node), .renew(node), .reopen(doubtful: [node]), .settle, .dropLearners,
      .feed(node, process: 4, target: "a"),
      .regroup(node, process: state.hostProcess(of: node) ?? 1, voters: someNodes(), floor: .zero),
    ]
    let revision = state.hostedShard(key)?.record.revision ?? 1
    let all: [Command] =
      actions.map { .advanceShard(ShardStep($0, of: key, at: revision)) } + [
        .dropKeeping(.table(key.table)), oneIn(4) ? .purge(kept) : .undrop(kept),
        .rebuildCopy(key, on: node, force: oneIn(2)), Command(.adoptShard(key, adoption)),
        Command(
          state.awaitsConfirmation
            ? .withhold(isBehindHosts: false) : .forgetPurges(through: state.applied)),
      ]
    return all[small(all.count)]
  }

  /// Any action, or the one that is likely to be next.
  private mutating func action(
    for shard: HostedShard, in state: ClusterSnapshot
  ) -> ShardStep.Action {
    let node = oneIn(8) ? nodeID() : shard.present[small(shard.present.count)].node
    let process = oneIn(10) ? 2 : state.hostProcess(of: node) ?? 1
    let grant = ShardStep.Action.grant(node, process: process, alone: oneIn(5))
    let term = max(1, shard.record.term + UInt64(small(3))) - 1
    let election = ShardStep.Action.elected(node, voters: someNodes(), term: term)
    let next = (oneIn(3) ? shard.voters : shard.present).filter { _ in !oneIn(5) }
    let all: [ShardStep.Action] = [
      .seal(reason: ""), grant, .revoke(for: node, returns: oneIn(2)), .beginVoters(next),
      .commitVoters, .divide(at: .zero), .finishSplit, .aim(at: node, returns: oneIn(2)),
      .cancel(reason: ""), election, .recover(holders: someNodes()),
    ]
    if oneIn(2) { return all[small(all.count)] }
    if shard.kind == .reported { return election }
    if state.awaitsConfirmation { return .recover(holders: someNodes()) }
    switch (shard.record.stage, shard.record.goal) {
    case (.serving, .split): return .revoke(for: shard.leader.node, returns: false)
    case (.revoked, .split): return .divide(at: .zero)
    case (.serving, _): return shard.record.origin == nil ? .beginVoters(next) : .finishSplit
    case (.changingVoters, _): return .commitVoters
    case (.revoked, _), (.sealed, _): return grant
    }
  }
}
