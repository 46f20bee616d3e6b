import AionCatalog
import AionLog
package import AionModel
import AionNode

/// Founds a new group in a data directory, from a backup or from a member's directory.
///
/// All files are first written into a folder inside the data directory. Once they are complete,
/// they are moved up, the file `identity` last. Until then the data directory counts as empty, and
/// the next attempt removes the files of an interrupted one.
package struct Restoration: Sendable {
  /// The data directory of the new member.
  package var path: String
  /// The identity of the new member. The first half of its cluster is replaced, to name the origin.
  package var identity: LogIdentity
  /// Whether the clock is right although it is behind the backup.
  package var trustsClock = false
  /// Whether the new cluster names no origin, so that no client takes it for the successor.
  package var isRehearsal = false
  private let wait: @Sendable (_ until: WallTime) -> Void

  /// Waits by the clock of this machine.
  package init(path: String, identity: LogIdentity) {
    self.init(path: path, identity: identity) { $0.waitUntilReached(atMost: .seconds(2)) }
  }

  /// - Parameter wait: Blocks until a time, which is at most two seconds after the `now` of `run`.
  package init(
    path: String, identity: LogIdentity, wait: @escaping @Sendable (_ until: WallTime) -> Void
  ) {
    self.path = path
    self.identity = identity
    self.wait = wait
  }

  /// The name of that folder. If there is one without a file `identity` beside it, a restoration
  /// was interrupted.
  static let folderName = "restoring"
  private static let lockName = "LOCK"

  /// Whether a restoration was interrupted in this directory. It then contains files, but no
  /// control plane.
  package static func isInterrupted(at path: String) -> Bool {
    guard let names = try? PosixLogDirectory(path: path, creating: false).names() else {
      return false
    }
    return names.contains(folderName) && !names.contains("identity")
      && !names.contains("identity.copy")
  }

  /// Reads the source and writes the directory; blocks for as long as that takes.
  ///
  /// - Parameter source: A file of `aionctl snapshot save`, a data directory, or a snapshot out of
  ///   one. It is not changed.
  /// - Throws: The reason why no group was founded. The data directory still counts as empty then.
  package func run(from source: String, now: WallTime) throws(ClusterError) -> RestoreReport {
    try run(from: source, now: now) { () throws(ClusterError) in try Backup(from: source) }
  }

  /// Restores from the directories of several members.
  package func run(
    from survivors: Survivors, now: WallTime
  ) throws(ClusterError) -> RestoreReport {
    try run(from: survivors.newest.path, now: now) { () throws(ClusterError) in Backup(survivors) }
  }

  private func run(
    from source: String, now: WallTime, reading: () throws(ClusterError) -> Backup
  ) throws(ClusterError) -> RestoreReport {
    let root = try ClusterError.naming(path) { () throws(NodeFault) in
      try DataDirectory.open(at: path)
    }
    let lock = try ClusterError.naming(path) { () throws(FileError) in
      try root.lock(Self.lockName)
    }
    defer { withExtendedLifetime(lock) {} }
    try ClusterError.naming(path) { () throws(FileError) in try clear(root) }
    let backup = try reading()
    let state = try backup.snapshot.refounded(
      at: now, savedAt: backup.savedAt, trustsClock: trustsClock)
    // The next restoration must not choose the same second, which would give the same numbers.
    wait(state.endOfFirstSecond)
    var identity = identity
    let random = UInt64(truncatingIfNeeded: identity.cluster.rawValue)
    if !isRehearsal { identity.cluster = (backup.cluster ?? 0).restored(random: random) }
    try ClusterError.naming(path) { () throws(NodeFault) in
      try write(state, as: identity, into: root, now: now)
    }
    return RestoreReport(
      cluster: identity.cluster, source: source, savedAt: backup.savedAt,
      saved: backup.snapshot.applied,
      begins: state.applied.next, state: state,
      doubts: backup.doubts + backup.snapshot.doubtsAboutTransactions)
  }

  /// Removes the files of an interrupted restoration; refuses a directory with a member's data.
  private func clear(_ root: PosixLogDirectory) throws(FileError) {
    let names = try root.names()
    let own = [
      "identity", "identity.copy", "group", "group.copy", "log", "snapshots", spareSnapshotName,
    ]
    let present = names.filter(own.contains)
    guard names.contains(Self.folderName) else {
      guard let first = present.first else { return }
      throw FileError(.exists, .create, path: root.child(first))
    }
    guard !present.contains("identity"), !present.contains("identity.copy") else {
      throw FileError(.exists, .create, path: root.child("identity"))
    }
    for name in present + [LogReach.fileName, Self.folderName] where names.contains(name) {
      try root.removeTree(name)
    }
    try root.sync()
  }

  private func write(
    _ state: ClusterSnapshot, as identity: LogIdentity, into root: PosixLogDirectory, now: WallTime
  ) throws(NodeFault) {
    do throws(LogFault) {
      let folder: PosixLogDirectory
      do throws(FileError) {
        folder = try root.directory(Self.folderName, creating: true)
        try root.sync()
      } catch {
        throw .file(error)
      }
      try Refounding.write(
        state, as: identity, incarnation: Incarnation(.random(in: 1...UInt64.max)), into: folder,
        now: now)
      do throws(FileError) { try moveUp(folder, to: root) } catch { throw LogFault.file(error) }
    } catch {
      throw .log(error)
    }
  }

  private func moveUp(
    _ folder: PosixLogDirectory, to root: PosixLogDirectory
  ) throws(FileError) {
    for name in ["log", "snapshots", "group", "group.copy", LogReach.fileName, spareSnapshotName] {
      try folder.move(name, to: root)
    }
    try root.sync()
    // From here on the directory has a control plane. The next opening writes `identity.copy`.
    try folder.move("identity", to: root)
    try root.sync()
    try root.removeTree(Self.folderName)
    try root.sync()
  }
}

/// The backup that a new group was founded from.
public struct RestoreReport: Hashable, Sendable {
  /// The identity of the new group.
  public var cluster: ClusterID
  /// The file or directory that it came from.
  public var source: String
  /// The time at which the backup was saved; nil if it is not known.
  public var savedAt: WallTime?
  /// The newest entry that it includes.
  public var saved: LogIndex
  /// The first entry of the new log. Versions and IDs continue from there.
  public var begins: LogIndex
  /// The numbers of databases, shards and nodes in the new group.
  public var databases: Int
  public var shards: Int
  public var nodes: Int
  /// Data that may be missing, a sentence each.
  public var doubts: [String]

  init(
    cluster: ClusterID, source: String, savedAt: WallTime?, saved: LogIndex, begins: LogIndex,
    state: ClusterSnapshot,
    doubts: [String]
  ) {
    self.cluster = cluster
    self.source = source
    self.savedAt = savedAt
    self.saved = saved
    self.begins = begins
    databases = state.databases().count
    shards = state.shardCount
    nodes = state.nodes().count
    self.doubts = doubts
  }
}
