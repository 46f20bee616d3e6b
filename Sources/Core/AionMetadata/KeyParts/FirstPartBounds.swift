public import AionModel
public import AionPlane

// The calls on a range of keys of several parts, whose bounds are only a first part. For example,
// `keys(timers, before: Date())` gives the keys of `(Date, UUID)` that are due. To bound a later
// part, fix the parts before it with `within`.

extension KeyReader {
  /// As `list`, for the keys whose first part is below `before`.
  nonisolated(nonsending) public func list<
    Space: KeyspaceProtocol, First: KeyPart, Second, each Rest
  >(
    _ keyspace: Space, after: Space.KeyArgument? = nil, before: First, reversed: Bool = false,
    limit: Int = .max
  ) async throws(ClusterError) -> [Space.Entry]
  where Space.Key == (First, Second, repeat each Rest) {
    let range = try keyspace.range(after: after, beforeFirst: before)
    return try await source.collect(
      keyspace.entries(in: range, reversed: reversed, limit: limit), readAs: Space.Value.self)
  }

  /// As `list`, for the keys whose first part is above `after`, and below `before`.
  nonisolated(nonsending) public func list<
    Space: KeyspaceProtocol, First: KeyPart, Second, each Rest
  >(
    _ keyspace: Space, after: First, before: First? = nil, reversed: Bool = false, limit: Int = .max
  ) async throws(ClusterError) -> [Space.Entry]
  where Space.Key == (First, Second, repeat each Rest) {
    let range = try keyspace.range(afterFirst: after, beforeFirst: before)
    return try await source.collect(
      keyspace.entries(in: range, reversed: reversed, limit: limit), readAs: Space.Value.self)
  }

  /// As `keys`, for the keys whose first part is below `before`.
  nonisolated(nonsending) public func keys<
    Space: KeyspaceProtocol, First: KeyPart, Second, each Rest
  >(
    _ keyspace: Space, after: Space.KeyArgument? = nil, before: First, reversed: Bool = false,
    limit: Int = .max
  ) async throws(ClusterError) -> [Space.Key] where Space.Key == (First, Second, repeat each Rest) {
    let range = try keyspace.range(after: after, beforeFirst: before)
    return try await source.collect(
      keyspace.keys(in: range, reversed: reversed, limit: limit), readAs: nil)
  }

  /// As `keys`, for the keys whose first part is above `after`, and below `before`.
  nonisolated(nonsending) public func keys<
    Space: KeyspaceProtocol, First: KeyPart, Second, each Rest
  >(
    _ keyspace: Space, after: First, before: First? = nil, reversed: Bool = false, limit: Int = .max
  ) async throws(ClusterError) -> [Space.Key] where Space.Key == (First, Second, repeat each Rest) {
    let range = try keyspace.range(afterFirst: after, beforeFirst: before)
    return try await source.collect(
      keyspace.keys(in: range, reversed: reversed, limit: limit), readAs: nil)
  }

  /// As `count`, for the keys whose first part is below `before`.
  nonisolated(nonsending) public func count<
    Space: KeyspaceProtocol, First: KeyPart, Second, each Rest
  >(
    _ keyspace: Space, after: Space.KeyArgument? = nil, before: First
  ) async throws(ClusterError) -> Int where Space.Key == (First, Second, repeat each Rest) {
    try await source.count(in: keyspace.range(after: after, beforeFirst: before))
  }

  /// As `count`, for the keys whose first part is above `after`, and below `before`.
  nonisolated(nonsending) public func count<
    Space: KeyspaceProtocol, First: KeyPart, Second, each Rest
  >(
    _ keyspace: Space, after: First, before: First? = nil
  ) async throws(ClusterError) -> Int where Space.Key == (First, Second, repeat each Rest) {
    try await source.count(in: keyspace.range(afterFirst: after, beforeFirst: before))
  }
}

extension AtomicEdit {
  /// As `pick`, for the keys whose first part is below `before`.
  nonisolated(nonsending) public func pick<
    Space: KeyspaceProtocol, First: KeyPart, Second, each Rest
  >(
    from keyspace: Space, after: Space.KeyArgument? = nil, before: First
  ) async throws(ClusterError) -> Space.Entry?
  where Space.Key == (First, Second, repeat each Rest) {
    try await pick(from: keyspace, in: keyspace.range(after: after, beforeFirst: before))
  }

  /// As `pick`, for the keys whose first part is above `after`, and below `before`.
  nonisolated(nonsending) public func pick<
    Space: KeyspaceProtocol, First: KeyPart, Second, each Rest
  >(
    from keyspace: Space, after: First, before: First? = nil
  ) async throws(ClusterError) -> Space.Entry?
  where Space.Key == (First, Second, repeat each Rest) {
    try await pick(from: keyspace, in: keyspace.range(afterFirst: after, beforeFirst: before))
  }
}

extension KeyspaceProtocol {
  func range(
    after: KeyArgument?, beforeFirst before: (any KeyPart)?
  ) throws(ClusterError) -> MetadataRange {
    try range(after: after).before(before.map { keys(withFirst: $0).start })
  }

  func range(
    afterFirst after: any KeyPart, beforeFirst before: (any KeyPart)?
  ) throws(ClusterError) -> MetadataRange {
    try range(after: nil, beforeFirst: before).from(keys(withFirst: after).end)
  }

  private func keys(withFirst part: any KeyPart) -> MetadataRange {
    MetadataRange(under: _untyped.within(part).stored(""))
  }
}
