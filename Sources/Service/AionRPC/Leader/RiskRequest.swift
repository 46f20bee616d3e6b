package import AionCatalog
package import AionModel
package import AionWire

/// The risks of a `Review`, as release 0.5.0 asks and answers them; nil from a leader before
/// release 0.5.0.
package struct RiskRequest: ElectorRequest, Hashable {
  package typealias Answer = Review?

  private let commands: [Command]

  package init(of commands: [Command]) { self.commands = commands }

  package var neededRole: ClientRole { .reader }

  package func answer(
    by leader: some LeaderService, for client: ClientIdentity
  ) async throws(ClusterError) -> Answer {
    try await leader.review(commands).only(.risk)
  }

  package init?(fields: MessageFields) throws(WireError) {
    guard var batch = try fields.messages(10).last else { return nil }
    var names = NodeNames()
    commands = try CommandBatch(from: &batch, names: &names).commands
  }

  package func encodeFields(into writer: inout WireWriter) {
    writer.message(10) { CommandBatch(commands).encode(into: &$0) }
  }

  package static func encode(_ answer: Answer, into writer: inout WireWriter) {
    writer.message(9) { fields in
      for line in lines(of: answer) { fields.string(1, line) }
      for key in answer?.endangered ?? [] { fields.message(2) { key.encode(into: &$0) } }
    }
  }

  package static func decodeAnswer(_ fields: MessageFields) throws(WireError) -> Answer {
    guard let found = try fields.message(9) else { return nil }
    var risks = Review()
    risks.hasReports = true
    risks.findings = try found.texts(1).map { Review.Finding(.risk, $0) }
    for key in try found.messages(2) { risks.endangered.append(try ShardKey(MessageFields(key))) }
    return risks
  }

  package static func lines(of answer: Answer) -> [String] { answer?.warnings ?? [] }
}
