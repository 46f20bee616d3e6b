package import AionCatalog
package import AionModel
package import AionWire

/// The disks of the nodes, and the sizes of the tables.
package struct SpaceRequest: ElectorRequest, Hashable {
  package typealias Answer = SpaceReport

  package init() {}

  package var neededRole: ClientRole { .reader }

  package func answer(
    by leader: some LeaderService, for client: ClientIdentity
  ) async throws(ClusterError) -> Answer {
    try leader.space()
  }

  package init?(fields: MessageFields) throws(WireError) {
    guard try fields.number(9) != 0 else { return nil }
  }

  package func encodeFields(into writer: inout WireWriter) {
    writer.bool(9, true)
  }

  package static func encode(_ answer: Answer, into writer: inout WireWriter) {
    writer.message(8) { answer.encode(into: &$0) }
  }

  package static func decodeAnswer(_ fields: MessageFields) throws(WireError) -> Answer {
    try SpaceReport(fields.required(8))
  }
}
