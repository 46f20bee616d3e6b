package import AionCatalog
package import AionModel

/// What some commands would cost, by the conditions of the shards at this moment.
package struct Risks: Hashable, Sendable {
  /// For people.
  package var warnings: [String] = []
  /// The shards that may lose acknowledged writes.
  package var endangered: [ShardKey] = []

  package init() {}

  /// Whether the command can have any.
  package static func concern(_ command: Command) -> Bool { Danger(command) != nil }
}

private enum Danger {
  case force(ShardKey)
  case rebuild(ShardKey, NodeID, isForced: Bool)
  case down(NodeID)
  case removal(NodeID)

  init?(_ command: Command) {
    if case .changeShard(let key, .survivor, _) = command {
      self = .force(key)
    } else if case .rebuildCopy(let key, let node, let force) = command {
      self = .rebuild(key, node, isForced: force)
    } else if case .markNode(let node, false) = command {
      self = .down(node)
    } else if let node = command.removedNode {
      self = .removal(node)
    } else {
      return nil
    }
  }
}

extension Elector {
  /// Takes time for all shards if a node is marked down.
  package func risks(of commands: [Command], at now: Instant) -> Risks {
    var risks = Risks()
    var down: [NodeID] = []
    for danger in commands.compactMap(Danger.init) {
      switch danger {
      case .force(let key):
        guard let judge = judge(of: key, at: now), !judge.electsSafely else { continue }
        risks.endangered.append(key)
        risks.warnings.append(judge.costOfForce)
      case .rebuild(let key, let node, let isForced):
        guard judge(of: key, at: now)?.losesQuorum(without: [node]) == true else { continue }
        if isForced { risks.endangered.append(key) }
        risks.warnings.append(
          "without the copy on \(node), \(key) has no quorum"
            + (isForced ? ", and force may lose acknowledged writes" : "")
            + "; first mend or add other voters")
      case .down(let node): down.append(node)
      case .removal(let node): risks.warnings += costOfRemoving(node)
      }
    }
    risks.warnings += costOfMarkingDown(down, at: now)
    return risks
  }

  private func costOfMarkingDown(_ down: [NodeID], at now: Instant) -> [String] {
    guard !down.isEmpty else { return [] }
    let hit = state.shards().filter { shard in
      let voters = shard.voters.map(\.node)
      guard voters.contains(where: down.contains) else { return false }
      let idle = findings(about: shard.key, at: now)?.idleVoters.map(\.node) ?? []
      let working = voters.filter { state.isLive($0) && !idle.contains($0) }
      return working.count * 2 > voters.count
        && working.count { !down.contains($0) } * 2 <= voters.count
    }
    guard !hit.isEmpty else { return [] }
    return [
      "this takes the quorum of \(hit.map(\.key).sample); first bring back the other voters, or "
        + "drain \(down.names)"
    ]
  }

  private func costOfRemoving(_ node: NodeID) -> [String] {
    var warnings: [String] = []
    let hit = state.keptShards(on: node).filter { shard in
      !shard.isMajority {
        $0.node != node && shard.present.contains($0) && state.host(of: $0.node) != nil
      }
    }.map(\.key)
    if !hit.isEmpty {
      warnings.append(
        "this takes the quorum of the dropped \(state.keptNames(of: hit)), so an undrop may find "
          + "no rows; first undrop and drain, or purge")
    }
    let unadopted = (listedCopies(on: node) ?? []).filter {
      state.keptShard($0.shard)?.replica(on: node) == nil
        && [.waiting, .orphan].contains(state.standing(of: $0, on: node))
    }
    if !unadopted.isEmpty {
      warnings.append(
        "\(node) may have the only copies of \(unadopted.map(\.shard).sample); see aionctl shards "
          + "confirm and aionctl shards orphans")
    }
    return warnings
  }
}

extension ShardJudgement {
  fileprivate var costOfForce: String {
    guard !shard.record.guards.isWithheld else {
      return "force adopts \(shard.key) without the nodes that it waits for, and may lose "
        + "acknowledged writes; aionctl shards confirm names the copies"
    }
    let silent = shard.present.filter {
      !answers($0) || shard.record.seal != nil && position(of: $0) == nil
    }.map(\.node)
    guard !silent.isEmpty else {
      return "force may lose acknowledged writes of \(shard.key), which only lost copies had"
    }
    return "force leaves out the copies of \(shard.key) on \(silent.names), and overwrites them "
      + "when they return; bring those nodes back instead, or acknowledged writes may be lost"
  }
}

extension [ShardKey] {
  /// Such as "12 shards, among them 2/16384/shard-0".
  fileprivate var sample: String {
    count == 1 ? "shard \(self[0])" : "\(count) shards, among them \(self[0])"
  }
}
