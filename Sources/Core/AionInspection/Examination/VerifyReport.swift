import AionLog
import AionModel

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// The report of `aionlog verify`.
package struct VerifyReport: Encodable, Sendable {
  package var verdict: Verdict
  package var cluster: String
  package var replica: UInt64
  package var node: String
  package var segments: Int
  package var batches: Int
  package var entries: Int
  package var firstIndex: UInt64?
  package var lastIndex: UInt64
  package var commit: UInt64
  /// The indexes of the intact snapshots.
  package var snapshots: [UInt64]
  /// The index of the spare snapshot; nil if there is no intact one.
  package var spare: UInt64?
  package var findings: [Finding]
  /// Nil if the member is not recovering.
  package var recovery: Recovery?
  package var setAside: [String]
  /// What a server would do; nil if nothing was found that could keep it from opening.
  package var nextStart: Overview.Start?
  package var advice: [String] = []
  /// True for a clean log that was not closed, and that no process writes; otherwise nil.
  package var isEndUnmarked: Bool?
  /// True in its place if a process that writes the log could not be seen from here.
  package var isHolderUnknown: Bool?
  /// True if only its file system keeps a member from opening the directory; otherwise nil.
  package var isFileSystemUnfit: Bool?

  /// The loss from which the member is recovering.
  package struct Recovery: Encodable, Sendable {
    package var generation: UInt64
    package var damage: String
  }

  /// A damaged or incomplete place.
  package struct Finding: Encodable, Sendable {
    package var verdict: Verdict
    package var file: String
    package var offset: Int
    package var after: UInt64
    package var code: String
    package var message: String
    package var lost: Range?
    /// Whether an intact snapshot includes the lost entries.
    package var isCovered: Bool?
    /// Whether the log says that all lost entries were committed.
    package var isCommitted: Bool?
    /// Whether later entries may be missing, too.
    package var mayLackMore: Bool?
    /// Intact entries before this place that the lost ones may have replaced.
    package var mayHaveReplaced: Range?
    /// The intact entries between this place and the next finding.
    package var behind: Range?
  }

  package struct Range: Encodable, Sendable {
    package var first: UInt64
    package var last: UInt64
    package var entries: Int
  }

  /// A running member may just be writing a batch or removing a file. Only damage persists until a
  /// second examination.
  package init(examining path: String) throws {
    var data = try DataDirectory(path: path)
    var examination = try Examination(of: data)
    if examination.verdict != .clean {
      usleep(250_000)
      data = try DataDirectory(path: path)
      examination = try Examination(of: data)
    }
    self.init(examination, of: data)
  }

  package init(_ examination: Examination, of data: DataDirectory) {
    let log = examination.log
    verdict = examination.verdict
    cluster = data.owner.cluster.description
    replica = data.owner.replica.rawValue
    node = data.nodeName ?? ""
    segments = log.segments.count
    batches = log.segments.reduce(0) { $0 + $1.batches }
    entries = log.segments.reduce(0) { $0 + $1.entries }
    firstIndex = log.firstIndex?.rawValue
    lastIndex = log.last.index.rawValue
    commit = log.commit.rawValue
    snapshots = examination.snapshots.filter { $0.footer != nil }.map(\.index.rawValue)
    spare = examination.spare.flatMap { $0.isWhole ? $0.index.rawValue : nil }
    setAside = examination.setAside
    findings = examination.damages.map { Finding($0) }
    let newest = examination.newestSnapshot
    findings += log.findings.map { Finding($0, newestSnapshot: newest, commit: log.commit) }
    if verdict == .clean, data.isEndOpen {
      let holder = data.holder
      isEndUnmarked = holder == .absent ? true : nil
      isHolderUnknown = holder == .unknown ? true : nil
    }
    if let group = data.group, let lost = group.recovery {
      recovery = Recovery(generation: group.generation.rawValue, damage: lost.damage)
    }
    if let start = examination.nextStart {
      nextStart = Overview.Start(start)
      if verdict > .torn || start.needsRestore { advice = Advice(for: start, of: data).lines }
    }
    if nextStart?.outcome != "refuses", let fault = data.fileSystemFault {
      isFileSystemUnfit = true
      nextStart = Overview.Start(outcome: "refuses", words: "\(fault)")
      advice = [Advice.leavingFileSystem(data.path)]
    }
  }
}

extension VerifyReport.Finding {
  fileprivate init(_ damage: LogDamage) {
    self.init(
      verdict: .damaged, file: damage.file, offset: damage.offset.bytes,
      after: damage.after.rawValue, code: damage.finding.code, message: damage.place)
  }

  fileprivate init(_ finding: LogExamination.Finding, newestSnapshot: LogIndex, commit: LogIndex) {
    let lost = finding.lost(besideSnapshot: newestSnapshot)
    switch finding.cause {
    case .torn(let tail):
      self.init(
        verdict: .torn, file: tail.file, offset: tail.range.lowerBound.bytes,
        after: tail.after.rawValue, code: "tornTail", message: tail.explanation)
    case .missingEnd(let damage), .damage(let damage):
      self.init(damage)
      verdict = finding.verdict(besideSnapshot: newestSnapshot)
      self.lost = lost.map { VerifyReport.Range($0, $0.entryCount) }
      isCovered = lost.map { $0.upperBound <= newestSnapshot }
      isCommitted = lost.map { $0.upperBound <= commit }
      mayLackMore = finding.mayLackMore ? true : nil
      mayHaveReplaced = finding.replaceable(besideSnapshot: newestSnapshot)
        .map { VerifyReport.Range($0, $0.entryCount) }
      behind = finding.behind.map { VerifyReport.Range($0, finding.entriesBehind) }
    }
  }
}

extension ClosedRange<LogIndex> {
  /// An intact header may still state a range that is too long for `Int`.
  fileprivate var entryCount: Int { Int(clamping: upperBound.rawValue - lowerBound.rawValue + 1) }
}

extension VerifyReport.Range {
  fileprivate init(_ range: ClosedRange<LogIndex>, _ entries: Int) {
    self.init(first: range.lowerBound.rawValue, last: range.upperBound.rawValue, entries: entries)
  }

  fileprivate var indexes: String { (LogIndex(first)...LogIndex(last)).words }
}

// MARK: - For people

extension VerifyReport {
  package var lines: [String] {
    let range = firstIndex.map { "\(grouped($0))...\(grouped(lastIndex))" } ?? "none"
    var lines = [
      "cluster    \(cluster)",
      "replica    \(replica), node \(escaped(node))",
      "log        \(counted(segments, "segment", "segments")), "
        + "\(counted(batches, "batch", "batches")), \(counted(entries, "entry", "entries")), "
        + "indexes \(range), committed \(grouped(commit))",
      "snapshots  "
        + (snapshots.isEmpty ? "none" : snapshots.map { grouped($0) }.joined(separator: ", ")),
    ]
    if let spare { lines.append("spare      snapshot \(grouped(spare))") }
    if let recovery {
      lines.append(
        "recovering generation \(recovery.generation), until a majority of the others has repaired "
          + "it: \(recovery.damage)")
    }
    if !setAside.isEmpty { lines.append("set aside  " + setAside.joined(separator: ", ")) }
    lines += findings.flatMap(\.lines)
    lines.append("verdict    \(verdict.words)")
    if isEndUnmarked == true { lines.append("end of log " + DataDirectory.unmarkedEnd) }
    if isHolderUnknown == true { lines.append("end of log " + DataDirectory.unknownEnd) }
    if let nextStart { lines.append("next start \(nextStart.outcome): \(nextStart.words)") }
    for (place, line) in advice.enumerated() {
      lines.append((place == 0 ? "what to do " : "           ") + line)
    }
    return lines
  }
}

extension VerifyReport.Finding {
  fileprivate var lines: [String] {
    let title =
      switch verdict {
      case .clean: "left over  "
      case .torn: code == "tornTail" ? "torn       " : "missing    "
      case .incomplete: "missing    "
      case .damaged: "damage     "
      }
    var lines = [title + message]
    if let lost {
      let entries = lost.entries == 1 ? "entry" : "entries"
      lines.append(
        "           lost: \(entries) \(lost.indexes), "
          + (isCovered == true
            ? "in the snapshot too" + (mayLackMore == true ? "" : ", so that nothing is missing")
            : lossWords(isCommitted: isCommitted == true, isOne: lost.entries == 1)))
    }
    if let mayHaveReplaced {
      let entries = mayHaveReplaced.entries == 1 ? "entry" : "entries"
      lines.append(
        "           it may have replaced \(entries) \(mayHaveReplaced.indexes): nothing tells")
    } else if mayLackMore == true {
      lines.append("           later entries may be missing, too: the end of the log is open")
    } else if lost == nil, verdict == .damaged, isCovered == nil, behind != nil {
      lines.append("           no entry is lost by it")
    }
    if let behind {
      lines.append(
        "           intact behind it: \(counted(behind.entries, "entry", "entries")), "
          + behind.indexes)
    }
    return lines
  }
}

extension Verdict {
  fileprivate var words: String {
    switch self {
    case .clean: "clean"
    case .torn: "clean up to its end, which is incomplete; the next start goes on without that"
    case .incomplete: "incomplete: a copy without the end of what was copied"
    case .damaged: "damaged"
    }
  }
}
