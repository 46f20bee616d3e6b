package import AionSQL

/// Decodes the messages of a client.
///
///     before the login   length (4 bytes, its own included), code (4), body
///     after it           letter, length (4 bytes, its own included), body
package struct FrontendDecoder: Sendable {
  /// Maximum lengths of messages in bytes.
  package struct Limits: Sendable {
    /// The startup message has the same limit as in PostgreSQL.
    package var startup = 10_000
    package var login = 10_000
    package var message = 4 << 20

    package init() {}
  }

  private enum Phase { case startup, login, session }

  private let limits: Limits
  private var phase = Phase.startup
  private var bytes: [UInt8] = []
  private var read = 0

  package init(limits: Limits = Limits()) { self.limits = limits }

  /// The number of buffered bytes.
  package var count: Int { bytes.count - read }
  package var isEmpty: Bool { count == 0 }

  /// The length of a session's next message, while only its beginning has arrived.
  var expectedLength: Int? {
    guard phase == .session, count >= 5 else { return nil }
    var reader = MessageReader(bytes[(read + 1)...])
    guard let length = try? Int(reader.integer(UInt32.self)) else { return nil }
    return length >= count && length <= limit ? length : nil
  }

  package mutating func append(_ new: some Collection<UInt8>) {
    if read == bytes.count {
      bytes.removeAll(keepingCapacity: bytes.capacity <= 1 << 16)
      read = 0
    } else if read > 1 << 16 {
      bytes.removeFirst(read)
      read = 0
    }
    bytes.append(contentsOf: new)
  }

  /// Switches to the message limits of a session.
  package mutating func loggedIn() { phase = .session }

  /// - Returns: nil when the next message is incomplete.
  /// - Throws: A fatal error, after which no further message can be read.
  package mutating func next() throws(PostgresError) -> FrontendMessage? {
    let head = phase == .startup ? 0 : 1
    guard bytes.count - read >= head + 4 else { return nil }
    var reader = MessageReader(bytes[(read + head)...])
    let length = Int(try reader.integer(UInt32.self))
    let limit = limit
    guard length >= 4, length <= limit else {
      throw PostgresError(
        .protocolViolation, "invalid length of message",
        detail: "It is \(length) bytes long; \(limit) are taken at most.", isFatal: true)
    }
    guard bytes.count - read >= head + length else { return nil }
    let start = read
    read += head + length
    var body = MessageReader(bytes[(start + head + 4)..<read])
    if phase == .startup { return try startup(&body) }
    let letter = bytes[start]
    do throws(PostgresError) {
      let message = try Self.message(letter, &body)
      try body.end()
      return message
    } catch {
      // The next message boundary is known, so the session continues, as in PostgreSQL.
      guard phase == .session, let isExtended = Self.isExtended(letter) else { throw error }
      var error = error
      error.isFatal = false
      return .malformed(error, isExtended: isExtended)
    }
  }

  /// - Returns: nil for a message without a body, and for an unknown type.
  private static func isExtended(_ letter: UInt8) -> Bool? {
    switch letter {
    case UInt8(ascii: "Q"), UInt8(ascii: "F"): false
    case UInt8(ascii: "P"), UInt8(ascii: "B"), UInt8(ascii: "D"), UInt8(ascii: "E"),
      UInt8(ascii: "C"):
      true
    default: nil
    }
  }

  private var limit: Int {
    switch phase {
    case .startup: limits.startup
    case .login: limits.login
    case .session: limits.message
    }
  }

  private mutating func startup(
    _ body: inout MessageReader
  ) throws(PostgresError) -> FrontendMessage {
    let code: UInt32 = try body.integer()
    switch code {
    case Self.tlsCode: return .tlsRequest
    case Self.gssCode: return .gssRequest
    case Self.cancelCode:
      return .cancelRequest(
        ProcessKey(process: try body.integer(), secret: try body.integer()))
    case 0x0003_0000...0x0003_FFFF: break
    default:
      throw PostgresError(
        .featureNotSupported,
        "unsupported frontend protocol \(code >> 16).\(code & 0xFFFF): server supports 3.0",
        isFatal: true)
    }
    var message = StartupMessage(minorVersion: UInt16(code & 0xFFFF), parameters: [])
    while true {
      let name = try body.string()
      if name.isEmpty { break }
      message.parameters.append(.init(name, try body.string()))
    }
    try body.end()
    phase = .login
    return .startup(message)
  }

  private static let tlsCode: UInt32 = 80_877_103
  private static let gssCode: UInt32 = 80_877_104
  private static let cancelCode: UInt32 = 80_877_102

  private static func message(
    _ letter: UInt8, _ body: inout MessageReader
  ) throws(PostgresError) -> FrontendMessage {
    switch letter {
    case UInt8(ascii: "p"): return .authentication(Array(try body.take(body.rest)))
    case UInt8(ascii: "Q"): return .query(try body.string())
    case UInt8(ascii: "P"):
      return .parse(
        name: try body.string(), text: try body.string(),
        types: try body.list { reader throws(PostgresError) in try reader.integer() })
    case UInt8(ascii: "B"): return .bind(try binding(&body))
    case UInt8(ascii: "D"): return .describe(try target(&body))
    case UInt8(ascii: "C"): return .close(try target(&body))
    case UInt8(ascii: "E"):
      let portal = try body.string()
      // A count of zero or less means all rows.
      let rows = Int32(bitPattern: try body.integer())
      return .execute(portal: portal, maximumRows: max(0, Int(rows)))
    case UInt8(ascii: "H"): return .flush
    case UInt8(ascii: "S"): return .sync
    case UInt8(ascii: "X"): return .terminate
    case UInt8(ascii: "d"): return .copyData(Array(try body.take(body.rest)))
    case UInt8(ascii: "c"): return .copyDone
    case UInt8(ascii: "f"):
      _ = try body.string()
      return .copyFail
    case UInt8(ascii: "F"):
      _ = try body.take(body.rest)
      return .functionCall
    default:
      throw PostgresError(
        .protocolViolation, "invalid frontend message type \(letter)", isFatal: true)
    }
  }

  private static func binding(_ body: inout MessageReader) throws(PostgresError) -> Binding {
    Binding(
      portal: try body.string(), statement: try body.string(), formats: try formats(&body),
      values: try body.list { reader throws(PostgresError) in try reader.value().map { Array($0) }
      },
      resultFormats: try formats(&body))
  }

  private static func formats(_ body: inout MessageReader) throws(PostgresError) -> [ValueFormat] {
    try body.list { reader throws(PostgresError) in
      let code: UInt16 = try reader.integer()
      guard let format = ValueFormat(rawValue: code) else {
        throw PostgresError(
          .invalidParameterValue, "unsupported format code: \(code)", isFatal: true)
      }
      return format
    }
  }

  private static func target(
    _ body: inout MessageReader
  ) throws(PostgresError) -> FrontendMessage.Target {
    let kind = try body.byte()
    let name = try body.string()
    switch kind {
    case UInt8(ascii: "S"): return .statement(name)
    case UInt8(ascii: "P"): return .portal(name)
    default:
      throw PostgresError(.protocolViolation, "invalid subtype \(kind)", isFatal: true)
    }
  }
}
