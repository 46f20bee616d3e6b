import AionLog
import AionModel
import AionRaft

/// The lost end of a closed log, which another directory of the cluster still has.
///
/// No entry follows the end, so log matching (`FilledGap`) proves nothing. The file `reach` says
/// where the log ended. The other log must have the same entry before the lost ones, and one of two
/// proofs:
///
/// - It is a copy with the same `reach`. That file names its own inode and every opening replaces
///   it, so the copy was made after the log was closed, and was never started.
/// - It belongs to another member, which knows that the entries are committed.
struct FilledEnd: Sendable {
  /// The lost entries and, before them, those that they may have replaced.
  let range: ClosedRange<LogIndex>
  let source: String
  let entries: [Entry]

  /// The reason why a directory cannot supply the end.
  struct Refusal: Error {
    var reason: String
  }

  /// The entries to take; nil if the end is not lost, or if nothing tells where the log ended.
  ///
  /// - Parameter snapshot: The last entry of the newest snapshot.
  static func range(
    in log: LogExamination, of data: DataDirectory, after snapshot: LogIndex
  ) -> ClosedRange<LogIndex>? {
    let findings = log.findings.suffix(log.findingsAtEnd).filter {
      if case .torn = $0.cause { false } else { true }
    }
    guard let reach = data.reach, reach.concerns(data.group), reach.isClosed,
      let first = findings.first,
      log.last.index < reach.last || findings.contains(where: { $0.lost != nil })
    else { return nil }
    // Without other members, no entry is ever replaced.
    let kept = data.isAlone ? first.previous.index : min(first.commit, first.previous.index)
    let start = max(kept, snapshot).next
    return start <= reach.last ? start...reach.last : nil
  }

  /// - Throws: `Refusal`; `LogFault` if the system refuses to read a directory.
  init(
    _ range: ClosedRange<LogIndex>, of data: DataDirectory, after snapshot: LogIndex,
    from other: DataDirectory
  ) throws {
    let isCopy = other.owner.replica == data.owner.replica
    guard isCopy ? other.reach == data.reach : !data.isAlone else {
      throw Refusal(
        reason: "it was copied before the log was closed, or was started since: nothing proves "
          + "that it has the same \(range.entryWords)")
    }
    let before = range.lowerBound.previous
    let wanted = (before > snapshot ? before : range.lowerBound)...range.upperBound
    let found = try Self.entries(wanted, of: other.path, mustBeCommitted: !isCopy)
    if before > snapshot, try found.first != Self.entry(before, of: data.path) {
      throw Refusal(reason: "its entry \(before.words) differs from the one here")
    }
    self.range = range
    source = other.path
    entries = found.filter { range.contains($0.index) }
  }

  private static func entries(
    _ range: ClosedRange<LogIndex>, of path: String, mustBeCommitted: Bool
  ) throws -> [Entry] {
    // The directory is opened anew, so that its segments are closed afterwards.
    let data = try DataDirectory(path: path)
    var found: [Entry] = []
    var isCut = false
    do throws(LogFault) {
      var stream = try EntryStream(
        of: data, after: range.lowerBound.previous,
        through: mustBeCommitted ? range.upperBound : LogIndex(.max))
      while let run = try stream.next() {
        guard mustBeCommitted ? run.fate == .committed : run.fate != .overwritten else { continue }
        found += run.entries.filter { range.contains($0.index) }
      }
      isCut = stream.missingEnd != nil
    } catch {
      switch error {
      case .damaged(let damage): throw Refusal(reason: "it is damaged, too: \(damage.place)")
      case .file(let cause) where cause.kind == .notFound: break
      default: throw error
      }
    }
    guard !isCut, UInt64(found.count) == range.upperBound.rawValue - range.lowerBound.rawValue + 1
    else {
      throw Refusal(
        reason: "it does not have \(range.entryWords)" + (mustBeCommitted ? " as committed" : ""))
    }
    return found
  }

  private static func entry(_ index: LogIndex, of path: String) throws -> Entry? {
    // The directory is opened anew, because `NextStart` sets damaged files aside in its copy in
    // memory.
    var stream = try EntryStream(
      of: try DataDirectory(path: path), after: index.previous, through: index, passesDamage: true)
    var found: Entry?
    while let run = try stream.next() {
      if run.fate != .overwritten { found = run.entries.first { $0.index == index } ?? found }
    }
    return found
  }
}

extension LogExamination {
  /// The number of findings that no intact entry follows.
  var findingsAtEnd: Int { findings.reversed().prefix { $0.behind == nil }.count }
}
