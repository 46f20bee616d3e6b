import AionCluster
import AionLog
package import AionModel
import AionRaft

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

extension RepairPlan {
  /// Refuses what `write` would refuse, before anything is written.
  package func requireWritable(
    _ data: DataDirectory, into path: String, acceptingLossFrom acceptedLoss: LogIndex?,
    now: WallTime
  ) throws {
    if let firstLost, firstLost != acceptedLoss {
      throw RepairRefusal(
        reason: "entry \(firstLost.words) and all after it would be missing in the new directory. "
          + "To accept that, add --accept-loss \(firstLost)")
    }
    _ = try group(of: data, now: now)
    try Self.requireNothing(at: path)
  }

  /// Makes the new directory. The damaged one is not changed.
  ///
  /// After a crash the new directory is incomplete. Begin again with another one.
  ///
  /// - Parameters:
  ///   - acceptedLoss: Must be `firstLost` if entries are lost.
  ///   - now: Used in file headers, and for an incarnation that no other directory has.
  package func write(
    from data: DataDirectory, into path: String, acceptingLossFrom acceptedLoss: LogIndex?,
    now: WallTime
  ) throws {
    try requireWritable(data, into: path, acceptingLossFrom: acceptedLoss, now: now)
    let group = try group(of: data, now: now)
    let earlier = try AcceptedLoss.read(in: data)
    let new = try PosixLogDirectory(path: path, creating: true)
    // Written first, so that no crash leaves the shorter log without it.
    let accepted = firstLost.map { [AcceptedLoss(first: $0, time: now)] } ?? []
    try AcceptedLoss.write(earlier + accepted, to: new)
    // The log begins before the snapshot is copied, so that opening finds the snapshot to be newer.
    _ = try Log.open(new, as: identity, beginning: group, now: now)
    if let snapshot {
      try copy(SnapshotStore<PosixLogDirectory>.fileName(snapshot), from: data, to: path)
    }
    let (log, _) = try Log.open(new, as: identity, beginning: group, now: now)
    try writeEntries(of: data, to: log)
    log.close()
    if FileManager.default.fileExists(atPath: data.path + "/peers") {
      try FileManager.default.copyItem(atPath: data.path + "/peers", toPath: path + "/peers")
    }
  }

  private static func requireNothing(at path: String) throws {
    let present = try? FileManager.default.contentsOfDirectory(atPath: path)
    guard present?.isEmpty ?? !FileManager.default.fileExists(atPath: path) else {
      throw RepairRefusal(reason: "\(path) is there already, and not empty; name a new directory")
    }
  }

  /// The group record of the new directory. A member of a larger group that has lost data must
  /// recover before it votes.
  private func group(of data: DataDirectory, now: WallTime) throws -> GroupRecord {
    let incarnation = Incarnation(max(1, UInt64(bitPattern: now.nanosecondsSince1970)))
    guard var group = data.group else {
      let snapshots = examination.snapshots.compactMap(\.description?.metadata.membership)
      let known = examination.log.members.union(data.peers.keys)
        .union(snapshots.flatMap(\.members))
      guard known.isSubset(of: [identity.replica]) else {
        throw RepairRefusal(
          reason:
            "what this member knew of its group is lost; if the others have a leader, remove it "
            + "from the group, and run aiond join --set-aside")
      }
      return GroupRecord(incarnation: incarnation, founders: [identity.replica])
    }
    // The new directory replaces the old one, so it is not treated as a copy. But a lone copy that
    // has not skipped must still do so.
    if isAlone, data.isCopy { group.markAsCopy() } else { group.settle(at: nil) }
    // With a lost batch, a vote may be lost that no other directory has.
    guard mayLackVote || firstLost != nil || !taken.isEmpty, !isAlone else { return group }
    let hasBegun = group.beginRecovery(
      of: identity.replica, as: incarnation, damage: damages.first ?? "", isSettled: true)
    guard hasBegun else {
      throw RepairRefusal(reason: "this member has lost its data too often; let a new one join")
    }
    return group
  }

  private func copy(_ name: String, from data: DataDirectory, to path: String) throws {
    let target = path + "/snapshots/" + name
    let source = examination.newest?.isSpare == true ? spareSnapshotName : "snapshots/" + name
    try FileManager.default.copyItem(atPath: data.path + "/" + source, toPath: target)
    let folder = try PosixLogDirectory(path: path + "/snapshots", creating: false)
    try folder.open(name, for: .updating).sync()
  }

  /// Writes the entries of another directory. They also replace what the lost entries had replaced.
  private func fill(
    _ gap: FilledGap, of log: Log<PosixLogDirectory>, after start: LogIndex
  ) throws {
    guard let entries = try gap.entries(), let newest = entries.last else {
      throw RepairRefusal(
        reason: "\(gap.range.entryWords) cannot be taken any more from \(gap.source.path); begin "
          + "again with another new directory")
    }
    let term = max(log.hardState.term, newest.term)
    try log.append(hardState: HardState(term: term, commit: start), entries: entries)
  }

  /// The commit index of the new log. Lost entries may have replaced those that were not yet
  /// committed.
  private func commit(after start: LogIndex) -> LogIndex {
    let log = examination.log
    return firstLost == nil
      ? log.commit : log.findings.first { $0.previous.index >= start }?.commit ?? start
  }

  private func writeEntries(of data: DataDirectory, to log: Log<PosixLogDirectory>) throws {
    let hasSegments = !examination.log.segments.isEmpty
    guard hasSegments || filledEnd != nil else { return }
    let start = snapshot ?? .zero
    let old = hasSegments ? try copyEntries(of: data, to: log) : HardState()
    if let entries = filledEnd?.entries {
      let term = max(log.hardState.term, entries.last?.term ?? .zero)
      try log.append(hardState: HardState(term: term, commit: start), entries: entries)
    }
    guard log.last.index == last else { throw Self.changed(after: log.last.index) }
    var state = log.hardState
    state.term = max(state.term, old.term)
    state.vote = old.term == state.term ? old.vote : nil
    state.commit = max(start, min(commit(after: start), log.last.index))
    try log.append(hardState: state)
    try log.sync()
  }

  /// Writes the entries before `filledEnd`.
  ///
  /// - Returns: The newest hard state of the damaged log.
  private func copyEntries(
    of data: DataDirectory, to log: Log<PosixLogDirectory>
  ) throws -> HardState {
    let last = filledEnd?.range.lowerBound.previous ?? self.last
    // The directory is opened anew, because `NextStart` sets damaged files aside in its copy in
    // memory.
    var old = try DataDirectory(path: data.path).log()
    let start = snapshot ?? .zero
    var gaps = filled
    while true {
      do throws(LogFault) {
        guard let event = try old.next() else { break }
        guard case .batch(_, let batch) = event else { continue }
        let entries = batch.entries.filter { $0.index > start && $0.index <= last }
        guard let first = entries.first else { continue }
        guard first.index <= log.last.index.next else { continue }
        let term = max(log.hardState.term, entries.last?.term ?? .zero)
        try log.append(hardState: HardState(term: term, commit: start), entries: entries)
      } catch {
        guard case .damaged(let damage) = error else { throw error }
        if case .damage(damage) = loss.doubt?.cause { break }
        if let place = gaps.firstIndex(where: { $0.damage == damage }) {
          try fill(gaps.remove(at: place), of: log, after: start)
        }
        try old.passDamage()
      }
    }
    guard gaps.isEmpty else { throw Self.changed(after: log.last.index) }
    return old.hardState
  }

  private static func changed(after index: LogIndex) -> RepairRefusal {
    RepairRefusal(
      reason: "entry \(index.next.words) cannot be taken any more from where it was; begin again "
        + "with another new directory")
  }
}
