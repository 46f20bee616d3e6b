package import AionModel
public import AionPlane

extension AtomicEdit: KeySource {
  /// Not for use outside this package.
  public var _keys: _KeyAccess { _KeyAccess(.source(self)) }

  nonisolated(nonsending) package func value(
    of key: MetadataKey, readAs type: ValueType
  ) async throws(ClusterError) -> [UInt8]? {
    let known = try attempt.step { draft, isReading throws(ClusterError) -> [UInt8]?? in
      try draft.requireReadable(key.database)
      if let known = draft.value(of: key, readAs: type) { return known }
      guard !isReading, let entry = source.heldEntry(at: key, after: draft.reads) else {
        return nil
      }
      try draft.note(held: entry, at: key)
      return draft.value(of: key, readAs: type)
    }
    if let known { return known }
    return try await read(.key(key)) { draft, answer throws(ClusterError) in
      try draft.note(answer, about: .key(key))
      return draft.value(of: key, readAs: type) ?? nil
    }
  }

  nonisolated(nonsending) package func values(
    of keys: [[UInt8]], in database: DatabaseID, readAs type: ValueType
  ) async throws(ClusterError) -> [[UInt8]?] {
    try await fetch(keys, in: database)
    return try step { draft in
      keys.map { draft.value(of: MetadataKey(database: database, bytes: $0), readAs: type) ?? nil }
    }
  }

  /// Reads those of the keys whose values the draft does not know.
  nonisolated(nonsending) private func fetch(
    _ keys: [[UInt8]], in database: DatabaseID
  ) async throws(ClusterError) {
    var missing = try step { draft throws(ClusterError) in
      try draft.requireReadable(database)
      var seen = Set<MetadataKey>()
      return keys.filter { bytes in
        let key = MetadataKey(database: database, bytes: bytes)
        return draft.knownValue(of: key) == nil && seen.insert(key).inserted
      }
    }[...]
    while !missing.isEmpty {
      let answer = try await read(.keys(Array(missing), in: database))
      guard let count = answer.counts.first, count > 0 else { throw .lacking("the keys") }
      missing = missing.dropFirst(count)
    }
  }

  /// Before a listing or a count: the draft cannot show a sum until it has read that key.
  nonisolated(nonsending) func resolveAdditions(
    in range: MetadataRange
  ) async throws(ClusterError) {
    let keys = try step { $0.keysWithAdditions(in: range) }
    if !keys.isEmpty { try await fetch(keys, in: range.database) }
  }

  nonisolated(nonsending) package func collect<Element: Sendable>(
    _ listing: RangeListing<Element>, readAs type: ValueType?
  ) async throws(ClusterError) -> [Element] {
    var listing = listing
    while let next = listing.next {
      let listed = try await firstPart(of: next)
      if let type {
        try step { draft in
          for entry in listed.entries {
            draft.readValues.note(entry.value, at: MetadataKey(of: entry), readAs: type)
          }
        }
      }
      try listing.add(listed.entries, of: listed.extent)
    }
    return listing.elements
  }

  nonisolated(nonsending) private func firstPart(
    of whole: RangeQuery
  ) async throws(ClusterError) -> OwnWrites.Listed {
    try await resolveAdditions(in: whole.range)
    let (query, isDeleted) = try step { draft throws(ClusterError) in
      try draft.requireReadable(whole.range.database)
      return draft.writes.firstPart(of: whole)
    }
    if isDeleted {
      return draft.writes.overlaying(MetadataPage(entries: [], next: nil, index: .zero), of: query)
    }
    let wider = draft.writes.widening(query)
    return try await read(.listing(wider)) { draft, answer throws(ClusterError) in
      try draft.note(answer, listing: query)
    }
  }

  nonisolated(nonsending) package func count(
    in range: MetadataRange
  ) async throws(ClusterError) -> Int {
    try await resolveAdditions(in: range)
    let (replaced, puts) = try step { draft throws(ClusterError) in
      try draft.requireReadable(range.database)
      return (draft.writes.replacedParts(of: range), draft.writes.countOfPuts(in: range))
    }
    guard replaced != [range] else { return puts }
    let unknown = ([range] + replaced).filter { draft.knownCount(of: $0) == nil }
    if !unknown.isEmpty { _ = try await read(.counts(unknown)) }
    let counts = ([range] + replaced).compactMap(draft.knownCount)
    guard counts.count == replaced.count + 1 else { throw .lacking("a count") }
    return counts.dropFirst().reduce(counts[0], -) + puts
  }

  nonisolated(nonsending) func read(
    _ subject: CheckedRead.Subject, madeBy creation: Command? = nil
  ) async throws(ClusterError) -> CheckedRead.Answer {
    try await read(subject, madeBy: creation) { draft, answer throws(ClusterError) in
      try draft.note(answer, about: subject)
      return answer
    }
  }

  nonisolated(nonsending) func read<Found: Sendable>(
    _ subject: CheckedRead.Subject, madeBy creation: Command? = nil,
    noting note: (inout TransactionDraft, CheckedRead.Answer) throws(ClusterError) -> Found
  ) async throws(ClusterError) -> Found {
    await attempt.beginRead(isOwn: !isGuest)
    defer { attempt.endRead(isOwn: !isGuest) }
    var isPinned = false
    let question = try step { draft throws(ClusterError) in
      if let creation { try add(creation, to: &draft) }
      isPinned = !draft.hasWrites
      return draft.beginRead(of: subject)
    }
    let outcome: Result<CheckedRead.Answer, ClusterError>
    do {
      outcome = .success(try await source.answer(to: consume question, isPinned: isPinned))
    } catch {
      // Swift cancels an `async let` whose result is not awaited. Such a read has told the closure
      // nothing about the state, so the attempt may still commit.
      if error == .cancelled, creation == nil { throw error }
      outcome = .failure(error)
    }
    return try step { draft throws(ClusterError) in try note(&draft, outcome.get()) }
  }
}

// MARK: - Pages of bytes

extension AtomicEdit {
  /// An entry that the transaction has written has no index yet, and shows zero.
  nonisolated(nonsending) func page(at key: MetadataKey) async throws(ClusterError) -> MetadataPage
  {
    try await resolveAdditions(in: MetadataRange(only: key))
    let own = try step { draft throws(ClusterError) in
      try draft.requireReadable(key.database)
      return draft.writes.value(of: key)
    }
    guard let own else { return try await read(.key(key)).page }
    let entry = own.map {
      MetadataEntry(database: key.database, key: key.bytes, value: $0, index: .zero)
    }
    return page(of: entry.map { [$0] } ?? [], next: nil)
  }

  nonisolated(nonsending) func page(of query: RangeQuery) async throws(ClusterError) -> MetadataPage
  {
    var rest: RangeQuery? = query
    var entries: [MetadataEntry] = []
    while entries.isEmpty, let next = rest {
      let listed = try await firstPart(of: next)
      entries = listed.entries
      rest = next.rest(after: listed.extent, found: 0)
    }
    return page(of: entries, next: rest == nil ? nil : entries.last?.key)
  }

  private func page(of entries: [MetadataEntry], next: [UInt8]?) -> MetadataPage {
    MetadataPage(entries: entries, next: next, index: draft.reads.checkedAt ?? .zero)
  }
}
