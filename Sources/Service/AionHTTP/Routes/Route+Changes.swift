import AionCatalog
import AionModel
import AionRPC
import NIOHTTP1

extension Route {
  private static let changePage = Form<Found<ChangePage>>.shape("ChangesPage") {
    Property("changes", .list(of: .change)) { page in
      page.record.changes.map { Found(record: $0, state: page.state) }
    }
    Property("next", .id, "Pass it as from.") { $0.record.through.next }
  }

  static let changes = Route(
    .GET, "/changes", "listChanges",
    "The changes from an index on. Waits until there is one; 410 if it is no longer kept.",
    answer: changePage
  ) { fields in
    let start: LogIndex = try fields.need(
      "from", .id, "The index of a list plus one, or the next of the page before.")
    let wait =
      try fields.take("wait", .count(0...APILimits.longestWait), "In seconds; 30 by default.") ?? 30
    let prefix = try fields.take("prefix", .bytes, "Of keys of metadata.")
    let database: DatabaseID? = try fields.take(
      "database", .id, "Of the prefix; by default the cluster. Without a prefix: all its changes.")
    let filters = [
      try fields.take("table", .table, "With several filters, a change must match one.").map(
        ChangeFilter.table),
      try fields.take("node", .node).map(ChangeFilter.node),
      prefix.map { .metadata(prefix: $0, in: database ?? .cluster) }
        ?? database.map { .database($0) },
    ].compactMap(\.self)
    return { call in
      let page = try await call.changes(
        from: max(start, 1), matching: filters, waiting: .seconds(wait))
      // Taken after the page, so that the records of its shards include all its changes.
      return Found(record: page, state: try await call.source.snapshot(.local(atLeast: .zero)))
    }
  }
}

extension Call {
  fileprivate func changes(
    from start: LogIndex, matching filters: [ChangeFilter], waiting limit: Duration
  ) async throws -> ChangePage {
    let end = ContinuousClock.now + limit
    // Without a wait, the page must have every change that was acknowledged before.
    let state =
      limit > .zero ? try await source.snapshot(.local(atLeast: .zero)) : try await self.state()
    var sieve = ChangeSieve(filters)
    if sieve.needsState { sieve.begin(at: state) }
    var found = ChangePage(changes: [], through: start.previous)
    func take(_ page: ChangePage) {
      var count = 0
      for change in page.changes {
        // The rest is for the next page.
        guard count < APILimits.body / 4 else { return found.through = change.index.previous }
        guard sieve.passes(change), change.isOfCatalog else { continue }
        found.changes.append(change)
        count += change.batch.encoded().count
      }
      // Also past changes that do not match, so that the next request does not sift them again.
      found.through = max(found.through, page.through)
    }
    while found.changes.isEmpty, found.through < state.applied {
      take(try await source.changes(from: found.through.next))
    }
    guard found.changes.isEmpty, limit > .zero else { return found }
    // Only now, so that a request whose changes are there is never refused for lack of a place.
    try waiting.enter()
    defer { waiting.leave() }
    do {
      while found.changes.isEmpty, case let next = found.through.next,
        let page = try await page(from: next, until: end)
      { take(page) }
    } catch  where Problem(error).status == 503 && found.through >= start {
      // The member closes. After its restart it may lack the entries that this request has passed.
      return found
    }
    // A member that is cut off from its group has no changes either. The read then fails with 503,
    // so the client asks another member, and does not take the silence for an idle catalog.
    if found.changes.isEmpty { _ = try await self.state() }
    return found
  }

  /// - Returns: nil if no entry has come in time.
  private func page(
    from index: LogIndex, until end: ContinuousClock.Instant
  ) async throws -> ChangePage? {
    try await waiting.hold(self) {
      try await within(end - .now) { try await source.changes(from: index) }
    }
  }
}

extension Found<Change> {
  /// The shards whose leader, replicas or range the change may have altered, as they are now.
  var shards: [ShardDescriptor] {
    var keys: Set<ShardKey> = []
    var divided: [TableKey: Set<ShardID>] = [:]
    for (place, command) in record.batch.commands.enumerated() {
      if let key = command.subjects.changedShard { keys.insert(key) }
      if case .split(let sibling)? = record.outcome.ofCommand(at: place) { keys.insert(sibling) }
      if case .advanceShard(let step) = command, case .divide = step.action {
        divided[step.shard.table, default: []].insert(step.shard.shard)
      }
    }
    // The step does not name the new shard, which owns the next range.
    for (table, narrowed) in divided {
      guard let ranges = state.table(table)?.ranges else { continue }
      for (lower, upper) in zip(ranges, ranges.dropFirst()) where narrowed.contains(lower.shard) {
        keys.insert(ShardKey(table: table, shard: upper.shard))
      }
    }
    return keys.sorted().compactMap(state.shard)
  }
}

extension Change {
  /// False for refusals, and for the bookkeeping of sessions.
  var isOfCatalog: Bool {
    outcome.ofCommand(at: 0) != nil
      && !batch.commands.allSatisfy { ["openSession", "closeSession"].contains($0.kind) }
  }
}
