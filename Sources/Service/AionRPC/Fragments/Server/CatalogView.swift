public import AionCatalog
public import AionModel

/// A process's view of the catalog, and a way to wait for a newer one: the port of a fragment
/// server.
public protocol CatalogView: Sendable {
  /// The known state at its current version, unaffected by later changes.
  func snapshot() -> ClusterSnapshot

  /// Waits until everything up to `index` is known.
  ///
  /// - Throws: `unreachable` when it does not come in time; `cancelled`, `closed`.
  func waitFor(_ index: LogIndex, within timeout: Duration?) async throws(ClusterError)
}

extension CachedControlPlane: CatalogView {}
