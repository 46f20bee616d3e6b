// aion.v1.MetadataQuery and MetadataPage (Docs/schema/aion/v1/operation.proto)

package import AionModel
package import AionWire

package struct MetadataQuery: StateQuery {
  package static let name = "metadata page"
  package let prefix: MetadataKey
  package let after: [UInt8]?
  package let limit: Int
  /// Asks only for the key that is the prefix.
  package var isExact = false
  /// The mark that the previous page has returned; nil for the first page.
  package var mark: ListingMark?
  package var pin: StatePin?
  package var overdueRule = OverdueRule.wholeRange

  package var isBrief: Bool { isExact }
  package var scope: ReadScope { .keys(isExact ? .key(prefix) : .prefix(prefix)) }

  package init(prefix: MetadataKey, after: [UInt8]? = nil, limit: Int = .max) {
    self.prefix = prefix
    self.after = after
    self.limit = limit
  }

  package init(key: MetadataKey) {
    self.init(prefix: key, limit: 1)
    isExact = true
  }

  package func answer(from state: ClusterSnapshot) throws(ClusterError) -> MetadataPage {
    guard isExact else {
      var query = RangeQuery(MetadataRange(under: prefix).after(after), limit: limit)
      query.mark = mark
      return try query.answer(from: state)
    }
    try state.requireMetadata(in: prefix.database)
    let entries = state.metadata(prefix.bytes, in: prefix.database).map { [$0] } ?? []
    return MetadataPage(entries: entries, next: nil, index: state.applied)
  }

  /// A later page shows the state of the first one.
  package func visibleKeys(by rule: OverdueRule) -> VisibleKeys {
    rule == .shown || mark != nil ? .none : VisibleKeys(scope)
  }

  package func isLast(_ page: MetadataPage) -> Bool { !isExact && page.next == nil }

  package func encode(into writer: inout WireWriter) {
    prefix.encode(into: &writer)
    if let after { writer.alwaysBytes(3, after) }
    writer.varint(4, UInt64(clamping: limit))
    writer.bool(5, isExact)
    if let mark { writer.message(6) { mark.encode(into: &$0) } }
  }

  package static func encode(_ page: MetadataPage, into writer: inout WireWriter) {
    for entry in page.entries { writer.message(1) { entry.encode(into: &$0) } }
    if let next = page.next { writer.alwaysBytes(2, next) }
    writer.varint(3, page.index.rawValue)
    if let mark = page.mark { writer.message(4) { mark.encode(into: &$0) } }
  }

  package static func decodeAnswer(_ answer: MessageFields) throws(WireError) -> MetadataPage {
    let entries = try answer.messages(1).map { entry throws(WireError) in
      try MetadataEntry(MessageFields(entry))
    }
    var page = MetadataPage(
      entries: entries, next: try answer.has(2) ? try answer.bytes(2) : nil,
      index: LogIndex(try answer.number(3)))
    page.mark = try ListingMark(field: 4, of: answer)
    return page
  }
}

extension MetadataQuery {
  package init(_ question: MessageFields) throws(WireError) {
    self.init(
      prefix: try MetadataKey(question),
      after: try question.has(3) ? try question.bytes(3) : nil, limit: try question.count(4))
    isExact = try question.number(5) != 0
    mark = try ListingMark(field: 6, of: question)
  }
}
