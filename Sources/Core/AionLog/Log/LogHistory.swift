import AionModel

/// The history that a log keeps so that people can look up earlier changes: older snapshots, and
/// all entries after the oldest of them, within the limits of `LogLimits`.
struct LogHistory {
  /// Entries after this index are kept for the history; nil if there is no history.
  private(set) var start: LogIndex?
  /// The snapshots that are kept only for the history, newest first.
  private(set) var snapshots: [LogIndex] = []
  /// The member itself needs the entries after this index, in case its newest snapshot is damaged.
  private(set) var end = LogIndex.zero

  init<Directory>(of log: Log<Directory>) {
    guard log.limits.historySize > .zero, let present = try? log.snapshots.indexes() else { return }
    let intact = present.filter { $0 <= log.snapshotIndex && !log.damagedSnapshots.contains($0) }
    // With fewer snapshots, the log still has all its entries.
    guard intact.count >= log.limits.keptSnapshots else { return }
    let needed = intact.suffix(log.limits.keptSnapshots)
    end = needed.first ?? .zero
    add(intact.dropLast(needed.count).reversed(), of: log)
  }

  private mutating func add<Directory>(_ older: [LogIndex], of log: Log<Directory>) {
    let oldest = log.newestTime.nanosecondsSince1970 - log.limits.historyTime.nanoseconds
    var segments = log.closed.filter { $0.last.index <= end }[...]
    var size = ByteCount.zero
    // If the log still begins at its first entry, no snapshot is needed before it.
    let beginsAtFirst = segments.first?.number.rawValue == 1
    for snapshot in older + (beginsAtFirst ? [.zero] : []) {
      while let segment = segments.last, segment.last.index > snapshot {
        size += log.directory.sizeOrZero(of: segment.number.fileName)
        segments.removeLast()
      }
      if snapshot > .zero {
        let name = SnapshotStore<Directory>.fileName(snapshot)
        size += log.snapshots.directory.sizeOrZero(of: name)
        let time = try? log.snapshots.read(at: snapshot).description.createdAt
        guard let time, time.nanosecondsSince1970 >= oldest else { return }
      }
      guard size <= log.limits.historySize else { return }
      start = snapshot
      if snapshot > .zero { snapshots.append(snapshot) }
    }
  }
}

extension LogDirectory {
  func sizeOrZero(of name: String) -> ByteCount {
    (try? open(name, for: .reading).size()) ?? .zero
  }
}

extension Duration {
  /// The duration in nanoseconds; `Int64.max` if it is longer.
  fileprivate var nanoseconds: Int64 {
    let (seconds, rest) = components
    let (nanoseconds, overflows) = seconds.multipliedReportingOverflow(by: 1_000_000_000)
    return overflows ? .max : nanoseconds + rest / 1_000_000_000
  }
}
