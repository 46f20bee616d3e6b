import AionCatalog
import AionModel

/// One batch of an undo: whole units, unless a unit is too large for one.
struct UndoBatch: Sendable {
  struct Addition: Sendable {
    /// The place of the counter.
    let key: Int
    let amount: Int
    let bounds: CounterBounds
    let removesExpiry: Bool
  }

  /// The places of the keys that it puts or deletes. It also writes those that have their old
  /// values, so that no later undo takes back their changes alone.
  let keys: [Int]
  private(set) var additions: [Addition] = []
  let entries: UndoneEntries
  private let units: [UndoUnit]

  static func all(of units: [UndoUnit], _ keys: [KeyUndo]) -> [UndoBatch] {
    // Neighbouring entries make a short reason.
    let firsts = units.map { $0.entries(of: keys).min() ?? .zero }
    let units = units.indices.sorted { firsts[$0] < firsts[$1] }.map { units[$0] }
    let sizes = units.lazy.map { size(of: [$0], keys) }
    var batches = WriteSize.batches(of: sizes).flatMap { fitting($0.map { units[$0] }, keys) }
    var rest = units.amounts
    for place in batches.indices { batches[place].add(from: &rest, keys) }
    return batches
  }

  private static func fitting(_ units: [UndoUnit], _ keys: [KeyUndo]) -> [UndoBatch] {
    let batch = UndoBatch(units, keys)
    if size(of: units, keys).length <= WriteSize.batchLength,
      batch.entries.cause.utf8.count <= UndoneEntries.lengthLimit,
      units.amounts.values.allSatisfy({ Int(exactly: $0) != nil })
    {
      return [batch]
    }
    guard units.count == 1 else {
      let middle = units.count / 2
      return fitting(Array(units[..<middle]), keys) + fitting(Array(units[middle...]), keys)
    }
    guard let (first, second) = units[0].halves else { return [batch] }
    return fitting([first], keys) + fitting([second], keys)
  }

  private static func size(of units: [UndoUnit], _ keys: [KeyUndo]) -> WriteSize {
    var size = WriteSize()
    for place in units.lazy.flatMap(\.keys) { size.add(keys[place].write.size) }
    // A counter has two commands: a condition and the addition.
    for place in units.amounts.keys {
      size.length += 2 * (keys[place].key.bytes.count + MetadataRecord.overhead)
    }
    return size
  }

  private init(_ units: [UndoUnit], _ all: [KeyUndo]) {
    self.units = units
    keys = units.flatMap(\.keys).sorted()
    let undone = Set(units.lazy.flatMap { $0.entries(of: all) })
    let span = (undone.min() ?? .zero)...(undone.max() ?? .zero)
    let others = [keys, Array(units.amounts.keys)].joined().lazy
      .flatMap { all[$0].timeline.indexes(in: span) }.filter { !undone.contains($0) }
    entries = UndoneEntries(undone.sorted(), apartFrom: others.sorted())
  }

  /// - Parameter rest: What this batch and the later ones add to each counter.
  private mutating func add(from rest: inout [Int: Int128], _ all: [KeyUndo]) {
    let permanent = units.permanentCounters
    for (key, amount) in units.amounts.sorted(by: { $0.key < $1.key }) {
      rest[key, default: 0] -= amount
      additions.append(
        Addition(
          key: key, amount: Int(clamping: amount),
          bounds: all[key].reversal.bounds.widened(by: rest[key] ?? 0),
          removesExpiry: permanent.contains(key)))
    }
  }
}

extension KeyUndo {
  /// For a key that is put or deleted.
  var write: CheckedWrite {
    var line: MetadataLine?
    if case .restore(let entry?) = step {
      line = MetadataLine(key: entry.key, value: entry.value, expiry: entry.expiry)
    }
    return CheckedWrite(key: key.bytes, line: line, over: present)
  }
}
