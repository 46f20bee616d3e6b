package import AionModel
import AionRaft

/// The state of a log when its directory got its newest mark (`PlaceMark`).
struct MarkedState: Equatable {
  var incarnation: Incarnation
  var last: LogPosition
  var hardState: HardState
}

extension Log {
  /// Detects that the directory is a copy. A copy may lack votes and acknowledgements that the
  /// member has given since the copy was made. The member then becomes a new instance, which counts
  /// for nothing until it has recovered.
  ///
  /// The signs of a copy are replaced only after the recovery is on record, so a crash in between
  /// does not hide them.
  ///
  /// - Parameters:
  ///   - successor: The incarnation of the new instance.
  ///   - isMove: Whether the operator states that the directory itself was moved. This also ends a
  ///     recovery whose only reason was the new place.
  /// - Throws: `damaged` if the directory was restored too often; the errors of `save`.
  package func noticeCopy(as successor: Incarnation, isMove: Bool) throws(LogFault) {
    guard var group, let place = root.mark(of: logDirectoryName) else { return }
    let looksCopied: Bool
    do throws(FileError) { looksCopied = try root.isCopy(of: group) || hasCopiedReach } catch {
      throw .file(error)
    }
    let isCopy = looksCopied && !isMove && group.mayHaveVoted
    group.settle(at: place)
    if isCopy {
      try beginRecovery(ofCopy: group, as: successor)
    } else if isMove, group.recovery?.isCopy == true {
      group.endRecovery()
      try save(group)
    } else if group != self.group {
      // If the disk is full, the next opening records the place.
      try? save(group)
    }
    if hasCopiedReach {
      hasCopiedReach = false
      noteReach()
    }
    // The first tick tries again, and warns.
    try? renewMark()
  }

  private func beginRecovery(ofCopy group: GroupRecord, as successor: Incarnation) throws(LogFault)
  {
    var group = group
    let reason = "the directory is a copy; if it was only moved, restart with --moved"
    let hasBegun = group.beginRecovery(
      of: identity.replica, as: successor, damage: reason, isSettled: true, isCopy: true)
    guard hasBegun else {
      throw .damaged(
        LogDamage(
          file: GroupRecord.fileName, offset: .zero, after: last.index,
          finding: .undecodableRecord(reason: reason)))
    }
    try save(group)
  }

  /// Whether this instance of the member has given the directory a mark since the opening.
  package var hasMark: Bool { marked != nil && marked?.incarnation == group?.incarnation }

  /// Whether entries or votes were written since the newest mark.
  package var isAheadOfMark: Bool { marked?.last != last || marked?.hardState != hardState }

  /// Gives the directory a new mark, so that every copy made so far is noticed when it is put back.
  /// A member on which no other one counts gets none, unless `isAlwaysMarked`.
  ///
  /// - Throws: Errors that do not stop the member, which must go on also on a full disk.
  package func renewMark() throws(FileError) {
    guard poison == nil, !isSkipDue, let group, group.mayHaveVoted || isAlwaysMarked,
      root.mark(of: logDirectoryName) != nil,
      root.isHeld(lock, lockName)
    else { return }
    marked = nil
    try root.renewMark(of: group)
    marked = MarkedState(incarnation: group.incarnation, last: last, hardState: hardState)
  }
}
