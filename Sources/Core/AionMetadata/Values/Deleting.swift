public import AionModel
public import AionPlane

// The bounds of a deletion are not optional. Otherwise a checkpoint that is nil, because it has not
// been stored yet, would mean no bound, and delete every key.

extension CommandProposer {
  /// Removes all keys of a keyspace at once.
  ///
  /// - Returns: Whether there were any.
  /// - Throws: `Refusals.invalidArgument` for an empty prefix, and for a prefix that ends in a
  ///   letter or digit.
  @discardableResult
  public func deleteAll(from keyspace: some KeyspaceProtocol) async throws(ClusterError) -> Bool {
    try await propose(keyspace.deletion()).hasChanges
  }

  /// Removes the keys below `before`, at once or in steps.
  ///
  /// - Parameter inSteps: Deletes up to 2,000 keys or 1 MiB in each batch, the lowest keys first.
  ///   Use it under an index, where one batch may delete only 10,000 keys. Readers may then see a
  ///   part of the keys, and after an error the finished steps stay.
  /// - Returns: Whether there were any.
  @discardableResult
  public func deleteAll<Space: KeyspaceProtocol>(
    from keyspace: Space, before: Space.KeyArgument, inSteps: Bool = false
  ) async throws(ClusterError) -> Bool {
    try await deleteAll(in: keyspace.range(before: before), inSteps: inSteps)
  }

  /// The same for the keys above `after`.
  @discardableResult
  public func deleteAll<Space: KeyspaceProtocol>(
    from keyspace: Space, after: Space.KeyArgument, inSteps: Bool = false
  ) async throws(ClusterError) -> Bool {
    try await deleteAll(in: keyspace.range(after: after), inSteps: inSteps)
  }

  /// The same for the keys above `after` and below `before`.
  @discardableResult
  public func deleteAll<Space: KeyspaceProtocol>(
    from keyspace: Space, after: Space.KeyArgument, before: Space.KeyArgument, inSteps: Bool = false
  ) async throws(ClusterError) -> Bool {
    try await deleteAll(in: keyspace.range(after: after, before: before), inSteps: inSteps)
  }

  /// The same for the keys whose first part is below `before`.
  @discardableResult
  public func deleteAll<Space: KeyspaceProtocol, First: KeyPart, Second, each Rest>(
    from keyspace: Space, before: First, inSteps: Bool = false
  ) async throws(ClusterError) -> Bool where Space.Key == (First, Second, repeat each Rest) {
    try await deleteAll(in: keyspace.range(after: nil, beforeFirst: before), inSteps: inSteps)
  }

  /// The same for the keys whose first part is above `after`.
  @discardableResult
  public func deleteAll<Space: KeyspaceProtocol, First: KeyPart, Second, each Rest>(
    from keyspace: Space, after: First, inSteps: Bool = false
  ) async throws(ClusterError) -> Bool where Space.Key == (First, Second, repeat each Rest) {
    try await deleteAll(in: keyspace.range(afterFirst: after, beforeFirst: nil), inSteps: inSteps)
  }

  /// The same for the keys whose first part is above `after` and below `before`.
  @discardableResult
  public func deleteAll<Space: KeyspaceProtocol, First: KeyPart, Second, each Rest>(
    from keyspace: Space, after: First, before: First, inSteps: Bool = false
  ) async throws(ClusterError) -> Bool where Space.Key == (First, Second, repeat each Rest) {
    try await deleteAll(
      in: keyspace.range(afterFirst: after, beforeFirst: before), inSteps: inSteps)
  }

  /// The same for the keys above `after` whose first part is below `before`.
  @discardableResult
  public func deleteAll<Space: KeyspaceProtocol, First: KeyPart, Second, each Rest>(
    from keyspace: Space, after: Space.KeyArgument, before: First, inSteps: Bool = false
  ) async throws(ClusterError) -> Bool where Space.Key == (First, Second, repeat each Rest) {
    try await deleteAll(in: keyspace.range(after: after, beforeFirst: before), inSteps: inSteps)
  }

  private func deleteAll(in range: MetadataRange, inSteps: Bool) async throws(ClusterError) -> Bool
  {
    guard inSteps else { return try await propose(range.deletion).hasChanges }
    var hasChanges = false
    var rest: MetadataRange? = range
    while let left = rest {
      let step = try await firstDeletion(in: left)
      hasChanges = try await propose(step.command).hasChanges || hasChanges
      rest = step.rest
    }
    return hasChanges
  }

  /// The first step of a deletion in steps, with its number of keys. An index scans each value that
  /// is deleted, so a step has no more bytes than a page.
  package func firstDeletion(
    in range: MetadataRange
  ) async throws(ClusterError) -> (command: Command, keys: Int, rest: MetadataRange?) {
    try await refuseInTransactionOfCluster("a deletion in steps")
    let page = try await ask(RangeQuery(range, limit: 2_000))
    guard page.next != nil, let last = page.entries.last?.key else {
      return (range.deletion, page.entries.count, nil)
    }
    return (range.through(last).deletion, page.entries.count, range.after(last))
  }
}

extension AtomicEdit {
  /// Removes all keys of a keyspace at the commit. It counts as one write.
  ///
  /// - Throws: `Refusals.invalidArgument` for an empty prefix, and for a prefix that ends in a
  ///   letter or digit.
  public func deleteAll(from keyspace: some KeyspaceProtocol) throws(ClusterError) {
    try applyDeletion { () throws(ClusterError) in try keyspace.deletion() }
  }

  /// The same for the keys below `before`.
  public func deleteAll<Space: KeyspaceProtocol>(
    from keyspace: Space, before: Space.KeyArgument
  ) throws(ClusterError) {
    try applyDeletion { () throws(ClusterError) in try keyspace.range(before: before).deletion }
  }

  /// The same for the keys above `after`.
  public func deleteAll<Space: KeyspaceProtocol>(
    from keyspace: Space, after: Space.KeyArgument
  ) throws(ClusterError) {
    try applyDeletion { () throws(ClusterError) in try keyspace.range(after: after).deletion }
  }

  /// The same for the keys above `after` and below `before`.
  public func deleteAll<Space: KeyspaceProtocol>(
    from keyspace: Space, after: Space.KeyArgument, before: Space.KeyArgument
  ) throws(ClusterError) {
    try applyDeletion { () throws(ClusterError) in
      try keyspace.range(after: after, before: before).deletion
    }
  }

  /// The same for the keys whose first part is below `before`.
  public func deleteAll<Space: KeyspaceProtocol, First: KeyPart, Second, each Rest>(
    from keyspace: Space, before: First
  ) throws(ClusterError) where Space.Key == (First, Second, repeat each Rest) {
    try applyDeletion { () throws(ClusterError) in
      try keyspace.range(after: nil, beforeFirst: before).deletion
    }
  }

  /// The same for the keys whose first part is above `after`.
  public func deleteAll<Space: KeyspaceProtocol, First: KeyPart, Second, each Rest>(
    from keyspace: Space, after: First
  ) throws(ClusterError) where Space.Key == (First, Second, repeat each Rest) {
    try applyDeletion { () throws(ClusterError) in
      try keyspace.range(afterFirst: after, beforeFirst: nil).deletion
    }
  }

  /// The same for the keys whose first part is above `after` and below `before`.
  public func deleteAll<Space: KeyspaceProtocol, First: KeyPart, Second, each Rest>(
    from keyspace: Space, after: First, before: First
  ) throws(ClusterError) where Space.Key == (First, Second, repeat each Rest) {
    try applyDeletion { () throws(ClusterError) in
      try keyspace.range(afterFirst: after, beforeFirst: before).deletion
    }
  }

  /// The same for the keys above `after` whose first part is below `before`.
  public func deleteAll<Space: KeyspaceProtocol, First: KeyPart, Second, each Rest>(
    from keyspace: Space, after: Space.KeyArgument, before: First
  ) throws(ClusterError) where Space.Key == (First, Second, repeat each Rest) {
    try applyDeletion { () throws(ClusterError) in
      try keyspace.range(after: after, beforeFirst: before).deletion
    }
  }

  /// An error in making the command fails the transaction, as any other error of its edit does.
  private func applyDeletion(_ command: () throws(ClusterError) -> Command) throws(ClusterError) {
    try step { draft throws(ClusterError) in try add(command(), to: &draft) }
  }
}

extension KeyspaceProtocol {
  /// The deletion of a prefix needs no more than feature level 6.
  fileprivate func deletion() throws(ClusterError) -> Command {
    let prefix = try _untyped.storedPrefix()
    return .deleteMetadataPrefix(prefix.bytes, in: prefix.database)
  }
}

extension MetadataRange {
  package var deletion: Command { .deleteMetadataRange(from: start, before: end, in: database) }
}
