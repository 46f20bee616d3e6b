import AionLog
package import AionModel

/// The entries that a repaired directory lacks: no intact batch and no snapshot has them.
package struct RepairLoss: Sendable {
  /// In ascending order.
  package private(set) var ranges: [ClosedRange<LogIndex>] = []
  /// The first place after which nothing can be taken although no entry is known to be lost: the
  /// lost batch may have replaced intact entries.
  private(set) var doubt: LogExamination.Finding?
  /// Whether later entries may be missing, too, because the end of the log is unknown.
  private var mayBeMore = false

  /// Nothing is lost.
  init() {}

  /// - Parameters:
  ///   - snapshot: The last entry of the newest snapshot.
  ///   - reached: The last entry of the newest snapshot, also of a damaged one.
  ///   - filled: The entries that are taken from other directories.
  ///   - isEndFilled: Whether another directory supplies everything after the last intact entry.
  init(
    after snapshot: LogIndex, in log: LogExamination, reached: LogIndex,
    filled: [ClosedRange<LogIndex>], isEndFilled: Bool
  ) {
    func isFilled(_ range: ClosedRange<LogIndex>) -> Bool {
      filled.contains { $0.contains(range.lowerBound) && $0.contains(range.upperBound) }
    }
    let findings = log.findings.dropLast(isEndFilled ? log.findingsAtEnd : 0)
    let lost = findings.compactMap { $0.lost(besideSnapshot: snapshot) }
    ranges = lost.filter { $0.upperBound > snapshot && !isFilled($0) }
    doubt = findings.first { finding in
      finding.replaceable(besideSnapshot: snapshot).map { !isFilled($0) } ?? false
    }
    mayBeMore = findings.last?.mayLackMore ?? false
    if let first = log.firstIndex {
      if first > snapshot.next { add(snapshot.next...first.previous) }
    } else if !isEndFilled {
      addAll(after: snapshot)
    }
    if !isEndFilled { addEnd(of: log, after: snapshot) }
    let end = max(log.last.index, snapshot)
    if !isEndFilled, reached > end { ranges.append(end.next...reached) }
    ranges = ranges.sorted { $0.lowerBound < $1.lowerBound }.merged
  }

  /// The first entry that the new directory lacks; nil if none is known to be missing.
  ///
  /// Entries that may have been replaced are kept, but not those replaced for certain.
  var first: LogIndex? {
    [ranges.first?.lowerBound, doubt?.previous.index.next, doubt?.firstReplaced]
      .compactMap(\.self).min()
  }

  /// Adds the entries lost at the end. Their number is unknown, unless only the last batch is
  /// damaged and its header is intact.
  private mutating func addEnd(of log: LogExamination, after snapshot: LogIndex) {
    guard let last = log.findings.last, last.behind == nil, !last.isEnd,
      case .damage(let damage) = last.cause, !damage.finding.isAboutSeals
    else { return }
    if last.lost == nil || last.mayLackMore { addAll(after: max(log.last.index, snapshot)) }
    mayBeMore = true
  }

  private mutating func add(_ range: ClosedRange<LogIndex>) {
    if !ranges.contains(where: { $0.contains(range.lowerBound) }) { ranges.append(range) }
  }

  private mutating func addAll(after last: LogIndex) {
    guard !ranges.contains(where: { $0.contains(last.next) }) else { return }
    ranges.append(last.next...last.next)
    mayBeMore = true
  }

  /// The number of ranges that get a line of their own.
  private static let mostTold = 12

  /// A line for each range: the lost entries, whether they were committed, and when they were
  /// written.
  func lines(in log: LogExamination) -> [String] {
    var lines = ranges.prefix(Self.mostTold).map { range in
      let isLast = range == ranges.last
      return range.entryWords + (isLast && mayBeMore ? " and perhaps later ones" : "") + ", "
        + lossWords(isCommitted: range.upperBound <= log.commit, isOne: range.count == 1)
        + Self.times(of: range, in: log)
    }
    if ranges.count > lines.count {
      lines.append("and \(counted(ranges.count - lines.count, "other range", "other ranges"))")
    }
    if let doubt, let range = doubt.replaceable {
      lines.append("what may have replaced \(range.entryWords): the header that tells is damaged")
    }
    return lines
  }

  private static func times(of range: ClosedRange<LogIndex>, in log: LogExamination) -> String {
    guard let place = log.findings.first(where: { $0.lost?.overlaps(range) ?? false }),
      place.writtenAfter != .epoch
    else { return "" }
    return place.writtenBefore == .epoch
      ? ", written after \(place.writtenAfter)"
      : ", written between \(place.writtenAfter) and \(place.writtenBefore)"
  }
}

extension [ClosedRange<LogIndex>] {
  /// Merges ranges that overlap or touch. Two damaged batches in a row may state the same entries.
  fileprivate var merged: Self {
    reduce(into: []) { merged, range in
      guard let last = merged.last, range.lowerBound <= last.upperBound.next else {
        return merged.append(range)
      }
      merged[merged.count - 1] = last.lowerBound...Swift.max(last.upperBound, range.upperBound)
    }
  }
}

extension LogDamage.Finding {
  /// Whether the finding concerns a seal, which only repeats what the records before it say.
  var isAboutSeals: Bool {
    switch self {
    case .sealMissing, .sealDisagrees, .bytesAfterSeal: true
    default: false
    }
  }
}
