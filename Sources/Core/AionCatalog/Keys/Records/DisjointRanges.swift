/// A set of keys, kept as ranges that do not overlap. Each call takes O(log n) for n ranges,
/// besides the ranges that it returns or merges.
package struct DisjointRanges: Sendable {
  private var byStart = OrderedTree<MetadataKey, MetadataRange>()

  package init() {}

  package var isEmpty: Bool { byStart.isEmpty }
  /// In ascending order.
  package var all: some BidirectionalCollection<MetadataRange> {
    byStart.elements.lazy.map(\.value)
  }

  /// Merges the range with those that it overlaps.
  package mutating func insert(_ range: MetadataRange) {
    guard !range.isEmpty else { return }
    var joined = range
    for other in Array(overlapping(range)) {
      joined = joined.spanning(other)
      byStart.removeValue(forKey: other.firstKey)
    }
    byStart[joined.firstKey] = joined
  }

  package func contains(_ key: MetadataKey) -> Bool {
    guard !isEmpty, case let before = byStart.rank(after: key), before > 0 else { return false }
    return byStart.element(at: before - 1).value.contains(key)
  }

  /// In ascending order.
  package func overlapping(_ range: MetadataRange) -> some BidirectionalCollection<MetadataRange> {
    var ranks = byStart.elements(in: range).indices
    if ranks.lowerBound > 0, byStart.element(at: ranks.lowerBound - 1).value.overlaps(range) {
      ranks = ranks.lowerBound - 1..<ranks.upperBound
    }
    return byStart.elements[ranks].lazy.map(\.value)
  }
}
