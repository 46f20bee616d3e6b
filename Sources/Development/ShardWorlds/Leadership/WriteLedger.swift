import AionCatalog
import AionModel

/// Every answer that a client has got, and which of them may be lost for which reason. Rows are
/// counters, so a write is known by its sum and by the epoch of its leader.
struct WriteLedger {
  /// The raw value is the name of its count.
  enum Excuse: String, CaseIterable {
    case purge
    /// The operator was told that writes may be lost.
    case force
    case lostCopies = "lost copies"
    case diskRollback = "unseen rollback of a disk"
    case logRollback = "unseen rollback of the log"
    /// A basic host has created a copy after its list for a restore.
    case lateCopy = "late copy on a basic host"
  }

  struct Row: Hashable {
    let table: TableIdentity
    let key: String
  }

  struct Answer {
    let value: Int64
    let epoch: PlacementEpoch
    let isWrite: Bool
    /// Orders it among all requests and answers.
    fileprivate var number = 0
    fileprivate var lostBy: Excuse?

    init(_ value: Int64, at epoch: PlacementEpoch, isWrite: Bool) {
      self.value = value
      self.epoch = epoch
      self.isWrite = isWrite
    }
  }

  /// From an epoch on, a row goes on from a value. Earlier leaders' higher values are given up.
  struct Break {
    let epoch: PlacementEpoch
    var kept: Int64 = 0
    let excuse: Excuse
  }

  private var answers: [Row: [Answer]] = [:]
  private var breaks: [Row: [Break]] = [:]
  private var sent: [String: Int64] = [:]
  private var count = 0

  /// - Returns: The number to pass with its answer.
  mutating func begin(_ key: String, isWrite: Bool) -> Int {
    if isWrite { sent[key, default: 0] += 1 }
    return count
  }

  mutating func refuseWrite(to key: String) { sent[key]? -= 1 }

  /// - Returns: What is wrong with the answer; nil if the history is still linearizable.
  mutating func add(_ new: Answer, to row: Row, begunAt start: Int) -> String? {
    var new = new
    count += 1
    new.number = count
    defer { answers[row, default: []].append(new) }
    if new.value > sent[row.key] ?? 0 {
      return "row \(row.key) is \(new.value), more than was added"
    }
    for (place, old) in (answers[row] ?? []).enumerated() where old.value >= new.value {
      let isRepeated = new.isWrite && old.isWrite && old.value == new.value
      guard isRepeated || old.number <= start && (new.isWrite || old.value > new.value) else {
        continue
      }
      if let excuse = excuse(for: old, of: row) {
        answers[row]?[place].lostBy = excuse
      } else if let excuse = excuse(between: new.epoch, and: old.epoch, of: row) {
        new.lostBy = excuse
      } else {
        return new.isWrite
          ? "a lost write: row \(row.key) becomes \(new.value) again"
          : "a stale read: row \(row.key) is \(new.value) after \(old.value)"
      }
    }
    return nil
  }

  mutating func add(_ new: Break, to row: Row) { breaks[row, default: []].append(new) }

  /// Counts the excused writes that a leader of this epoch lacks.
  mutating func noteLosses(of row: Row, above value: Int64, before epoch: PlacementEpoch) {
    for (place, old) in (answers[row] ?? []).enumerated()
    where old.value > value && old.epoch < epoch {
      let reason = excuse(for: old, of: row)
      answers[row]?[place].lostBy = reason
    }
  }

  /// The highest answer without an excuse. A copy that has it has all others.
  func newest(of row: Row, before epoch: PlacementEpoch = PlacementEpoch(.max)) -> Answer? {
    answers[row]?.lazy.filter {
      $0.value > 0 && $0.epoch < epoch && excuse(for: $0, of: row) == nil
    }
    .max { $0.value < $1.value }
  }

  func hasAnswer(of row: Row, between first: LogIndex, and last: PlacementEpoch) -> Bool {
    answers[row]?.contains { $0.epoch.index > first && $0.epoch < last } ?? false
  }

  func wasForced(_ row: Row, between first: LogIndex, and last: PlacementEpoch) -> Bool {
    breaks[row]?.contains { $0.excuse == .force && $0.epoch.index > first && $0.epoch < last }
      ?? false
  }

  /// Why a leader of the earlier epoch may not know of the later one.
  func excuse(between earlier: PlacementEpoch, and later: PlacementEpoch, of row: Row) -> Excuse? {
    breaks[row]?.first {
      // After a rollback of the log, epochs are given out twice.
      earlier < $0.epoch && ($0.epoch <= later || $0.excuse == .logRollback)
    }?.excuse
  }

  func hasBreak(in table: TableKey, for excuses: [Excuse] = Excuse.allCases) -> Bool {
    breaks.contains { $0.table.table == table && $1.contains { excuses.contains($0.excuse) } }
  }

  func lostWrites(by excuse: Excuse) -> Int {
    answers.values.joined().count { $0.isWrite && $0.lostBy == excuse }
  }

  private func excuse(for answer: Answer, of row: Row) -> Excuse? {
    breaks[row]?.first { answer.epoch < $0.epoch && answer.value > $0.kept }?.excuse
  }
}
