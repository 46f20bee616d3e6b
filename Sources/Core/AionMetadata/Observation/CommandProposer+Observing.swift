public import AionCatalog
public import AionModel

extension CommandProposer {
  /// All entries of a keyspace in the order of their keys: at once, and then after each change.
  ///
  ///     for try await all in plane.observe(tenants) { show(all) }
  ///
  /// Each element is a state that the keyspace has had, never half of a transaction. A reader that
  /// falls far behind skips to the newest state. After its first element the sequence waits while
  /// the group is away, and a dropped database has no entries. It ends when the control plane is
  /// closed, and throws `Refusals.invalidValue` and `cancelled`.
  ///
  /// A `CommandProposer` of your own must name its `wrappedPlane`, or be a `ChangeSource`.
  public func observe<Value>(
    _ keyspace: Keyspace<Value>
  ) -> some AsyncSequence<[Keyspace<Value>.Entry], ClusterError> & Sendable {
    let follower = MetadataFollower(of: MetadataQuery(prefix: keyspace.storedPrefix), on: self)
    return KeyspaceObservation(of: keyspace, by: follower)
  }

  /// The same for the value of one key, which is nil while the key does not exist.
  public func observe<Value>(
    _ key: String, in keyspace: Keyspace<Value>
  ) -> some AsyncSequence<Value?, ClusterError> & Sendable {
    let follower = MetadataFollower(of: MetadataQuery(key: keyspace.stored(key)), on: self)
    return KeyspaceObservation(of: keyspace, by: follower).map { $0.first?.value }
  }
}
