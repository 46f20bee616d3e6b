public import AionModel
public import AionPlane
import AionText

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
  ///   transaction that has deleted a range of the keyspace, and as `skippingMissingFields` says.
  nonisolated(nonsending) public func list<Space, Next, Later>(
    _ index: FieldIndex<Space, Next, Later>, from: Next? = nil, before: Next? = nil,
    after: IndexRow<Space.Key, Space.Value>? = nil, reversed: Bool = false, limit: Int = .max
  ) async throws(ClusterError) -> [IndexRow<Space.Key, Space.Value>] {
    let last = try after.map { row throws(ClusterError) in
      let definition = try index.definition()
      guard let position = definition.position(of: row.stored) else {
        throw Refusals.invalidArgument("after is no row of the \(definition.words)")
      }
      return position
    }
    return try await rows(of: index, from, before, after: last, reversed: reversed, limit: limit)
  }

  /// The same, behind the `position` of a row, such as one that a web service has put into a link.
  nonisolated(nonsending) public func list<Space, Next, Later>(
    _ index: FieldIndex<Space, Next, Later>, from: Next? = nil, before: Next? = nil,
    afterPosition position: String?, reversed: Bool = false, limit: Int = .max
  ) async throws(ClusterError) -> [IndexRow<Space.Key, Space.Value>] {
    let last = try position.map { text throws(ClusterError) in
      guard let bytes = [UInt8](hexadecimal: text.utf8), !bytes.isEmpty,
        bytes.count <= Limits.metadataKeyLength.bytes
      else { throw Refusals.invalidArgument("afterPosition is not the position of a row") }
      return bytes
    }
    return try await rows(of: index, from, before, after: last, reversed: reversed, limit: limit)
  }

  nonisolated(nonsending) private func rows<Space, Next, Later>(
    of index: FieldIndex<Space, Next, Later>, _ from: Next?, _ before: Next?, after last: [UInt8]?,
    reversed: Bool, limit: Int
  ) async throws(ClusterError) -> [IndexRow<Space.Key, Space.Value>] {
    typealias Row = IndexRow<Space.Key, Space.Value>
    let limit = try index.keyspace.checked(limit)
    return try await reading(index, from, before) { ranges, source throws(ClusterError) in
      var found: [Row] = []
      for rows in reversed ? ranges.reversed() : ranges {
        let positions = reversed ? rows.positions.before(last) : rows.positions.after(last)
        let query = RangeQuery(positions, isReversed: reversed, limit: limit - found.count)
        let listing = RangeListing<Row>(of: query) {
          [keyspace = index.keyspace] run, listed, _ throws(ClusterError) in
          while let stored = run.next() {
            if let row = try keyspace.row(stored, of: rows.index) { listed.append(row) }
          }
        }
        found += try await source.collect(listing, by: rows.index, readAs: Space.Value.self)
      }
      return found
    }
  }

  /// Lets a read that takes several requests see one state.
  nonisolated(nonsending) private func reading<Space, Next, Later, Answer>(
    _ index: FieldIndex<Space, Next, Later>, _ from: Next?, _ before: Next?,
    _ read:
      nonisolated(nonsending) ([IndexRange], any KeySource) async throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    guard index.readsForRanges(isBounded: from != nil || before != nil),
      case .plane(let plane) = _keys.way
    else { return try await read(index.ranges(from: from, before: before, in: source), source) }
    return try await onlyRefusing {
      try await plane.atomically {
        try await read(index.ranges(from: from, before: before, in: $0), $0)
      }
    }
  }

  /// The number of those rows. It reads none of them.
  ///
  /// - Throws: `Refusals.indexNotBuilt`; `Refusals.invalidArgument` in a transaction that has
  ///   written to the keyspace.
  nonisolated(nonsending) public func count<Space, Next, Later>(
    _ index: FieldIndex<Space, Next, Later>, from: Next? = nil, before: Next? = nil
  ) async throws(ClusterError) -> Int {
    try await reading(index, from, before) { ranges, source throws(ClusterError) in
      var count = 0
      for rows in ranges { count += try await source.count(of: rows) }
      return count
    }
  }
}

extension AtomicEdit {
  /// As `pick` from a keyspace, for the rows of an index whose next field is below `before`. Delete
  /// the row, or change it so that it leaves this part of the index.
  nonisolated(nonsending) public func pick<Space, Next, Later>(
    from index: FieldIndex<Space, Next, Later>, before: Next? = nil
  ) async throws(ClusterError) -> IndexRow<Space.Key, Space.Value>? {
    var isEmpty = true
    for rows in try await index.ranges(from: nil, before: before, in: self) {
      let picked = try await pick(
        in: rows.positions, under: rows.index.prefix, by: rows.index, readAs: Space.Value.self
      ) { stored throws(ClusterError) in try index.keyspace.row(stored, of: rows.index) }
      if let row = picked.found { return row }
      isEmpty = isEmpty && picked.isEmpty
    }
    return isEmpty ? nil : try await list(index, before: before, limit: 1).first
  }
}

extension KeyspaceProtocol {
  /// Nil if it is skipped.
  @inline(__always)
  fileprivate func row(
    _ stored: MetadataEntry, of index: IndexDefinition
  ) throws(ClusterError) -> IndexRow<Key, Value>? {
    guard let key = try key(stored: stored.key), let value = try value(stored.value, at: stored.key)
    else { return nil }
    return IndexRow(key: key, value: value, stored: stored, index: index)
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

  package func countOfRows(in index: IndexDefinition) async throws(ClusterError) -> Int {
    try await source.count(
      of: index.entries(equalTo: [], from: nil, before: nil, skipsMissing: true))
  }
}
