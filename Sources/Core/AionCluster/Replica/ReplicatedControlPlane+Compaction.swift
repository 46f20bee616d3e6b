public import AionModel

extension ReplicatedControlPlane {
  /// Writes a snapshot with everything that is applied, and deletes the part of the log that is no
  /// longer needed. Writes continue meanwhile. The default history stays unless it is damaged, or
  /// larger than both 64 MiB and twice the snapshot.
  ///
  /// - Parameter erasingHistory: Whether to delete all older log and snapshots, whatever the
  ///   settings of the history say. No earlier change can then be looked up or undone, and a watch
  ///   that lags ends with `compacted`. It concerns this member only, and needs a quorum.
  /// - Returns: The last index that the newest snapshot includes.
  /// - Throws: `diskFull`, `storageFailed`, `closed`, `cancelled`. The log stays as it was.
  @discardableResult
  public func compact(erasingHistory: Bool = false) async throws(ClusterError) -> LogIndex {
    try await compactAndReport(erasingHistory: erasingHistory).index
  }

  package func compactAndReport(erasingHistory: Bool) async throws(ClusterError) -> Compacted {
    // The snapshot of a follower that lags would still have what was just deleted.
    if erasingHistory { try await confirmRead() }
    return try await queue.ask { .compact($0, erasingHistory: erasingHistory) }
  }
}
