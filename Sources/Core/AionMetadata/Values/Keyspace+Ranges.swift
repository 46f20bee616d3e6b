public import AionCatalog
public import AionModel

// `list`, `keys` and `count`, each for a control plane, a snapshot and an edit. The cost of a read
// depends on the entries that it returns, and not on the size of the keyspace.

extension CommandProposer {
  /// The first entries in the order of their keys, or the last ones.
  ///
  ///     let page = try await plane.list(jobs, after: last, limit: 100)
  ///     let newest = try await plane.list(jobs, reversed: true, limit: 20)
  ///
  /// One call returns entries of one state, but the next call may see a later state. To go through
  /// the whole keyspace in one state, use `list(_:)`.
  ///
  /// - Parameters:
  ///   - keyspace: The entries to list.
  ///   - after: Only keys above this one.
  ///   - before: Only keys below this one. The next page of a reversed listing needs this.
  ///   - reversed: Whether to begin with the highest key.
  ///   - limit: The most entries to return.
  /// - Throws: `Refusals.invalidValue`, `Refusals.listingChanged`, `unknownDatabase`;
  ///   `Refusals.invalidArgument` for a negative limit.
  public func list<Value>(
    _ keyspace: Keyspace<Value>, after: (any KeyPart)? = nil, before: (any KeyPart)? = nil,
    reversed: Bool = false, limit: Int
  ) async throws(ClusterError) -> [Keyspace<Value>.Entry] {
    let joined = try await enclosingAttempt?.join { edit throws(ClusterError) in
      try await edit.list(keyspace, after: after, before: before, reversed: reversed, limit: limit)
    }
    if let joined { return joined }
    return try await collect(
      keyspace.listingOfEntries(after, before, reversed: reversed, limit: limit))
  }

  /// As `list(_:after:before:reversed:limit:)`, without fetching or decoding the values.
  public func keys<Value>(
    _ keyspace: Keyspace<Value>, after: (any KeyPart)? = nil, before: (any KeyPart)? = nil,
    reversed: Bool = false, limit: Int = .max
  ) async throws(ClusterError) -> [String] {
    let joined = try await enclosingAttempt?.join { edit throws(ClusterError) in
      try await edit.keys(keyspace, after: after, before: before, reversed: reversed, limit: limit)
    }
    if let joined { return joined }
    return try await collect(
      keyspace.listingOfKeys(after, before, reversed: reversed, limit: limit))
  }

  /// The number of keys above `after` and below `before`. It reads none of them.
  public func count<Value>(
    _ keyspace: Keyspace<Value>, after: (any KeyPart)? = nil, before: (any KeyPart)? = nil
  ) async throws(ClusterError) -> Int {
    let joined = try await enclosingAttempt?.join { edit throws(ClusterError) in
      try await edit.count(keyspace, after: after, before: before)
    }
    if let joined { return joined }
    let query = CountQuery(of: keyspace.range(after, before))
    return try await PageSource(self, for: query.scope).answer(to: query)
  }

  private func collect<Element>(
    _ listing: RangeListing<Element>
  ) async throws(ClusterError) -> [Element] {
    try await PageSource(self, for: listing.next?.scope ?? .nothing).collect(listing)
  }
}

extension ClusterSnapshot {
  /// The entries above `after` and below `before`, up to a limit; from the highest if `reversed`.
  public func list<Value>(
    _ keyspace: Keyspace<Value>, after: (any KeyPart)? = nil, before: (any KeyPart)? = nil,
    reversed: Bool = false, limit: Int = .max
  ) throws(ClusterError) -> [Keyspace<Value>.Entry] {
    try keyspace.listingOfEntries(after, before, reversed: reversed, limit: limit).collect(
      from: self)
  }

  /// As `list(_:after:before:reversed:limit:)`, without decoding the values.
  public func keys<Value>(
    _ keyspace: Keyspace<Value>, after: (any KeyPart)? = nil, before: (any KeyPart)? = nil,
    reversed: Bool = false, limit: Int = .max
  ) throws(ClusterError) -> [String] {
    try keyspace.listingOfKeys(after, before, reversed: reversed, limit: limit).collect(from: self)
  }

  /// The number of keys above `after` and below `before`. It reads none of them.
  public func count<Value>(
    _ keyspace: Keyspace<Value>, after: (any KeyPart)? = nil, before: (any KeyPart)? = nil
  ) throws(ClusterError) -> Int {
    try CountQuery(of: keyspace.range(after, before)).answer(from: self)
  }
}

extension AtomicEdit {
  /// The entries above `after` and below `before`, up to a limit; from the highest if `reversed`.
  ///
  /// The commit checks the keys only as far as the listing has gone. For example, if a listing with
  /// `limit: 1` returns `a`, another writer may add `b` without a conflict.
  nonisolated(nonsending) public func list<Value>(
    _ keyspace: Keyspace<Value>, after: (any KeyPart)? = nil, before: (any KeyPart)? = nil,
    reversed: Bool = false, limit: Int = .max
  ) async throws(ClusterError) -> [Keyspace<Value>.Entry] {
    let listing = try keyspace.listingOfEntries(after, before, reversed: reversed, limit: limit)
    return try await collect(listing, readAs: Value.self)
  }

  /// As `list(_:after:before:reversed:limit:)`, without fetching or decoding the values. A new
  /// value of one of these keys is still a conflict.
  nonisolated(nonsending) public func keys<Value>(
    _ keyspace: Keyspace<Value>, after: (any KeyPart)? = nil, before: (any KeyPart)? = nil,
    reversed: Bool = false, limit: Int = .max
  ) async throws(ClusterError) -> [String] {
    try await collect(keyspace.listingOfKeys(after, before, reversed: reversed, limit: limit))
  }

  /// The number of keys above `after` and below `before`.
  ///
  /// The commit checks only that number, so a new value of a key is no conflict.
  nonisolated(nonsending) public func count<Value>(
    _ keyspace: Keyspace<Value>, after: (any KeyPart)? = nil, before: (any KeyPart)? = nil
  ) async throws(ClusterError) -> Int {
    try await count(in: keyspace.range(after, before))
  }
}

extension Keyspace {
  fileprivate func range(_ after: (any KeyPart)?, _ before: (any KeyPart)?) -> MetadataRange {
    MetadataRange(under: storedPrefix).after(after.map { stored($0.keyText).bytes })
      .before(before.map { stored($0.keyText).bytes })
  }

  fileprivate func listingOfEntries(
    _ after: (any KeyPart)?, _ before: (any KeyPart)?, reversed: Bool, limit: Int
  ) throws(ClusterError) -> RangeListing<Entry> {
    let query = RangeQuery(range(after, before), isReversed: reversed, limit: try checked(limit))
    return RangeListing(of: query) { stored throws(ClusterError) in
      try entry(key: stored.key, value: stored.value)
    }
  }

  fileprivate func listingOfKeys(
    _ after: (any KeyPart)?, _ before: (any KeyPart)?, reversed: Bool, limit: Int
  ) throws(ClusterError) -> RangeListing<String> {
    let query = RangeQuery(
      range(after, before), isReversed: reversed, limit: try checked(limit), omitsValues: true)
    return RangeListing(of: query) { stored throws(ClusterError) in try name(of: stored.key) }
  }

  private func checked(_ limit: Int) throws(ClusterError) -> Int {
    guard limit >= 0 else { throw Refusals.invalidArgument("the limit of a listing is \(limit)") }
    return limit
  }
}
