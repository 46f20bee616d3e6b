package import AionCatalog
package import AionLog
package import AionModel
import AionRaft

/// Writes the data directory of a new group of one, which starts with a given state.
package enum Refounding {
  /// - Parameters:
  ///   - state: The first state. The first entry of the log is the one after `state.applied`.
  ///   - directory: An empty directory. It is unusable before this function has returned.
  package static func write<Directory: LogDirectory>(
    _ state: ClusterSnapshot, as identity: LogIdentity, incarnation: Incarnation,
    into directory: Directory, now: WallTime
  ) throws(LogFault) {
    var group = GroupRecord(incarnation: incarnation, founders: [identity.replica])
    _ = group.learn(.init(identity.replica, incarnation))
    group.noteMember(identity.replica)
    let (log, _) = try Log.open(directory, as: identity, beginning: group, now: now)
    let position = LogPosition(term: 1, index: state.applied)
    let metadata = SnapshotMetadata(
      position: position, membership: Membership(voters: [identity.replica]))
    try ClusterState.write(state, metadata, to: log.snapshots, now: now)
    try log.noteSnapshot(at: position.index)
    try log.startOver(after: position)
    try log.removeSuperseded()
    try ClusterState.write(state, metadata, to: log.spare.store, now: now)
    log.close()
  }
}
