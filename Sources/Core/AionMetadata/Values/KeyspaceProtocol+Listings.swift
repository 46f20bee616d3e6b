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
    in range: MetadataRange, reversed: Bool = false, limit: Int
  ) throws(ClusterError) -> RangeListing<Entry> {
    var query = RangeQuery(range, isReversed: reversed, limit: try checked(limit))
    query.overdueRule = _untyped.overdueRule
    return listing(of: query)
  }

  func listing(of query: RangeQuery) -> RangeListing<Entry> {
    RangeListing(of: query) { run, entries, limit throws(ClusterError) in
      let (start, isInteger) = (_untyped.prefix.utf8.count, StoredJSON.isInteger(Value.self))
      var layout = TupleLayout()
      _ = layout.add(Key.self)
      let offset = layout.add(Value.self)
      try entries.append(from: &run, upTo: limit) { key, value, entry throws(ClusterError) in
        guard try read(key, from: start, into: entry) else { return false }
        if isInteger, (entry + offset).initialize(ifAny: Int(json: value)) { return true }
        return try read(value, at: key, into: entry + offset, orDestroy: entry)
      }
    }
  }

  /// - Returns: False if it is skipped.
  @inline(__always)
  private func read(
    _ stored: TextBytes, from start: Int, into key: UnsafeMutableRawPointer
  ) throws(ClusterError) -> Bool {
    let text = TextBytes(rebasing: stored.dropFirst(start))
    if _read(text, into: key.assumingMemoryBound(to: Key.self)) { return true }
    try skipInvalidKey(Array(stored))
    return false
  }

  /// - Parameter key: The key that was read for this value.
  /// - Returns: False if it is skipped.
  @inline(never)
  private func read(
    _ json: TextBytes, at stored: TextBytes, into value: UnsafeMutableRawPointer,
    orDestroy key: UnsafeMutableRawPointer
  ) throws(ClusterError) -> Bool {
    do throws(ClusterError) {
      var whole: MetadataKey { MetadataKey(database: _untyped.database, bytes: Array(stored)) }
      try _untyped.requireKnownFields(of: Array(json), at: whole)
      let decoded: Value = try StoredJSON.decode(json, at: whole)
      value.assumingMemoryBound(to: Value.self).initialize(to: decoded)
      return true
    } catch {
      key.assumingMemoryBound(to: Key.self).deinitialize(count: 1)
      try _untyped.skip(Array(stored), because: error)
      return false
    }
  }

  func keys(
    in range: MetadataRange, reversed: Bool, limit: Int
  ) throws(ClusterError) -> RangeListing<Key> {
    var query = RangeQuery(
      range, isReversed: reversed, limit: try checked(limit), omitsValues: true)
    query.overdueRule = _untyped.overdueRule
    return RangeListing(of: query) { run, keys, limit throws(ClusterError) in
      let start = _untyped.prefix.utf8.count
      try keys.append(from: &run, upTo: limit) { stored, _, key throws(ClusterError) in
        try read(stored, from: start, into: key)
      }
    }
  }

  func checked(_ limit: Int) throws(ClusterError) -> Int {
    guard limit >= 0 else { throw Refusals.invalidArgument("the limit of a listing is \(limit)") }
    return limit
  }
}

extension Array {
  /// Makes elements of a run's entries in place, until the run ends or the array has `limit`. The
  /// elements before an error are kept.
  ///
  /// - Parameter make: Initializes the memory of one element, or returns false and leaves it.
  @inline(__always)
  fileprivate mutating func append(
    from run: inout EntryRun, upTo limit: Int,
    by make: (_ key: TextBytes, _ value: TextBytes, UnsafeMutableRawPointer) throws(ClusterError) ->
      Bool
  ) throws(ClusterError) {
    let room = Swift.min(limit - count, run.mostWithinBudget)
    guard room > 0 else { return }
    var failure: ClusterError?
    let new = Array(unsafeUninitializedCapacity: room) { memory, filled in
      guard let first = UnsafeMutableRawPointer(memory.baseAddress) else { return }
      let stride = MemoryLayout<Element>.stride
      run.lend { key, value in
        do throws(ClusterError) {
          if try make(key, value, first + filled * stride) { filled += 1 }
          return filled < room
        } catch {
          failure = error
          return false
        }
      }
    }
    if isEmpty { self = new } else { self += new }
    if let failure { throw failure }
  }
}
