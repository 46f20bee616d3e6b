/// Reads the shards, and the versions of the state.
public protocol MetadataReader: Sendable {
  /// The current catalog version. Later reads show this version or a newer one.
  var catalogVersion: CatalogVersion { get async throws(ClusterError) }
  /// The current placement epoch. Later reads show this epoch or a newer one.
  var placementEpoch: PlacementEpoch { get async throws(ClusterError) }
  /// The shards of a database, in the order of their keys.
  func shards(in database: DatabaseID) async throws(ClusterError) -> [ShardDescriptor]
  /// The shards of a table, in the order of their ids; empty for an unknown table.
  func shards(of table: TableKey) async throws(ClusterError) -> [ShardDescriptor]
}

/// Changes to shards and their placements.
public protocol MetadataWriter: Sendable {
  /// Creates the shard or replaces its placements.
  ///
  /// - Throws: `invalidPlacement`.
  @discardableResult
  func upsertShard(_ shard: ShardDescriptor) async throws(ClusterError) -> CatalogVersion
  /// Removes all shards of the table; an unknown table changes nothing.
  @discardableResult
  func removeShards(of table: TableKey) async throws(ClusterError) -> CatalogVersion
  /// Replaces the placements of a shard.
  ///
  /// - Parameter expected: The nodes and roles that the caller assumes. If they are no longer the
  ///   current ones, nothing changes.
  /// - Returns: The new placement epoch, which fences off leaders of earlier placements.
  /// - Throws: `unknownShard`, `ambiguousShard` (a bare `ShardID` that several tables have),
  ///   `invalidPlacement`, `placementChanged`.
  @discardableResult
  func updatePlacement(
    of shard: ShardReference, to placements: [ShardPlacement],
    expecting expected: [ShardPlacement]?
  ) async throws(ClusterError) -> PlacementEpoch
}

extension MetadataWriter {
  /// As `updatePlacement(of:to:expecting:)` with the shard's key.
  @discardableResult @inlinable
  public func updatePlacement(
    of shard: ShardKey, to placements: [ShardPlacement],
    expecting expected: [ShardPlacement]? = nil
  ) async throws(ClusterError) -> PlacementEpoch {
    try await updatePlacement(of: .key(shard), to: placements, expecting: expected)
  }

  /// As `updatePlacement(of:to:expecting:)` for a number that only one table has.
  @discardableResult @inlinable
  public func updatePlacement(
    of shard: ShardID, to placements: [ShardPlacement],
    expecting expected: [ShardPlacement]? = nil
  ) async throws(ClusterError) -> PlacementEpoch {
    try await updatePlacement(of: .id(shard), to: placements, expecting: expected)
  }
}
