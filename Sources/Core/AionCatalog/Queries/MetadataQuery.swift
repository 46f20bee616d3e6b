// aion.v1.MetadataQuery and MetadataPage (Docs/schema/aion/v1/operation.proto)

public import AionModel
package import AionWire

package struct MetadataQuery: StateQuery {
  package static let name = "metadata page"
  let prefix: MetadataKey
  let after: [UInt8]?
  let limit: Int
  /// Asks only for the key that is the prefix. Members before 0.6.0 may answer with a longer one.
  var isExact = false
  package var pin: StatePin?

  package var isBrief: Bool { isExact }
  package var scope: ReadScope { isExact ? .key(prefix) : .prefix(prefix) }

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
    try state.requireMetadata(in: prefix.database)
    guard isExact else {
      return state.metadata(prefix: prefix.bytes, in: prefix.database, after: after, limit: limit)
    }
    let entries = state.metadata(prefix.bytes, in: prefix.database).map { [$0] } ?? []
    return MetadataPage(entries: entries, next: nil, index: state.applied)
  }

  package func encode(into writer: inout WireWriter) {
    prefix.encode(into: &writer)
    if let after { writer.alwaysBytes(3, after) }
    writer.varint(4, UInt64(clamping: limit))
    writer.bool(5, isExact)
  }

  package static func encode(_ page: MetadataPage, into writer: inout WireWriter) {
    for entry in page.entries {
      writer.message(1) { MetadataRecord(entry: entry).encode(into: &$0) }
    }
    if let next = page.next { writer.alwaysBytes(2, next) }
    writer.varint(3, page.index.rawValue)
  }

  package static func decodeAnswer(_ answer: MessageFields) throws(WireError) -> MetadataPage {
    let records: [MetadataRecord] = try answer.records(1)
    return MetadataPage(
      entries: records.map(\.entry), next: try answer.has(2) ? try answer.bytes(2) : nil,
      index: LogIndex(try answer.number(3)))
  }
}

extension MetadataQuery {
  package init(_ question: MessageFields) throws(WireError) {
    self.init(
      prefix: try MetadataKey(question),
      after: try question.has(3) ? try question.bytes(3) : nil, limit: try question.count(4))
    isExact = try question.number(5) != 0
  }
}

extension CommandProposer {
  /// The entry of the engine's metadata with this key; nil if there is none.
  ///
  /// - Throws: `unknownDatabase`.
  public func metadata(
    _ key: [UInt8], in database: DatabaseID = .cluster
  ) async throws(ClusterError) -> MetadataEntry? {
    let query = MetadataQuery(key: MetadataKey(database: database, bytes: key))
    return try await ask(query).entries.first { $0.key == key }
  }

  /// A page of the entries whose keys begin with `prefix` and are above `after`. It has at most
  /// `limit` entries, and ends once it has 1 MiB.
  ///
  /// - Throws: `unknownDatabase`.
  public func metadata(
    prefix: [UInt8], in database: DatabaseID = .cluster, after: [UInt8]? = nil, limit: Int = 1_000
  ) async throws(ClusterError) -> MetadataPage {
    let prefix = MetadataKey(database: database, bytes: prefix)
    return try await ask(MetadataQuery(prefix: prefix, after: after, limit: limit))
  }
}
