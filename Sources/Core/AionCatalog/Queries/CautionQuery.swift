// aion.v1.CautionQuery (Docs/schema/aion/v1/operation.proto)
import AionModel
package import AionWire

/// The part of a `Review` that clients before release 0.6.0 ask any member for.
package struct CautionQuery: StateQuery {
  package static let name = "cautions"

  private let command: Command

  package init(about command: Command) { self.command = command }

  package init(_ question: MessageFields) throws(WireError) {
    var reader = try question.required(1).reader
    var names = NodeNames()
    command = try Command(from: &reader, names: &names)
  }

  package func encode(into writer: inout WireWriter) {
    writer.message(1) { command.encode(into: &$0) }
  }

  package static func encode(_ answer: [String], into writer: inout WireWriter) {
    for line in answer { writer.string(1, line) }
  }

  package static func decodeAnswer(_ answer: MessageFields) throws(WireError) -> [String] {
    try answer.texts(1)
  }

  package func answer(from state: ClusterSnapshot) -> [String] {
    state.review([command]).only(.notice, .caution).warnings
  }
}
