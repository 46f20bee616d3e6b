// aion.v1.IndexRange, IndexesQuery and Indexes (Docs/schema/aion/v1/command.proto, operation.proto)

public import AionModel
package import AionWire

/// Some entries of an index, by their positions.
package struct IndexRange: Hashable, Sendable {
  package let index: IndexDefinition
  package var positions: MetadataRange

  package init(_ positions: MetadataRange, of index: IndexDefinition) {
    self.index = index
    self.positions = positions
  }

  /// Nil unless the index is built.
  package func entries(in state: ClusterSnapshot) -> KeyTree.Elements? {
    state.builtIndex(like: index)?.entries(in: positions, of: state)
  }

  /// - Throws: `Refusals.indexNotBuilt`.
  package func requireEntries(in state: ClusterSnapshot) throws(ClusterError) -> KeyTree.Elements {
    try index.check()
    guard let entries = entries(in: state) else { throw Refusals.indexNotBuilt(index.words) }
    return entries
  }

  /// The same for a read, whose refusal no session stores. It names an index that may be meant.
  package func entriesToRead(in state: ClusterSnapshot) throws(ClusterError) -> KeyTree.Elements {
    do { return try requireEntries(in: state) } catch {
      let alike = state.indexedPrefixes[index.prefix]?.first {
        $0.isBuilt && $0.definition.fields.map(\.name) == index.fields.map(\.name)
      }
      guard let alike else { throw error }
      throw .other(
        sqlState: error.sqlState,
        message: "there is no \(index.words), but one by \(alike.definition.fieldArgument); name "
          + "that one, or create the other if the type of a field has changed")
    }
  }

  /// The first rows, up to a limit and to about 1 MiB. `next` is a position, and not a key.
  package func page(
    of state: ClusterSnapshot, isReversed: Bool, limit: Int
  ) throws(ClusterError) -> MetadataPage {
    var run = EntryRun(try entriesToRead(in: state), isReversed: isReversed)
    var page = MetadataPage(entries: [], next: nil, index: state.applied)
    page.entries.reserveCapacity(min(run.count, max(limit, 1), 1_000))
    var length = 0
    run.lend { position, value in
      let key = IndexEntry.key(at: position, value: value, under: index.prefix)
      guard let row = state.metadata(key) else { return true }
      page.entries.append(row)
      length += row.key.count + row.value.count + MetadataRecord.overhead
      if page.entries.count >= limit || length >= 1 << 20 { page.next = Array(position) }
      return page.next == nil
    }
    if run.count == 0 { page.next = nil }
    return page
  }

  /// Each row with its position. They are looked up one by one, as the caller goes on.
  package func rows(
    of state: ClusterSnapshot, isReversed: Bool
  ) throws(ClusterError) -> some Sequence<([UInt8], MetadataEntry?)> {
    EntryRun(try entriesToRead(in: state), isReversed: isReversed).lazy.map { [index] entry in
      let key = IndexEntry.key(at: entry.key, value: entry.value, under: index.prefix)
      return (entry.key, state.metadata(key))
    }
  }

  /// Part of a refusal, so it never changes once it is released.
  var words: String {
    "the \(index.words) from \(positions.start.hexadecimal)"
      + (positions.end.map { " up to \($0.hexadecimal)" } ?? "")
  }

  func encode(into writer: inout WireWriter) {
    writer.message(1) { index.encode(into: &$0) }
    writer.bytes(2, positions.start)
    if let end = positions.end { writer.alwaysBytes(3, end) }
  }

  init(_ message: MessageFields) throws(WireError) {
    let end = try message.has(3) ? try message.bytes(3) : nil
    self.init(
      MetadataRange(in: .cluster, from: try message.bytes(2), before: end),
      of: try IndexDefinition(message.required(1)))
  }
}

extension Refusals {
  /// An index is read that does not exist, or is not completely built.
  public static let indexNotBuilt = NamedRefusal("ZA149") { (index: String) in
    "the \(index) is not built; call createIndex first, or run aionctl metadata index create"
  }
}

/// The indexes whose prefixes begin with some bytes.
package struct IndexesQuery: StateQuery {
  package static let name = "indexes"
  private let prefix: MetadataKey

  package var scope: ReadScope { .keys(.prefix(prefix)) }
  package func visibleKeys(by _: OverdueRule) -> VisibleKeys { .none }

  package init(under prefix: [UInt8]) {
    self.prefix = MetadataKey(database: .cluster, bytes: prefix)
  }

  package func answer(from state: ClusterSnapshot) -> [IndexRecord] {
    state.indexedPrefixes.elements(under: prefix).flatMap(\.value)
  }

  package init(_ question: MessageFields) throws(WireError) {
    self.init(under: try question.bytes(1))
  }
  package func encode(into writer: inout WireWriter) { writer.bytes(1, prefix.bytes) }

  package static func encode(_ indexes: [IndexRecord], into writer: inout WireWriter) {
    for index in indexes { writer.message(1) { index.encode(into: &$0) } }
  }

  package static func decodeAnswer(_ answer: MessageFields) throws(WireError) -> [IndexRecord] {
    try answer.records(1)
  }
}
