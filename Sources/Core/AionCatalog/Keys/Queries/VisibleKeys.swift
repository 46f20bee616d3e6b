package import AionModel

/// The keys whose existence decides the result of a call. If one of them is overdue, the leader
/// must delete it before the call goes on.
package enum VisibleKeys: Sendable {
  case none
  case span(KeySpan)
  case spans([KeySpan])
  case keys([[UInt8]], in: DatabaseID)
  /// The entries of a listing, up to its limit.
  case first(of: RangeQuery)
  /// The keys on which the outcomes of these commands depend.
  case checked(by: [Command])
  case all

  package init(_ scope: ReadScope) {
    if case .keys(let span) = scope { self = .span(span) } else { self = .none }
  }

  package var isNone: Bool { if case .none = self { true } else { false } }

  /// The ranges of these keys that have a deadline at or before a time. It searches the state once
  /// for each span, however many keys that has.
  package func ranges(in state: ClusterSnapshot, dueBy time: WallTime) -> [MetadataRange] {
    guard state.expiries.summary.isReached(at: time) else { return [] }
    return spans(in: state).compactMap { span in
      guard state.hasMetadata(in: span.database) else { return nil }
      if case .key(let key) = span {
        return state.expiry(of: key)?.deadline.map { $0 <= time } == true ? span.range : nil
      }
      let (range, expiries) = (span.range, state.expiries)
      let rank = expiries.firstRank(in: expiries.elements(in: range).indices) {
        $0.isReached(at: time)
      }
      return rank == nil ? nil : range
    }.map(widened)
  }

  private func spans(in state: ClusterSnapshot) -> [KeySpan] {
    switch self {
    case .none: return []
    case .span(let span): return [span]
    case .spans(let spans): return spans
    case .keys(let keys, let id): return keys.map { .key(MetadataKey(database: id, bytes: $0)) }
    case .checked(let commands):
      return commands.compactMap(\.checkedKeys) + state.uniquePrefixes(writtenBy: commands)
    case .all: return state.expiries.databases.map { .range($0) }
    case .first(let query):
      let ranks = state.metadataRecords.elements(in: query.range).indices
      guard query.limit < ranks.count else { return [.range(query.range)] }
      guard query.limit > 0 else { return [] }
      let last =
        query.isReversed ? ranks.endIndex - query.limit : ranks.startIndex + query.limit - 1
      return [.range(query.extent(through: state.metadataRecords.element(at: last).key.bytes))]
    }
  }

  /// Once keys of a listing are deleted, it goes on to later ones.
  private func widened(_ range: MetadataRange) -> MetadataRange {
    if case .first(let query) = self { query.range } else { range }
  }
}

/// Which overdue keys the leader deletes before it answers a query (aion.v1.StateQuery).
package enum OverdueRule: UInt32, Sendable {
  /// All in the query's range, because its later pages will show the same state.
  case wholeRange = 0
  /// The listing ends at its limit, so it waits only if it would show such a key.
  case withinLimit = 1
  /// None: the reader follows the log or copies the state, and sees each key's deadline.
  case shown = 2
}

extension Command {
  /// Nil for a put that replaces whatever is there, and for a command that uses no key.
  fileprivate var checkedKeys: KeySpan? {
    switch keys {
    case .reads(.keys(let span)): span
    case .writes(.put(_, _, nil)), .writes(.putExpiring(_, _, nil, .some)), .writes(.expire): nil
    case .writes(let write): write.span
    case .changesIndex(let prefix): .prefix(prefix)
    case .reads, .bookkeeping, .catalog, .dropsDatabase, .undropsDatabase, .purgesDatabase,
      .drawsNumbers:
      nil
    }
  }
}

extension ClusterSnapshot {
  /// An overdue key there must not keep another key from getting its unique value.
  fileprivate func uniquePrefixes(writtenBy commands: [Command]) -> [KeySpan] {
    guard !indexedPrefixes.isEmpty else { return [] }
    var prefixes: Set<MetadataKey> = []
    for command in commands {
      switch command.keys {
      case .writes(.put(let key, _, _)), .writes(.putExpiring(let key, _, _, _)):
        if let index = indexes(over: key).first(where: \.definition.isUnique) {
          prefixes.insert(index.definition.prefix)
        }
      case .writes, .reads, .bookkeeping, .catalog, .dropsDatabase, .undropsDatabase,
        .purgesDatabase, .drawsNumbers, .changesIndex:
        break
      }
    }
    return prefixes.sorted().map(KeySpan.prefix)
  }
}

extension CommandBatch {
  package var checksKeys: Bool { commands.contains { $0.checkedKeys != nil } }
}

extension BTree where Leaf.Key == MetadataKey {
  /// The whole range of each database that has an element.
  package var databases: [MetadataRange] {
    var ranges: [MetadataRange] = []
    var rank = 0
    while rank < count {
      ranges.append(MetadataRange(in: element(at: rank).key.database, from: [], before: nil))
      rank = elements(in: ranges[ranges.count - 1]).endIndex
    }
    return ranges
  }
}
