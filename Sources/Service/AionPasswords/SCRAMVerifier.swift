import AionMetadata
package import AionModel

/// The stored form of a password, as PostgreSQL has it:
/// `SCRAM-SHA-256$<iterations>:<salt>$<StoredKey>:<ServerKey>`. It does not reveal the password.
package struct SCRAMVerifier: Hashable, Sendable {
  package var iterations: Int
  package var salt: [UInt8]
  package var storedKey: [UInt8]
  package var serverKey: [UInt8]

  /// - Returns: nil for a hash of another kind, such as MD5.
  package init?(_ hash: PasswordHash) {
    let parts = hash.revealed.split(separator: "$", omittingEmptySubsequences: false)
    guard parts.count == 3, parts[0] == "SCRAM-SHA-256" else { return nil }
    let terms = parts[1].split(separator: ":", omittingEmptySubsequences: false)
    let keys = parts[2].split(separator: ":", omittingEmptySubsequences: false)
    guard terms.count == 2, keys.count == 2, let iterations = Int(terms[0]), iterations > 0,
      let salt = Base64.decode(terms[1]), let storedKey = Base64.decode(keys[0]),
      let serverKey = Base64.decode(keys[1]), storedKey.count == 32, serverKey.count == 32
    else { return nil }
    self.iterations = iterations
    self.salt = salt
    self.storedKey = storedKey
    self.serverKey = serverKey
  }

  /// What client and server derive of a password (RFC 5802, section 3).
  package struct Keys: Sendable {
    package var client: [UInt8]
    package var server: [UInt8]

    package init(password: String, salt: [UInt8], iterations: Int) {
      let salted = SCRAMHash.salted(password, salt: salt, iterations: iterations)
      client = SCRAMHash.code("Client Key", key: salted)
      server = SCRAMHash.code("Server Key", key: salted)
    }
  }

  /// The verifier of a new password.
  package init(password: String, salt: [UInt8], iterations: Int = 4_096) {
    let keys = Keys(password: password, salt: salt, iterations: iterations)
    self.iterations = iterations
    self.salt = salt
    storedKey = SCRAMHash.digest(keys.client)
    serverKey = keys.server
  }

  /// A verifier that no password matches, for an unknown name; the same for the same name.
  package init(nobody name: String, secret: [UInt8]) {
    iterations = 4_096
    salt = Array(SCRAMHash.code("salt \(name)", key: secret).prefix(16))
    storedKey = SCRAMHash.code("stored \(name)", key: secret)
    serverKey = SCRAMHash.code("server \(name)", key: secret)
  }

  package var hash: PasswordHash {
    PasswordHash(
      "SCRAM-SHA-256$\(iterations):\(Base64.encode(salt))$"
        + "\(Base64.encode(storedKey)):\(Base64.encode(serverKey))")
  }
}
