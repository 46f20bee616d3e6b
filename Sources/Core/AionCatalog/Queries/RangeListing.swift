package import AionModel

/// Gathers the pages of a `RangeQuery`, wherever they come from.
package struct RangeListing<Element> {
  /// Nil once the listing is complete.
  package private(set) var next: RangeQuery?
  package private(set) var elements: [Element] = []
  private let element: @Sendable (MetadataEntry) throws(ClusterError) -> Element?

  /// - Parameter element: Returns nil for an entry to leave out. Another one takes its place.
  package init(
    of query: RangeQuery,
    as element: @escaping @Sendable (MetadataEntry) throws(ClusterError) -> Element?
  ) {
    next = query.limit > 0 ? query : nil
    self.element = element
  }

  /// - Parameter extent: The part of the range of `next` of which these are all entries.
  package mutating func add(
    _ entries: [MetadataEntry], of extent: MetadataRange
  ) throws(ClusterError) {
    let before = elements.count
    for entry in entries {
      if let element = try element(entry) { elements.append(element) }
    }
    next = next?.rest(after: extent, found: elements.count - before)
  }

  /// All of it from one state.
  package consuming func collect(from state: ClusterSnapshot) throws(ClusterError) -> [Element] {
    while let query = next {
      let page = try query.answer(from: state)
      try add(page.entries, of: query.extent(through: page.next))
    }
    return elements
  }
}

extension RangeListing: Sendable where Element: Sendable {}
