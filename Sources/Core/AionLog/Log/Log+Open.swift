package import AionModel
import AionRaft

extension Log {
  /// Opens a data directory and takes its lock. An empty directory is initialized.
  ///
  /// An incomplete last batch, as a crash leaves it, is dropped and reported. So is damage that a
  /// snapshot makes up for. Any other damage is refused, and the files stay as they are.
  ///
  /// If `successor` is given and the group has other members, the damaged part is set aside
  /// instead, and the intact part before it is kept. The member then recovers as a new instance,
  /// whose incarnation is `successor` (`GroupRecord.recovery`). A crash during the opening does not
  /// change the result of the next one.
  ///
  /// - Parameters:
  ///   - identity: the expected identity of the directory; written into an empty one.
  ///   - beginning: the group record for a directory without one; nil writes none.
  ///   - successor: an incarnation that was never used before, for a damaged directory.
  ///   - replay: applies committed entries while a long log is read; nil keeps all entries in
  ///     memory.
  ///   - now: the creation time in a new segment's header, for people.
  /// - Throws: `damaged`, with the place; `file` if the system refuses (in use by another process,
  ///   read-only, not a directory, another owner); `diskFull`, only for an empty or a damaged
  ///   directory.
  package static func open(
    _ directory: Directory, as identity: LogIdentity, beginning: GroupRecord? = nil,
    successor: Incarnation? = nil, limits: LogLimits = LogLimits(),
    replay: (any LogReplay<Directory>)? = nil, now: WallTime = .epoch
  ) throws(LogFault) -> (log: Log<Directory>, recovered: Recovered) {
    try open(
      directory, as: identity, beginning: beginning, successor: successor, limits: limits,
      replay: replay, now: now, check: nil)
  }

  package static func open(
    _ directory: Directory, as identity: LogIdentity, beginning: GroupRecord?,
    successor: Incarnation?, limits: LogLimits, replay: (any LogReplay<Directory>)?, now: WallTime,
    check: OpeningCheck?
  ) throws(LogFault) -> (log: Log<Directory>, recovered: Recovered) {
    var opening = try LogOpening(directory, identity, limits, beginning, successor, replay)
    opening.check = check
    let isCopy = directory.looksCopied(by: opening.group, opening.reach)
    // Only a member passes a check. Other openers would never release the file.
    if isCopy, check != nil, let group = opening.group, !group.mayHaveVoted {
      opening.isLoneCopyByReach = (try? directory.isCopy(of: group)) != true
    }
    var opened = try opening.open(now: now)
    opened.recovered.report.isCopy = isCopy
    return opened
  }

  /// Opens the directory as it is, without setting anything aside.
  static func open(
    _ opening: LogOpening<Directory>, now: WallTime
  ) throws(LogFault) -> (log: Log<Directory>, recovered: Recovered) {
    let (snapshot, damagedSnapshots) = try opening.newestSnapshot()
    var scan = try opening.scan(after: snapshot)
    let isCurrent = scan.recovery.reconcile(scan.sequence.last)
    if let lost = damagedSnapshots.first(where: { opening.isLoss(snapshot: $0.after, scan) }) {
      throw .damaged(lost)
    }
    try opening.checkSpare(against: &scan, isCurrent: isCurrent)
    if !isCurrent { opening.beginReplay(after: snapshot) }
    try opening.check?(opening.findings(of: scan))
    let log = try opening.log(from: scan, damagedSnapshots.map(\.after), now: now)
    log.hasCopiedReach =
      opening.isLoneCopyByReach
      || opening.reach?.wasPutBack(in: opening.root, of: opening.group) == true
    log.isNotedAsClosed = opening.isCovered || opening.reach?.isClosed == true
    try log.resume(scan)
    if !isCurrent, let snapshot {
      // The snapshot supersedes a log that ends before it or contradicts it.
      try opening.snapshots.renew(snapshot.metadata.position.index)
      try log.startOver(after: snapshot.metadata.position)
    } else if log.current == nil {
      try log.beginSegmentIfThereIsRoom()
    }
    try log.renewNamesIfThereIsRoom()
    var report = scan.recovery.report
    report.damagedSnapshots = damagedSnapshots
    report.leftovers = opening.leftovers
    report.damagedRecords = opening.damagedRecords
    log.note(survived: damagedSnapshots + report.coveredDamage)
    let recovered = Recovered(
      hardState: log.hardState, snapshot: snapshot, entries: scan.recovery.entries, report: report)
    return (log, recovered)
  }

  /// A full disk must not keep a member from starting.
  private func beginSegmentIfThereIsRoom() throws(LogFault) {
    do throws(LogFault) { try beginSegment() } catch {
      guard case .diskFull = error else { throw error }
    }
  }

  private func renewNamesIfThereIsRoom() throws(LogFault) {
    do throws(LogFault) { try renewNames() } catch {
      guard case .diskFull = error else { throw error }
    }
  }

  /// Makes the names of all files durable, even if an earlier process failed to sync them.
  func renewNames() throws(LogFault) {
    do throws(FileError) {
      try directory.renewNames()
      try snapshots.directory.renewNames()
    } catch {
      throw refusal(error)
    }
    hasOldNames = false
  }

  /// Prepares the last segment for further writes.
  private func resume(_ scan: LogOpening<Directory>.Scan) throws(LogFault) {
    guard let tail = scan.tail else { return }
    do throws(FileError) {
      let file = try directory.open(tail.number.fileName, for: .updating)
      if tail.isEmptyFile {
        try directory.remove(tail.number.fileName)
        try directory.sync()
        return
      }
      if let torn = scan.recovery.report.tornTail { try file.wipe(torn.range) }
      try file.writeAgain(tail.syncedOffset..<max(tail.syncedOffset, tail.offset))
      if tail.isSealed {
        try file.truncate(to: tail.offset)
        try file.sync()
        return
      }
      try file.sync()
      current = OpenSegment(
        file: file, number: tail.number, offset: tail.offset, syncedOffset: tail.offset,
        zeroedEnd: max(tail.offset, try file.size()), chain: tail.chain, tally: tail.tally)
    } catch {
      throw LogFault(error)
    }
  }
}

extension LogFile {
  /// Writes existing bytes again, so that the next sync covers them. An earlier process may have
  /// failed to sync them. The system would not retry, and would serve reads from its cache although
  /// the bytes never reached the disk.
  fileprivate func writeAgain(_ range: Range<ByteCount>) throws(FileError) {
    var bytes = [UInt8](repeating: 0, count: (range.upperBound - range.lowerBound).bytes)
    let count = try bytes.withMutableBytes { (buffer) throws(FileError) in
      try readFully(into: buffer, at: range.lowerBound)
    }
    do throws(IncompleteWrite) {
      try bytes.withBytes { (raw) throws(IncompleteWrite) in
        try writeAll(UnsafeRawBufferPointer(rebasing: raw[..<count.bytes]), at: range.lowerBound)
      }
    } catch {
      throw error.cause
    }
  }

  /// Erases a torn batch.
  fileprivate func wipe(_ range: Range<ByteCount>) throws(FileError) {
    do throws(IncompleteWrite) { try writeZeros(range) } catch {
      guard error.cause.kind == .noSpace else { throw error.cause }
      try truncate(to: range.lowerBound)
    }
    try sync()
  }
}
