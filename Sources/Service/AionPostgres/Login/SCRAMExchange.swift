import AionMetadata
import AionModel
package import AionPasswords
package import AionSQL

/// The server's side of SCRAM-SHA-256 and SCRAM-SHA-256-PLUS (RFC 5802, RFC 7677).
///
///     client   n,,n=,r=<nonce>
///     server   r=<both nonces>,s=<salt>,i=<iterations>
///     client   c=<binding>,r=<both nonces>,p=<proof>
///     server   v=<signature>
package struct SCRAMExchange: Sendable {
  package static let plain = "SCRAM-SHA-256"
  package static let bound = "SCRAM-SHA-256-PLUS"

  private let verifier: SCRAMVerifier
  private let nonce: String
  /// The channel binding (RFC 5929, tls-server-end-point); nil without TLS.
  private let binding: [UInt8]?

  private var expectedBinding: [UInt8] = []
  private var wholeNonce = ""
  private var firstMessages = ""

  package init(_ verifier: SCRAMVerifier, nonce: String, binding: [UInt8]?) {
    self.verifier = verifier
    self.nonce = nonce
    self.binding = binding
  }

  /// Strongest first.
  package var mechanisms: [String] { (binding == nil ? [] : [Self.bound]) + [Self.plain] }

  /// - Returns: The server's first message.
  package mutating func begin(
    _ mechanism: String, _ message: String
  ) throws(PostgresError) -> String {
    guard mechanisms.contains(mechanism) else {
      throw .malformed("client selected an invalid SASL authentication mechanism")
    }
    // gs2-header (flag, authorization id), then the bare message.
    let parts = message.split(separator: ",", maxSplits: 2, omittingEmptySubsequences: false)
    guard parts.count == 3, parts[1].isEmpty else { throw .malformed("malformed SCRAM message") }
    try checkFlag(parts[0], mechanism)
    let bare = parts[2]
    let fields = bare.split(separator: ",", omittingEmptySubsequences: false)
    // The user name in this message is ignored: the startup message names the role.
    guard fields.count >= 2, fields[0].hasPrefix("n="), fields[1].hasPrefix("r="),
      (8...256).contains(fields[1].utf8.count)
    else { throw .malformed("malformed SCRAM message") }
    expectedBinding = Array("\(parts[0]),,".utf8)
    if mechanism == Self.bound { expectedBinding += binding ?? [] }
    wholeNonce = fields[1].dropFirst(2) + nonce
    let answer = "r=\(wholeNonce),s=\(Base64.encode(verifier.salt)),i=\(verifier.iterations)"
    firstMessages = "\(bare),\(answer)"
    return answer
  }

  private func checkFlag(_ flag: Substring, _ mechanism: String) throws(PostgresError) {
    switch flag {
    case "p=tls-server-end-point" where mechanism == Self.bound: return
    case "n" where mechanism == Self.plain: return
    // The client supports channel binding and believes that the server does not.
    case "y" where mechanism == Self.plain && binding == nil: return
    case "y" where mechanism == Self.plain:
      throw PostgresError(
        .invalidAuthorization, "SCRAM channel binding negotiation error",
        detail: "Somebody between client and server may have changed what the server offers.",
        isFatal: true)
    default: throw .malformed("malformed SCRAM message")
    }
  }

  /// - Returns: The server's last message; nil when the client does not know the password.
  package func finish(_ message: String) throws(PostgresError) -> String? {
    let fields = message.split(separator: ",", omittingEmptySubsequences: false)
    guard fields.count >= 3, fields[0].hasPrefix("c="), fields[1].hasPrefix("r="),
      let last = fields.last, last.hasPrefix("p="),
      let proof = Base64.decode(last.dropFirst(2)), proof.count == 32
    else { throw .malformed("malformed SCRAM message") }
    guard Base64.decode(fields[0].dropFirst(2)) == expectedBinding else {
      throw PostgresError(
        .invalidAuthorization, "SCRAM channel binding check failed", isFatal: true)
    }
    guard fields[1].dropFirst(2) == wholeNonce else {
      throw .malformed("malformed SCRAM message: the nonce is another one")
    }
    let withoutProof = fields.dropLast().joined(separator: ",")
    let all = "\(firstMessages),\(withoutProof)"
    let signature = SCRAMHash.code(all, key: verifier.storedKey)
    let key = SCRAMHash.digest(zip(proof, signature).map { $0 ^ $1 })
    // Constant time: every byte is compared.
    let difference = zip(key, verifier.storedKey).reduce(0 as UInt8) { $0 | $1.0 ^ $1.1 }
    guard difference == 0 else { return nil }
    return "v=\(Base64.encode(SCRAMHash.code(all, key: verifier.serverKey)))"
  }
}

extension PostgresError {
  fileprivate static func malformed(_ message: String) -> PostgresError {
    PostgresError(.protocolViolation, message, isFatal: true)
  }
}
