package import AionLog
public import AionNode
package import AionPlane

extension DurableControlPlane {
  /// Opens the control plane in a directory, or begins a new one in a directory that is missing or
  /// empty.
  ///
  /// A crash can leave the last log batch incomplete. Such a batch was never acknowledged. It is
  /// dropped, and `recoveryReport` mentions it, as it does damage that a snapshot makes up for.
  /// With any other damage, the opening fails and leaves the files as they are.
  ///
  /// A directory that is known to lack acknowledged writes is refused, because it would give out
  /// their ids again; `restore` takes it. So is the directory of one voter among several, and an
  /// empty one whose folder of backups has a backup with data.
  ///
  /// A copy of a directory opens. Before its first write or watch, its log index jumps to a number
  /// that its original cannot have reached, which takes up to a second and the time of a snapshot.
  /// The copy keeps its keys, locks, sessions and history. If you only read, its state, log and
  /// snapshots stay as they are. `recoveryReport.isCopy` is true at each opening until the jump.
  ///
  /// Keys whose deadlines have passed by this machine's clock are deleted before it returns, unless
  /// the disk is full. An event says how many they were.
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
  ///   user, is no directory, or is on a file system that cannot lock files or sync folders.
  ///   `cancelled`. On a full disk the opening succeeds, and writes are refused with `diskFull`.
  public static func open(
    at path: String, configuration: DurableConfiguration = DurableConfiguration(),
    progress: (@Sendable (OpeningStage) -> Void)? = nil
  ) async throws(NodeFault) -> DurableControlPlane {
    var setup = MemberSetup(embedding: path, configuration)
    setup.progress = progress
    return await DurableControlPlane(try await OpenMember.start(setup), configuration)
  }

  /// Opens the control plane on a simulated disk.
  package static func open(
    on disk: InMemoryDisk, configuration: DurableConfiguration = DurableConfiguration(),
    clock: KeyClock = KeyClock()
  ) async throws(NodeFault) -> DurableControlPlane {
    try await open(on: disk, configuration: configuration, clock: clock, mark: nil) { _ in nil }
  }

  static func open(
    on disk: InMemoryDisk, configuration: DurableConfiguration, clock: KeyClock, mark: String?,
    writer: (EmbeddedLog) -> (any EmbeddedWriter)?
  ) async throws(NodeFault) -> DurableControlPlane {
    var configuration = configuration
    // A simulated state must not reach a real folder.
    configuration.backups = nil
    var setup = MemberSetup(embedding: "simulated disk", configuration)
    setup.simulate(on: disk)
    setup.clock = clock
    return await DurableControlPlane(
      try await OpenMember.start(setup), configuration, simulatedMark: mark, writer: writer)
  }
}

extension MemberSetup {
  fileprivate init(embedding path: String, _ configuration: DurableConfiguration) {
    self.init(
      path: path, storage: configuration, options: configuration.nodeOptions,
      identity: { (directory) throws(NodeFault) in
        try DataDirectory.identity(of: directory, for: configuration.nodeID)
      })
    options.hasPeers = false
    options.electsAtFirstWrite = true
    // Without a group there are no ticks. The check of the files takes their place, once a second.
    options.markRenewal = 60
  }
}

extension DurableConfiguration {
  var nodeOptions: NodeOptions {
    var limits = LogLimits(segmentSize: segmentSize, preallocation: preallocation)
    (limits.historySize, limits.historyTime) = (historySize, historyTime)
    limits.keepsAllFiles = keepsAllFiles
    if chosenHistorySize == nil { limits.recentHistory = historyTime }
    var options = NodeOptions(log: limits, snapshotAfter: snapshotAfter, keptEntries: keptEntries)
    options.isMoved = isMoved
    options.skipsAsCopy = true
    return options
  }
}
