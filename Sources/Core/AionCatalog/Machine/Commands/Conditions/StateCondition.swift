public import AionModel

/// A fact about the state. `Command.check` refuses its batch unless the fact holds.
///
///     try await plane.propose(
///       CommandBatch([.check(.metadata(owner, hasIndex: claimed)), .dropKeeping(.table(old))]))
///
/// `atomically` makes these conditions by itself, from the reads of its closure.
public struct StateCondition: Hashable, Sendable {
  package enum Fact: Hashable, Sendable {
    case key(MetadataKey, index: LogIndex)
    /// A write raises the highest index, and a deletion without a write lowers the count.
    case prefix(MetadataKey, count: Int, highest: LogIndex)
    /// As `prefix`. Without a highest index, only the count is checked.
    indirect case range(MetadataRange, count: Int, highest: LogIndex?)
    /// As `range`, for the rows of an index. An entry has the log index of its key, so this covers
    /// the values, too.
    indirect case rows(IndexRange, count: Int, highest: LogIndex?)
    indirect case database(DatabaseReference, is: DatabaseDescriptor?)
    indirect case table(TableName, is: RelationID?)
  }

  package struct TableName: Hashable, Sendable {
    let database: DatabaseID
    let schema: String
    let name: String

    package init(_ name: String, in database: DatabaseID, schema: String) {
      self.database = database
      self.schema = schema
      self.name = name
    }
  }

  package let fact: Fact

  package init(_ fact: Fact) { self.fact = fact }

  /// The database exists, and the key has this index; zero for a key that does not exist.
  public static func metadata(
    _ key: [UInt8], in database: DatabaseID = .cluster, hasIndex index: LogIndex
  ) -> Self {
    Self(.key(MetadataKey(database: database, bytes: key), index: index))
  }

  /// The key exists, with any index.
  package static func existence(of key: MetadataKey) -> Self {
    Self(.range(MetadataRange(only: key), count: 1, highest: nil))
  }

  /// The database exists, and no key with this prefix was written or deleted since a listing.
  ///
  /// - Parameters:
  ///   - prefix: It must not be empty.
  ///   - count: The number of entries in the listing.
  ///   - highestIndex: The highest index among them; zero if there are none.
  public static func metadata(
    prefix: [UInt8], in database: DatabaseID = .cluster, hasCount count: Int, highestIndex: LogIndex
  ) -> Self {
    let prefix = MetadataKey(database: database, bytes: prefix)
    return Self(.prefix(prefix, count: count, highest: highestIndex))
  }

  /// The database exists, and a range has so many keys.
  ///
  /// The key that follows `key` is `key + [0]`. So a listing that has stopped at `last` is checked
  /// with `before: last + [0]`, and writes behind it are no conflict.
  ///
  /// - Parameters:
  ///   - prefix: The range has only keys that begin with it.
  ///   - start: The lowest key that may be in the range.
  ///   - end: The lowest key that is above the range.
  ///   - highestIndex: The highest index in the range, or zero if it is empty. With it, no key may
  ///     have been written or deleted since a listing. Without it only the count is checked, which
  ///     takes the same time for any number of keys.
  public static func metadataRange(
    prefix: [UInt8] = [], from start: [UInt8]? = nil, before end: [UInt8]? = nil,
    in database: DatabaseID = .cluster, hasCount count: Int, highestIndex: LogIndex? = nil
  ) -> Self {
    let range = MetadataRange(under: MetadataKey(database: database, bytes: prefix))
      .from(start.map(PagePosition.key)).before(end.map(PagePosition.key))
    return Self(.range(range, count: count, highest: highestIndex))
  }

  /// The part of the state that decides whether it holds.
  var scope: ReadScope {
    switch fact {
    case .key(let key, _): .keys(.key(key))
    case .prefix(let prefix, _, _): .keys(.prefix(prefix))
    case .range(let range, _, _): .keys(.range(range))
    case .rows(let rows, _, _): .keys(.prefix(rows.index.prefix))
    case .database, .table: .catalog
    }
  }

  /// The feature level from which on a batch can have it.
  package var level: FeatureLevel {
    switch fact {
    case .key, .prefix, .database, .table: .checksConditions
    case .range: .checksRanges
    case .rows: .keepsIndexes
    }
  }
}

extension StateCondition {
  /// The condition on the same subject that holds in `state`.
  func updated(to state: ClusterSnapshot) -> Self {
    switch fact {
    case .key(let key, _): return Self(.key(key, index: state.metadataIndex(of: key)))
    case .prefix(let prefix, _, _):
      let run = state.metadataRecords.elements(under: prefix)
      return Self(.prefix(prefix, count: run.count, highest: run.highestIndex))
    case .range(let range, _, let highest):
      let run = state.metadataRecords.elements(in: range)
      return Self(
        .range(range, count: run.count, highest: highest.map { _ in run.highestIndex }))
    case .rows(let rows, _, let highest):
      // No count fits an index that is not built.
      let run = rows.entries(in: state)
      return Self(
        .rows(rows, count: run?.count ?? -1, highest: highest.flatMap { _ in run?.highestIndex }))
    case .database(.id(let id), _): return Self(.database(.id(id), is: state.database(id)))
    case .database(.name(let name), _):
      return Self(.database(.name(name), is: state.database(named: name)))
    case .table(let table, _):
      let found = state.table(named: table.name, in: table.database, schema: table.schema)
      return Self(.table(table, is: found?.key.relation))
    }
  }

  /// The checks that need no state. They also keep the text of a refusal short.
  func checkArguments() throws(ClusterError) {
    switch fact {
    case .key(let key, _): try key.check(as: "key")
    case .prefix(let prefix, _, _): try prefix.check(as: "prefix")
    case .range, .database(.id, _): break
    case .rows(let rows, _, _): try rows.index.check()
    case .database(.name(let name), _): try NameRule.database.check(name)
    case .table(let table, _):
      try table.name.check(as: "the name of a table")
      try table.schema.check(as: "the name of a schema")
    }
  }

  /// - Parameter entries: Counts the entries that the conditions of one batch go through.
  func check(in state: ClusterSnapshot, entries: inout Int) throws(ClusterError) {
    try checkArguments()
    if case .prefix(let prefix, _, _) = fact {
      entries += state.metadataRecords.elements(under: prefix).count
      try require(entries, atMost: Limits.checkedEntries, "entries under checked prefixes")
    } else if case .range(let range, _, .some) = fact {
      entries += state.metadataRecords.elements(in: range).count
      try require(entries, atMost: Limits.checkedEntries, "entries in checked ranges")
    } else if case .rows(let rows, _, let highest) = fact {
      let count = try rows.requireEntries(in: state).count
      if highest != nil { entries += count }
      try require(entries, atMost: Limits.checkedEntries, "entries in checked ranges")
    }
    guard holds(in: state) else { throw Refusals.conditionFailed(words) }
  }

  private func holds(in state: ClusterSnapshot) -> Bool {
    var isCurrent: Bool { updated(to: state) == self }
    switch fact {
    case .key(let key, let index):
      return state.metadataIndex(of: key) == index && state.hasMetadata(in: key.database)
    case .prefix(let prefix, _, _): return isCurrent && state.hasMetadata(in: prefix.database)
    case .range(let range, _, _): return isCurrent && state.hasMetadata(in: range.database)
    case .rows(_, let count, _): return isCurrent && count >= 0
    case .database(_, let expected?):
      // The equality of strings depends on the version of Unicode.
      guard case .database(_, let found?) = updated(to: state).fact else { return false }
      return found.hasSameBytes(as: expected)
    case .database(_, nil), .table: return isCurrent
    }
  }

  /// Part of a refusal, so it never changes once it is released.
  package var words: String {
    switch fact {
    case .key(let key, let index):
      key.words + (index == .zero ? " does not exist" : " has index \(index)")
    case .prefix(let prefix, let count, let highest):
      "\(prefix.wordsAsPrefix) has count \(count) and highest index \(highest)"
    case .range(let range, let count, let highest):
      "\(range.words) has count \(count)" + (highest.map { " and highest index \($0)" } ?? "")
    case .rows(let rows, let count, let highest):
      "\(rows.words) has count \(count)" + (highest.map { " and highest index \($0)" } ?? "")
    case .database(.id(let id), let record): "database \(id) \(Self.words(for: record))"
    case .database(.name(let name), let record):
      "database \(name.quoted) \(Self.words(for: record))"
    case .table(let table, let id):
      "table \("\(table.schema).\(table.name)".quoted) of database \(table.database) "
        + (id.map { "has id \($0)" } ?? "does not exist")
    }
  }

  private static func words(for record: DatabaseDescriptor?) -> String {
    record.map { "has id \($0.id) and is unchanged" } ?? "does not exist"
  }
}

extension Refusals {
  /// A condition of the batch does not hold.
  public static let conditionFailed = NamedRefusal("ZA026") { (condition: String) in
    "the condition that \(condition) does not hold; read it again"
  }
}
