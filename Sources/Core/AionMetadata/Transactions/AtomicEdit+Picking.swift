public import AionModel
import AionPlane

extension AtomicEdit {
  /// An entry on which no other worker is likely to be working, like `SKIP LOCKED` in SQL. Delete
  /// or change it in this transaction.
  ///
  ///     guard let job = try await edit.pick(from: waiting) else { return nil }
  ///     try edit.delete(job.key, from: waiting)
  ///
  /// It is the first entry that no other transaction of this process has picked. If they have
  /// picked all, it is one of theirs. For a second after a conflict, it is a random one of the
  /// first 128, so that the workers of several processes get different ones.
  ///
  /// The commit checks only the picked key, so other workers and new entries cause no conflict. No
  /// two transactions that delete their picks can both commit with the same entry.
  ///
  /// - Returns: Nil if there is no entry above `after` and below `before`. The commit checks that.
  /// - Throws: As `list`.
  nonisolated(nonsending) public func pick<Space: KeyspaceProtocol>(
    from keyspace: Space, after: Space.KeyArgument? = nil, before: Space.KeyArgument? = nil
  ) async throws(ClusterError) -> Space.Entry? {
    try await pick(from: keyspace, in: keyspace.range(after: after, before: before))
  }

  nonisolated(nonsending) func pick<Space: KeyspaceProtocol>(
    from keyspace: Space, in range: MetadataRange
  ) async throws(ClusterError) -> Space.Entry? {
    try await resolveAdditions(in: range)
    let search = Picks.Search(in: range, under: keyspace._untyped.stored(""), on: source.identity)
    var rest = range
    while !rest.isEmpty {
      switch try await pickInFirstPart(of: rest, by: search, readAs: Space.Value.self) {
      case .entry(let stored):
        if let entry = try keyspace.entry(key: stored.key, value: stored.value) { return entry }
        rest = rest.after(stored.key)
      case .empty where rest == range: return nil
      case .empty: rest = rest.emptied
      case .none(let end): rest = end.map(rest.from) ?? rest.emptied
      }
    }
    // The entries on the way were taken or invalid. Only a listing proves that there is no other.
    return try await collect(keyspace.entries(in: range, limit: 1), readAs: Space.Value.self).first
  }

  nonisolated(nonsending) private func pickInFirstPart(
    of range: MetadataRange, by search: Picks.Search, readAs type: ValueType
  ) async throws(ClusterError) -> TransactionDraft.Picked {
    let (query, isDeleted) = try step { draft throws(ClusterError) in
      try draft.requireReadable(range.database)
      return draft.writes.firstPart(of: RangeQuery(range, limit: search.limit))
    }
    guard !isDeleted else {
      return try step { draft throws(ClusterError) in
        try draft.pick(by: search, in: range, from: nil, to: query, readAs: type)
      }
    }
    return try await read(.listing(draft.writes.widening(query))) {
      draft, answer throws(ClusterError) in
      try draft.pick(by: search, in: range, from: answer, to: query, readAs: type)
    }
  }
}

extension TransactionDraft {
  enum Picked {
    case entry(MetadataEntry)
    /// The whole range is empty, and the commit checks that.
    case empty
    /// No entry is free before this key; with nil, before the end of the database.
    case none(before: [UInt8]?)
  }

  /// - Parameters:
  ///   - answer: Nil if the transaction has deleted the range of the query.
  ///   - query: For a first part of `range`.
  fileprivate mutating func pick(
    by search: Picks.Search, in range: MetadataRange, from answer: CheckedRead.Answer?,
    to query: RangeQuery, readAs type: ValueType
  ) throws(ClusterError) -> Picked {
    let page = answer?.page ?? MetadataPage(entries: [], next: nil, index: .zero)
    let listed = writes.overlaying(page, of: query)
    if listed.entries.isEmpty, listed.extent == range {
      if let answer { _ = try note(answer, listing: query) }
      return .empty
    }
    if let answer { try noteWithoutChecking(answer) }
    return try pick(by: search, among: listed, in: range, readAs: type)
  }

  /// - Parameter range: Of keys, or of positions in an index. `listed` has a first part of it.
  mutating func pick(
    by search: Picks.Search, among listed: OwnWrites.Listed, in range: MetadataRange,
    readAs type: ValueType
  ) throws(ClusterError) -> Picked {
    let isLast = listed.extent.end == range.end
    guard let (entry, pick) = search.choose(among: listed.entries, own: picks, takesAny: isLast)
    else { return .none(before: listed.extent.end) }
    picks.append(pick)
    if knownValue(of: pick.key) == nil { try note(held: entry, at: pick.key) }
    readValues.note(entry.value, at: pick.key, readAs: type)
    return .entry(entry)
  }
}

extension MetadataRange {
  var emptied: MetadataRange { before(start) }
}
