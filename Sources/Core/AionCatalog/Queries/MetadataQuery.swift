// aion.v1.MetadataQuery and MetadataPage (Docs/schema/aion/v1/operation.proto)

public import AionModel
package import AionWire

package struct MetadataQuery: StateQuery {
  package static let name = "metadata page"
  let database: DatabaseID
  let prefix: [UInt8]
  let after: [UInt8]?
  let limit: Int

  package func answer(from state: ClusterSnapshot) throws(ClusterError) -> MetadataPage {
    guard database.isCluster || state.database(database) != nil else {
      throw .unknownDatabase(.id(database))
    }
    return state.metadata(prefix: prefix, in: database, after: after, limit: limit)
  }

  package func encode(into writer: inout WireWriter) {
    writer.varint(1, database.rawValue)
    writer.bytes(2, prefix)
    if let after { writer.alwaysBytes(3, after) }
    writer.varint(4, UInt64(clamping: limit))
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
      database: DatabaseID(try question.number32(1)), prefix: try question.bytes(2),
      after: try question.has(3) ? try question.bytes(3) : nil, limit: try question.count(4))
  }
}

extension CommandProposer {
  /// The entry of the engine's metadata with this key; nil if there is none.
  ///
  /// - Throws: `unknownDatabase`.
  public func metadata(
    _ key: [UInt8], in database: DatabaseID = .cluster
  ) async throws(ClusterError) -> MetadataEntry? {
    try await metadata(prefix: key, in: database, limit: 1).entries.first { $0.key == key }
  }

  /// A page of the entries whose keys begin with `prefix` and are above `after`. It has at most
  /// `limit` entries, and ends once it has 1 MiB.
  ///
  /// - Throws: `unknownDatabase`.
  public func metadata(
    prefix: [UInt8], in database: DatabaseID = .cluster, after: [UInt8]? = nil, limit: Int = 1_000
  ) async throws(ClusterError) -> MetadataPage {
    try await ask(MetadataQuery(database: database, prefix: prefix, after: after, limit: limit))
  }
}
