import AionCluster
import AionLog
package import AionModel
import AionRaft

/// The most important facts about a data directory: its owner, its content, whether it is intact,
/// and what the next start would do. Reads only what the next start reads.
package struct Overview: Encodable, Sendable {
  package var verdict = Verdict.clean
  package var directory: String
  package var cluster: String
  package var replica: UInt64
  package var node: String?
  package var formatVersion = FormatVersion.current.rawValue
  /// The process that has the directory open; nil if there is none, or if the system does not say.
  package var inUseBy: String?
  package var members: [Member] = []
  package var snapshots: [Snapshot] = []
  /// The index of the spare snapshot, according to its header.
  package var spare: UInt64?
  package var log = Log()
  /// Nil if the directory is damaged, or has no state that its log continues.
  package var history: History?
  package var nextStart: Start
  package var findings: [String] = []
  package var advice: [String] = []
  /// True for a clean log that was not closed, and that no process writes; otherwise nil.
  package var isEndUnmarked: Bool?
  /// True in its place if a process that writes the log could not be seen from here.
  package var isHolderUnknown: Bool?
  /// True if only its file system keeps a member from opening the directory; otherwise nil.
  package var isFileSystemUnfit: Bool?
  /// The losses that repairs of this directory accepted, in words; nil if there are none.
  package var acceptedLosses: [String]?

  package struct Member: Encodable, Sendable {
    package var replica: UInt64
    package var name: String?
    package var address: String?
    package var votes: Bool
  }

  package struct Snapshot: Encodable, Sendable {
    package var index: UInt64
    package var term: UInt64
    package var createdAt: String?
    package var bytes: Int
    package var records: [String: Int]
  }

  package struct Log: Encodable, Sendable {
    package var segments = 0
    package var bytes = 0
    package var firstIndex: UInt64?
    package var lastIndex: UInt64?
    package var lastTerm: UInt64?
    package var committed: UInt64?
    package var firstTime: String?
    package var lastTime: String?
  }

  /// How far back every change can be replayed, according to the headers of the files.
  package struct History: Encodable, Sendable {
    package var firstIndex: UInt64
    /// The changes after this time are all there; nil if it is unknown.
    package var since: String?
  }

  package struct Start: Encodable, Sendable {
    /// `opens`, `recovers` or `refuses`.
    package var outcome: String
    package var words: String
    /// The number of entries that are read after the snapshot.
    package var entries: Int?
  }

  /// - Throws: `LogFault.file` if the system refuses to read.
  package init(of data: DataDirectory) throws {
    directory = data.path
    cluster = data.owner.cluster.description
    replica = data.owner.replica.rawValue
    node = data.nodeName
    let holder = data.holder
    inUseBy = holder.name
    log = try Self.log(of: data)
    snapshots = try Self.snapshots(of: data)
    spare = data.spare.statedIndex?.rawValue
    let start = NextStart(of: data)
    nextStart = Start(start)
    describe(start, of: data)
    if verdict != .damaged { history = History(log, snapshots) }
    if verdict == .clean, data.isEndOpen {
      isEndUnmarked = holder == .absent ? true : nil
      isHolderUnknown = holder == .unknown ? true : nil
    }
    let losses = AcceptedLoss.all(in: data).map(\.words)
    acceptedLosses = losses.isEmpty ? nil : losses
    if nextStart.outcome != "refuses", let fault = data.fileSystemFault {
      isFileSystemUnfit = true
      nextStart = Start(outcome: "refuses", words: "\(fault)")
      advice = [Advice.leavingFileSystem(data.path)]
    }
  }
}

extension Overview {
  private static func log(of data: DataDirectory) throws(FileError) -> Log {
    let files = try data.files.segmentFiles()
    let headers = files.compactMap(\.header)
    // A snapshot has replaced the segments before the last one that starts over.
    let first = headers.last(where: \.startsOver) ?? headers.first
    return Log(
      segments: files.count, bytes: files.reduce(0) { $0 + $1.size.bytes },
      firstIndex: first?.base.index.next.rawValue,
      firstTime: headers.first?.createdAt.known)
  }

  private static func snapshots(of data: DataDirectory) throws(LogFault) -> [Snapshot] {
    guard let store = try data.snapshots() else { return [] }
    var found: [Snapshot] = []
    for index in try store.indexes() {
      // The next start reports a damaged snapshot.
      guard let description = try? store.read(at: index).description else { continue }
      found.append(
        Snapshot(
          index: index.rawValue, term: description.metadata.position.term.rawValue,
          createdAt: description.createdAt.known, bytes: data.size(ofSnapshotAt: index).bytes,
          records: Dictionary(
            description.counts.map { ($0.name, $0.count) }, uniquingKeysWith: +)))
    }
    return found
  }

  private mutating func describe(_ start: NextStart, of data: DataDirectory) {
    let replicas =
      start.membership.members.isEmpty
      ? data.group?.lives.map(\.replica) ?? [] : start.membership.members
    members = replicas.map { replica in
      Member(
        replica: replica.rawValue,
        name: replica == data.owner.replica ? node : data.peers[replica]?.name,
        address: data.peers[replica]?.address,
        votes: !start.membership.learners.contains(replica))
    }
    if let report = start.report {
      log.lastIndex = start.last.index.rawValue
      log.lastTerm = start.last.term.rawValue
      log.committed = start.hardState.commit.rawValue
      log.lastTime = start.lastTime?.known
      if report.tornTail != nil || report.missingEnd != nil { verdict = .torn }
      if start.missing != nil { verdict = .incomplete }
      let damages =
        report.lost + report.damagedSnapshots + report.damagedRecords + report.coveredDamage
      if !damages.isEmpty { verdict = .damaged }
      findings = (damages + [report.missingEnd].compactMap(\.self)).map(\.place)
      if let missing = start.missing { findings.append(missing) }
    } else {
      verdict = .damaged
    }
    if verdict > .torn || start.needsRestore { advice = Advice(for: start, of: data).lines }
  }
}

extension Overview.History {
  /// A replay begins at the first entry of all, or at the oldest snapshot that the log continues.
  fileprivate init?(_ log: Overview.Log, _ snapshots: [Overview.Snapshot]) {
    guard let first = log.firstIndex else { return nil }
    if first == 1 {
      // A repaired directory is newer than the entries in it.
      let since = log.firstTime.flatMap { $0 <= log.lastTime ?? $0 ? $0 : nil }
      self.init(firstIndex: first, since: since)
    } else if let base = snapshots.first(where: { $0.index >= first - 1 }) {
      self.init(firstIndex: base.index + 1, since: base.createdAt)
    } else {
      return nil
    }
  }
}

extension Overview.Start {
  init(_ start: NextStart) {
    switch start.outcome {
    case .refuses(let reason): self.init(outcome: "refuses", words: reason)
    case .opens:
      let steps = start.report?.words(after: start.snapshot) ?? ""
      self.init(
        outcome: "opens",
        words: steps + (start.skips ? "; this is a copy, and skips unless it is --moved" : ""),
        entries: start.report?.entries)
    case .recovers:
      self.init(
        outcome: "recovers",
        words: start.isCopy
          ? "this is a copy: gets from the other members what it may lack; with --moved it goes on "
            + "as it is"
          : "goes on without what is lost, and gets it from the other members",
        entries: start.report?.entries)
    }
  }
}

extension RecoveryReport {
  /// The steps of opening: what is read, and what is repaired.
  fileprivate func words(after snapshot: SnapshotDescription?) -> String {
    var parts: [String] = []
    if let index = snapshot?.metadata.position.index {
      parts.append("reads \(usedSpare == nil ? "" : "the spare ")snapshot \(index.words)")
    }
    parts.append("reads \(counted(entries, "entry", "entries")) of the log")
    if let tornTail { parts.append(tornTail.remedy) }
    if missingEnd != nil { parts.append("goes on without the end, which this copy lacks") }
    if !coveredDamage.isEmpty { parts.append("passes over what the snapshot has") }
    if !damagedSnapshots.isEmpty {
      parts.append("passes over \(counted(damagedSnapshots.count, "snapshot", "snapshots"))")
    }
    if !damagedRecords.isEmpty { parts.append("makes a small file anew from its copy") }
    return parts.joined(separator: ", ")
  }
}

extension TornTail {
  fileprivate var remedy: String {
    let size = range.upperBound - range.lowerBound
    return size == .zero
      ? "removes the newest segment, which is empty" : "drops \(size) of an incomplete batch"
  }
}

extension WallTime {
  /// Nil if the time is unknown.
  package var known: String? { self == .epoch ? nil : description }
}

extension DataDirectory {
  func size(ofSnapshotAt index: LogIndex) -> ByteCount {
    let folder = try? files.directory("snapshots", creating: false)
    return
      (try? folder?.open(SnapshotStore<ScratchDirectory>.fileName(index), for: .reading).size())
      ?? .zero
  }
}
