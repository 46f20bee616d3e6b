// aion.v1.ElectorRequest and ElectorAnswer (Docs/schema/aion/v1/leadership.proto)

package import AionCatalog
package import AionModel
package import AionWire

/// The released requests that share operation 15, and one page as their answer. Add none: releases
/// before 0.6.0 take each that they do not know for the survey of a restore.
package protocol ElectorRequest: LeaderRequest {
  /// Nil if the fields are those of another request.
  init?(fields: MessageFields) throws(WireError)
  func encodeFields(into writer: inout WireWriter)

  static func encode(_ answer: Answer, into writer: inout WireWriter)
  static func decodeAnswer(_ fields: MessageFields) throws(WireError) -> Answer
  /// Release 0.3.0 sends and expects every answer as lines, in field 2.
  static func lines(of answer: Answer) -> [String]
}

extension ElectorRequest {
  package static var number: UInt32 { 15 }
  /// Set by a sender that reads more than lines.
  static var typedField: UInt32 { 5 }

  package var mayBeRepeated: Bool { true }

  package static func read(
    _ operation: WireReader, field: UInt32
  ) throws(WireError) -> (any FurtherRequest)? {
    guard field == number else { return nil }
    let fields = try MessageFields(operation).required(number)
    guard let request = try Self(fields: fields) else { return nil }
    return try fields.number(typedField) != 0 ? request : AskedForLines(request)
  }

  package init(from reader: inout WireReader) throws(WireError) {
    guard let own = try Self(fields: MessageFields(reader).required(Self.number)) else {
      throw reader.missing(Self.number)
    }
    self = own
  }

  package func encode(into writer: inout WireWriter) {
    writer.message(Self.number) { fields in
      encodeFields(into: &fields)
      fields.bool(Self.typedField, true)
    }
  }

  package static func pages(of answer: Answer) -> [[UInt8]] {
    var writer = WireWriter()
    encode(answer, into: &writer)
    return [writer.take()]
  }

  package static func read(page: [UInt8], into answer: inout Answer?) throws(WireError) {
    answer = .some(
      try WireReader.reading(page) { reader throws(WireError) in
        try decodeAnswer(MessageFields(consuming: &reader))
      })
  }

  package static func lines(of answer: Answer) -> [String] { [] }
}

extension ElectorRequest where Answer == Void {
  package static func encode(_ answer: Void, into writer: inout WireWriter) {}
  package static func decodeAnswer(_ fields: MessageFields) {}
}

/// A request as release 0.3.0 asks it.
package struct AskedForLines<Asked: ElectorRequest>: ElectorRequest {
  private let request: Asked

  package init(_ request: Asked) { self.request = request }

  package init?(fields: MessageFields) throws(WireError) {
    guard let request = try Asked(fields: fields) else { return nil }
    self.init(request)
  }

  package var neededRole: ClientRole { request.neededRole }
  package var nodes: [NodeID] { request.nodes }

  package func answer(
    by leader: some LeaderService, for client: ClientIdentity
  ) async throws(ClusterError) -> [String] {
    Asked.lines(of: try await request.answer(by: leader, for: client))
  }

  package func encodeFields(into writer: inout WireWriter) { request.encodeFields(into: &writer) }

  package func encode(into writer: inout WireWriter) {
    writer.message(Self.number) { encodeFields(into: &$0) }
  }

  package static func encode(_ lines: [String], into writer: inout WireWriter) {
    for line in lines { writer.string(2, line) }
  }

  package static func decodeAnswer(_ fields: MessageFields) throws(WireError) -> [String] {
    try fields.texts(2)
  }
}
