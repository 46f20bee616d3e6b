import AionModel
public import AionPlane

extension Hold: KeyReader {
  /// Not for use outside this package.
  public var _keys: _KeyAccess { _KeyAccess(.source(HoldKeys(hold: self))) }
}

/// The reads of a hold. Each sees a state in which the hold is not lost, or throws `holdLost`.
private struct HoldKeys: KeySource {
  let hold: Hold

  nonisolated(nonsending) func value(
    of key: MetadataKey, readAs type: ValueType
  ) async throws(ClusterError) -> [UInt8]? {
    try await read { try await $0.value(of: key, readAs: type) }
  }

  nonisolated(nonsending) func values(
    of keys: [[UInt8]], in database: DatabaseID, readAs type: ValueType
  ) async throws(ClusterError) -> [[UInt8]?] {
    try await read { try await $0.values(of: keys, in: database, readAs: type) }
  }

  nonisolated(nonsending) func collect<Element: Sendable>(
    _ listing: RangeListing<Element>, readAs type: ValueType?
  ) async throws(ClusterError) -> [Element] {
    try await read { try await $0.collect(listing, readAs: type) }
  }

  nonisolated(nonsending) func count(in range: MetadataRange) async throws(ClusterError) -> Int {
    try await read { try await $0.count(in: range) }
  }

  nonisolated(nonsending) func collect<Element: Sendable>(
    _ listing: RangeListing<Element>, by index: IndexDefinition, readAs type: ValueType?
  ) async throws(ClusterError) -> [Element] {
    try await read { try await $0.collect(listing, by: index, readAs: type) }
  }

  nonisolated(nonsending) func count(of rows: IndexRange) async throws(ClusterError) -> Int {
    try await read { try await $0.count(of: rows) }
  }

  nonisolated(nonsending) private func read<Answer>(
    _ body: nonisolated(nonsending) (AtomicEdit) async throws -> Answer
  ) async throws(ClusterError) -> Answer {
    try await onlyRefusing { try await hold.atomically(body) }
  }
}
