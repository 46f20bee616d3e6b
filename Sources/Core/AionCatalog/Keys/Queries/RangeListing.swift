package import AionModel

/// Gathers the pages of a `RangeQuery`, wherever they come from.
package struct RangeListing<Element> {
  /// Appends the elements of a run's entries, until the run ends or the array has `limit` elements.
  /// It may leave an entry out.
  ///
  /// It has the whole loop, because generic code would look up its types again for each entry.
  package typealias Conversion =
    @Sendable (inout EntryRun, inout [Element], _ limit: Int) throws(ClusterError) -> Void

  /// Nil once the listing is complete.
  package private(set) var next: RangeQuery?
  package private(set) var elements: [Element] = []
  package let convert: Conversion

  package init(of query: RangeQuery, by convert: @escaping Conversion) {
    next = query.limit > 0 ? query : nil
    self.convert = convert
  }

  /// - Parameter extent: The part of the range of `next` of which these are all entries.
  package mutating func add(
    _ entries: [MetadataEntry], of extent: MetadataRange
  ) throws(ClusterError) {
    let before = elements.count
    var run = EntryRun(entries)
    try convert(&run, &elements, .max)
    next = next?.rest(after: extent, found: elements.count - before)
  }

  /// All of it from one state.
  package consuming func collect(from state: ClusterSnapshot) throws(ClusterError) -> [Element] {
    guard let query = next else { return elements }
    try state.requireMetadata(in: query.range.database)
    try query.mark?.check(query.range, in: state)
    var run = EntryRun(of: query, in: state)
    let limit = elements.count + min(query.limit, run.count)
    try convert(&run, &elements, limit)
    return elements
  }
}

extension RangeListing<MetadataEntry> {
  package init(of query: RangeQuery) {
    self.init(of: query) { run, entries, limit in
      if entries.isEmpty { entries.reserveCapacity(Swift.min(limit, run.mostWithinBudget)) }
      while entries.count < limit, let entry = run.next() { entries.append(entry) }
    }
  }
}

extension RangeListing: Sendable where Element: Sendable {}
