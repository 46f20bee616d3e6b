package import AionModel

/// Gathers the pages of a `RangeQuery`, wherever they come from.
package struct RangeListing<Element> {
  /// Nil once the listing is complete.
  package private(set) var next: RangeQuery?
  package private(set) var elements: [Element] = []
  private var convert: @Sendable ([MetadataEntry]) throws(ClusterError) -> [Element]

  /// - Parameter element: Returns nil for an entry to leave out. Another one takes its place.
  package init(
    of query: RangeQuery,
    as element: @escaping @Sendable (MetadataEntry) throws(ClusterError) -> Element?
  ) {
    next = query.limit > 0 ? query : nil
    convert = { entries throws(ClusterError) in
      var elements: [Element] = []
      elements.reserveCapacity(entries.count)
      for entry in entries {
        if let element = try element(entry) { elements.append(element) }
      }
      return elements
    }
  }

  /// The same listing, which first tries to convert a whole page at once.
  ///
  /// - Parameter shortcut: Returns nil if the page needs the function for each entry.
  package func trying(_ shortcut: @escaping @Sendable ([MetadataEntry]) -> [Element]?) -> Self {
    var faster = self
    faster.convert = { [convert] entries throws(ClusterError) in
      if let elements = shortcut(entries) { return elements }
      return try convert(entries)
    }
    return faster
  }

  /// - Parameter extent: The part of the range of `next` of which these are all entries.
  package mutating func add(
    _ entries: [MetadataEntry], of extent: MetadataRange
  ) throws(ClusterError) {
    let found = try convert(entries)
    if elements.isEmpty { elements = found } else { elements += found }
    next = next?.rest(after: extent, found: found.count)
  }

  /// All of it from one state.
  package consuming func collect(from state: ClusterSnapshot) throws(ClusterError) -> [Element] {
    if let first = next {
      try state.requireMetadata(in: first.range.database)
      try first.mark?.check(first.range, in: state)
    }
    // The pages of one state need no marks.
    while let query = next {
      let page = state.page(of: query)
      try add(page.entries, of: query.extent(through: page.next))
    }
    return elements
  }
}

extension RangeListing: Sendable where Element: Sendable {}
