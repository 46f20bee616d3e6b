// aion.v1.MemberFacts (Docs/schema/aion/v1/operation.proto)

import AionCatalog
package import AionModel
package import AionWire

/// Any member answers it, for the leader's verdict.
package struct MemberFactsRequest: LeaderRequest {
  package static var number: UInt32 { 18 }

  package init() {}

  package var neededRole: ClientRole { .reader }
  package var mayBeRepeated: Bool { true }
  package var isUrgent: Bool { true }

  package func answer(by member: some LeaderService, for client: ClientIdentity) -> MemberFacts {
    member.ownFacts
  }

  package func encode(into writer: inout WireWriter) { writer.bool(Self.number, true) }
  package init(from reader: inout WireReader) {}
}

/// What only one member knows, beside its status.
package struct MemberFacts: Hashable, Sendable, WireMessage {
  package let zone: String?
  /// As `Keyring.nodeExpiries`.
  package private(set) var nodeExpiries: [String: CertificateLife]

  package init(zone: String?, nodeExpiries: [String: CertificateLife]) {
    self.zone = zone
    self.nodeExpiries = nodeExpiries
  }

  package func encode(into writer: inout WireWriter) {
    writer.string(1, zone ?? "")
    for (node, life) in nodeExpiries.sorted(by: { $0.key < $1.key }) {
      writer.message(2) { fields in
        fields.string(1, node)
        fields.varint(2, UInt64(clamping: life.end.nanosecondsSince1970))
        fields.varint(3, UInt64(clamping: life.length?.components.seconds ?? 0))
      }
    }
  }

  package init(from reader: inout WireReader) throws(WireError) {
    let fields = try MessageFields(consuming: &reader)
    self.init(zone: try fields.texts(1).last, nodeExpiries: [:])
    for entry in try fields.messages(2).map(MessageFields.init(_:)) {
      let end = WallTime(nanosecondsSince1970: Int64(clamping: try entry.number(2)))
      let seconds = Int64(clamping: try entry.number(3))
      nodeExpiries[try entry.text(1)] = CertificateLife(
        until: end, length: seconds > 0 ? .seconds(seconds) : nil)
    }
  }
}

extension [MemberFacts] {
  /// As in the alert `AiondNodeCertificateExpires`.
  private static let notice = Duration.seconds(14 * 86_400)

  /// A node may have shown its renewed certificate to only one of the members.
  package func expiring(among nodes: [NodeID], at now: WallTime) -> [NodeID: WallTime] {
    var ends: [NodeID: WallTime] = [:]
    for node in nodes {
      let newest = compactMap { $0.nodeExpiries[node.name] }.max { $0.end < $1.end }
      if let newest, newest.isEnding(at: now, within: Self.notice) { ends[node] = newest.end }
    }
    return ends
  }
}
