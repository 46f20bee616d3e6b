package import AionLog
package import AionModel
import AionRaft
package import AionText

/// What a repair keeps of a damaged directory: the newest intact snapshot, and the entries after it
/// up to the first lost one.
///
/// Later entries are left out although they are intact, because commands depend on earlier ones,
/// for example for the ids of databases and sessions.
package struct RepairPlan: Sendable {
  /// The last entry of the snapshot with which the new directory begins; nil if it begins with the
  /// first entry.
  package private(set) var snapshot: LogIndex?
  /// The last entry of the new directory.
  package private(set) var last: LogIndex
  /// The gaps that are filled from other directories.
  let filled: [FilledGap]
  /// The end of the log, if it is taken from another directory.
  let filledEnd: FilledEnd?
  /// The other directories that do not supply the first lost entry, each with the reason.
  private var unused: [(path: String, reason: String)] = []
  /// The entries at the end that another directory could supply.
  private let lostEnd: ClosedRange<LogIndex>?
  /// The entries that the new directory lacks.
  package let loss: RepairLoss
  /// The intact entries that are left out.
  package private(set) var leftOut: ClosedRange<LogIndex>?
  /// The damaged places, in words.
  package private(set) var damages: [String]
  package let identity: LogIdentity
  let examination: Examination
  /// Whether a vote may be lost. The member of a larger group must then not vote at once.
  let mayLackVote: Bool
  /// Whether no other member is left that could give back what is lost.
  let isAlone: Bool

  /// The first entry that the new directory lacks; nil if none is known to be missing.
  package var firstLost: LogIndex? { loss.first }

  /// The entries that are taken from other directories, in ascending order.
  var taken: [(range: ClosedRange<LogIndex>, path: String)] {
    let gaps = filled.map { (range: $0.range, path: $0.source.path) }
    guard let filledEnd else { return gaps }
    return gaps + [(range: filledEnd.range, path: filledEnd.source)]
  }

  /// - Parameters:
  ///   - name: The name of the member, used if the directory has lost it.
  ///   - examined: The result of an earlier examination; nil examines the directory now.
  ///   - others: Directories of other members, or copies, that may have the lost entries.
  /// - Throws: `RepairRefusal` if there is nothing with which a new directory could begin.
  package init(
    for data: DataDirectory, name: String? = nil, examined: Examination? = nil,
    with others: [DataDirectory] = []
  ) throws {
    // If files have been renamed, they seem to be lost.
    if let renaming = data.renaming {
      throw RepairRefusal(reason: "nothing is lost by that alone: \(renaming); then look again")
    }
    if let other = others.first(where: { $0.owner.cluster != data.owner.cluster }) {
      throw RepairRefusal(
        reason: "\(other.path) is of cluster \(other.owner.cluster), \(data.path) of "
          + "\(data.owner.cluster)")
    }
    examination = try examined ?? Examination(of: data)
    guard !examination.isOfNewerRelease else {
      throw RepairRefusal(reason: "a newer release has written it; nothing is damaged by that")
    }
    guard let known = data.nodeName ?? name else {
      throw RepairRefusal(
        reason: "the name of the member is lost; give it with --name, as the settings of aiond "
          + "have it (without a name there it is local)")
    }
    identity = LogIdentity(
      cluster: data.owner.cluster, replica: data.owner.replica, nodeName: known)
    let report = VerifyReport(examination, of: data)
    damages = report.findings.map(\.message)
    let newest = examination.newestSnapshot
    snapshot = newest > .zero ? newest : nil
    let log = examination.log
    if newest == .zero, log.firstIndex.map({ $0 > LogIndex(1) }) ?? true {
      throw RepairRefusal(
        reason:
          "no snapshot holds, and the log does not begin at its first entry: nothing can be made "
          + "of it. Keep it; if no other member or copy has the data, restore a backup elsewhere")
    }
    last = max(newest, log.last.index)
    let gaps = try log.findings.compactMap {
      try FilledGap($0, in: data, after: newest, from: others)
    }
    let lostEnd = FilledEnd.range(in: log, of: data, after: newest)
    let (found, refusals) = try Self.end(lostEnd, of: data, after: newest, from: others)
    self.lostEnd = lostEnd
    loss =
      examination.isCovered
      ? RepairLoss()
      : RepairLoss(
        after: newest, in: log, reached: examination.snapshots.last?.index ?? .zero,
        filled: gaps.map(\.range), isEndFilled: found != nil)
    let end = loss.first ?? LogIndex(.max)
    filled = gaps.filter { $0.range.upperBound < end }
    filledEnd = loss.first == nil ? found : nil
    isAlone = data.hasNoOthersLeft
    mayLackVote = log.mayLackVote && !isAlone
    last = filledEnd?.range.upperBound ?? last
    guard let firstLost else { return }
    last = firstLost.previous
    let isAtEnd = firstLost > log.last.index
    unused = others.map { other in
      let usual =
        isAtEnd
        ? "nothing tells where this log ended, so no other log can prove to have the same end"
        : "it does not have entry \(firstLost.words) between the same entries as this log"
      let refusal = lostEnd?.contains(firstLost) == true ? refusals[other.path] : nil
      return (other.path, refusal ?? usual)
    }
    noteLeftOut(from: firstLost)
  }

  /// The end from the first directory that proves to have it, and why the others before it do not.
  private static func end(
    _ range: ClosedRange<LogIndex>?, of data: DataDirectory, after snapshot: LogIndex,
    from others: [DataDirectory]
  ) throws -> (FilledEnd?, refusals: [String: String]) {
    guard let range else { return (nil, [:]) }
    var refusals: [String: String] = [:]
    for other in others {
      do {
        return (try FilledEnd(range, of: data, after: snapshot, from: other), refusals)
      } catch let refusal as FilledEnd.Refusal {
        refusals[other.path] = refusal.reason
      }
    }
    return (nil, refusals)
  }

  private mutating func noteLeftOut(from firstLost: LogIndex) {
    let log = examination.log
    let isLost = loss.ranges.contains { $0.contains(firstLost) }
    let start = isLost ? firstLost.next : firstLost
    var behind = log.findings.compactMap(\.behind).filter { $0.upperBound >= start }
    if let first = log.firstIndex, first > firstLost, first <= log.last.index {
      behind.append(first...log.last.index)
    }
    if let first = behind.map(\.lowerBound).min(), let newest = behind.map(\.upperBound).max() {
      leftOut = max(first, start)...newest
    }
  }
}

/// The reason why nothing is written.
package struct RepairRefusal: Error, CustomStringConvertible {
  package var reason: String

  package var description: String { reason }
}

extension RepairPlan {
  package func lines(for path: String) -> [String] {
    var lines = damages.map { "damage     \($0)" }
    let start = snapshot.map { "the snapshot to entry \($0.words)" }
    let after = last.rawValue - (snapshot?.rawValue ?? 0)
    let entries = "\(counted(after, "entry", "entries"))\(start == nil ? "" : " after it")"
    let parts = [start, after == 0 ? nil : entries].compactMap(\.self)
    let time = parts.isEmpty ? nil : lastTime(in: path)
    lines.append(
      "kept       "
        + (parts.isEmpty ? "nothing" : parts.listed + ": up to entry \(last.words)")
        + (time.map { ", written at \($0)" } ?? ""))
    lines += taken.map {
      "taken      \($0.range.entryWords) from \($0.path), which has what is lost here"
    }
    if let firstLost {
      lines += loss.lines(in: examination.log).enumerated().map { place, line in
        (place == 0 ? "lost       " : "           ") + line
      }
      lines += unused.map { "not used   \($0.path): \($0.reason)" }
      var gaps = examination.log.findings.compactMap {
        FilledGap.range(of: $0, after: snapshot ?? .zero)
      }
      if let lostEnd { gaps.append(lostEnd) }
      if gaps.contains(where: { $0.lowerBound <= firstLost && firstLost <= $0.upperBound.next }) {
        lines.append(
          "           a copy, or the directory of another member, may have it: --with DIR")
      }
    }
    if let leftOut {
      lines.append(
        "left out   \(leftOut.words), which hold, but build on what is lost: "
          + "aionlog dump \(shellWord(path)) --from \(leftOut.lowerBound)")
      lines.append("           to do the same changes again by hand, keep a list: --left-out FILE")
    }
    guard firstLost == nil else { return lines }
    lines.append(
      mayLackVote
        ? "lost       perhaps a vote, and no entry: the member votes again once the others have "
          + "repaired it" : "lost       nothing that is known")
    return lines
  }

  /// The time of the last entry that is kept; nil if it is unknown.
  private func lastTime(in path: String) -> WallTime? {
    if let filledEnd { return DumpedRun.newestTime(in: filledEnd.entries[...]) }
    if last == snapshot {
      return examination.newest?.description.flatMap { $0.createdAt == .epoch ? nil : $0.createdAt }
    }
    guard let data = try? DataDirectory(path: path),
      var stream = try? EntryStream(
        of: data, after: last.previous, through: last, passesDamage: true)
    else { return nil }
    var time: WallTime?
    while let run = try? stream.next() {
      let kept = run.entries.prefix { $0.index <= last }
      if run.fate != .overwritten { time = DumpedRun.newestTime(in: kept) ?? time }
      guard kept.count == run.entries.count else { break }
    }
    return time
  }

  /// For programs.
  package var fields: JSONValue {
    var object = JSONValue.object([
      .init("damages", .list(damages.map { .text($0) })), .init("last", .unsigned(last.rawValue)),
    ])
    object.add("snapshot", snapshot.map { .unsigned($0.rawValue) })
    object.add("firstLost", firstLost.map { .unsigned($0.rawValue) })
    object.add(
      "lost",
      firstLost.map { _ in
        .list(
          loss.ranges.map { range in
            var object = range.fields
            object.add("committed", .flag(range.upperBound <= examination.log.commit))
            return object
          })
      })
    object.add("replaceable", loss.doubt?.replaceable?.fields)
    object.add("mayLackVote", mayLackVote ? .flag(true) : nil)
    let taken = self.taken.map { gap in
      var object = gap.range.fields
      object.add("from", .text(gap.path))
      return object
    }
    object.add("taken", taken.isEmpty ? nil : .list(taken))
    let reasons = unused.map {
      JSONValue.object([.init("path", .text($0.path)), .init("reason", .text($0.reason))])
    }
    object.add("notUsed", reasons.isEmpty ? nil : .list(reasons))
    object.add("leftOut", leftOut?.fields)
    return object
  }
}

extension ClosedRange<LogIndex> {
  fileprivate var fields: JSONValue {
    .object([
      .init("first", .unsigned(lowerBound.rawValue)), .init("last", .unsigned(upperBound.rawValue)),
    ])
  }
}

extension Examination {
  /// Whether a file has a format version that this program does not read.
  var isOfNewerRelease: Bool {
    findings.contains { finding in
      if case .futureVersion = finding { true } else { false }
    }
  }

  private var findings: [LogDamage.Finding] {
    let inLog = log.findings.compactMap { finding -> LogDamage? in
      if case .damage(let damage) = finding.cause { damage } else { nil }
    }
    return (damages + inLog).map(\.finding)
  }
}
