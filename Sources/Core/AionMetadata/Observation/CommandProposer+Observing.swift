public import AionModel
public import AionPlane

extension CommandProposer {
  /// All entries of a keyspace in the order of their keys: at once, and then after each change.
  ///
  ///     for try await all in plane.observe(tenants) { show(all) }
  ///
  /// Each element is a state that the keyspace has had, never half of a transaction. If your loop
  /// falls behind the history of changes, it skips to the newest state. `observeNewest` skips
  /// whenever there is a newer state.
  ///
  /// Once the sequence has given its first element, it waits through outages of the group. If the
  /// keyspace's database is dropped, it gives an empty array. It ends when the control plane is
  /// closed. It throws `Refusals.invalidValue` for a value that does not decode. In a cancelled
  /// task it throws `ClusterError.cancelled`, and not `CancellationError`.
  ///
  /// For its first element, the sequence lists the keyspace in pages, and watches the changes that
  /// are made meanwhile. If that watch falls behind three times in a row, the sequence throws an
  /// error with the SQLSTATE 72000.
  ///
  /// A `CommandProposer` of your own must name its `wrappedPlane`, or be a `ChangeSource`.
  public func observe<Space: KeyspaceProtocol>(
    _ keyspace: Space
  ) -> some AsyncSequence<[(key: Space.Key, value: Space.Value)], ClusterError> & Sendable {
    KeyspaceObservation(of: keyspace, on: self)
  }

  /// The same for the value of one key, which is nil while the key does not exist.
  public func observe<Space: KeyspaceProtocol>(
    _ key: Space.KeyArgument, in keyspace: Space
  ) -> some AsyncSequence<Space.Value?, ClusterError> & Sendable {
    KeyspaceObservation(of: keyspace, at: keyspace.storedKey(key), on: self)
      .map { $0.first?.value }
  }

  /// As `observe`, but each element is the newest state that has reached this process. The states
  /// that pass while your loop is busy are left out, and never decoded. After any write the loop
  /// runs again, even if the entries equal those that it got last. So you notice a key that was
  /// deleted, and then put back with its old value.
  ///
  ///     for try await all in plane.observeNewest(tenants) { await render(all) }
  ///
  /// - Parameter limit: Each element has only the first entries, and only those are decoded. So a
  ///   worker can wait for a job with `limit: 1`, however long its queue is.
  public func observeNewest<Space: KeyspaceProtocol>(
    _ keyspace: Space, limit: Int? = nil
  ) -> some AsyncSequence<[(key: Space.Key, value: Space.Value)], ClusterError> & Sendable {
    KeyspaceObservation(of: keyspace, on: self, skipsOlderStates: true, limit: limit)
  }

  /// The same for the value of one key, which is nil while the key does not exist.
  public func observeNewest<Space: KeyspaceProtocol>(
    _ key: Space.KeyArgument, in keyspace: Space
  ) -> some AsyncSequence<Space.Value?, ClusterError> & Sendable {
    KeyspaceObservation(of: keyspace, at: keyspace.storedKey(key), on: self, skipsOlderStates: true)
      .map { $0.first?.value }
  }
}
