import AionModel
import AionRaft

// Works around damage without the help of other members, if that loses nothing
// (Docs/Reference/LogFormat.md, "The spare snapshot").

extension LogOpening {
  typealias Opened = (log: Log<Directory>, recovered: Recovered)

  private var spare: SpareSnapshot<Directory> {
    SpareSnapshot(in: root, owner: identity.owner, limits: limits)
  }

  private var hasSetAside: Bool { isCovered && reach == nil }

  /// Opens the directory as it is, or else with its spare snapshot.
  mutating func openWithoutLoss(now: WallTime) throws(LogFault) -> Opened {
    do throws(LogFault) { return try Log.open(self, now: now) } catch {
      guard let damage = error.loss, group?.recovery == nil else { throw error }
      let (intact, damaged) = try newestSnapshot()
      let copied = copySpare(ifAfter: intact?.metadata.position.index ?? .zero)
      isCovered = try snapshotHasEverything()
      guard copied != nil || isCovered else { throw error }
      do throws(LogFault) {
        var opened = try openAgain(now: now)
        opened.recovered.report.note(workedAround: damage, besides: damaged, spare: copied)
        // The copy of the spare snapshot may have replaced a damaged file.
        opened.log.note(survived: damaged.filter { $0.after != copied })
        if !hasSetAside, !damaged.contains(damage) { opened.log.note(survived: [damage]) }
        return opened
      } catch {
        // A directory that is refused stays as it was found.
        if let copied, !hasSetAside, !damaged.contains(where: { $0.after == copied }) {
          try? snapshots.directory.remove(SnapshotStore<Directory>.fileName(copied))
        }
        isCovered = false
        throw error
      }
    }
  }

  /// - Returns: The index of the new snapshot; nil if the spare one is of no use.
  private func copySpare(ifAfter newest: LogIndex) -> LogIndex? {
    guard let index = spare.verifiedIndex(), index > newest,
      (try? spare.copy(to: snapshots, at: index)) != nil
    else { return nil }
    return index
  }

  /// Whether the log was closed by a lone member, and the newest snapshot includes its last entry.
  private func snapshotHasEverything() throws(LogFault) -> Bool {
    guard let reach, reach.concerns(group), let snapshot = try newestSnapshot().0?.metadata
    else { return false }
    return reach.isCovered(by: snapshot, of: identity.replica, in: root)
  }

  /// Damage that reading can pass stays in place, because the log behind it is history.
  private mutating func openAgain(now: WallTime) throws(LogFault) -> Opened {
    var roundsLeft = isCovered ? Self.maximumRounds : 0
    while true {
      do throws(LogFault) { return try Log.open(self, now: now) } catch {
        guard let damage = error.loss, damage.file != spareSnapshotName, roundsLeft > 0 else {
          throw error
        }
        roundsLeft -= 1
        // The log ends early from now on, and that is no finding.
        reach = nil
        do throws(FileError) { try setAside(damage) } catch { throw LogFault(error) }
      }
    }
  }

  /// The spare snapshot was made from the log, so the log must lead to it.
  ///
  /// - Parameter isCurrent: Whether the log agrees with the snapshot that the scan began with.
  func checkSpare(against scan: inout Scan, isCurrent: Bool) throws(LogFault) {
    guard group?.recovery == nil, let index = spare.statedIndex else { return }
    let last = scan.sequence.last.index
    let covered = scan.recovery.snapshot?.metadata.position.index ?? .zero
    if covered == index, last >= index, !isCurrent {
      throw .damaged(
        LogDamage(file: spareSnapshotName, offset: .zero, after: .zero, finding: .strayRecord))
    }
    guard last < index, !isCovered else { return }
    let missing =
      scan.recovery.report.missingEnd
      ?? LogDamage(
        file: logDirectoryName, offset: .zero, after: last,
        finding: .undecodableRecord(
          reason: LogReach.endsEarly + "to entry \(index), which \(spareSnapshotName) includes"))
    guard covered >= index else { throw .damaged(missing) }
    scan.recovery.note(missingEnd: missing)
  }
}

extension LogFault {
  /// The damage, if the disk has lost data.
  var loss: LogDamage? {
    if case .damaged(let damage) = self, damage.finding.isLoss { damage } else { nil }
  }
}

extension RecoveryReport {
  fileprivate mutating func note(
    workedAround damage: LogDamage, besides snapshots: [LogDamage], spare: LogIndex?
  ) {
    usedSpare = spare
    damagedSnapshots = snapshots
    guard coveredDamage.isEmpty, snapshots.isEmpty, missingEnd != damage else { return }
    coveredDamage = [damage]
  }
}

extension LogDirectory {
  /// Creates the folder of the segments, if it is gone and the spare snapshot has every entry.
  func replaceLostLog(
    of identity: LogIdentity, _ group: inout GroupRecord?, _ reach: LogReach?, _ limits: LogLimits
  ) throws(LogFault) {
    let spare = SpareSnapshot(in: self, owner: identity.owner, limits: limits)
    guard let reach, reach.isClosed, reach.concerns(group),
      (try? names())?.contains(where: { $0.lowercased() == logDirectoryName }) == false,
      let metadata = try? spare.read()?.description.metadata,
      reach.isCovered(by: metadata, of: identity.replica, in: self), spare.verifiedIndex() != nil
    else { return }
    // The new folder has another mark, and must not make the directory look like a copy.
    if !looksCopied(by: group, reach) {
      group?.settle(at: nil)
      try group?.write(to: self)
    }
    do throws(FileError) {
      _ = try directory(logDirectoryName, creating: true)
      try sync()
    } catch {
      throw LogFault(error)
    }
  }
}
