// aion.v1.IndexUsages (Docs/schema/aion/v1/operation.proto)

import AionModel
import AionText
package import AionWire

/// The size of an index, and its rows that are in the wrong place. Making it reads all rows.
package struct IndexUsage: Sendable {
  /// The most keys that one warning or error names.
  static var namedKeys: Int { 100 }

  package let index: IndexRecord
  package fileprivate(set) var rows = 0
  /// Its share of the quota.
  package fileprivate(set) var bytes = 0
  /// The rows that have no date in a field with `:date`. Release 0.9.0 took such values.
  package fileprivate(set) var misplaced = 0
  fileprivate var misplacedKeys: [[UInt8]] = []

  /// Nil unless it has misplaced rows.
  package var warning: String? {
    guard misplaced > 0 else { return nil }
    let rest = misplaced - misplacedKeys.count
    return "the \(index.definition.words) sorts \(misplaced) of its rows wrongly, because their "
      + "times are not in the form 2030-01-31T12:00:00Z; put these keys again in that form, or "
      + "delete them: " + misplacedKeys.map(\.named).joined(separator: ", ")
      + (rest > 0 ? ", and \(rest) more" : "")
  }
}

extension IndexUsage {
  package init(of index: IndexRecord, in state: ClusterSnapshot) {
    self.init(index: index)
    let (definition, hasDates) = (index.definition, index.definition.hasDates)
    var run = EntryRun(state.indexEntries.elements(under: index.entryKey([])))
    rows = run.count
    bytes = index.length
    run.lend { position, value in
      bytes += position.count + value.count + MetadataRecord.overhead
      guard hasDates, definition.misplacedField(in: position) != nil else { return true }
      misplaced += 1
      if misplaced <= Self.namedKeys {
        misplacedKeys.append(IndexEntry.key(at: position, value: value, under: definition.prefix))
      }
      return true
    }
  }
}

extension ClusterSnapshot {
  /// One for each index that has misplaced rows.
  package var warningsOfIndexes: [String] {
    indexRecords.elements.map(\.value.record).filter(\.definition.hasDates).compactMap {
      IndexUsage(of: $0, in: self).warning
    }
  }
}

/// The usage of the indexes whose prefixes begin with some bytes.
package struct IndexUsageQuery: StateQuery {
  package static let name = "index usage"
  private let indexes: IndexesQuery

  package var scope: ReadScope { indexes.scope }
  package func visibleKeys(by _: OverdueRule) -> VisibleKeys { .none }

  package init(under prefix: [UInt8]) { indexes = IndexesQuery(under: prefix) }

  package func answer(from state: ClusterSnapshot) -> [IndexUsage] {
    indexes.answer(from: state).map { IndexUsage(of: $0, in: state) }
  }

  package init(_ question: MessageFields) throws(WireError) { indexes = try IndexesQuery(question) }
  package func encode(into writer: inout WireWriter) { indexes.encode(into: &writer) }

  package static func encode(_ usages: [IndexUsage], into writer: inout WireWriter) {
    for usage in usages {
      writer.message(1) { own in
        own.message(1) { usage.index.encode(into: &$0) }
        own.varint(2, UInt64(usage.rows))
        own.varint(3, UInt64(usage.bytes))
        own.varint(4, UInt64(usage.misplaced))
        for key in usage.misplacedKeys { own.alwaysBytes(5, key) }
      }
    }
  }

  package static func decodeAnswer(_ answer: MessageFields) throws(WireError) -> [IndexUsage] {
    try answer.messages(1).map { reader throws(WireError) in
      let own = MessageFields(reader)
      guard let index = (try own.records(1) as [IndexRecord]).first else { throw reader.missing(1) }
      return IndexUsage(
        index: index, rows: try own.count(2), bytes: try own.count(3), misplaced: try own.count(4),
        misplacedKeys: try own.all(5) { field, reader throws(WireError) in try reader.bytes(field) }
      )
    }
  }
}
