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
      // Each key that the transaction has written may hide one stored row, but few usually do.
      let written = try step { $0.writes.count(under: index.prefix) }
      for hidden in [min(written, OwnWrites.fewHidden), written] {
        let listed = try await readRows(query, by: index, hidden: hidden) {
          draft, answer, listed throws(ClusterError) -> OwnWrites.Listed? in
          guard hidden == written || listed.entries.count >= query.limit || answer.page.next == nil
          else {
            try draft.noteWithoutChecking(answer)
            return nil
          }
          try draft.note(answer, rows: listed, of: index, readAs: type)
          return listed
        }
        guard let listed else { continue }
        try listing.add(listed.entries, of: listed.extent)
        break
      }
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
  /// - Parameters:
  ///   - hidden: How many further rows to fetch, for those that the transaction has changed.
  ///   - note: Gets the rows as the transaction's own writes change them.
  nonisolated(nonsending) func readRows<Found: Sendable>(
    _ query: RangeQuery, by index: IndexDefinition, hidden: Int,
    noting note: (inout TransactionDraft, CheckedRead.Answer, OwnWrites.Listed) throws(ClusterError)
      -> Found
  ) async throws(ClusterError) -> Found {
    let limit = min(query.limit, .max - hidden) + hidden
    return try await read(
      .rows(IndexRange(query.range, of: index), isReversed: query.isReversed, limit: limit)
    ) {
      draft, answer throws(ClusterError) in
      let listed = try draft.writes.overlaying(answer.page, of: query, by: index)
      return try note(&draft, answer, listed)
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
  fileprivate mutating func overlaying(
    _ page: MetadataPage, of query: RangeQuery, by index: IndexDefinition
  ) throws(ClusterError) -> Listed {
    let extent = query.extent(through: page.next)
    var rows = page.entries
    if !isUntouched(under: index.prefix) {
      guard let own = self.rows(of: index)?.elements(in: extent) else {
        throw Refusals.invalidArgument(
          "a transaction reads an index only before it deletes a range of its keys")
      }
      let puts = (query.isReversed ? own.suffix(query.limit) : own.prefix(query.limit)).map(\.value)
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
