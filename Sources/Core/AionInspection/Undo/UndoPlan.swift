package import AionModel
package import AionPlane

/// The writes that take back some changes of keys, and spare all newer work.
///
/// A key goes back to the value that it had before its selected changes, but only if nobody else
/// has written it since. For example, entry 10 deletes `a` and `b`, and entry 20 puts `b` again.
/// The undo of entry 10 puts `a` back, and skips `b`. An addition is subtracted, so other additions
/// stay.
///
/// Each batch records which entries it takes back. So a plan that is made again after an
/// interruption has only the rest. If such a record cannot be checked, the plan is empty.
package struct UndoPlan: Sendable {
  package enum Reason: String, CaseIterable, Sendable {
    /// Another change has come after the selected ones.
    case writtenSince = "written since"
    /// It is a lock, or a key that a program renews. It would come back without its owner.
    case held
    /// It is gone, and its old deadline has passed too.
    case overdue
    /// A counter would pass a bound that a later addition has named.
    case outOfBounds = "out of bounds"
    /// A counter keeps an addition, because all other keys of that transaction are skipped.
    case transactionSkipped = "transaction skipped"
  }

  package struct Write: Sendable {
    package enum Step: Sendable {
      case put([UInt8], KeyExpiry?)
      case delete
      case add(Int)
    }

    package let key: MetadataKey
    package let step: Step
    /// The index of the present entry; zero if there is none.
    package let index: LogIndex
    /// Whether a counter also loses the expiry that an undone addition has given it.
    package let removesExpiry: Bool
  }

  /// In the order of their keys.
  package private(set) var writes: [Write] = []
  package private(set) var skips: [(key: MetadataKey, reason: Reason)] = []
  /// The number of keys that have their old values already.
  package var unchanged: Int { keys.count - writes.count - skips.count }
  /// The transactions of which only some writes would be taken back, in ascending order.
  package private(set) var partial: [LogIndex] = []
  /// The partial transactions that have also changed the catalog, with the first such command.
  package private(set) var catalogChanges: [(entry: LogIndex, command: Command)] = []
  package let doubtfulUndo: SelectedChanges.DoubtfulUndo?

  let range: MetadataRange
  /// The last entry of the log that the plan has read.
  let end: LogIndex
  private(set) var keys: [KeyUndo]
  private(set) var batches: [UndoBatch] = []

  package var batchCount: Int { batches.count }

  package init(of changes: SelectedChanges, on plane: any CommandProposer) async throws {
    let entries = try await plane.entries(at: changes.keys, in: changes.range.database).values
    self.init(of: changes, present: Dictionary(entries.map { ($0.key, $0) }) { $1 }, now: plane.now)
  }

  /// - Parameter present: The present entries of `changes.keys`, by their bytes.
  package init(of changes: SelectedChanges, present: [[UInt8]: MetadataEntry], now: WallTime) {
    (range, end) = (changes.range, changes.end)
    doubtfulUndo = changes.doubtfulUndo
    keys = (doubtfulUndo == nil ? changes.timelines : [:]).sorted { $0.key < $1.key }.map {
      KeyUndo(of: $0, $1, present: present[$0.bytes], now: now)
    }
    let skipped = Set(keys.flatMap(\.left)).intersection(changes.transactions)
      .subtracting(keys.lazy.filter { !$0.isSkipped }.flatMap(\.reversal.writes))
    if !skipped.isEmpty {
      for place in keys.indices { keys[place].spare(skipped, now: now) }
    }
    let units = UndoUnit.all(of: keys, transactions: changes.transactions)
    partial = changes.beyondReach.union(keys.flatMap(\.left)).intersection(changes.transactions)
      .intersection(units.lazy.flatMap { [keys] in $0.entries(of: keys) }).sorted()
    batches = UndoBatch.all(of: units, keys)
    catalogChanges = partial.compactMap { entry in
      changes.catalogCommands[entry].map { (entry, $0) }
    }
    listSteps(adding: units.amounts, permanent: units.permanentCounters)
  }

  private mutating func listSteps(adding amounts: [Int: Int128], permanent: Set<Int>) {
    for (place, key) in keys.enumerated() {
      let step: Write.Step
      switch key.step {
      case .none: continue
      case .skip(let reason):
        skips.append((key.key, reason))
        continue
      case .restore(let entry):
        guard key.changesEntry else { continue }
        step = entry.map { .put($0.value, $0.expiry) } ?? .delete
      case .subtract:
        guard let amount = amounts[place] else { continue }
        step = .add(Int(clamping: amount))
      }
      writes.append(
        Write(
          key: key.key, step: step, index: key.present?.index ?? .zero,
          removesExpiry: permanent.contains(place)))
    }
  }
}
