import AionCatalog
import AionModel
import AionRaft

/// Finds the outcomes of single entries, which have the ids of new tables and shards. The log is
/// applied only when an outcome is needed, and only as far as it is needed.
struct OutcomeSearch {
  private let data: DataDirectory
  private var log: CommittedReplay?
  /// Set at damage that no snapshot covers, and at an unreadable command.
  private var hasFailed = false

  init(in data: DataDirectory) { self.data = data }

  /// Nil if the state before the entry is unknown. The indexes of successive calls must ascend.
  mutating func outcome(at index: LogIndex) -> BatchOutcome? {
    guard !hasFailed else { return nil }
    do {
      let outcome = try read(through: index)
      if let applied = log?.replay.applied, applied >= index { return outcome }
      // Also after the end of the log, which a running server may have moved since.
      guard let start = try StateReplay(of: data, upTo: .index(index.previous)) else { return nil }
      log = try CommittedReplay(start, of: data, skips: true, includesUndecided: true)
      return try read(through: index)
    } catch {
      hasFailed = true
      return nil
    }
  }

  private mutating func read(through index: LogIndex) throws -> BatchOutcome? {
    while let applied = log?.replay.applied, applied < index, let step = try log?.next() {
      guard case .entry(let entry) = step, let (_, outcome) = try log?.replay.apply(entry)
      else { continue }
      if entry.index == index { return outcome }
    }
    return nil
  }
}
