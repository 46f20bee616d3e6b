// aion.v1.RangeQuery (Docs/schema/aion/v1/operation.proto)

package import AionModel
package import AionWire

/// The first or the last entries of a range of keys. The answer is one page of them, whose `next`
/// is its last key if the range has more.
package struct RangeQuery: StateQuery {
  package static let name = "metadata range"
  package var range: MetadataRange
  /// Whether it begins with the highest key.
  package let isReversed: Bool
  package var limit: Int
  /// Whether the entries of the answer have empty values.
  package let omitsValues: Bool
  /// The mark that the previous page has returned; nil for the first page.
  package var mark: ListingMark?
  package var pin: StatePin?
  package var overdueRule = OverdueRule.wholeRange

  package var scope: ReadScope { .keys(.range(range)) }

  package init(
    _ range: MetadataRange, isReversed: Bool = false, limit: Int = .max, omitsValues: Bool = false
  ) {
    self.range = range
    self.isReversed = isReversed
    self.limit = limit
    self.omitsValues = omitsValues
  }

  package func answer(from state: ClusterSnapshot) throws(ClusterError) -> MetadataPage {
    try state.requireMetadata(in: range.database)
    try mark?.check(range, in: state)
    var page = state.page(of: self)
    page.index = mark?.index ?? state.applied
    page.mark = page.next.map { last in
      ListingMark(after: mark, rest: isReversed ? range.before(last) : range.after(last), in: state)
    }
    return page
  }

  /// A later page shows the state of the first one.
  package func visibleKeys(by rule: OverdueRule) -> VisibleKeys {
    guard mark == nil else { return .none }
    return switch rule {
    case .wholeRange: VisibleKeys(scope)
    case .withinLimit: .first(of: self)
    case .shown: .none
    }
  }

  package func isLast(_ page: MetadataPage) -> Bool {
    page.next == nil || page.entries.count >= limit
  }

  /// The part of the range from its beginning, in the order of this query, through a key.
  ///
  /// - Parameter last: Nil for the whole range.
  package func extent(through last: [UInt8]?) -> MetadataRange {
    isReversed ? range.from(last) : range.through(last)
  }

  /// The query for the keys behind an extent in which so many were found; nil if none is wanted.
  package func rest(after extent: MetadataRange, found: Int) -> RangeQuery? {
    guard found < limit, extent != range else { return nil }
    var rest = self
    rest.range = isReversed ? range.before(extent.start) : range.from(extent.end)
    rest.limit -= found
    return rest
  }
}

extension RangeQuery {
  package func encode(into writer: inout WireWriter) {
    writer.message(1) { range.encode(into: &$0) }
    writer.bool(2, isReversed)
    writer.varint(3, UInt64(clamping: limit))
    writer.bool(4, omitsValues)
    if let mark { writer.message(5) { mark.encode(into: &$0) } }
  }

  package init(_ question: MessageFields) throws(WireError) {
    self.init(
      try MetadataRange(question.required(1)), isReversed: try question.number(2) != 0,
      limit: try question.count(3), omitsValues: try question.number(4) != 0)
    mark = try ListingMark(field: 5, of: question)
  }

  package static func encode(_ page: MetadataPage, into writer: inout WireWriter) {
    MetadataQuery.encode(page, into: &writer)
  }

  package static func decodeAnswer(_ answer: MessageFields) throws(WireError) -> MetadataPage {
    try MetadataQuery.decodeAnswer(answer)
  }
}
