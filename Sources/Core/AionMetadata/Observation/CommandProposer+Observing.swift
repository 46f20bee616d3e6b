public import AionCatalog
public import AionModel

extension CommandProposer {
  /// All entries of a keyspace in the order of their keys: at once, and then after each change.
  ///
  ///     for try await all in plane.observe(tenants) { show(all) }
  ///
  /// Each element is a state that the keyspace has had, never half of a transaction. A reader that
  /// falls far behind skips to the newest state; `observeNewest` always does. After its first
  /// element the sequence waits while the group is away, and a dropped database has no entries. It
  /// ends when the control plane is closed, and throws `Refusals.invalidValue`. In a cancelled task
  /// it throws `ClusterError.cancelled`, and not `CancellationError`.
  /// The first element fails with the SQLSTATE 72000 if three listings in a row lose the changes
  /// that are made beside their pages.
  ///
  /// A `CommandProposer` of your own must name its `wrappedPlane`, or be a `ChangeSource`.
  public func observe<Value>(
    _ keyspace: Keyspace<Value>
  ) -> some AsyncSequence<[Keyspace<Value>.Entry], ClusterError> & Sendable {
    KeyspaceObservation(of: keyspace, MetadataQuery(prefix: keyspace.storedPrefix), on: self)
  }

  /// The same for the value of one key, which is nil while the key does not exist.
  public func observe<Value>(
    _ key: String, in keyspace: Keyspace<Value>
  ) -> some AsyncSequence<Value?, ClusterError> & Sendable {
    KeyspaceObservation(of: keyspace, MetadataQuery(key: keyspace.stored(key)), on: self)
      .map { $0.first?.value }
  }

  /// As `observe`, but each element is the newest state that has reached this process. The states
  /// that pass while your loop is busy are left out, and never decoded. Every write gives an
  /// element, also of a value that the key had before: it may have been deleted in between.
  ///
  ///     for try await all in plane.observeNewest(tenants) { await render(all) }
  public func observeNewest<Value>(
    _ keyspace: Keyspace<Value>
  ) -> some AsyncSequence<[Keyspace<Value>.Entry], ClusterError> & Sendable {
    let query = MetadataQuery(prefix: keyspace.storedPrefix)
    return KeyspaceObservation(of: keyspace, query, on: self, skipsOlderStates: true)
  }

  /// The same for the value of one key, which is nil while the key does not exist.
  public func observeNewest<Value>(
    _ key: some KeyPart, in keyspace: Keyspace<Value>
  ) -> some AsyncSequence<Value?, ClusterError> & Sendable {
    let query = MetadataQuery(key: keyspace.stored(key.keyText))
    return KeyspaceObservation(of: keyspace, query, on: self, skipsOlderStates: true)
      .map { $0.first?.value }
  }
}
