package import AionModel
import AionRPC
package import AionWire

/// A process asks the leader to be admitted to the group as a learner (aion.v1.JoinRequest).
package struct JoinRequest: Hashable, Sendable, WireMessage {
  package var name: String
  /// The address of the process: host:port.
  package var address: String
  /// As `Newcomer.onlyReplaces`. Such a request has another field number.
  package var onlyReplaces: Bool

  private static let (joinField, replaceField): (UInt32, UInt32) = (101, 102)

  package init(name: String, address: String, onlyReplaces: Bool = false) {
    self.name = name
    self.address = address
    self.onlyReplaces = onlyReplaces
  }

  package func encode(into writer: inout WireWriter) {
    writer.message(onlyReplaces ? Self.replaceField : Self.joinField) {
      $0.string(1, name)
      $0.string(2, address)
    }
  }

  /// Whether a payload is a join request, and not an operation of a client.
  static func isOne(_ payload: [UInt8]) -> Bool {
    (try? WireReader.reading(payload) { (reader) throws(WireError) in
      try reader.next().map { $0.number == joinField || $0.number == replaceField }
    }) ?? false
  }

  package init(from reader: inout WireReader) throws(WireError) {
    while let field = try reader.next() {
      guard field.number == Self.joinField || field.number == Self.replaceField else {
        try reader.skip(field)
        continue
      }
      var nested = try reader.message(field)
      self = try Self.asked(in: &nested)
      onlyReplaces = field.number == Self.replaceField
      return
    }
    throw reader.missing(Self.joinField)
  }

  private static func asked(in reader: inout WireReader) throws(WireError) -> Self {
    var request = JoinRequest(name: "", address: "")
    while let field = try reader.next() {
      switch field.number {
      case 1: request.name = try reader.string(field)
      case 2: request.address = try reader.string(field)
      default: try reader.skip(field)
      }
    }
    return request
  }
}

/// The answer (aion.v1.JoinResponse).
package enum JoinResponse: Hashable, Sendable, WireMessage {
  case takenIn(ReplicaID)
  /// Another member is the leader; with its address, if that is known.
  case elsewhere(address: String?)
  /// Not possible now. The process may ask again.
  case later(reason: String)
  case refused(reason: String)

  package func encode(into writer: inout WireWriter) {
    switch self {
    case .takenIn(let replica): writer.alwaysVarint(1, replica.rawValue)
    case .elsewhere(let address): writer.alwaysString(2, address ?? "")
    case .later(let reason): writer.alwaysString(3, reason)
    case .refused(let reason): writer.alwaysString(4, reason)
    }
  }

  package init(from reader: inout WireReader) throws(WireError) {
    while let field = try reader.next() {
      switch field.number {
      case 1: self = .takenIn(ReplicaID(try reader.uint64(field)))
      case 2:
        let address = try reader.string(field)
        self = .elsewhere(address: address.isEmpty ? nil : address)
      case 3: self = .later(reason: try reader.string(field))
      case 4: self = .refused(reason: try reader.string(field))
      default:
        try reader.skip(field)
        continue
      }
      return
    }
    throw reader.missing(1)
  }
}
