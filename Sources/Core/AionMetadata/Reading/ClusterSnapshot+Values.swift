public import AionModel
public import AionPlane

// A snapshot cannot be a `KeyReader` itself. In an asynchronous function Swift would then prefer
// the protocol's calls to these, and every read of a snapshot would need an `await`.
extension ClusterSnapshot {
  /// This state, for a function that takes a `KeyReader`.
  public var reader: some KeyReader { SnapshotKeys(state: self) }

  /// The value of a key; nil if there is none.
  ///
  /// - Throws: `Refusals.invalidValue`, `unknownDatabase`.
  public func get<Space: KeyspaceProtocol>(
    _ key: Space.KeyArgument, from keyspace: Space
  ) throws(ClusterError) -> Space.Value? {
    let key = keyspace.storedKey(key)
    return try keyspace.decoded(value(of: key), at: key)
  }

  /// The values of these keys, in their order, with nil for a key that has none.
  public func get<Space: KeyspaceProtocol>(
    _ keys: [Space.KeyArgument], from keyspace: Space
  ) throws(ClusterError) -> [Space.Value?] {
    let keys = try keyspace.storedKeys(keys)
    return try keyspace.decoded(values(of: keys, in: keyspace._untyped.database), at: keys)
  }

  /// The entries above `after` and below `before`, up to a limit; from the highest if `reversed`.
  public func list<Space: KeyspaceProtocol>(
    _ keyspace: Space, after: Space.KeyArgument? = nil, before: Space.KeyArgument? = nil,
    reversed: Bool = false, limit: Int = .max
  ) throws(ClusterError) -> [Space.Entry] {
    try keyspace.entries(
      in: keyspace.range(after: after, before: before), reversed: reversed, limit: limit
    )
    .collect(from: self)
  }

  /// As `list(_:after:before:reversed:limit:)`, without decoding the values.
  public func keys<Space: KeyspaceProtocol>(
    _ keyspace: Space, after: Space.KeyArgument? = nil, before: Space.KeyArgument? = nil,
    reversed: Bool = false, limit: Int = .max
  ) throws(ClusterError) -> [Space.Key] {
    try keyspace.keys(
      in: keyspace.range(after: after, before: before), reversed: reversed, limit: limit
    )
    .collect(from: self)
  }

  /// The number of keys above `after` and below `before`. It reads none of them.
  public func count<Space: KeyspaceProtocol>(
    _ keyspace: Space, after: Space.KeyArgument? = nil, before: Space.KeyArgument? = nil
  ) throws(ClusterError) -> Int {
    try CountQuery(of: keyspace.range(after: after, before: before)).answer(from: self)
  }

  func value(of key: MetadataKey) throws(ClusterError) -> [UInt8]? {
    try requireMetadata(in: key.database)
    return metadataValue(of: key)
  }

  func values(of keys: [[UInt8]], in database: DatabaseID) throws(ClusterError) -> [[UInt8]?] {
    try requireMetadata(in: database)
    return keys.map { metadataValue(of: MetadataKey(database: database, bytes: $0)) }
  }
}

private final class SnapshotKeys: KeyReader, KeySource {
  private let state: ClusterSnapshot

  init(state: ClusterSnapshot) { self.state = state }

  var _keys: _KeyAccess { _KeyAccess(.source(self)) }

  func value(of key: MetadataKey, readAs _: ValueType) throws(ClusterError) -> [UInt8]? {
    try state.value(of: key)
  }

  func values(
    of keys: [[UInt8]], in database: DatabaseID, readAs _: ValueType
  ) throws(ClusterError) -> [[UInt8]?] {
    try state.values(of: keys, in: database)
  }

  func collect<Element: Sendable>(
    _ listing: RangeListing<Element>, readAs _: ValueType?
  ) throws(ClusterError) -> [Element] {
    try listing.collect(from: state)
  }

  func collect<Element: Sendable>(
    _ listing: RangeListing<Element>, by index: IndexDefinition, readAs _: ValueType?
  ) throws(ClusterError) -> [Element] {
    try state.collect(listing, by: index)
  }

  func count(of rows: IndexRange) throws(ClusterError) -> Int {
    try rows.requireEntries(in: state).count
  }

  func count(in range: MetadataRange) throws(ClusterError) -> Int {
    try CountQuery(of: range).answer(from: state)
  }
}
