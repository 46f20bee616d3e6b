public import AionModel
public import AionPlane

extension KeyReader {
  /// The rows of an index whose next field is at least `from` and below `before`, in its order.
  ///
  ///     let page = try await store.list(timers.within(.scheduled), before: now, limit: 100)
  ///     let next = try await store.list(timers.within(.scheduled), before: now, after: page.last)
  ///
  /// One call returns rows of one state. In a transaction it shows the transaction's own puts and
  /// deletions, and the commit checks the rows as far as the listing has gone.
  ///
  /// - Parameter after: The last row of the page before, also if the listing is reversed.
  /// - Throws: `Refusals.indexNotBuilt`, `Refusals.invalidValue`; `Refusals.invalidArgument` in a
  ///   transaction that has deleted a range of the keyspace.
  nonisolated(nonsending) public func list<Space, Next, Later>(
    _ index: FieldIndex<Space, Next, Later>, from: Next? = nil, before: Next? = nil,
    after: IndexRow<Space.Key, Space.Value>? = nil, reversed: Bool = false, limit: Int = .max
  ) async throws(ClusterError) -> [IndexRow<Space.Key, Space.Value>] {
    var rows = try index.range(from: from, before: before)
    if let after {
      guard let last = rows.index.position(of: after.stored) else {
        throw Refusals.invalidArgument("after is no row of the \(rows.index.words)")
      }
      rows.positions = reversed ? rows.positions.before(last) : rows.positions.after(last)
    }
    let query = RangeQuery(
      rows.positions, isReversed: reversed, limit: try index.keyspace.checked(limit))
    let listing = RangeListing<IndexRow<Space.Key, Space.Value>>(of: query) {
      [keyspace = index.keyspace] run, rows, _ throws(ClusterError) in
      while let stored = run.next() { if let row = try keyspace.row(stored) { rows.append(row) } }
    }
    return try await source.collect(listing, by: rows.index, readAs: Space.Value.self)
  }

  /// The number of those rows. It reads none of them.
  ///
  /// - Throws: `Refusals.indexNotBuilt`; `Refusals.invalidArgument` in a transaction that has
  ///   written to the keyspace.
  nonisolated(nonsending) public func count<Space, Next, Later>(
    _ index: FieldIndex<Space, Next, Later>, from: Next? = nil, before: Next? = nil
  ) async throws(ClusterError) -> Int {
    try await source.count(of: index.range(from: from, before: before))
  }
}

extension AtomicEdit {
  /// As `pick` from a keyspace, for the rows of an index whose next field is below `before`. Delete
  /// the row, or change it so that it leaves this part of the index.
  nonisolated(nonsending) public func pick<Space, Next, Later>(
    from index: FieldIndex<Space, Next, Later>, before: Next? = nil
  ) async throws(ClusterError) -> IndexRow<Space.Key, Space.Value>? {
    let rows = try index.range(from: nil, before: before)
    let prefix = rows.index.prefix
    let search = Picks.Search(in: MetadataRange(under: prefix), under: prefix, on: source.identity)
    var query = RangeQuery(rows.positions, limit: search.limit)
    while !query.range.isEmpty {
      let picked = try await readRows(query, by: rows.index) {
        [query] draft, answer, listed throws(ClusterError) in
        guard listed.entries.isEmpty, listed.extent == query.range else {
          try draft.noteWithoutChecking(answer)
          return try draft.pick(
            by: search, among: listed, in: query.range, readAs: Space.Value.self)
        }
        try draft.note(answer, rows: listed, of: rows.index, readAs: nil)
        return .empty
      }
      switch picked {
      case .entry(let stored):
        if let row = try index.keyspace.row(stored) { return row }
        query.range = query.range.after(rows.index.position(of: stored))
      case .empty where query.range == rows.positions: return nil
      case .empty: query.range = query.range.emptied
      case .none(let end): query.range = end.map(query.range.from) ?? query.range.emptied
      }
    }
    return try await list(index, before: before, limit: 1).first
  }
}

extension KeyspaceProtocol {
  /// Nil if it is skipped.
  @inline(__always)
  fileprivate func row(_ stored: MetadataEntry) throws(ClusterError) -> IndexRow<Key, Value>? {
    guard let key = try key(stored: stored.key), let value = try value(stored.value, at: stored.key)
    else { return nil }
    return IndexRow(key: key, value: value, stored: stored)
  }
}

extension CommandProposer {
  /// The rows as they are stored, from one state.
  nonisolated(nonsending) package func entries(
    of rows: IndexRange, isReversed: Bool, limit: Int
  ) async throws(ClusterError) -> [MetadataEntry] {
    let query = RangeQuery(rows.positions, isReversed: isReversed, limit: limit)
    return try await source.collect(RangeListing(of: query), by: rows.index, readAs: nil)
  }
}
