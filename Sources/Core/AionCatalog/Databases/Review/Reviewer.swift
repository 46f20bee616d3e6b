import AionModel

/// Makes a `Review`.
struct Reviewer {
  /// Of findings, and of the sum of `Hazard.Reach`: a batch can have thousands of commands.
  private static let limit = 256

  private let state: ClusterSnapshot
  private let settings: ReplicaPlacementPolicy
  private let reports: any HostReports
  private var review = Review()
  private var markedDown: Set<NodeID> = []
  private var work = 0
  private var skipped = 0

  init(of state: ClusterSnapshot, settings: ReplicaPlacementPolicy, reports: (any HostReports)?) {
    self.state = state
    self.settings = settings
    self.reports = reports ?? CatalogAlone(state: state)
    review.hasReports = reports != nil
  }

  mutating func examine(_ command: Command) {
    let hazards = command.hazards
    guard !hazards.isEmpty else { return }
    let cost = hazards.reduce(0) { $0 + $1.review.reach.rawValue }
    // A shard that is missing from `endangered` counts as safe, so risks are always examined.
    let hasRoom = review.findings.count < Self.limit || command.needsReports
    guard hasRoom, work + cost <= Self.limit else { return skipped += 1 }
    work += cost
    for hazard in hazards { examine(hazard, of: command) }
  }

  mutating func finish() -> Review {
    if !markedDown.isEmpty { examineMarks() }
    if skipped > 0 {
      add(.notice, "\(skipped) of the commands were not reviewed, because the batch is so long")
    }
    return review
  }

  private mutating func examine(_ hazard: Hazard, of command: Command) {
    switch hazard {
    case .databaseName(let name, let id): add(state.databases().objection(toName: name, of: id))
    case .template(let name): add(state.objection(toTemplate: name))
    case .nodeAddress(let node): add(state.nodes().objection(to: node))
    case .attributes(let attributes, let node): examineSpelling(of: attributes, on: node)
    case .unmetPolicy(let policy):
      guard outcome(of: command) != nil else { return }
      let missing = settings.overridden(by: policy, in: state).shortfalls(on: state.nodes())
      if !missing.isEmpty { add(Refusals.policyUnsatisfiable((policy.name, missing))) }
    case .heldDown(let node):
      add(.notice, "node \(node) is marked down, until aionctl nodes mark \(node) live")
    case .finalDrop(let target): examineDrop(of: target)
    case .reusedTable(let key):
      examinePurge(of: state.kept(.table(key))?.table, by: command, since: "it has the same id")
    case .shadowedTables(let id):
      examinePurge(
        of: state.shadowedTables(in: id).first, by: command, since: "other shards have its id")
    case .returningDatabase(let id): examineReturn(of: id, by: command)
    case .oneCopy(let key):
      if state.shard(key)?.voters.count ?? 0 > 1, outcome(of: command) != nil {
        add(.caution, Self.words(forCutOf: 1))
      }
    case .oneCopyByPolicy: if let future = outcome(of: command) { examinePolicies(of: future) }
    case .split(let key): if outcome(of: command) != nil { examineSplit(of: key) }
    case .removal(let node, let mayReturn):
      let succeeds = outcome(of: command) != nil
      if succeeds { examineRemoval(of: node, mayReturn: mayReturn) }
      examineCopies(on: node, areLost: succeeds)
    case .lostVoters(let node): markedDown.insert(node)
    case .force(let key):
      guard let cost = reports.costOfForcing(key) else { return }
      review.endangered.append(key)
      add(.risk, cost)
    case .rebuild(let key, let node, let isForced):
      guard reports.losesQuorum(key, without: node) else { return }
      if isForced { review.endangered.append(key) }
      let loss = isForced ? ", and force may lose acknowledged writes" : ""
      add(
        .risk,
        "without the copy on \(node), \(key) has no quorum\(loss); first mend or add other voters")
    }
  }

  /// Nil if the catalog refuses the command anyway.
  private func outcome(of command: Command) -> ClusterSnapshot? {
    var future = ClusterState(state)
    guard case .success = future.apply(CommandBatch(command), at: state.applied.next) else {
      return nil
    }
    return future.snapshot
  }

  private mutating func add(_ severity: Review.Severity, _ text: String, isLoss: Bool = false) {
    review.findings.append(Review.Finding(severity, text, isLoss: isLoss))
  }

  private mutating func add(_ mistake: ClusterError?) {
    if let mistake { review.findings.append(Review.Finding(mistake: mistake)) }
  }
}

// MARK: - Tables and shards

extension Reviewer {
  private mutating func examineDrop(of target: DropTarget) {
    let count = target.table.map { state.run(of: $0).count } ?? state.run(in: target.database).count
    guard count > 0 else { return }
    let shards = count == 1 ? "shard" : "\(count) shards"
    let text = "the drop of \(target) is final: no undrop brings its \(shards) back"
    add(.notice, state.withTableNames(text))
  }

  private mutating func examinePurge(
    of table: TableDescriptor?, by command: Command, since reason: String
  ) {
    guard let table, purges(table.key, by: command) else { return }
    add(
      .caution,
      "this purges the rows of the dropped \(table.title), because \(reason); first undrop or "
        + "purge table \(table.key)", isLoss: true)
  }

  private func purges(_ key: TableKey, by command: Command) -> Bool {
    // A client's creation cannot be tried, because only the leader places it.
    if case .createTable(let request, placements: []) = command, request.routing != .modulo {
      return state.table(named: request.name, in: request.database, schema: request.schema) == nil
    }
    // With `ifNotExists`, a creation may succeed and do nothing.
    return outcome(of: command).map { $0.kept(.table(key)) == nil } ?? false
  }

  /// `upsertShard` needs no database.
  private mutating func examineReturn(of id: DatabaseID, by command: Command) {
    guard state.kept(.database(id)) != nil, let first = state.run(in: id).first else { return }
    add(
      .caution,
      "shards such as \(first.key) were added after the drop, and would mix with those that come "
        + "back; remove them first", isLoss: outcome(of: command) != nil)
  }

  mutating func examinePolicies(of future: ClusterSnapshot) {
    guard future.policies().contains(where: { $0.voters == 1 }) else { return }
    let count = state.shards().count { shard in
      shard.voters.count > 1 && future.policy(of: .table(shard.key.table))?.voters == 1
        && state.policy(of: .table(shard.key.table))?.voters != 1
    }
    if count > 0 { add(.caution, Self.words(forCutOf: count), isLoss: true) }
  }

  private static func words(forCutOf count: Int) -> String {
    let shards = count == 1 ? "1 shard" : "\(count) shards"
    return "this cuts \(shards) to one copy; one lost disk then loses rows"
  }

  private mutating func examineSplit(of key: ShardKey) {
    let nodes = state.hostedShard(key)?.present.map(\.node) ?? []
    let silent = nodes.filter { state.host(of: $0).map { $0.details.traits.splits == nil } == true }
    guard !silent.isEmpty else { return }
    add(
      .notice,
      "the engines on \(silent.listed) are not known to split; if they do not, the rows of the "
        + "new shard are out of reach")
  }
}

// MARK: - Nodes

extension Reviewer {
  private mutating func examineSpelling(of attributes: [NodeAttributeConstraint], on id: NodeID) {
    let others = Set(state.nodes().filter { $0.id != id }.flatMap { state.attributes(of: $0.id) })
    for own in attributes where !others.contains(own) {
      guard let twin = others.filter({ "\($0)".lowercased() == "\(own)".lowercased() }).min() else {
        continue
      }
      add(.notice, "\(own) counts as another value than \(twin), which other nodes have")
    }
  }

  private mutating func examineRemoval(of id: NodeID, mayReturn: Bool) {
    if mayReturn, let node = state.node(id), node.isLive, node.registration != nil {
      add(
        .notice,
        "node \(id) still runs; if its service starts again, it comes back and gets replicas. "
          + "Disable the service, or use aionctl nodes remove --keep-out")
    }
    if case let count = state.keptShards(on: id).count, count > 0 {
      add(.notice, "this gives up \(count) copies of dropped tables that \(id) keeps")
    }
  }

  private mutating func examineCopies(on node: NodeID, areLost: Bool) {
    let hit = state.keptShards(on: node).filter { shard in
      !shard.isMajority {
        $0.node != node && shard.present.contains($0) && state.host(of: $0.node) != nil
      }
    }.map(\.key)
    if !hit.isEmpty {
      add(
        .risk,
        "this takes the quorum of the dropped \(state.keptNames(of: hit)), so an undrop may find "
          + "no rows; first undrop and drain, or purge", isLoss: areLost)
    }
    if case let unadopted = reports.unadoptedCopies(on: node), !unadopted.isEmpty {
      add(
        .risk,
        "\(node) may have the only copies of \(unadopted.sample); see aionctl shards confirm and "
          + "aionctl shards orphans", isLoss: areLost)
    }
  }

  private mutating func examineMarks() {
    let hit = state.shards().filter { shard in
      let voters = shard.voters.map(\.node)
      guard voters.contains(where: markedDown.contains) else { return false }
      let idle = reports.idleVoters(of: shard.key)
      let working = voters.filter { state.isLive($0) && !idle.contains($0) }
      return working.count * 2 > voters.count
        && working.count { !markedDown.contains($0) } * 2 <= voters.count
    }
    guard !hit.isEmpty else { return }
    add(
      .risk,
      "this takes the quorum of \(hit.map(\.key).sample); first bring back the other voters, or "
        + "drain \(markedDown.sorted().map(\.name).joined(separator: ", "))")
  }
}

private struct CatalogAlone: HostReports {
  let state: ClusterSnapshot

  /// Only reports can show that force is safe.
  func costOfForcing(_ key: ShardKey) -> String? {
    state.hostedShard(key)?.kind == .granted ? "force may lose acknowledged writes of \(key)" : nil
  }

  func losesQuorum(_ key: ShardKey, without node: NodeID) -> Bool {
    guard let shard = state.hostedShard(key), shard.kind == .granted else { return false }
    return shard.voters.contains { $0.node == node }
      && !shard.isMajority { $0.node != node && state.isLive($0.node) }
  }

  func idleVoters(of key: ShardKey) -> [NodeID] { [] }
  func unadoptedCopies(on node: NodeID) -> [ShardKey] { [] }
}

extension [ShardKey] {
  /// Such as "12 shards, among them 2/16384/shard-0".
  fileprivate var sample: String {
    count == 1 ? "shard \(self[0])" : "\(count) shards, among them \(self[0])"
  }
}
