package import AionCatalog
package import AionModel
package import AionWire

/// A service that is a member of a Raft group.
package protocol MemberService: Sendable {
  /// Removes a member although no live majority may stay.
  func forceRemoval(of replica: ReplicaID) async throws(ClusterError)

  /// How current the member's state is; nil while it starts or ends.
  var contact: MemberContact? { get }
}

/// `Management.remove` with the field `force` (Docs/schema/aion/v1/operation.proto). Earlier
/// releases skip that field, and check no removal.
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
