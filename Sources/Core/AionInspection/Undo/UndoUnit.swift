import AionModel

/// Writes of an undo that belong into one batch, because transactions connect their keys.
///
/// Suppose that one transfer has changed `a` and `b`, and another `b` and `c`. To put back only two
/// of these keys would create money, so all three are one unit. An addition joins the unit of its
/// transaction, but does not connect it with others that have added to the same counter.
struct UndoUnit: Sendable {
  struct Subtraction: Sendable {
    /// The place of the counter.
    let key: Int
    let entry: LogIndex
    let amount: Int
    let removesExpiry: Bool
  }

  /// The places of the keys that it puts or deletes.
  var keys: [Int] = []
  var subtractions: [Subtraction] = []

  /// The units that change something.
  static func all(of keys: [KeyUndo], transactions: Set<LogIndex>) -> [UndoUnit] {
    var connected = ConnectedEntries()
    for key in keys where !key.isSkipped {
      for (undo, entry) in key.reversal.pairs { connected.join(undo, entry) }
      guard case .restore = key.step else { continue }
      let entries = key.reversal.entries.filter(transactions.contains)
      for (one, next) in zip(entries, entries.dropFirst()) { connected.join(one, next) }
    }
    var (units, places) = ([UndoUnit](), [LogIndex: Int]())
    func place(ofEntry entry: LogIndex?) -> Int {
      let root = entry.map { connected.root(of: $0) }
      if let place = root.flatMap({ places[$0] }) { return place }
      if let root { places[root] = units.count }
      units.append(UndoUnit())
      return units.count - 1
    }
    for (number, key) in keys.enumerated() {
      switch key.step {
      case .none, .skip: break
      case .restore:
        let place = place(ofEntry: key.reversal.entries.first(where: transactions.contains))
        units[place].keys.append(number)
      case .subtract:
        for (entry, amount) in key.reversal.additions {
          let place = place(ofEntry: entry)
          units[place].subtractions.append(
            Subtraction(
              key: number, entry: entry, amount: amount,
              removesExpiry: entry == key.reversal.expiringAddition))
        }
      }
    }
    return units.filter { unit in
      unit.keys.contains { keys[$0].changesEntry } || [unit].amounts.values.contains { $0 != 0 }
        || unit.subtractions.contains(where: \.removesExpiry)
    }
  }

  /// The entries that it takes back, some of them several times.
  func entries(of all: [KeyUndo]) -> [LogIndex] {
    keys.flatMap { all[$0].reversal.entries } + subtractions.map(\.entry)
  }

  /// For a unit that is too large for a batch; nil for a single write. A half that has a
  /// counter names no entry whose addition is in another half.
  var halves: (UndoUnit, UndoUnit)? {
    if !keys.isEmpty, !subtractions.isEmpty {
      return (UndoUnit(keys: keys), UndoUnit(subtractions: subtractions))
    }
    if keys.count > 1 {
      let middle = keys.count / 2
      return (UndoUnit(keys: Array(keys[..<middle])), UndoUnit(keys: Array(keys[middle...])))
    }
    let entries = Set(subtractions.map(\.entry)).sorted()
    let counters = Set(subtractions.map(\.key)).sorted()
    guard entries.count > 1 || counters.count > 1 else { return nil }
    func isFirst(_ one: Subtraction) -> Bool {
      entries.count > 1
        ? one.entry < entries[entries.count / 2] : one.key < counters[counters.count / 2]
    }
    return (
      UndoUnit(subtractions: subtractions.filter(isFirst)),
      UndoUnit(subtractions: subtractions.filter { !isFirst($0) })
    )
  }
}

extension [UndoUnit] {
  /// The places of the counters whose expiry they remove.
  var permanentCounters: Set<Int> {
    Set(lazy.flatMap(\.subtractions).filter(\.removesExpiry).map(\.key))
  }

  /// What they add to each counter, by its place.
  var amounts: [Int: Int128] {
    var amounts: [Int: Int128] = [:]
    for one in lazy.flatMap(\.subtractions) { amounts[one.key, default: 0] -= Int128(one.amount) }
    return amounts
  }
}

/// Disjoint sets of entries.
private struct ConnectedEntries {
  private var parents: [LogIndex: LogIndex] = [:]

  mutating func root(of entry: LogIndex) -> LogIndex {
    var entry = entry
    while let parent = parents[entry] {
      guard let next = parents[parent] else { return parent }
      parents[entry] = next
      entry = next
    }
    return entry
  }

  mutating func join(_ one: LogIndex, _ other: LogIndex) {
    let (first, second) = (root(of: one), root(of: other))
    if first != second { parents[max(first, second)] = min(first, second) }
  }
}
