import AionPasswords
import AionSQL

/// The client's side of a connection to a PostgreSQL server: the login, then one statement at a
/// time. It uses no network, clock or randomness.
package struct PrimarySession: Sendable {
  /// An action for the caller. Steps must be performed in order.
  package enum Step: Hashable, Sendable {
    case send([UInt8])
    /// Start TLS.
    case protect
    /// The rows of the statement. After the login, the name and value of each reported setting.
    case rows([Row])
  }

  /// Values as text; nil for null.
  package typealias Row = [String?]

  private enum Phase { case protection, login, idle, statement }

  /// The parameters of the login.
  package struct Terms: Sendable {
    package var user: String
    package var database: String
    package var password: String?
    /// Must be fresh, random and printable.
    package var nonce: String
    /// Whether to request TLS. With `needsTLS`, a server without TLS is refused.
    package var asksForTLS = false
    package var needsTLS = false

    package init(user: String, database: String, password: String?, nonce: String) {
      self.user = user
      self.database = database
      self.password = password
      self.nonce = nonce
    }
  }

  private let terms: Terms
  private var phase = Phase.login
  private var bytes: [UInt8] = []
  private var exchange: SCRAMClient?
  private var isProven = false
  private var rows: [Row] = []
  /// The channel binding of the TLS connection, as soon as it is known.
  package var binding: [UInt8]?

  package init(_ terms: Terms) { self.terms = terms }

  /// The first bytes for the server.
  package mutating func begin() -> [UInt8] {
    guard terms.asksForTLS else { return startup }
    phase = .protection
    var request = MessageWriter()
    request.integer(8 as UInt32)
    request.integer(Self.tlsCode)
    return request.bytes
  }

  private static let tlsCode: UInt32 = 80_877_103

  private var startup: [UInt8] {
    var body = MessageWriter()
    body.integer(0x0003_0000 as UInt32)
    let parameters = [
      ("user", terms.user), ("database", terms.database), ("application_name", "aiond"),
      ("client_encoding", "UTF8"), ("DateStyle", "ISO"), ("TimeZone", "UTC"),
    ]
    for (name, value) in parameters {
      body.string(name)
      body.string(value)
    }
    body.byte(0)
    var message = MessageWriter()
    message.integer(UInt32(body.bytes.count + 4))
    message.raw(body.bytes)
    return message.bytes
  }

  /// Encodes a simple query. No other statement may be in progress.
  package mutating func query(_ text: String) -> [UInt8] {
    phase = .statement
    rows = []
    return Self.message("Q") { $0.string(text) }
  }

  private static func message(
    _ letter: Character, _ body: (inout MessageWriter) -> Void
  ) -> [UInt8] {
    var writer = MessageWriter()
    writer.message(letter, body)
    return writer.bytes
  }
}

// MARK: - Messages of the server

extension PrimarySession {
  /// Limits on the length of a message and on the rows of a statement.
  private static var lengthLimit: Int { 1 << 20 }
  private static var rowLimit: Int { 10_000 }

  /// - Parameter new: Bytes from the server, split at any point.
  /// - Throws: A fault after which the connection is unusable.
  package mutating func receive(_ new: some Sequence<UInt8>) throws(ClientFault) -> [Step] {
    bytes.append(contentsOf: new)
    var steps: [Step] = []
    if phase == .protection, let answer = bytes.first { steps += try protect(answer) }
    var read = 0
    while bytes.count - read >= 5 {
      let length = bytes[(read + 1)..<(read + 5)].reduce(0) { $0 << 8 | Int($1) }
      guard (4...Self.lengthLimit).contains(length) else { throw .malformed }
      guard bytes.count - read > length else { break }
      let body = bytes[(read + 5)..<(read + 1 + length)]
      let letter = Character(Unicode.Scalar(bytes[read]))
      read += 1 + length
      let outcome: Result<[Step], ClientFault>
      do throws(PostgresError) { outcome = try handle(letter, MessageReader(body)) } catch {
        throw .malformed
      }
      steps += try outcome.get()
    }
    bytes.removeFirst(read)
    return steps
  }

  /// - Parameter answer: The one byte that answers the request for TLS.
  private mutating func protect(_ answer: UInt8) throws(ClientFault) -> [Step] {
    switch answer {
    case UInt8(ascii: "S"):
      // Further plain text may have been injected by a third party.
      guard bytes.count == 1 else { throw .malformed }
      bytes = []
      phase = .login
      return [.protect, .send(startup)]
    case UInt8(ascii: "N"):
      guard !terms.needsTLS else {
        throw .unfit("the server has no TLS; turn on ssl there, or set sslmode=prefer")
      }
      bytes.removeFirst()
      phase = .login
      return [.send(startup)]
    default: throw .malformed
    }
  }

  private mutating func handle(
    _ letter: Character, _ body: MessageReader
  ) throws(PostgresError) -> Result<[Step], ClientFault> {
    var body = body
    switch letter {
    case "R": return try authenticate(&body)
    case "S" where phase == .login: rows.append([try body.string(), try body.string()])
    case "E": return .failure(.refused(try PostgresError(&body)))
    case "Z":
      defer { phase = .idle }
      return phase == .idle ? .failure(.malformed) : .success([.rows(rows)])
    case "D" where phase == .statement:
      guard rows.count < Self.rowLimit else { return .failure(.malformed) }
      rows.append(
        try body.list { reader throws(PostgresError) in
          try reader.value().map { String(decoding: $0, as: UTF8.self) }
        })
    default: break
    }
    return .success([])
  }
}

// MARK: - Login

extension PrimarySession {
  private mutating func authenticate(
    _ body: inout MessageReader
  ) throws(PostgresError) -> Result<[Step], ClientFault> {
    let method: UInt32 = try body.integer()
    switch method {
    case 0:
      let isBelieved = exchange == nil || isProven
      return isBelieved ? .success([]) : .failure(Self.unproven)
    case 3, 5:
      return .failure(
        .unfit(
          "the server asks for the password \(method == 3 ? "in clear text" : "as MD5"); set it "
            + "anew with password_encryption = 'scram-sha-256', and have pg_hba.conf ask for that"))
    case 10: return try beginExchange(&body)
    case 11:
      let message = String(decoding: try body.take(body.rest), as: UTF8.self)
      guard let answer = exchange?.answer(to: message) else {
        return .failure(SCRAMClient.fault(in: message))
      }
      return .success([.send(Self.message("p") { $0.raw(answer.utf8) })])
    case 12:
      let message = String(decoding: try body.take(body.rest), as: UTF8.self)
      isProven = exchange?.isProof(message) ?? false
      return isProven ? .success([]) : .failure(Self.unproven)
    default:
      return .failure(
        .unfit("the server asks for a login that is not known here; let it ask for scram-sha-256"))
    }
  }

  private static let unproven = ClientFault.unfit(
    "the server did not prove that it knows the password of the role: it may be another server")

  private mutating func beginExchange(
    _ body: inout MessageReader
  ) throws(PostgresError) -> Result<[Step], ClientFault> {
    var mechanisms: [String] = []
    while case let name = try body.string(), !name.isEmpty { mechanisms.append(name) }
    guard let password = terms.password else {
      return .failure(.unfit("the server asks for a password; give it by passfile or password"))
    }
    guard password.isNormalized else {
      return .failure(
        .unfit(
          "the password of role \(terms.user) has characters that PostgreSQL normalizes, and aiond "
            + "does not; choose one without them"))
    }
    let exchange = SCRAMClient(
      password: password, mechanisms: mechanisms, nonce: terms.nonce, binding: binding)
    guard let exchange else { return .failure(.malformed) }
    self.exchange = exchange
    return .success([
      .send(
        Self.message("p") {
          $0.string(exchange.mechanism)
          $0.integer(UInt32(exchange.firstMessage.utf8.count))
          $0.raw(exchange.firstMessage.utf8)
        })
    ])
  }
}

extension PostgresError {
  /// Decodes an `ErrorResponse`.
  fileprivate init(_ body: inout MessageReader) throws(PostgresError) {
    self.init(.internalError, "")
    while case let field = try body.byte(), field != 0 {
      let text = try body.string()
      switch Character(Unicode.Scalar(field)) {
      case "C": sqlState = SQLState(text)
      case "M": message = text
      case "D": detail = text
      case "H": hint = text
      default: break
      }
    }
  }
}
