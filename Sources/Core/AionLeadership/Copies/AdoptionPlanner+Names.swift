import AionCatalog
import AionModel

// Which tables exist, and under which names. An inventory says how its table was named at the
// version of its facts, so the latest claim to a name wins.
extension AdoptionPlanner {
  /// Call it for the table with the newest facts first.
  mutating func adoptTable(_ key: TableKey, heldAs held: [Held]) {
    bringBack(key, heldAs: held)
    guard let (node, newest) = held.newest, let facts = newest.facts, !facts.label.name.isEmpty,
      state.kept(.table(key)) == nil
    else { return }
    inOneEntry { planner in
      if planner.state.table(key)?.created != facts.tableCreated {
        guard planner.create(key, by: facts, of: newest.version, on: node) else { return }
      } else {
        guard planner.yields(key, to: newest.version) else { return }
        planner.adoptDatabase(key.database, by: facts.label, of: newest.version)
        planner.rename(key, to: facts.label, of: newest.version)
      }
      planner.namedTables.insert(key)
      if facts.label.isKept { planner.keep(key) }
    }
  }

  /// Whether facts of this version know the table better than the catalog does. A table that has
  /// served since the restore stays as it is.
  private func yields(_ key: TableKey, to version: LogIndex) -> Bool {
    !namedTables.contains(key) && elector.state.assignedTable(key)?.version ?? .zero < version
      && (state.awaitsConfirmation || state.isWithheld(key))
  }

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

  /// Its shards are adopted first, so that drains and removals count the right copies.
  private mutating func keep(_ key: TableKey) {
    let before = (findings, forced)
    // The rest stays withheld until the drop is undone.
    add(Array(adoptRangesAndShards(of: key).prefix(Limits.commandsPerBatch / 16)))
    (findings, forced) = before
    if add(.dropKeeping(.table(key))) { findings.append(.dropped(key)) }
  }

  private mutating func create(
    _ key: TableKey, by facts: CopyFacts, of version: LogIndex, on node: NodeID
  ) -> Bool {
    guard facts.routing != .modulo, let kind = state.host(of: node)?.leadership else {
      return false
    }
    if let known = state.table(key) {
      guard known.leadership == .granted, known.created < facts.tableCreated,
        add(Command(.disown(TableIdentity(key, created: known.created))))
      else { return false }
      findings.append(.disowned(key))
    }
    adoptDatabase(key.database, by: facts.label, of: version)
    freeName(of: facts.label, for: key, of: version)
    if state.policy(named: PlacementPolicy.unknownName) == nil {
      add(.setPolicy(PlacementPolicy(name: PlacementPolicy.unknownName)))
    }
    // Its other shards are adopted as splits.
    var whole = TableRanges()
    whole.append(0, from: [])
    var table = TableDescriptor(
      key: key, schema: facts.label.schema, name: facts.label.name, routing: facts.routing,
      ranges: whole, policy: state.policy(named: PlacementPolicy.unknownName)?.name,
      leadership: kind, version: .zero, definition: [])
    table.created = facts.tableCreated
    table.name = freeName(for: table)
    guard add(Command(.adoptTable(table, holder: node))) else { return false }
    findings.append(.newTable(key, name: fullName(of: key)))
    return true
  }

  private mutating func rename(_ key: TableKey, to label: TableLabel, of version: LogIndex) {
    freeName(of: label, for: key, of: version)
    rename(key, to: label.name, in: label.schema)
  }

  private mutating func rename(_ key: TableKey, to name: String, in schema: String) {
    guard add(.renameTable(key, to: name, schema: schema)) else { return }
    findings.append(.renamed(key, name: fullName(of: key)))
  }

  /// The table that has the name in the backup was renamed, dropped or purged since.
  private mutating func freeName(of label: TableLabel, for key: TableKey, of version: LogIndex) {
    guard !label.isKept,
      let holder = state.table(named: label.name, in: key.database, schema: label.schema),
      holder.key != key, yields(holder.key, to: version)
    else { return }
    rename(holder.key, to: freeName(for: holder), in: holder.schema)
  }

  private func freeName(for table: TableDescriptor) -> String {
    state.isTaken(table) ? "\(table.name.prefix(10))_\(table.key.relation)" : table.name
  }

  private func fullName(of key: TableKey) -> String {
    "\(state.database(key.database)?.name ?? "").\(state.table(key)?.qualifiedName ?? "")"
  }
}

// MARK: - Databases

extension AdoptionPlanner {
  private mutating func adoptDatabase(_ id: DatabaseID, by label: TableLabel, of version: LogIndex)
  {
    let isKnown = state.database(id) != nil
    // A dropped table does not say whether its database was dropped with it.
    let claimsName = !label.isKept && yields(id, to: version)
    if claimsName {
      namedDatabases.insert(id)
      // Ids only grow, so an unknown database with a lower id was purged before the backup.
      if let holder = state.database(named: label.database), isKnown || holder.id < id,
        yields(holder.id, to: version)
      {
        rename(holder.id, to: freeName(for: holder))
      }
    }
    guard !isKnown else { return claimsName ? rename(id, to: label.database) : () }
    var database = DatabaseDescriptor(id: id, name: label.database, owner: label.owner)
    database.name = freeName(for: database)
    add(id.isDefault ? .bootstrapDefault(owner: database.owner) : .restoreDatabase(database))
  }

  private func yields(_ id: DatabaseID, to version: LogIndex) -> Bool {
    state.awaitsConfirmation && !namedDatabases.contains(id)
      && databaseVersions[id] ?? .zero < version
  }

  private mutating func rename(_ id: DatabaseID, to name: String) {
    guard state.database(id)?.name != name, add(.renameDatabase(id, to: name)) else { return }
    findings.append(.renamedDatabase(id, name: name))
  }

  private func freeName(for database: DatabaseDescriptor) -> String {
    state.database(named: database.name) != nil
      ? "\(database.name.prefix(10))_\(database.id)" : database.name
  }
}
