// aion.v1.Review (Docs/schema/aion/v1/operation.proto)

package import AionModel
import AionPlane
package import AionWire

/// Asks for the review of commands, by the leader's settings and reports. Nothing changes.
package struct ReviewRequest: LeaderRequest {
  package static var number: UInt32 { 17 }

  private let commands: [Command]

  package init(of commands: [Command]) { self.commands = commands }

  package var neededRole: ClientRole { .reader }
  package var mayBeRepeated: Bool { true }

  package func answer(
    by leader: some LeaderService, for client: ClientIdentity
  ) async throws(ClusterError) -> Review {
    try await leader.review(commands)
  }

  package func encode(into writer: inout WireWriter) {
    writer.message(Self.number) { CommandBatch(commands).encode(into: &$0) }
  }

  package init(from reader: inout WireReader) throws(WireError) {
    var batch = try MessageFields(reader).required(Self.number).reader
    var names = NodeNames()
    commands = try CommandBatch(from: &batch, names: &names).commands
  }
}

extension LeaderClient {
  package func review(_ commands: [Command]) async throws(ClusterError) -> Review {
    commands.isEmpty ? Review() : try await askLeader(ReviewRequest(of: commands))
  }
}

extension Review: WireMessage {
  package func encode(into writer: inout WireWriter) {
    for finding in findings {
      writer.message(1) { fields in
        fields.varint(1, UInt32(finding.severity.rawValue))
        fields.string(2, finding.text)
        fields.bool(4, finding.isLoss)
        guard let refusal = finding.refusal else { return }
        fields.message(3) { refusal.encode(into: &$0, inWords: true) }
      }
    }
    for key in endangered { writer.message(2) { key.encode(into: &$0) } }
    writer.bool(3, hasReports)
  }

  package init(from reader: inout WireReader) throws(WireError) {
    self.init()
    let fields = try MessageFields(consuming: &reader)
    for finding in try fields.messages(1).map(MessageFields.init(_:)) {
      if var refusal = try finding.messages(3).last {
        findings.append(Finding(mistake: try ClusterError(from: &refusal)))
      } else {
        let severity = Severity(rawValue: UInt8(clamping: try finding.number(1))) ?? .risk
        let isLoss = try finding.number(4) != 0
        findings.append(Finding(severity, try finding.text(2), isLoss: isLoss))
      }
    }
    for key in try fields.messages(2) { endangered.append(try ShardKey(MessageFields(key))) }
    hasReports = try fields.number(3) != 0
  }
}
