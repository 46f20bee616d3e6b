package import AionCatalog
package import AionLog
package import AionModel
package import AionRaft

/// The state that a data directory still has, with every entry in it, committed or not. The writes
/// that were acknowledged last may be among the entries that the directory does not know to be
/// committed.
package struct SurvivingState: Sendable {
  package var snapshot: ClusterSnapshot
  package var identity: LogIdentity
  /// The newest entry.
  package var last: LogPosition
  /// The time of the newest entry or snapshot; nil if it is not known.
  package var time: WallTime?
  /// The last entry that the directory knows to be committed.
  package var commit: LogIndex
  /// The membership after the newest entry.
  package var membership: Membership
  /// The damage, and the missing end of the log.
  package var lost: [LogDamage]
  /// Whether the directory has everything that its member ever acknowledged. An old copy of a
  /// directory may look so, too.
  package var isWhole: Bool

  /// - Parameter directory: A scratch copy, because opening a directory changes it.
  /// - Throws: The faults of opening a member's directory.
  package init(
    in directory: some LogDirectory, observer: OpeningObserver? = nil
  ) throws(NodeFault) {
    try self.init(reading: directory, observer)
  }

  private init<Directory: LogDirectory>(
    reading directory: Directory, _ observer: OpeningObserver?
  ) throws(NodeFault) {
    let written = try NodeFault.wrapping { () throws(LogFault) in
      try LogIdentity.read(from: directory)
    }
    guard let written else {
      throw .log(
        .damaged(
          LogDamage(file: "identity", offset: .zero, after: .zero, finding: .identityMissing)))
    }
    let replay = Replay<Directory, ClusterState>(
      founders: [written.replica], options: NodeOptions(), observer: observer)
    do throws(LogFault) {
      let (log, recovered) = try Log.open(
        directory, as: written, successor: Incarnation(.max),
        limits: LogLimits(preallocation: .zero, growth: .zero), replay: replay)
      try replay.apply(recovered.entries[...])
      (last, commit) = (log.last, log.hardState.commit)
      lost = recovered.report.lost + [recovered.report.missingEnd].compactMap(\.self)
      isWhole = lost.isEmpty && log.group?.recovery == nil
    } catch {
      throw replay.fault ?? .log(error)
    }
    identity = written
    time = replay.time == .epoch ? nil : replay.time
    membership = replay.origin.membership
    snapshot = try replay.takeMachine().snapshot
  }
}
