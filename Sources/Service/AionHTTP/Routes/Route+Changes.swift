import AionCatalog
import AionModel
import AionRPC
import NIOHTTP1

extension Route {
  private static let changePage = Form<ChangePage>.shape("ChangesPage") {
    Property("changes", .list(of: .change)) { $0.changes }
    Property("next", .id, "Pass it as from.") { $0.through.next }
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
    let (prefix, database) = (
      try fields.take("prefix", .bytes, "Of keys of metadata."), try fields.database()
    )
    let filters = [
      try fields.take("table", .table, "With several filters, a change must match one.").map(
        ChangeFilter.table),
      try fields.take("node", .node).map(ChangeFilter.node),
      prefix.map { .metadata(prefix: $0, in: database) },
    ].compactMap(\.self)
    return { try await $0.changes(from: max(start, 1), matching: filters, waiting: .seconds(wait)) }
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
      found.through = max(found.through, page.through)
    }
    while found.changes.isEmpty, found.through < state.applied {
      take(try await source.changes(from: found.through.next))
    }
    guard found.changes.isEmpty, limit > .zero else { return found }
    try waiting.enter()
    defer { waiting.leave() }
    while found.changes.isEmpty, case let next = found.through.next,
      let page = try await page(from: next, until: end)
    {
      take(page)
    }
    // A member that is cut off from its group has no changes either.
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

extension Change {
  /// False for refusals, and for the bookkeeping of sessions.
  var isOfCatalog: Bool {
    outcome.ofCommand(at: 0) != nil
      && !batch.commands.allSatisfy { ["openSession", "closeSession"].contains($0.kind) }
  }
}
