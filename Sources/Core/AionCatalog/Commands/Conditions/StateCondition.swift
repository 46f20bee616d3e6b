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
}

extension StateCondition {
  /// The condition on the same subject that holds in `state`.
  func updated(to state: ClusterSnapshot) -> Self {
    switch fact {
    case .key(let key, _):
      return Self(.key(key, index: state.metadataRecords.read(key) { $0.record.entry.index } ?? 0))
    case .prefix(let prefix, _, _):
      let run = state.metadataRecords.elements(under: prefix)
      let highest = run.reduce(LogIndex.zero) { max($0, $1.value.record.entry.index) }
      return Self(.prefix(prefix, count: run.count, highest: highest))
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
    case .database(.id, _): break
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
    }
    guard holds(in: state) else { throw Refusals.conditionFailed(words) }
  }

  private func holds(in state: ClusterSnapshot) -> Bool {
    let current = updated(to: state)
    switch fact {
    case .key(let key, _), .prefix(let key, _, _):
      return current == self && state.hasMetadata(in: key.database)
    case .database(_, let expected?):
      // The equality of strings depends on the version of Unicode.
      guard case .database(_, let found?) = current.fact else { return false }
      return found.hasSameBytes(as: expected)
    case .database(_, nil), .table: return current == self
    }
  }

  /// Part of a refusal, so it never changes once it is released.
  var words: String {
    switch fact {
    case .key(let key, let index):
      key.words + (index == .zero ? " does not exist" : " has index \(index)")
    case .prefix(let prefix, let count, let highest):
      "\(prefix.wordsAsPrefix) has count \(count) and highest index \(highest)"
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
