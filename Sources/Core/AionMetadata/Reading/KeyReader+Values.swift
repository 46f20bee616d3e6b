public import AionModel
public import AionPlane

// The cost of a read depends on the entries that it returns, and not on the size of the keyspace.
extension KeyReader {
  /// The value of a key; nil if there is none. A transaction's commit checks that the key has not
  /// changed.
  ///
  /// - Throws: `Refusals.invalidValue`, which names the key and the field; `unknownDatabase`.
  nonisolated(nonsending) public func get<Space: KeyspaceProtocol>(
    _ key: Space.KeyArgument, from keyspace: Space
  ) async throws(ClusterError) -> Space.Value? {
    let key = keyspace.storedKey(key)
    let type = Space.Value.self
    // Without `source`, which would put the control plane into a new box.
    let bytes =
      switch _keys.way {
      case .source(let source): try await source.value(of: key, readAs: type)
      case .plane(let plane): try await PlaneKeys(plane: plane).value(of: key, readAs: type)
      }
    return try keyspace.decoded(bytes, at: key)
  }

  /// The values of up to 65,536 keys, in their order, with nil for a key that has none.
  ///
  /// They are of one state. A client needs one request for each 4 MiB of values.
  nonisolated(nonsending) public func get<Space: KeyspaceProtocol>(
    _ keys: [Space.KeyArgument], from keyspace: Space
  ) async throws(ClusterError) -> [Space.Value?] {
    let keys = try keyspace.storedKeys(keys)
    let values = try await source.values(
      of: keys, in: keyspace._untyped.database, readAs: Space.Value.self)
    return try keyspace.decoded(values, at: keys)
  }

  /// The entries in the order of their keys: all, the first ones, or the last ones.
  ///
  ///     let page = try await plane.list(jobs, after: last, limit: 100)
  ///     let newest = try await plane.list(jobs, reversed: true, limit: 20)
  ///
  /// One call returns entries of one state. A transaction's commit checks the keys only as far as
  /// the listing has gone. For example, if a listing with `limit: 1` returns `a`, another writer
  /// may add `b` without a conflict. Outside a transaction, a call whose state is lost between two
  /// pages tries three times before it throws `Refusals.listingChanged`.
  ///
  /// - Parameters:
  ///   - keyspace: The entries to list.
  ///   - after: Only keys above this one.
  ///   - before: Only keys below this one. The next page of a reversed listing needs this.
  ///   - reversed: Whether to begin with the highest key.
  ///   - limit: The most entries to return.
  /// - Throws: `Refusals.invalidValue`, `Refusals.listingChanged`, `unknownDatabase`;
  ///   `Refusals.invalidArgument` for a negative limit.
  nonisolated(nonsending) public func list<Space: KeyspaceProtocol>(
    _ keyspace: Space, after: Space.KeyArgument? = nil, before: Space.KeyArgument? = nil,
    reversed: Bool = false, limit: Int = .max
  ) async throws(ClusterError) -> [Space.Entry] {
    try await source.collect(
      keyspace.entries(
        in: keyspace.range(after: after, before: before), reversed: reversed, limit: limit),
      readAs: Space.Value.self)
  }

  /// As `list(_:after:before:reversed:limit:)`, without fetching or decoding the values. In a
  /// transaction, a new value of one of these keys is still a conflict.
  nonisolated(nonsending) public func keys<Space: KeyspaceProtocol>(
    _ keyspace: Space, after: Space.KeyArgument? = nil, before: Space.KeyArgument? = nil,
    reversed: Bool = false, limit: Int = .max
  ) async throws(ClusterError) -> [Space.Key] {
    try await source.collect(
      keyspace.keys(
        in: keyspace.range(after: after, before: before), reversed: reversed, limit: limit),
      readAs: nil)
  }

  /// The number of keys above `after` and below `before`. It reads none of them. A transaction's
  /// commit checks only that number, so a new value of a key is no conflict.
  nonisolated(nonsending) public func count<Space: KeyspaceProtocol>(
    _ keyspace: Space, after: Space.KeyArgument? = nil, before: Space.KeyArgument? = nil
  ) async throws(ClusterError) -> Int {
    try await source.count(in: keyspace.range(after: after, before: before))
  }

  var source: any KeySource {
    switch _keys.way {
    case .source(let source): source
    case .plane(let plane): PlaneKeys(plane: plane)
    }
  }
}
