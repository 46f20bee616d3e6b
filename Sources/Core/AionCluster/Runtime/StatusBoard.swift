import AionModel
import AionNode
import AionRaft
import Synchronization

/// The latest status that the member's thread has posted. Other threads read it here, because the
/// member's thread may be waiting for the disk.
final class StatusBoard: Sendable {
  /// The part that only members of a group have.
  struct GroupReport: Sendable {
    var role = RoleName.follower
    var leader: ReplicaID?
    var membership = Membership()
    var progress: [RaftStatus.Member] = []
    var isIntroduced = false
    var refusedEnvelopes = 0
    var installedSnapshots = 0
    var snapshotArrival: SnapshotArrival?
    var wonElections = 0
    var knownReplicas: [ReplicaID] = []
    var firstIncarnations: [Incarnation] = []
    var foundingMarks: FoundingMarks?
    var recoveringMembers: Set<ReplicaID> = []
    var stalls: [ReplicaID: Duration] = [:]
    var memberLevels: [MemberLevel] = []
    var unusedID = ReplicaID(0)
    var slowness = Slowness()
    /// As far as it is stretched now.
    var electionTimeout = Duration.zero
  }

  private struct State {
    var storage: DurableStatus
    var fault: NodeFault?
    var group = GroupReport()
    var historyStart: WallTime?
    /// When the thread last posted a report. It does at each tick.
    var reported = SuspendingClock.now
  }

  private let state: Mutex<State>

  init(_ status: DurableStatus) { state = Mutex(State(storage: status)) }

  var isWritable: Bool { state.withLock { $0.storage.health == .writable } }

  func post(_ status: NodeStatus, versions: (CatalogVersion, PlacementEpoch), disk: DiskUsage?) {
    state.withLock { state in
      state.storage.update(status, versions: versions, disk: disk)
      state.fault = status.fault
    }
  }

  func post(snapshot outcome: Result<LogIndex, ClusterError>) {
    let failure: ClusterError? = if case .failure(let error) = outcome { error } else { nil }
    state.withLock { $0.storage.snapshotFailure = failure }
  }

  func post(oldData advice: String?) { state.withLock { $0.storage.oldData = advice } }

  func post(corruptFiles files: [String]) {
    state.withLock { $0.storage.corruptFiles = files.isEmpty ? nil : files }
  }

  func post(historyStart time: WallTime?) { state.withLock { $0.historyStart = time } }

  func post(lostFiles report: String) { state.withLock { $0.storage.lostFiles = report } }

  func post(backupAt time: WallTime) { state.withLock { $0.storage.lastBackup = time } }

  func post(leftOverBackups paths: [String]) {
    state.withLock { $0.storage.leftOverBackups = paths.isEmpty ? nil : paths }
  }

  /// - Returns: Whether this is news.
  func post(backupFailure reason: String?) -> Bool {
    state.withLock { exchange(&$0.storage.backupFailure, with: reason) != reason }
  }

  func post(_ report: GroupReport, at now: SuspendingClock.Instant) {
    state.withLock { ($0.group, $0.reported) = (report, now) }
  }

  func status(queuedWrites: Int) -> DurableStatus {
    var status = state.withLock { $0.storage }
    status.queuedWrites = queuedWrites
    return status
  }

  var historyStart: WallTime? { state.withLock { $0.historyStart } }
  var fault: NodeFault? { state.withLock { $0.fault } }
  var group: GroupReport { state.withLock { $0.group } }

  /// The time since the thread last posted a report.
  func silence(at now: SuspendingClock.Instant) -> Duration {
    state.withLock { max(.zero, now - $0.reported) }
  }
}
