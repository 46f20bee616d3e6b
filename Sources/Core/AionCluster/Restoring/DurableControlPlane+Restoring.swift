import AionLog
public import AionModel

extension DurableControlPlane {
  /// Founds a new control plane from a backup, in a directory that is missing or empty. Open the
  /// directory afterwards.
  ///
  /// The new control plane has another cluster ID, and no sessions of clients. It never uses a
  /// version, an epoch or an ID that the old one may have used after the backup.
  ///
  /// - Parameter source: A file from `backup(to:)` or `aionctl snapshot save`, a data directory, or
  ///   a snapshot out of one. It is not changed.
  /// - Throws: The reason why the backup cannot be read or the directory cannot be written. The
  ///   directory still counts as empty then, so you can try again.
  @discardableResult
  public static func restore(
    _ source: String, into path: String,
    configuration: DurableConfiguration = DurableConfiguration()
  ) async throws(ClusterError) -> RestoreReport {
    try await restore(source, into: path, configuration: configuration, trustsClock: false)
  }

  /// As `restore(_:into:configuration:)`.
  ///
  /// - Parameter trustsClock: Whether this machine's clock is right although it is behind the
  ///   backup, whose clock ran ahead. If the clock is in fact slow, numbers may be given out twice.
  @discardableResult
  public static func restore(
    _ source: String, into path: String,
    configuration: DurableConfiguration = DurableConfiguration(), trustsClock: Bool
  ) async throws(ClusterError) -> RestoreReport {
    let identity = LogIdentity(
      cluster: ClusterID(.random(in: 1...UInt128.max)), replica: 1,
      nodeName: configuration.nodeID.name)
    var restoration = Restoration(path: path, identity: identity)
    restoration.trustsClock = trustsClock
    return try await restoration.run(from: source)
  }
}

extension Restoration {
  /// Restores on a new thread, with the time of this machine.
  package func run(from source: String) async throws(ClusterError) -> RestoreReport {
    try await DedicatedThread.run { () throws(ClusterError) in try run(from: source, now: .now) }
  }
}
