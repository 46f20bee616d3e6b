public import AionModel
package import AionRaft

/// The content of a data directory when it was opened.
package struct Recovered: Sendable {
  package var hardState: HardState
  /// The newest intact snapshot. Read it with `log.snapshots.read(at:)`.
  package var snapshot: SnapshotDescription?
  /// All entries after the snapshot, in order and without gaps. With a `LogReplay`, only those
  /// after the last entry that it has applied.
  package var entries: [Entry]
  package var report: RecoveryReport
}

/// A report on the state of a directory, for people and metrics.
public struct RecoveryReport: Hashable, Sendable {
  /// The last batch, if a crash left it incomplete. It has been dropped.
  public var tornTail: TornTail?
  /// Newer snapshots that were skipped because they are damaged.
  public var damagedSnapshots: [LogDamage] = []
  /// Damaged copies of the identity and of the group record. They were replaced by their intact
  /// copies.
  public var damagedRecords: [LogDamage] = []
  /// Damage in the log whose entries are in the newest snapshot.
  public var coveredDamage: [LogDamage] = []
  /// The part of the log that this copy of the directory lacks, although it existed when the copy
  /// was made or earlier.
  public var missingEnd: LogDamage?
  /// The last entry of the spare snapshot, if the state was read from it because of damage.
  public var usedSpare: LogIndex?
  /// Whether the directory is a copy, or was moved to another file system. A copy lacks what its
  /// original has written since. False if the file system does not tell.
  public var isCopy = false
  /// The data losses, in the order in which they were found. This member recovers them from other
  /// members.
  public var lost: [LogDamage] = []
  /// Damaged files that are kept for people, from this and earlier openings; relative to the data
  /// directory.
  public var setAside: [String] = []
  /// The names of removed temporary files of the log.
  public var leftovers: [String] = []
  /// The number of segments, batches and entries that were read.
  public var segments = 0
  public var batches = 0
  public var entries = 0
  package var unpackedBytes = ByteCount.zero

  package init() {}
}

/// Collects the content of a directory from the events of a scan.
struct Recovery {
  let snapshot: SnapshotDescription?
  private(set) var entries: [Entry] = []
  /// The size of `entries` in memory.
  private var size = ByteCount.zero
  private(set) var report = RecoveryReport()
  private var name = logDirectoryName
  /// Whether the log continues from a different entry at the snapshot's index than the snapshot
  /// does.
  private var isContradicted = false

  /// The position of the last entry that the snapshot includes.
  private var covered: LogPosition { snapshot?.metadata.position ?? .zero }

  init(after snapshot: SnapshotDescription?) { self.snapshot = snapshot }

  mutating func accept(_ event: LogEvent) throws(LogFault) {
    switch event {
    case .segment(let name, let header): try accept(name, header)
    case .batch(let header, let batch):
      report.batches += 1
      report.unpackedBytes += header.unpackedLength
      accept(batch.entries)
    case .torn(let tail): report.tornTail = tail
    case .seal, .segmentEnd: break
    }
  }

  /// Checks that the log connects to the snapshot: at its first segment, and wherever it starts
  /// over.
  private mutating func accept(_ name: String, _ header: SegmentHeader) throws(LogFault) {
    self.name = name
    report.segments += 1
    guard report.segments == 1 || header.startsOver else { return }
    entries = []
    size = .zero
    guard header.base.index <= covered.index else {
      let finding = LogDamage.Finding.doesNotConnect(
        snapshot: covered.index, logBegins: header.base.index.next)
      throw .damaged(LogDamage(file: name, offset: .zero, after: covered.index, finding: finding))
    }
    isContradicted = header.base.index == covered.index && header.base != covered
  }

  private mutating func accept(_ batch: [Entry]) {
    report.entries += batch.count
    guard let first = batch.first else { return }
    // The log has its own entry at the snapshot's index, so the base of the first segment no longer
    // matters.
    if first.index <= covered.index { isContradicted = false }
    // An overwritten entry also removes all entries after it.
    if let oldest = entries.first, first.index <= oldest.index {
      entries.removeAll(keepingCapacity: true)
      size = .zero
    } else if let newest = entries.last, first.index <= newest.index {
      let count = Int(newest.index.rawValue - first.index.rawValue) + 1
      size = size - entries.suffix(count).heldSize
      entries.removeLast(count)
    }
    // Keep the entry at the snapshot's index for now: it shows whether log and snapshot agree.
    let new = batch.drop { $0.index < covered.index }
    size += new.heldSize
    entries.append(contentsOf: new)
  }

  mutating func note(_ covered: [LogDamage]) { report.coveredDamage = covered }

  mutating func note(missingEnd: LogDamage) { report.missingEnd = missingEnd }

  /// Continues after damage. The lost part may have overwritten earlier entries, so they are
  /// dropped.
  mutating func breakOff() {
    entries = []
    size = .zero
  }

  /// Passes the oldest entries to `replay` once there are too many. Only committed entries are
  /// passed, because they are never overwritten.
  mutating func release<Directory>(
    through committed: LogIndex, to replay: any LogReplay<Directory>
  ) throws(LogFault) {
    guard size > replay.window + replay.window, !isContradicted else { return }
    if let shared = entries.first, shared.index == covered.index, shared.term != covered.term {
      return
    }
    var count = 0
    for entry in entries {
      guard size > replay.window, entry.index <= committed else { break }
      size = size - entry.heldSize
      count += 1
    }
    guard count > 0 else { return }
    try replay.apply(entries[..<count].drop { $0.index == covered.index })
    entries.removeFirst(count)
  }

  /// Whether the log agrees with the snapshot. If not, the snapshot supersedes the log.
  mutating func reconcile(_ last: LogPosition) -> Bool {
    defer { if entries.first?.index == covered.index { entries.removeFirst() } }
    guard covered.index > .zero else { return true }
    guard last.index >= covered.index, !isContradicted else {
      entries = []
      return false
    }
    guard let shared = entries.first, shared.index == covered.index else { return true }
    if shared.term == covered.term { return true }
    entries = []
    return false
  }
}

extension ArraySlice<Entry> {
  fileprivate var heldSize: ByteCount { reduce(into: .zero) { $0 += $1.heldSize } }
}
