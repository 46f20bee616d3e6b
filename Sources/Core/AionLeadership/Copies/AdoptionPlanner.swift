import AionCatalog
import AionModel

/// Plans the entries by which a restored catalog takes over what the hosts hold: first databases,
/// tables and ranges, then the replicas of each shard.
struct AdoptionPlanner {
  typealias Held = (node: NodeID, copy: HeldCopy)

  let elector: Elector
  let scope: RestoreSurvey.Scope
  /// The nodes that have listed their copies.
  private(set) var listed: Set<NodeID> = []
  private(set) var missing: [NodeID] = []
  /// The copies from before the restore.
  private var copies: [TableKey: [Held]] = [:]
  /// The catalog after the entries so far.
  private var future: ClusterState
  private var batches: [CommandBatch] = []
  var findings: [RestoreComparison.Finding] = []
  /// Stores the force for the shards that wait until a running node has listed its copies.
  var forced: [Command] = []

  var state: ClusterSnapshot { future.snapshot }

  init(_ elector: Elector, _ scope: RestoreSurvey.Scope) {
    self.elector = elector
    self.scope = scope
    future = ClusterState(elector.state)
    if state.cluster.restored == .zero { add(Command(.withhold(isBehindHosts: false))) }
    for (node, _) in state.hostRecords.elements {
      guard let held = elector.listedCopies(on: node) else {
        missing.append(node)
        continue
      }
      listed.insert(node)
      for copy in held
      where copy.version < state.cluster.restored
        && [.orphan, .waiting].contains(state.standing(of: copy, on: node))
      {
        copies[copy.shard.table, default: []].append((node, copy))
      }
    }
  }

  consuming func survey() -> RestoreSurvey {
    let tables = copies.sorted { $0.key < $1.key }
    if scope != .withheld {
      for (key, held) in tables { bringBack(key, heldAs: held) }
      for (key, held) in tables { adoptTable(key, heldAs: held) }
    }
    var steps: [Command] = []
    let withheld = Dictionary(grouping: state.withheldShards(), by: \.table)
    for (key, shards) in withheld.sorted(by: { $0.key < $1.key }) {
      let created = state.table(key)?.created ?? .zero
      let held = (copies[key] ?? []).filter { $0.copy.isOfTable(created: created) }
      let isForced = shards.contains { state.hostedShard($0).map(self.isForced) == true }
      adoptSplits(of: key, heldAs: held, isForced: isForced)
      steps += adoptShards(of: key, heldAs: held)
    }
    batches += steps.inBatches
    if state.awaitsConfirmation { batches.append(CommandBatch(.confirmRestore)) }
    batches += forced.inBatches
    var survey = RestoreSurvey(batches: batches)
    guard !batches.isEmpty || !findings.isEmpty else { return survey }
    let orphans = tables.flatMap(\.value).filter {
      state.standing(of: $0.copy, on: $0.node) == .orphan
    }
    survey.missing = missing
    survey.differences =
      findings.filter(\.isWaiting) + Set(orphans.map(\.copy.shard)).sorted().map { .orphan($0) }
      + findings.filter { !$0.isWaiting }
    return survey
  }

  func isForced(_ shard: HostedShard) -> Bool { scope == .forced || shard.record.goal == .survivor }

  /// - Returns: Whether the commands have an effect.
  @discardableResult
  private mutating func add(_ commands: Command...) -> Bool {
    let batch = CommandBatch(commands)
    guard case .success(let applied) = future.apply(batch, at: state.applied.next),
      applied.hasChanges
    else { return false }
    batches.append(batch)
    return true
  }
}

// MARK: - Tables

extension AdoptionPlanner {
  /// Undoes a drop that the old group has undone after the backup.
  private mutating func bringBack(_ key: TableKey, heldAs held: [Held]) {
    func wasUsed(since drop: LogIndex) -> Bool {
      held.contains {
        $0.copy.position.epoch.index > drop
          || $0.copy.version > drop && $0.copy.facts?.label.isKept == false
      }
    }
    let wasKept = state.kept(.table(key)) != nil
    if let kept = state.kept(.database(key.database)), let database = kept.database,
      wasUsed(since: kept.dropped)
    {
      add(.undrop(.database(database.id), as: freeName(for: database)))
    }
    if let kept = state.kept(.table(key)), let table = kept.table, wasUsed(since: kept.dropped) {
      add(.undrop(.table(key), as: freeName(for: table)))
    }
    if wasKept, state.table(key) != nil { findings.append(.undropped(key)) }
  }

  private mutating func adoptTable(_ key: TableKey, heldAs all: [Held]) {
    guard let (node, newest) = all.newest, let facts = newest.facts, !facts.label.name.isEmpty,
      facts.routing != .modulo,
      let kind = state.host(of: node)?.leadership, state.kept(.table(key)) == nil
    else { return }
    if let known = state.table(key) {
      // The id was used again, so the table of the backup was purged.
      guard known.leadership == .granted, known.created < facts.tableCreated,
        state.run(of: key).allSatisfy({
          state.hostedShard($0.key)?.record.guards.isWithheld == true
        }), add(.dropTable(key))
      else { return }
    }
    if state.database(key.database) == nil {
      var database = DatabaseDescriptor(
        id: key.database, name: facts.label.database, owner: facts.label.owner)
      database.name = freeName(for: database)
      add(
        key.database.isDefault
          ? .bootstrapDefault(owner: database.owner) : .restoreDatabase(database))
    }
    // Its other shards are adopted as splits.
    var whole = TableRanges()
    whole.append(0, from: [])
    var table = TableDescriptor(
      key: key, schema: facts.label.schema, name: facts.label.name, routing: facts.routing,
      ranges: whole, policy: nil, leadership: kind, version: .zero, definition: [])
    table.created = facts.tableCreated
    table.name = freeName(for: table)
    guard add(Command(.adoptTable(table, holder: node))),
      let database = state.database(key.database)
    else { return }
    findings.append(.newTable(key, name: "\(database.name).\(table.qualifiedName)"))
  }

  /// The catalog numbers shards without a gap. So those after a shard that no node has listed wait
  /// for it, and force creates it empty.
  private mutating func adoptSplits(of key: TableKey, heldAs held: [Held], isForced: Bool) {
    guard var table = state.table(key), table.routing != .modulo, let holder = held.first?.node
    else { return }
    let byNumber = Dictionary(
      grouping: held.filter { $0.copy.facts != nil || $0.copy.position > .zero },
      by: \.copy.shard.shard)
    var starts = Dictionary(table.ranges.map { ($0.start, $0.shard) }) { $1 }
    let ends = Set(held.compactMap(\.copy.facts?.range.end)).subtracting(starts.keys).subtracting(
      held.map(\.copy.start))
    var holes =
      isForced && !missing.contains(where: elector.hasHost)
      ? ends.sorted { $1.lexicographicallyPrecedes($0) } : []
    var found: [RestoreComparison.Finding] = []
    while case let next = ShardID(UInt32(starts.count)),
      let start = byNumber[next]?.newest?.copy.start ?? holes.popLast(), starts[start] == nil
    {
      starts[start] = next
      found.append(.split(ShardKey(table: key, shard: next), at: start))
    }
    table.ranges = TableRanges(capacity: starts.count)
    for (start, shard) in starts.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
      table.ranges.append(shard, from: start)
    }
    guard !found.isEmpty, add(Command(.adoptTable(table, holder: holder))) else { return }
    if elector.state.table(key) != nil { findings += found }
  }

  private func freeName(for table: TableDescriptor) -> String {
    state.isTaken(table) ? "\(table.name.prefix(10))_\(table.key.relation)" : table.name
  }

  private func freeName(for database: DatabaseDescriptor) -> String {
    state.database(named: database.name) != nil
      ? "\(database.name.prefix(10))_\(database.id)" : database.name
  }
}

extension [AdoptionPlanner.Held] {
  /// The one with the newest facts; the furthest if none has any.
  var newest: Element? {
    self.max { ($0.copy.version, $0.copy.position) < ($1.copy.version, $1.copy.position) }
  }
}

extension RestoreComparison.Finding {
  fileprivate var isWaiting: Bool { if case .waiting = self { true } else { false } }
}
