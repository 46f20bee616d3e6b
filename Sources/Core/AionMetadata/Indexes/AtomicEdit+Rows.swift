package import AionModel
package import AionPlane

// Every read of an index is a read of a transaction. The ranges of its queries are positions in the
// index, and not keys.

extension AtomicEdit {
  nonisolated(nonsending) package func collect<Element: Sendable>(
    _ listing: RangeListing<Element>, by index: IndexDefinition, readAs type: ValueType?
  ) async throws(ClusterError) -> [Element] {
    var listing = listing
    while let query = listing.next {
      let listed = try await readRows(query, by: index) {
        draft, answer, listed throws(ClusterError) in
        try draft.note(answer, rows: listed, of: index, readAs: type)
        return listed
      }
      try listing.add(listed.entries, of: listed.extent)
    }
    return listing.elements
  }

  nonisolated(nonsending) package func count(of rows: IndexRange) async throws(ClusterError) -> Int
  {
    try await read(.rowCount(rows)) { draft, answer throws(ClusterError) in
      guard draft.writes.isUntouched(under: rows.index.prefix),
        draft.keysWithAdditions(in: MetadataRange(under: rows.index.prefix)).isEmpty
      else {
        throw Refusals.invalidArgument(
          "a transaction counts the rows of an index only before it writes their keys")
      }
      guard let count = answer.counts.first else { throw .lacking("the count") }
      try draft.noteWithoutChecking(answer)
      try draft.add(StateCondition(.rows(rows, count: count, highest: nil)))
      return count
    }
  }

  /// Reads the first page of a query.
  ///
  /// - Parameter note: Gets the rows as the transaction's own writes change them.
  nonisolated(nonsending) func readRows<Found: Sendable>(
    _ query: RangeQuery, by index: IndexDefinition,
    noting note: (inout TransactionDraft, CheckedRead.Answer, OwnWrites.Listed) throws(ClusterError)
      -> Found
  ) async throws(ClusterError) -> Found {
    // Each key that the transaction has written may hide one stored row.
    let hidden = try step { $0.writes.count(under: index.prefix) }
    let limit = min(query.limit, .max - hidden) + hidden
    return try await read(
      .rows(IndexRange(query.range, of: index), isReversed: query.isReversed, limit: limit)
    ) {
      draft, answer throws(ClusterError) in
      try note(&draft, answer, draft.writes.overlaying(answer.page, of: query, by: index))
    }
  }
}

extension TransactionDraft {
  /// The commit checks the stored rows of the listed extent, including those that the transaction
  /// has changed.
  mutating func note(
    _ answer: CheckedRead.Answer, rows listed: OwnWrites.Listed, of index: IndexDefinition,
    readAs type: ValueType?
  ) throws(ClusterError) {
    try noteWithoutChecking(answer)
    var seen = answer.page.entries[...]
    while let position = seen.last.flatMap(index.position),
      !listed.extent.contains(MetadataKey(database: .cluster, bytes: position))
    {
      seen.removeLast()
    }
    let highest = seen.lazy.map(\.index).max() ?? .zero
    try add(
      StateCondition(
        .rows(IndexRange(listed.extent, of: index), count: seen.count, highest: highest)))
    guard let type else { return }
    for row in listed.entries {
      let key = MetadataKey(of: row)
      noteRow(row.value, at: key)
      readValues.note(row.value, at: key, readAs: type)
    }
  }
}

extension OwnWrites {
  /// A page of stored rows as these writes change it, up to the limit of the query.
  fileprivate func overlaying(
    _ page: MetadataPage, of query: RangeQuery, by index: IndexDefinition
  ) throws(ClusterError) -> Listed {
    let extent = query.extent(through: page.next)
    var rows = page.entries
    if !isUntouched(under: index.prefix) {
      guard let puts = puts(under: index.prefix) else {
        throw Refusals.invalidArgument(
          "a transaction reads an index only before it deletes a range of its keys")
      }
      let placed = (rows.filter { !names(MetadataKey(of: $0)) } + puts).compactMap { row in
        index.position(of: row).map { (row: row, at: MetadataKey(database: .cluster, bytes: $0)) }
      }
      rows = placed.filter { extent.contains($0.at) }.sorted { $0.at < $1.at }.map(\.row)
      if query.isReversed { rows.reverse() }
    }
    guard rows.count >= query.limit else { return (rows, extent) }
    rows.removeLast(rows.count - query.limit)
    return (rows, query.extent(through: rows.last.flatMap(index.position)))
  }
}

extension ClusterSnapshot {
  func collect<Element>(
    _ listing: RangeListing<Element>, by index: IndexDefinition
  ) throws(ClusterError) -> [Element] {
    var listing = listing
    while let query = listing.next {
      let page = try IndexRange(query.range, of: index).page(
        of: self, isReversed: query.isReversed, limit: query.limit)
      try listing.add(page.entries, of: query.extent(through: page.next))
    }
    return listing.elements
  }
}
