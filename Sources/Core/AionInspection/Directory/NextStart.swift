import AionCatalog
import AionCluster
package import AionLog
package import AionModel
package import AionRaft
import AionWire

/// The result of the next start of a server, found by running the server's own code on a copy in
/// memory.
package struct NextStart: Sendable {
  package enum Outcome: Sendable {
    case opens
    /// The member has lost durable data, and gets it from the other members.
    case recovers
    case refuses(String)
  }

  package var outcome: Outcome
  /// Whether it is refused only because the directory is known to lack writes.
  package var needsRestore = false
  /// The report of the opening; nil if the files cannot be read.
  package var report: RecoveryReport?
  /// Whether the member recovers only because the directory is a copy or was moved.
  package var isCopy = false
  /// Whether the directory is the copy of a lone member's, and skips.
  var skips = false
  /// The entries that a copy lacks, in words.
  package var missing: String?
  /// The damage for which opening is refused.
  package var damage: LogDamage?
  package var snapshot: SnapshotDescription?
  package var hardState = HardState()
  package var last = LogPosition.zero
  /// The members of the group after the last committed entry.
  package var membership = Membership()
  /// The newest time of an entry.
  package var lastTime: WallTime?

  package init(of data: DataDirectory) {
    guard let identity = data.identity else {
      outcome = .refuses(data.identityDamage?.place ?? "it has no identity")
      damage = data.identityDamage
      return
    }
    // Read first, because opening rewrites the file.
    let reach = (try? LogReach.read(from: data.files)) ?? nil
    let observer = ReplayObserver()
    var fresh = GroupRecord(incarnation: 1, founders: [])
    _ = fresh.learn(.init(identity.replica, 1))
    var refusal: String?
    var isAlone = false
    do throws(LogFault) {
      let (log, recovered) = try Log.open(
        data.files, as: identity, beginning: fresh, successor: 2,
        limits: LogLimits(preallocation: .zero, growth: .zero), replay: observer, now: .epoch
      ) { findings in
        refusal = findings.refusalOfLoss(from: observer.membership)
        isAlone = findings.isAlone(from: observer.membership)
      }
      skips = isAlone && (recovered.report.isCopy || log.group?.recovery?.isCopy == true)
      try log.noticeCopy(as: 2, isMove: skips)
      isCopy = log.group?.recovery?.isCopy == true
      try observer.finish(recovered, through: log.hardState.commit)
      (report, snapshot) = (recovered.report, recovered.snapshot)
      if let end = recovered.report.missingEnd {
        let covered = recovered.snapshot?.metadata.position.index ?? .zero
        missing = reach?.missingEntries(after: max(end.after, covered))
      }
      (hardState, last) = (log.hardState, log.last)
      (membership, lastTime) = (observer.membership, observer.lastTime)
      outcome = log.group?.recovery == nil ? .opens : .recovers
      if let refusal {
        outcome = .refuses(refusal)
        needsRestore = true
      }
    } catch {
      if case .damaged(let found) = error { damage = found }
      // This says no next step. The next step depends on which other members have the data.
      outcome = .refuses(observer.refusal ?? damage?.place ?? error.description)
    }
  }
}

/// Reads the entries that a server would apply, without applying them.
private final class ReplayObserver: LogReplay {
  typealias Directory = ScratchDirectory

  let window = ByteCount.mebibytes(4)
  private(set) var membership = Membership()
  private(set) var lastTime: WallTime?
  private(set) var refusal: String?
  private var names = NodeNames()

  func begin(
    after snapshot: SnapshotDescription?, in store: SnapshotStore<ScratchDirectory>,
    group: GroupRecord?
  ) {
    membership = snapshot?.metadata.membership ?? Membership(voters: group?.founders ?? [])
    lastTime = snapshot.flatMap { $0.createdAt == .epoch ? nil : $0.createdAt }
  }

  func apply(_ entries: ArraySlice<Entry>) throws(LogFault) {
    for entry in entries {
      if entry.proposedAt != .epoch { lastTime = entry.proposedAt }
      switch entry.payload {
      case .command(let bytes):
        do throws(WireError) { _ = try CommandBatch(decoding: bytes, names: &names) } catch {
          refusal =
            "the command at index \(entry.index) cannot be read (\(error)); open it with "
            + "the newer release"
          throw .file(FileError(.cancelled, .read, path: "log"))
        }
      case .configuration(let change):
        if let changed = try? membership.applying(change) { membership = changed }
      case .empty: break
      }
    }
  }

  func advanced(to progress: LogProgress) {}

  /// Reads the committed entries that opening leaves to the replica.
  func finish(_ recovered: Recovered, through commit: LogIndex) throws(LogFault) {
    let committed = recovered.entries.prefix { $0.index <= commit }
    try apply(committed)
    for entry in recovered.entries.dropFirst(committed.count) where entry.proposedAt != .epoch {
      lastTime = entry.proposedAt
    }
  }
}
