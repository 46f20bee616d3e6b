import AionLog
public import AionNode

extension DurableControlPlane {
  /// Opens the control plane in a directory, or begins a new one in a directory that is missing or
  /// empty.
  ///
  /// A crash can leave the last log batch incomplete. Such a batch was never acknowledged. It is
  /// dropped, and `recoveryReport` mentions it. With any other damage, the opening fails and leaves
  /// the files as they are; `aionlog verify` explains the damage.
  ///
  /// However long the log is, opening needs little more memory than the state itself. If the task
  /// is cancelled, the opening ends soon and changes nothing.
  ///
  /// - Parameters:
  ///   - path: The data directory. Its parent must exist. The directory is created with mode 0700,
  ///     files with 0600.
  ///   - progress: Called often while the directory is opened, on another thread.
  /// - Throws: `NodeFault`, which names the file: it is damaged, or belongs to another cluster or a
  ///   newer release; or the directory is used by another process, is read-only, belongs to another
  ///   user, or is no directory. `cancelled`. On a full disk the opening succeeds, and writes are
  ///   refused with `diskFull`.
  public static func open(
    at path: String, configuration: DurableConfiguration = DurableConfiguration(),
    progress: (@Sendable (OpeningStage) -> Void)? = nil
  ) async throws(NodeFault) -> DurableControlPlane {
    let setup = MemberSetup(
      path: path, storage: configuration, options: configuration.nodeOptions,
      identity: { (directory) throws(NodeFault) in
        try DataDirectory.identity(of: directory, for: configuration.nodeID)
      }, progress: progress)
    return DurableControlPlane(try await OpenMember.start(setup))
  }
}

extension DurableConfiguration {
  var nodeOptions: NodeOptions {
    var limits = LogLimits(segmentSize: segmentSize, preallocation: preallocation)
    (limits.historySize, limits.historyTime) = (historySize, historyTime)
    return NodeOptions(log: limits, snapshotAfter: snapshotAfter, keptEntries: keptEntries)
  }
}
