public import AionCatalog
public import AionModel

// The calls on one key, for a key that is no string.

extension CommandProposer {
  /// The value of a key, such as a number; nil if there is none.
  public func get<Value>(
    _ key: some KeyPart, from keyspace: Keyspace<Value>
  ) async throws(ClusterError) -> Value? {
    try await get(key.keyText, from: keyspace)
  }

  /// Stores a value at a key, such as a number, and returns the new index of the entry.
  @discardableResult
  public func put<Value>(
    _ value: Value, at key: some KeyPart, in keyspace: Keyspace<Value>
  ) async throws(ClusterError) -> LogIndex {
    try await put(value, at: key.keyText, in: keyspace)
  }

  /// Removes a key, such as a number, and returns whether it had a value.
  @discardableResult
  public func delete<Value>(
    _ key: some KeyPart, from keyspace: Keyspace<Value>
  ) async throws(ClusterError) -> Bool {
    try await delete(key.keyText, from: keyspace)
  }

  /// Observes the value of a key, such as a number.
  public func observe<Value>(
    _ key: some KeyPart, in keyspace: Keyspace<Value>
  ) -> some AsyncSequence<Value?, ClusterError> & Sendable {
    observe(key.keyText, in: keyspace)
  }
}

extension ClusterSnapshot {
  /// The value of a key, such as a number; nil if there is none.
  public func get<Value>(
    _ key: some KeyPart, from keyspace: Keyspace<Value>
  ) throws(ClusterError) -> Value? {
    try get(key.keyText, from: keyspace)
  }
}

extension AtomicEdit {
  /// The value of a key, such as a number; nil if there is none.
  nonisolated(nonsending) public func get<Value>(
    _ key: some KeyPart, from keyspace: Keyspace<Value>
  ) async throws(ClusterError) -> Value? {
    try await get(key.keyText, from: keyspace)
  }

  /// Stores a value at the commit, at a key such as a number.
  public func put<Value>(
    _ value: Value, at key: some KeyPart, in keyspace: Keyspace<Value>
  ) throws(ClusterError) {
    try put(value, at: key.keyText, in: keyspace)
  }

  /// Removes a key, such as a number, at the commit.
  public func delete<Value>(
    _ key: some KeyPart, from keyspace: Keyspace<Value>
  ) throws(ClusterError) {
    try delete(key.keyText, from: keyspace)
  }
}
