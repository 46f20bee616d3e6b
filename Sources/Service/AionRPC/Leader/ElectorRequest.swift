// aion.v1.ElectorRequest and ElectorAnswer (Docs/schema/aion/v1/leadership.proto)

package import AionCatalog
import AionModel
package import AionWire

/// The requests that share operation 15, and one page as their answer. A new request takes a number
/// of its own.
package protocol ElectorRequest: LeaderRequest {
  /// Nil if the fields are those of another request.
  init?(fields: MessageFields) throws(WireError)
  func encodeFields(into writer: inout WireWriter)

  static func encode(_ answer: Answer, into writer: inout WireWriter)
  static func decodeAnswer(_ fields: MessageFields) throws(WireError) -> Answer
}

extension ElectorRequest {
  package static var number: UInt32 { 15 }
  /// Always set, as the protocol has it.
  static var typedField: UInt32 { 5 }

  package var mayBeRepeated: Bool { true }

  package static func read(
    _ operation: WireReader, field: UInt32
  ) throws(WireError) -> (any FurtherRequest)? {
    guard field == number else { return nil }
    return try Self(fields: MessageFields(operation).required(number))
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
}

extension ElectorRequest where Answer == Void {
  package static func encode(_ answer: Void, into writer: inout WireWriter) {}
  package static func decodeAnswer(_ fields: MessageFields) {}
}
