public import AionCatalog
public import AionModel

extension CommandProposer {
  /// The value of a key; nil if there is none.
  ///
  /// - Throws: `Refusals.invalidValue`, which names the key and the field; `unknownDatabase`.
  public func get<Value>(
    _ key: String, from keyspace: Keyspace<Value>
  ) async throws(ClusterError) -> Value? {
    let joined: Value?? = try await enclosingAttempt?.join { edit throws(ClusterError) -> Value? in
      try await edit.get(key, from: keyspace)
    }
    if let joined { return joined }
    let key = keyspace.stored(key)
    let page = try await read(MetadataQuery(key: key))
    guard let entry = page.entries.first, entry.key == key.bytes else { return nil }
    return try StoredJSON.decode(entry.value, at: key) as Value
  }

  /// Stores a value, in place of any that the key has. To change a value, use `atomically`.
  ///
  /// - Returns: The new index of the entry.
  /// - Throws: `Refusals.invalidValue`, `Refusals.overLimit`, `unknownDatabase`; as `propose`.
  @discardableResult
  public func put<Value>(
    _ value: Value, at key: String, in keyspace: Keyspace<Value>
  ) async throws(ClusterError) -> LogIndex {
    let key = keyspace.stored(key)
    return try await putMetadata(
      key.bytes, value: StoredJSON.encode(value, at: key), in: key.database)
  }

  /// Removes a key with its value.
  ///
  /// - Returns: Whether there was one.
  @discardableResult
  public func delete<Value>(
    _ key: String, from keyspace: Keyspace<Value>
  ) async throws(ClusterError) -> Bool {
    try await deleteMetadata(keyspace.stored(key).bytes, in: keyspace.database)
  }

  /// All entries, in the order of their keys.
  ///
  ///     for try await (name, tenant) in plane.list(tenants) { … }
  ///
  /// They are of one state. A `RemoteControlPlane` fetches 1 MiB at a time, and throws
  /// `Refusals.listingChanged` if its member has lost that state and the rest has changed.
  public func list<Value>(
    _ keyspace: Keyspace<Value>
  ) -> some AsyncSequence<Keyspace<Value>.Entry, ClusterError> & Sendable {
    JoiningListing(of: keyspace, on: self)
  }
}

extension ClusterSnapshot {
  /// The value of a key; nil if there is none.
  ///
  /// - Throws: `Refusals.invalidValue`, `unknownDatabase`.
  public func get<Value>(
    _ key: String, from keyspace: Keyspace<Value>
  ) throws(ClusterError) -> Value? {
    let key = keyspace.stored(key)
    guard let entry = try MetadataQuery(key: key).answer(from: self).entries.first else {
      return nil
    }
    return try StoredJSON.decode(entry.value, at: key) as Value
  }

  /// All entries, in the order of their keys.
  ///
  /// - Throws: `Refusals.invalidValue`, `unknownDatabase`.
  public func list<Value>(
    _ keyspace: Keyspace<Value>
  ) throws(ClusterError) -> [Keyspace<Value>.Entry] {
    try requireMetadata(in: keyspace.database)
    let run = metadataRecords.elements(under: keyspace.storedPrefix)
    return try keyspace.entries(run.lazy.map(\.value.record.entry))
  }
}
