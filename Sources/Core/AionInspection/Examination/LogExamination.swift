package import AionLog
package import AionModel
import AionRaft

/// The result of reading a whole log: its segments, the damaged places, and the intact entries
/// after each of them.
package struct LogExamination: Sendable {
  package private(set) var segments: [Segment] = []
  package private(set) var findings: [Finding] = []
  package private(set) var firstIndex: LogIndex?
  package private(set) var last = LogPosition.zero
  package private(set) var commit = LogIndex.zero
  /// The end of the newest segment; nil if there is no segment or its end is unknown.
  private var end: (segment: SegmentNumber, offset: ByteCount)?
  /// The members that configuration changes name.
  package private(set) var members: Set<ReplicaID> = []
  /// Whether a vote of the member may be lost: no hard state follows the last damaged place.
  package private(set) var mayLackVote = false

  package struct Segment: Sendable {
    package enum State: String, Encodable, Sendable { case sealed, open, torn, damaged, unread }

    package var name: String
    package var state = State.unread
    /// The range of entries in the segment; empty if none can be read.
    package var firstIndex: LogIndex
    package var lastIndex: LogIndex
    package var batches = 0
    package var entries = 0
    package var rawBytes = ByteCount.zero
    package var diskBytes = ByteCount.zero
    package var fileBytes = ByteCount.zero
    package var createdAt = WallTime.epoch
  }

  /// A damaged place, or an incomplete end of the log.
  package struct Finding: Sendable {
    package enum Cause: Sendable {
      case damage(LogDamage)
      case torn(TornTail)
      /// The directory is a copy without the end of the original's log.
      case missingEnd(LogDamage)
    }

    package var cause: Cause
    /// The entries that are in no intact batch; nil if no entry is known to be missing.
    package var lost: ClosedRange<LogIndex>?
    /// Whether later entries may be missing, too: the end of a log that was not closed is unknown.
    package var mayLackMore = false
    /// Whether the log is known to end here, so that no later entry is missing.
    var isEnd = false
    /// Intact entries before this place that the lost entries may have replaced; nil if there are
    /// none.
    var replaceable: ClosedRange<LogIndex>?
    /// With `replaceable`: the first intact entry before this place that was replaced for certain,
    /// because the log after this place has another entry there.
    var firstReplaced: LogIndex?
    /// The lowest entry after this place that took the place of an earlier one; nil if there is
    /// none. Its term is zero if only its index is known.
    fileprivate var lowestReplacement: LogPosition?
    /// The lost entries were written between these two times. A time is `epoch` if it is unknown.
    var writtenAfter = WallTime.epoch
    var writtenBefore = WallTime.epoch
    /// The last intact entry before this place.
    var previous = LogPosition.zero
    /// The commit index before this place.
    var commit = LogIndex.zero
    /// The first intact entry after this place.
    var next: LogPosition?
    /// The intact entries between this place and the next finding.
    package var behind: ClosedRange<LogIndex>?
    package var entriesBehind = 0

    /// The lost entries that a snapshot up to `newest` lacks; all lost entries if it lacks none.
    package func lost(besideSnapshot newest: LogIndex) -> ClosedRange<LogIndex>? {
      guard let lost, lost.upperBound > newest else { return lost }
      return max(lost.lowerBound, newest.next)...lost.upperBound
    }

    /// The part of `replaceable` that a snapshot up to `newest` lacks.
    func replaceable(besideSnapshot newest: LogIndex) -> ClosedRange<LogIndex>? {
      guard let replaceable, replaceable.upperBound > newest else { return nil }
      return max(replaceable.lowerBound, newest.next)...replaceable.upperBound
    }

    /// The verdict if an intact snapshot includes all entries up to `newest`.
    package func verdict(besideSnapshot newest: LogIndex) -> Verdict {
      switch cause {
      case .torn: return .torn
      case .missingEnd:
        let isMissing = lost.map { $0.upperBound > newest } ?? false
        return isMissing || mayLackMore ? .incomplete : .torn
      case .damage(let damage):
        guard behind != nil, let lost, lost.upperBound <= newest else { return .damaged }
        switch damage.finding {
        // An old segment next to newer ones, as after copying files over an older backup. Nothing
        // in the segment is damaged.
        case .sealMissing, .segmentMissing: return .clean
        default: return .damaged
        }
      }
    }
  }

  /// Reading ends after so many findings.
  private static let mostFindings = 1_000
  /// Whether entries are missing since the last finding. The next intact entry tells which.
  private var isOpen = false
  /// Whether the missing entries may have replaced intact ones. The next known term decides.
  private var mayReplace = false
  /// The number of findings before the current segment.
  private var earlierFindings = 0
  /// Whether there is no other member. Then no entry is ever replaced.
  private let isAlone: Bool
  /// The newest time of an entry so far.
  private var newestTime = WallTime.epoch

  /// - Throws: `LogFault.file` if the system refuses to read.
  package init(of data: DataDirectory) throws(LogFault) {
    isAlone = data.isAlone
    do throws(FileError) {
      segments = try data.files.segmentFiles().map { file in
        let base = file.header?.base.index ?? .zero
        return Segment(
          name: file.name, firstIndex: base.next, lastIndex: base, fileBytes: file.size,
          createdAt: file.header?.createdAt ?? .epoch)
      }
    } catch {
      throw .file(error)
    }
    if !segments.isEmpty { try readSegments(of: data) }
    for place in findings.indices { findings[place].dropReplaced() }
    noteMissingEnd(of: data)
  }

  private mutating func readSegments(of data: DataDirectory) throws(LogFault) {
    var log = try data.log(leavingOutCommands: true)
    while findings.count < Self.mostFindings {
      do throws(LogFault) {
        guard let event = try log.next() else { return }
        take(event, of: data)
      } catch {
        guard case .damaged(let damage) = error else { throw error }
        let stated = try log.passStatedDamage()
        take(damage, stated: stated, isEnd: stated.map { log.isEnd($0) } ?? false)
      }
    }
  }

  private mutating func take(_ event: LogEvent, of data: DataDirectory) {
    switch event {
    case .segment(let name, let header):
      firstIndex = firstIndex ?? header.base.index.next
      if header.startsOver { firstIndex = header.base.index.next }
      take(header)
      update(name) { $0.createdAt = header.createdAt }
      current = name
    case .batch(let header, let batch): take(header, batch)
    case .seal(let seal):
      update(current) { if $0.state == .unread { $0.state = .sealed } }
      settle(by: seal)
    case .segmentEnd(let offset, _):
      end = number(of: current).map { ($0, offset) }
      update(current) { if $0.state == .unread { $0.state = .open } }
      data.release(segment: String(current.dropFirst("log/".count)))
    case .torn(let tail):
      end = number(of: tail.file).map { ($0, tail.range.lowerBound) }
      update(tail.file) { $0.state = .torn }
      findings.append(Finding(cause: .torn(tail)))
    }
  }

  private mutating func take(_ header: SegmentHeader) {
    earlierFindings = findings.count
    // The substitute for a damaged header has no term. It begins with the first batch, which may be
    // damaged, too. Only the next intact batch tells what is lost.
    guard header.hardState.term > .zero else {
      if header.base.index < last.index { last = header.base }
      return
    }
    let base = header.base
    closeGap(before: base.index.next)
    noteReplaceable(by: header.startsOver ? .zero : base.term, upTo: base.index, at: base.index)
    noteReplacement(LogPosition(term: .zero, index: base.index.next))
    mayLackVote = false
    last = base
    commit = max(commit, header.hardState.commit)
  }

  private var current = ""

  private func number(of segment: String) -> SegmentNumber? {
    SegmentNumber(fileName: String(segment.dropFirst("log/".count)))
  }

  /// Compares the log with the file `reach`, which notes how far the log reached.
  private mutating func noteMissingEnd(of data: DataDirectory) {
    guard segments.isEmpty || end != nil, segments.last?.state != .damaged,
      let (reach, damage, isCopy) = data.shortfall(endingAt: end, last: last.index)
    else { return }
    findings.append(
      Finding(
        cause: isCopy ? .missingEnd(damage) : .damage(damage), lost: reach.lost(after: last.index),
        mayLackMore: !reach.isClosed, isEnd: reach.isClosed, writtenAfter: newestTime,
        previous: last, commit: commit))
    mayLackVote = true
  }

  private mutating func take(_ header: PayloadHeader, _ batch: LogBatch) {
    commit = max(commit, batch.hardState?.commit ?? .zero)
    if batch.hardState != nil { mayLackVote = false }
    update(current) { segment in
      segment.batches += 1
      segment.entries += header.count
      segment.rawBytes += header.unpackedLength
      segment.diskBytes += header.frameLength
      guard let newest = batch.entries.last else { return }
      if segment.entries == header.count { segment.firstIndex = header.firstIndex }
      segment.lastIndex = newest.index
    }
    guard let first = batch.entries.first, let newest = batch.entries.last else { return }
    closeGap(before: first.index)
    noteReplaceable(by: first.term, upTo: first.index.previous, at: first.index)
    noteReplacement(first.position)
    last = newest.position
    let time = DumpedRun.newestTime(in: batch.entries[...])
    newestTime = time ?? newestTime
    for entry in batch.entries {
      guard case .configuration(let change) = entry.payload else { continue }
      members.formUnion(change.steps.map(\.replica))
    }
    guard let finding = findings.indices.last else { return }
    if findings[finding].next == nil {
      findings[finding].next = first.position
      findings[finding].writtenBefore = time ?? .epoch
    }
    findings[finding].entriesBehind += header.count
    let lowest = min(findings[finding].behind?.lowerBound ?? first.index, first.index)
    findings[finding].behind = lowest...max(newest.index, lowest)
  }

  private mutating func take(_ damage: LogDamage, stated: PayloadHeader?, isEnd: Bool) {
    switch damage.finding {
    // The segment that the finding names is intact.
    case .segmentMissing: dropUnsealed(before: damage)
    case .sealMissing: update(damage.file) { $0.state = .open }
    default: update(damage.file) { $0.state = .damaged }
    }
    // After the last batch, only the header tells which entries it had.
    let lost = stated.flatMap { header -> ClosedRange<LogIndex>? in
      header.count > 0 && header.firstIndex <= header.lastIndex
        ? header.firstIndex...header.lastIndex : nil
    }
    findings.append(
      Finding(
        cause: .damage(damage), lost: lost, isEnd: isEnd, writtenAfter: newestTime, previous: last,
        commit: commit))
    isOpen = true
    mayReplace = mayReplace || stated == nil
    mayLackVote = mayLackVote || !damage.finding.isAboutSeals
  }

  /// Merges two findings into one: a segment without a seal, and a next segment that does not
  /// follow it. Newer files that were copied over an older backup look like this.
  private mutating func dropUnsealed(before missing: LogDamage) {
    guard isOpen, let last = findings.last, last.lost == nil, case .damage(let damage) = last.cause,
      damage.finding == .sealMissing, damage.after == missing.after
    else { return }
    findings.removeLast()
  }

  /// Determines which entries are lost: those between the last intact entry and the next one, and
  /// the damaged batch's own entries if they had replaced earlier ones.
  private mutating func closeGap(before next: LogIndex) {
    guard isOpen, let finding = findings.indices.last else { return }
    isOpen = false
    let first = min(last.index.next, findings[finding].lost?.lowerBound ?? last.index.next)
    findings[finding].lost = first < next ? first...next.previous : nil
  }

  /// Notes which entries before the last finding the lost entries may have replaced.
  ///
  /// Raft's log matching: an entry of the same term as the last one before the finding has that one
  /// before it. Committed entries are never replaced.
  ///
  /// - Parameter known: The first entry after the finding that is known to have this term.
  private mutating func noteReplaceable(by term: Term, upTo index: LogIndex, at known: LogIndex) {
    guard mayReplace, let finding = findings.indices.last else { return }
    mayReplace = false
    let (previous, first) = (findings[finding].previous, findings[finding].commit.next)
    let last = min(previous.index, index)
    guard !isAlone, term > previous.term, first <= last else { return }
    findings[finding].replaceable = first...last
    findings[finding].firstReplaced = known
  }

  /// Notes that the log continues with `entry`, for the findings before it.
  private mutating func noteReplacement(_ entry: LogPosition) {
    for place in findings.indices {
      let (previous, lost) = (findings[place].previous.index, findings[place].lost?.upperBound)
      // An entry at the same index is noted again: it has the term that a segment's header lacks.
      let newest =
        findings[place].lowestReplacement?.index ?? max(last.index, previous, lost ?? .zero)
      if entry.index <= newest { findings[place].lowestReplacement = entry }
    }
  }

  /// The seal of a segment counts its entries, including those lost at its only damaged place.
  private mutating func settle(by seal: SegmentSeal) {
    guard findings.count == earlierFindings + 1, let finding = findings.indices.last,
      let range = findings[finding].replaceable, let next = findings[finding].next?.index,
      let segment = segments.last(where: { $0.name == current }), seal.entries >= segment.entries
    else { return }
    findings[finding].replaceable = nil
    let missing = UInt64(seal.entries - segment.entries)
    let first = max(range.lowerBound.rawValue, next.rawValue - min(missing, next.rawValue))
    if first <= range.upperBound.rawValue {
      findings[finding].lost = LogIndex(first)...next.previous
    }
  }

  private mutating func update(_ name: String, _ change: (inout Segment) -> Void) {
    if let place = segments.lastIndex(where: { $0.name == name }) { change(&segments[place]) }
  }
}

extension LogExamination.Finding {
  /// Removes the entries that intact ones have replaced later: nothing is lost with them.
  fileprivate mutating func dropReplaced() {
    guard let first = lowestReplacement else { return }
    lost = lost?.before(first.index)
    replaceable = replaceable?.before(first.index)
    if let next, next.index >= first.index { self.next = first.term > .zero ? first : nil }
    firstReplaced = min(firstReplaced ?? first.index, first.index)
  }
}

extension ClosedRange<LogIndex> {
  /// The part of the range before `index`; nil if there is none.
  fileprivate func before(_ index: LogIndex) -> Self? {
    lowerBound < index ? lowerBound...Swift.min(upperBound, index.previous) : nil
  }
}

extension ConfigurationChange.Step {
  fileprivate var replica: ReplicaID {
    switch self {
    case .addVoter(let replica), .addLearner(let replica), .remove(let replica),
      .update(let replica):
      replica
    }
  }
}
