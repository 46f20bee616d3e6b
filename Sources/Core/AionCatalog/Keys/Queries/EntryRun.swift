package import AionModel

/// Consecutive entries of a listing, straight from a state, or from a page that was fetched.
///
/// A state keeps its keys packed, and to give each entry two arrays of its own would take longer
/// than all the rest of a listing. So a run fills the same two arrays again and again. A reader
/// that keeps an entry can do so as with any value: the run then makes new arrays.
package struct EntryRun: Sequence, IteratorProtocol, Sendable {
  /// `next` returns nil while this is used up. Each entry counts as it does in the room.
  package var budget = Int.max

  private var fetched: [MetadataEntry] = []
  private var tree = KeyTree()
  private var expiries = ExpiryTree()
  /// What is left, of `fetched` if that has any, and else of `tree`.
  private var ranks: Range<Int>
  private var isReversed = false
  private var omitsValues = false
  /// The leaf of the last entry, followed by its place in that leaf, its key and its value.
  private var leaf = KeyLeaf([])
  private var place = 0
  private var key: [UInt8] = []
  private var value: [UInt8] = []

  package init(_ entries: [MetadataEntry]) {
    fetched = entries
    ranks = entries.indices
  }

  /// Without the expiries.
  init(_ elements: KeyTree.Elements, isReversed: Bool = false) {
    self.isReversed = isReversed
    tree = elements.tree
    ranks = elements.indices
  }

  /// All of the query's range, whatever its limit is.
  package init(of query: RangeQuery, in state: ClusterSnapshot) {
    self.init(state.metadataRecords.elements(in: query.range), isReversed: query.isReversed)
    expiries = state.expiries
    omitsValues = query.omitsValues
  }

  /// The number of entries that are left.
  package var count: Int { ranks.count }

  /// The most entries that the budget may allow.
  package var mostWithinBudget: Int { Swift.min(count, budget / MetadataRecord.overhead + 1) }

  package mutating func next() -> MetadataEntry? {
    guard budget > 0, let rank = isReversed ? ranks.popLast() : ranks.popFirst() else { return nil }
    let entry = fetched.isEmpty ? stored(at: rank) : fetched[rank]
    budget -= entry.key.count + entry.value.count + MetadataRecord.overhead
    return entry
  }

  /// Lends the keys and values of the next entries to `body`, for as long as it returns true. That
  /// takes no arrays, and does not look for expiries.
  package mutating func lend(to body: KeyLeaf.Borrower) {
    var goesOn = true
    while goesOn, !fetched.isEmpty, let entry = next() {
      goesOn = entry.key.withUnsafeBufferPointer { key in
        entry.value.withUnsafeBufferPointer { body(key, $0) }
      }
    }
    while goesOn, budget > 0, let rank = isReversed ? ranks.last : ranks.first {
      advance(to: rank)
      let wanted = Swift.min(count, isReversed ? place + 1 : leaf.count - place)
      var (taken, left) = (0, budget)
      let places = stride(from: place, to: place + wanted * step, by: step)
      leaf.lend(at: places, omitsValues: omitsValues) { key, value in
        taken += 1
        left -= key.count + value.count + MetadataRecord.overhead
        goesOn = body(key, value)
        return goesOn && left > 0
      }
      budget = left
      ranks = isReversed ? ranks.dropLast(taken) : ranks.dropFirst(taken)
      place += (taken - 1) * step
    }
  }

  private var step: Int { isReversed ? -1 : 1 }

  /// - Parameter rank: The rank of the entry after the last one.
  @inline(__always)
  private mutating func advance(to rank: Int) {
    place += step
    if !(0..<leaf.count).contains(place) { (leaf, place) = tree.root.leaf(at: rank) }
  }

  @inline(__always)
  private mutating func stored(at rank: Int) -> MetadataEntry {
    advance(to: rank)
    let head = leaf.records.read(at: place, key: &key, value: &value, omitsValue: omitsValues)
    let large = omitsValues ? nil : leaf.largeValue(at: place)
    return MetadataEntry(
      database: head.database, key: key, value: large ?? value, index: head.index,
      expiry: expiries.expiry(of: MetadataKey(database: head.database, bytes: key)))
  }
}
