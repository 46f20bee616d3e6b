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
  init(_ elements: KeyTree.Elements) {
    tree = elements.tree
    ranks = elements.indices
  }

  /// All of the query's range, whatever its limit is.
  package init(of query: RangeQuery, in state: ClusterSnapshot) {
    self.init(state.metadataRecords.elements(in: query.range))
    expiries = state.expiries
    isReversed = query.isReversed
    omitsValues = query.omitsValues
  }

  /// The number of entries that are left.
  package var count: Int { ranks.count }

  package mutating func next() -> MetadataEntry? {
    guard let rank = nextRank() else { return nil }
    guard fetched.isEmpty else { return takeFetched(at: rank) }
    let (head, value) = takeStored(at: rank)
    return MetadataEntry(
      database: head.database, key: key, value: value, index: head.index,
      expiry: expiries.expiry(of: MetadataKey(database: head.database, bytes: key)))
  }

  /// As `next`, but it does not look for an expiry.
  package mutating func nextKeyAndValue() -> (key: [UInt8], value: [UInt8])? {
    guard let rank = nextRank() else { return nil }
    guard fetched.isEmpty else {
      let entry = takeFetched(at: rank)
      return (entry.key, entry.value)
    }
    let value = takeStored(at: rank).value
    return (key, value)
  }

  /// Takes the next keys as text, without their first `start` bytes, and with no entry in between.
  /// It stops when there are `limit` names, or at a key that needs `next`: one that was fetched, or
  /// is no ASCII.
  package mutating func takeASCIIKeys(from start: Int, into names: inout [String], limit: Int) {
    while fetched.isEmpty, names.count < limit, let rank = isReversed ? ranks.last : ranks.first {
      advance(to: rank)
      let before = names.count
      let wanted = Swift.min(limit - before, count, isReversed ? place + 1 : leaf.count - place)
      let places = stride(from: place, to: place + wanted * step, by: step)
      leaf.records.appendASCIIKeys(at: places, from: start, to: &names)
      let taken = names.count - before
      ranks = isReversed ? ranks.dropLast(taken) : ranks.dropFirst(taken)
      place += (taken - 1) * step
      guard taken == wanted else { return }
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
  private mutating func nextRank() -> Int? {
    budget <= 0 ? nil : isReversed ? ranks.popLast() : ranks.popFirst()
  }

  private mutating func takeFetched(at rank: Int) -> MetadataEntry {
    budget -= fetched[rank].key.count + fetched[rank].value.count + MetadataRecord.overhead
    return fetched[rank]
  }

  /// It leaves the entry's key in `key`.
  @inline(__always)
  private mutating func takeStored(at rank: Int) -> (head: PackedRecords.Head, value: [UInt8]) {
    advance(to: rank)
    let head = leaf.records.read(at: place, key: &key, value: &value, omitsValue: omitsValues)
    let whole = (omitsValues ? nil : leaf.largeValue(at: place)) ?? value
    budget -= key.count + whole.count + MetadataRecord.overhead
    return (head, whole)
  }
}
