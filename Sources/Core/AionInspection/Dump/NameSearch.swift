import AionModel

/// Finds the names of databases that no snapshot has.
///
/// The command that creates a database does not say its id, so the log is applied: only when a name
/// is needed, and only as far as it is needed.
struct NameSearch {
  private let data: DataDirectory
  private var log: CommittedReplay?

  init(in data: DataDirectory) { self.data = data }

  /// Adds the databases that were created before the last of `entries`. Damage ends the search.
  mutating func learn(for entries: ClosedRange<LogIndex>, into names: inout DatabaseNames) {
    if read(before: entries.upperBound, into: &names) { return }
    // Also after the end of the log, which a running server may have moved since.
    let start = try? StateReplay(of: data, upTo: .index(entries.lowerBound.previous))
    log = start.flatMap { try? CommittedReplay($0, of: data, skips: true) }
    _ = read(before: entries.upperBound, into: &names)
  }

  /// - Returns: Whether all entries before `end` are applied.
  private mutating func read(before end: LogIndex, into names: inout DatabaseNames) -> Bool {
    while let applied = log?.replay.applied {
      guard applied.next < end else { return true }
      guard let step = try? log?.next() else { break }
      guard case .entry(let entry) = step, let (batch, outcome) = try? log?.replay.apply(entry)
      else { continue }
      names.learn(from: batch, outcome)
    }
    return false
  }
}
