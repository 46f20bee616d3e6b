import AionCatalog
package import AionModel
package import AionWire

/// `Management.remove` with the field `force` (Docs/schema/aion/v1/operation.proto).
package struct ForcedRemoval: Hashable, Sendable, GroupRequest {
  package var replica: ReplicaID

  package init(_ replica: ReplicaID) { self.replica = replica }

  package var mayBeRepeated: Bool { false }
  package var isShort: Bool { false }

  package func encode(into writer: inout WireWriter) {
    writer.message(6) {
      $0.alwaysVarint(3, replica.rawValue)
      $0.bool(6, true)
    }
  }

  /// - Throws: `missingField` for any other request.
  package init(from reader: inout WireReader) throws(WireError) {
    guard let fields = try MessageFields(reader).message(6), try fields.number(6) != 0,
      try fields.has(3)
    else { throw reader.missing(6) }
    replica = ReplicaID(try fields.number(3))
  }
}
