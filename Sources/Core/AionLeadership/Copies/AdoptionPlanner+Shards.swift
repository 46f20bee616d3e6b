import AionCatalog
import AionModel

extension AdoptionPlanner {
  /// The evidence about one withheld shard.
  private struct Evidence {
    let shard: HostedShard
    let range: ShardRange?
    let held: [Held]
    /// All copies of its table.
    let table: [Held]
    /// Where the copies start whose shards the catalog lacks.
    let unknownStarts: Set<[UInt8]>
    /// The newest ones.
    let facts: CopyFacts?
    /// The voters that run on another disk than the one that has voted.
    let replaced: [NodeID]

    var voters: [NodeID] { facts?.voters ?? shard.voters.map(\.node) }
    var origin: ShardOrigin? { facts.map(\.origin) ?? shard.record.origin }

    /// The nodes with entries, the furthest first.
    var holders: [NodeID] {
      held.filter { $0.copy.position > .zero }.sorted {
        ($1.copy.position, $0.node) < ($0.copy.position, $1.node)
      }.map(\.node)
    }

    var leader: Held? { held.leader }

    /// Whether that leader keeps a majority while the shard waits.
    var goesOn: Bool {
      leader != nil
        && held.count { $0.copy.duty != nil && voters.contains($0.node) && isIntact($0.node) } * 2
          > voters.count
    }

    /// The node's copy or, if the node has not heard of the split yet, that of the wider shard.
    func copy(on node: NodeID) -> HeldCopy? {
      if let own = held.first(where: { $0.node == node }) { return own.copy }
      guard let start = range?.start, facts != nil || origin != nil else { return nil }
      return table.first {
        $0.node == node && $0.copy.facts?.range.contains(start, by: .key) == true
      }?.copy
    }

    func isIntact(_ node: NodeID) -> Bool {
      guard let copy = copy(on: node), !replaced.contains(node) else { return false }
      return !copy.isLost && copy.facts?.isVoter == true
    }

    /// Whether the catalog lacks a split of it. It would then answer for rows that it does not
    /// have.
    var isTooWide: Bool {
      guard let range else { return false }
      let ends =
        [facts?.range.end].compactMap(\.self) + (facts == nil ? unknownStarts : [])
      return ends.contains { $0 != range.start && range.contains($0, by: .key) }
    }
  }

  mutating func adoptShards(of key: TableKey, heldAs all: [Held]) -> [Command] {
    guard let table = state.table(key) else { return [] }
    let unknownStarts = Set(
      all.filter { state.shard($0.copy.shard) == nil && $0.copy.position > .zero }.map(\.copy.start)
    )
    let byShard = Dictionary(grouping: all, by: \.copy.shard)
    let lease = (listed.map { elector.process(of: $0)?.longestLease } + [state.longestLease])
      .compactMap(\.self).max()
    // Force strikes out the nodes that are down. One that runs may have the only full copy.
    let mayForce = !missing.contains(where: elector.hasHost)
    var steps: [Command] = []
    // A narrowed shard has the rows of a sibling that may not be derived yet, so it comes second.
    var held: [ShardID: [NodeID]] = [:]
    for (key, _) in state.run(of: key).reversed() {
      guard let shard = state.hostedShard(key), shard.record.guards.isWithheld else { continue }
      let range = table.ranges.range(of: key.shard)
      let own = (byShard[key] ?? []).filter {
        $0.copy.facts == nil || $0.copy.start == range?.start ?? []
      }
      let facts = own.newest?.copy.facts
      let evidence = Evidence(
        shard: shard, range: range, held: own, table: all, unknownStarts: unknownStarts,
        facts: facts, replaced: facts.map(replacedVoters) ?? [])
      let awaited = held[key.shard] ?? awaitedNodes(by: evidence)
      guard awaited == nil || isForced(shard) && mayForce && held[key.shard] == nil,
        var adoption = adoption(by: evidence, isForced: awaited != nil)
      else {
        findings.append(.waiting(key, for: awaited ?? []))
        findings += costOfForce(by: evidence, without: awaited)
        steps += wait(by: evidence)
        if let origin = evidence.origin { held[origin.shard] = awaited ?? [] }
        if scope == .forced { forced.append(.changeShard(key, to: .survivor)) }
        continue
      }
      findings += costOfForce(by: evidence, without: awaited)
      if shard.kind == .granted { fates[key] = .failsOver }
      adoption.lease = [lease, shard.record.guards.foreignLease].compactMap(\.self).max()
      steps.append(Command(.adoptShard(key, adoption)))
      if shard.kind == .granted,
        let found = (elector.interim.backup ?? elector.state).hostedShard(key)?.difference(
          from: own.filter { $0.copy.position > .zero })
      {
        findings.append(found)
      }
    }
    return steps
  }

  /// - Returns: The step that routes a waiting shard to its old leader, if it needs one.
  private mutating func wait(by evidence: Evidence) -> [Command] {
    let shard = evidence.shard
    guard shard.kind == .granted else { return [] }
    let isRouted = evidence.leader?.node == shard.leader.node
    fates[shard.key] = evidence.goesOn ? .goesOn : .stops
    guard let (node, copy) = evidence.leader, !isRouted else { return [] }
    return [Command(.route(shard.key, to: node, copy.position.epoch))]
  }

  private func costOfForce(
    by evidence: Evidence, without awaited: [NodeID]?
  ) -> [RestoreComparison.Finding] {
    guard let awaited else { return [] }
    let leftOut = awaited.filter { !listed.contains($0) }
    return [.forcing(evidence.shard.key, holders: evidence.holders, leftOut: leftOut)]
  }

  private func replacedVoters(by facts: CopyFacts) -> [NodeID] {
    zip(facts.voters, facts.quorum.disks).filter { state.host(of: $0)?.disk != $1 }.map(\.0)
  }

  /// Nil if the evidence rules out a newer copy elsewhere.
  ///
  /// The voters change only through their leader, which stores the next voters first. So if every
  /// voter and next voter of the newest facts still has its entry, there are no newer facts. One
  /// without an entry may have deleted its copy after a move, or have another disk.
  private func awaitedNodes(by evidence: Evidence) -> [NodeID]? {
    guard !evidence.isTooWide else { return missing }

    let named =
      evidence.voters + evidence.held.compactMap(\.copy.facts).flatMap { $0.voters + $0.nextVoters }
    let candidates = evidence.facts?.quorum.candidates ?? []
    let silent = Set((named + candidates).filter { !listed.contains($0) }).sorted()
    guard silent.isEmpty else { return silent }
    // The engine's own election finds the newest copy.
    if evidence.shard.kind == .reported, evidence.facts != nil { return nil }
    guard hasInventories(evidence) else {
      // Any node may have the newest copy.
      let unsure =
        missing + evidence.shard.lostVoters.map(\.node).filter { !evidence.holders.contains($0) }
      return unsure.isEmpty && !evidence.holders.isEmpty ? nil : unsure
    }
    let lacking = Set(evidence.voters + (evidence.facts?.nextVoters ?? [])).filter {
      evidence.copy(on: $0) == nil
    }
    guard lacking.isEmpty else { return evidence.held.isEmpty ? [] : lacking.sorted() }
    let lost = evidence.voters.filter { !evidence.isIntact($0) }
    return lost.count * 2 < evidence.voters.count ? nil : lost
  }

  private func hasInventories(_ evidence: Evidence) -> Bool {
    evidence.held.allSatisfy { $0.copy.facts != nil }
      && (evidence.voters + (evidence.facts?.nextVoters ?? [])).allSatisfy {
        elector.process(of: $0)?.traits.hasInventory == true
      }
  }

  /// Nil if no node can take the shard.
  private func adoption(by evidence: Evidence, isForced: Bool) -> ShardAdoption? {
    var adoption = ShardAdoption(voters: evidence.voters, surveyed: elector.state.applied)
    let holders = evidence.holders
    adoption.origin = evidence.origin
    // An earlier force has chosen these voters without the furthest copy, and is not finished.
    let isOvertaken =
      evidence.facts?.quorum.floor != nil && holders.first.map(evidence.voters.contains) == false
    adoption.areVotersProven =
      !isForced && !isOvertaken && evidence.shard.kind == .granted && hasInventories(evidence)
    var counted = holders
    if adoption.areVotersProven {
      adoption.lost = evidence.voters.filter { !evidence.isIntact($0) }
      counted = evidence.voters.filter(evidence.isIntact)
    } else {
      let named = evidence.voters.filter(listed.contains)
      var ranked =
        holders.filter(named.contains) + holders.filter { !named.contains($0) }
        + named.filter { !holders.contains($0) }
      if ranked.isEmpty {
        ranked = listed.sorted().filter { state.host(of: $0)?.leadership == evidence.shard.kind }
      }
      let fewest =
        evidence.facts == nil ? min(holders.count, elector.settings.replicationFactor) : 0
      adoption.voters = Array(ranked.prefix(max(evidence.voters.count, fewest)))
    }
    adoption.learners = evidence.held.map(\.node).filter { !adoption.voters.contains($0) }
    adoption.floor =
      evidence.held.filter { counted.contains($0.node) }.map(\.copy.position).max() ?? .zero
    // The replaced group knew that these voters may lack writes.
    if !isForced, let floor = evidence.facts?.quorum.floor {
      adoption.floor = max(adoption.floor, floor)
    }
    return adoption.voters.isEmpty ? nil : adoption
  }
}
