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
  /// picked all, it is one of theirs. For a second after a conflict over a picked key, it is a
  /// random one of the first 128, so that the workers of several processes get different ones.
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
    let picked = try await pick(
      in: range, under: keyspace._untyped.stored(""), by: nil, readAs: Space.Value.self
    ) { stored throws(ClusterError) in try keyspace.entry(key: stored.key, value: stored.value) }
    guard picked.found == nil, !picked.isEmpty else { return picked.found }
    return try await collect(keyspace.entries(in: range, limit: 1), readAs: Space.Value.self).first
  }

  /// - Parameters:
  ///   - range: Of keys, or of positions in the index.
  ///   - decode: Returns nil for an entry that is skipped.
  /// - Returns: If it has found nothing although the range is not empty, the entries were taken or
  ///   skipped. Only a listing then proves that there is no other.
  nonisolated(nonsending) func pick<Found>(
    in range: MetadataRange, under prefix: MetadataKey, by index: IndexDefinition?,
    readAs type: ValueType, decoding decode: (MetadataEntry) throws(ClusterError) -> Found?
  ) async throws(ClusterError) -> (found: Found?, isEmpty: Bool) {
    var (rest, own) = try step { ($0.writes.pickStarts.rest(of: range, by: index), $0.picks.count) }
    let search = Picks.Search(
      in: index == nil ? range : MetadataRange(under: prefix), under: prefix, on: source.identity,
      own: own)
    let queue = TransactionDraft.Queue(range: range, index: index, search: search, type: type)
    while !rest.isEmpty {
      switch try await pickInFirstPart(of: rest, from: queue) {
      case .entry(let stored):
        if let found = try decode(stored) { return (found, false) }
        rest = rest.after(queue.position(of: stored))
      case .empty: return (nil, rest == range)
      case .none(let end): rest = end.map(rest.from) ?? rest.emptied
      }
    }
    return (nil, false)
  }

  nonisolated(nonsending) private func pickInFirstPart(
    of range: MetadataRange, from queue: TransactionDraft.Queue
  ) async throws(ClusterError) -> TransactionDraft.Picked {
    let whole = RangeQuery(range, limit: queue.search.limit)
    if let index = queue.index {
      let hidden = try step { min($0.writes.count(under: index.prefix), OwnWrites.fewHidden) }
      return try await readRows(whole, by: index, hidden: hidden) {
        draft, answer, listed throws(ClusterError) in
        guard listed.entries.isEmpty, listed.extent == range else {
          try draft.noteWithoutChecking(answer)
          return try draft.pick(from: queue, among: listed)
        }
        try draft.note(answer, rows: listed, of: index, readAs: nil)
        return .empty
      }
    }
    let (query, wider, isDeleted) = try step { draft throws(ClusterError) in
      try draft.requireReadable(range.database)
      let (query, isDeleted) = draft.writes.firstPart(of: whole)
      return (query, draft.writes.wideningSlightly(query), isDeleted)
    }
    guard !isDeleted else {
      return try step { draft throws(ClusterError) in
        try draft.pick(from: queue, in: range, answer: nil, to: query)
      }
    }
    return try await read(.listing(wider)) { draft, answer throws(ClusterError) in
      try draft.pick(from: queue, in: range, answer: answer, to: query)
    }
  }
}

extension TransactionDraft {
  /// What one call of `pick` goes through.
  fileprivate struct Queue {
    /// Of keys, or of positions in the index.
    let range: MetadataRange
    let index: IndexDefinition?
    let search: Picks.Search
    let type: ValueType

    func position(of entry: MetadataEntry) -> [UInt8] { index?.position(of: entry) ?? entry.key }
  }

  fileprivate enum Picked {
    case entry(MetadataEntry)
    /// The rest of the range is empty, and the commit checks that.
    case empty
    /// No entry is free before this key; with nil, before the end of the database.
    case none(before: [UInt8]?)
  }

  /// - Parameters:
  ///   - answer: Nil if the transaction has deleted the range of the query.
  ///   - query: For a first part of `range`.
  fileprivate mutating func pick(
    from queue: Queue, in range: MetadataRange, answer: CheckedRead.Answer?, to query: RangeQuery
  ) throws(ClusterError) -> Picked {
    let page = answer?.page ?? MetadataPage(entries: [], next: nil, index: .zero)
    let listed = writes.overlaying(page, of: query)
    if listed.entries.isEmpty, listed.extent == range {
      if let answer { _ = try note(answer, listing: query) }
      return .empty
    }
    if let answer { try noteWithoutChecking(answer) }
    return try pick(from: queue, among: listed)
  }

  fileprivate mutating func pick(
    from queue: Queue, among listed: OwnWrites.Listed
  ) throws(ClusterError) -> Picked {
    let isLast = listed.extent.end == queue.range.end
    guard let choice = queue.search.choose(among: listed.entries, own: pickedKeys, takesAny: isLast)
    else { return .none(before: listed.extent.end) }
    let (entry, key) = (choice.entry, choice.pick.key)
    // Most transactions pick once, and need no start.
    if !picks.isEmpty {
      writes.pickStarts.pass(queue.range, by: queue.index, before: queue.position(of: choice.first))
    }
    picks.append(choice.pick)
    pickedKeys.insert(key)
    if knownValue(of: key) == nil { try note(held: entry, at: key) }
    readValues.note(entry.value, at: key, readAs: queue.type)
    return .entry(entry)
  }

  /// The picked key whose change has caused this conflict; nil for any other failure.
  func pickedKey(behind failure: ClusterError) -> MetadataKey? {
    guard !picks.isEmpty, Refusals.conditionFailed ~= failure else { return nil }
    for condition in reads.conditions {
      guard case .key(let key, _) = condition.fact, pickedKeys.contains(key) else { continue }
      if failure == Refusals.conditionFailed(condition.words) { return key }
    }
    return nil
  }
}

extension MetadataRange {
  var emptied: MetadataRange { before(start) }
}
