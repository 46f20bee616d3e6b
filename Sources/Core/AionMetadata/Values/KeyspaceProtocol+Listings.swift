package import AionCatalog
package import AionModel

extension KeyspaceProtocol {
  package func range(
    after: KeyArgument? = nil, before: KeyArgument? = nil
  ) throws(ClusterError) -> MetadataRange {
    try MetadataRange(under: _untyped.storedPrefix()).after(after.map { storedKey($0).bytes })
      .before(before.map { storedKey($0).bytes })
  }

  func entries(
    after: KeyArgument?, before: KeyArgument?, reversed: Bool, limit: Int
  ) throws(ClusterError) -> RangeListing<Entry> {
    var query = RangeQuery(
      try range(after: after, before: before), isReversed: reversed, limit: try checked(limit))
    query.overdueRule = _untyped.overdueRule
    return listing(of: query)
  }

  func listing(of query: RangeQuery) -> RangeListing<Entry> {
    RangeListing(of: query) { run, entries, limit throws(ClusterError) in
      let start = _untyped.prefix.utf8.count
      var room = limit - entries.count
      while room > 0, let stored = run.nextKeyAndValue() {
        guard let key = try key(stored: stored.key, from: start),
          let value = try value(stored.value, at: stored.key)
        else { continue }
        entries.append((key, value))
        room -= 1
      }
    }
  }

  func keys(
    after: KeyArgument?, before: KeyArgument?, reversed: Bool, limit: Int
  ) throws(ClusterError) -> RangeListing<Key> {
    var query = RangeQuery(
      try range(after: after, before: before), isReversed: reversed, limit: try checked(limit),
      omitsValues: true)
    query.overdueRule = _untyped.overdueRule
    // Generic code takes several times as long for each key.
    if Self.self == Keyspace<Value>.self,
      let listing = _untyped.names(of: query) as? RangeListing<Key>
    {
      return listing
    }
    return RangeListing(of: query) { run, keys, limit throws(ClusterError) in
      let start = _untyped.prefix.utf8.count
      while keys.count < limit, let stored = run.nextKeyAndValue() {
        if let key = try key(stored: stored.key, from: start) { keys.append(key) }
      }
    }
  }

  private func checked(_ limit: Int) throws(ClusterError) -> Int {
    guard limit >= 0 else { throw Refusals.invalidArgument("the limit of a listing is \(limit)") }
    return limit
  }
}

extension Keyspace {
  fileprivate func names(of query: RangeQuery) -> RangeListing<String> {
    RangeListing(of: query) { [start = prefix.utf8.count] run, names, limit throws(ClusterError) in
      while true {
        run.takeASCIIKeys(from: start, into: &names, limit: limit)
        guard names.count < limit, let stored = run.nextKeyAndValue() else { return }
        if let name = try key(stored: stored.key, from: start) { names.append(name) }
      }
    }
  }
}
