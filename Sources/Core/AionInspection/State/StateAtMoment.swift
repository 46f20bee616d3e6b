package import AionCatalog
import AionLog
package import AionModel
import AionRaft

/// The complete state after one entry of the log.
package struct StateAtMoment: Sendable {
  package var snapshot: ClusterSnapshot
  /// The time of the last entry in the state; nil if it is unknown.
  package var time: WallTime?
  /// The lost end of the log, if the moment may lie in it. `snapshot` is then an earlier state.
  package var missingEnd: MissingEnd?
  /// The first entry in the state that is not known to be committed; nil if all are.
  package var firstUndecided: LogIndex?
  /// The cluster whose state it is; nil if that is unknown.
  private var cluster: ClusterID?
  /// The time of the snapshot with which the state began; nil if it is unknown.
  private var snapshotTime: WallTime?
  /// Whether the group may have acknowledged more by that moment: the state is from a backup that
  /// no leader has confirmed, or from a member of several whose log ends earlier.
  private var isUnconfirmed = false

  /// - Parameters:
  ///   - moment: Nil for the last entry.
  ///   - includesUndecided: Whether entries count that are not known to be committed.
  /// - Throws: `UnknownState`; `LogFault` if the log is damaged before that moment.
  package init(of data: DataDirectory, at moment: Moment?, includesUndecided: Bool = false) throws {
    let moment = moment ?? .index(LogIndex(.max))
    let ordinary = Result {
      guard let replay = try StateReplay(of: data, upTo: moment) else {
        throw UnknownState(reason: try Self.reason(data, moment))
      }
      return try Self(from: replay, of: data, at: moment, includesUndecided)
    }
    let found = try? ordinary.get()
    guard found == nil || found?.missingEnd != nil,
      let spare = StateReplay(spareOf: data, upTo: moment),
      spare.applied > found?.snapshot.applied ?? .zero
    else {
      self = try ordinary.get()
      return
    }
    let description = try data.spare.read()?.description
    // If the spare snapshot has everything, the damaged log need not be read at all.
    let namesEntry = if case .index(let index) = moment { index != LogIndex(.max) } else { false }
    let end = data.isCovered(by: description) && !namesEntry ? .index(spare.applied) : moment
    self = try Self(from: spare, of: data, at: end, includesUndecided)
    snapshotTime = description?.createdAt
  }

  private init(
    from replay: StateReplay, of data: DataDirectory, at moment: Moment, _ includesUndecided: Bool
  ) throws {
    let end = if case .index(let index) = moment { index } else { LogIndex(.max) }
    let skip = data.skips.first { $0.base.index > replay.applied && $0.isAfter(moment) }
    var log = try CommittedReplay(
      replay, of: data, through: min(end, skip?.base.index.previous ?? end), skips: false,
      includesUndecided: includesUndecided)
    cluster = data.identity?.cluster
    let created = try? data.snapshots()?.read(at: replay.applied).description.createdAt
    snapshotTime = created == .epoch ? nil : created
    var isReached = replay.applied == end
    while !isReached, case .entry(let entry)? = try log.next() {
      isReached = !entry.isWithin(moment)
      guard !isReached else { break }
      _ = try log.replay.applyReadable(entry)
      firstUndecided = log.firstUndecided
      if entry.proposedAt != .epoch { time = entry.proposedAt }
      isReached = entry.index == end
    }
    snapshot = log.replay.state.snapshot
    guard !isReached else { return }
    if let skip {
      guard case .index = moment else { return }
      throw UnknownState(
        reason: "this directory was a copy, and its log skips from entry \(snapshot.applied.words) "
          + "to \(skip.base.index.words); only its original can have the entries between",
        isSkipped: true)
    }
    missingEnd = log.stream.missingEnd
    isUnconfirmed = !data.isAlone
    guard end != LogIndex(.max) else { return }
    throw UnknownState(
      reason: "the last entry \(includesUndecided ? "" : "that is known to be committed ")is "
        + snapshot.applied.words
        + (missingEnd.map { "; \($0.words)" } ?? ""))
  }

  /// The state in a file that `aionctl snapshot save` has written.
  package init(_ backup: CatalogBackup) {
    snapshot = backup.snapshot
    time = backup.savedAt
    cluster = backup.cluster
    isUnconfirmed = backup.isUnconfirmed
  }

  /// A backup of this state, as if it had been saved at the time of its last entry.
  ///
  /// - Throws: `UnknownState` for the state before the first entry.
  package func backup() throws(UnknownState) -> CatalogBackup {
    guard snapshot.applied > .zero else {
      throw UnknownState(reason: "no entry was written by then, so there is nothing to save")
    }
    var backup = CatalogBackup(snapshot, savedAt: time ?? snapshotTime, cluster: cluster)
    backup.isUnconfirmed =
      isUnconfirmed || firstUndecided != nil || missingEnd != nil || snapshot.cluster.isBehindHosts
    return backup
  }

  /// Says which entries in the state may yet be replaced; nil if none.
  package var remarkOnUndecided: String? {
    firstUndecided.map {
      "the state includes \(($0...snapshot.applied).entryWords), not known to be committed: "
        + "the log records a commit only with its next batch. The state before is that of entry "
        + "\($0.previous)"
    }
  }

  private static func reason(_ data: DataDirectory, _ moment: Moment) throws -> String {
    let oldest = try data.snapshots()?.indexes().first
    return oldest.map {
      "what was before entry \($0.words) is not in this directory any more: the oldest snapshot "
        + "ends there"
    } ?? "the log does not begin at its first entry, and there is no snapshot that holds"
  }
}

/// The reason why a state is unknown.
package struct UnknownState: Error, CustomStringConvertible {
  package var reason: String
  /// Whether the log has skipped the entry, so that this directory never had the state.
  var isSkipped = false

  package var description: String { reason }
}

extension Entry {
  /// A leader's first entry has no time, and belongs to the moment of the entry before it.
  fileprivate func isWithin(_ moment: Moment) -> Bool {
    switch moment {
    case .index(let last): index <= last
    case .time(let last): proposedAt <= last
    }
  }
}
