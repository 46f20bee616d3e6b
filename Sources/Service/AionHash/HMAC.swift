/// HMAC with SHA-256 (RFC 2104). The key schedule is computed once.
package struct HMAC: Sendable {
  private var inner = SHA256()
  private var outer = SHA256()

  package init(key: [UInt8]) {
    let short = key.count > 64 ? SHA256.hash(key) : key
    let padded = short + [UInt8](repeating: 0, count: 64 - short.count)
    inner.add(padded.map { $0 ^ 0x36 })
    outer.add(padded.map { $0 ^ 0x5C })
  }

  package func code(_ message: some Sequence<UInt8>) -> [UInt8] {
    var (inner, outer) = (inner, outer)
    inner.add(Array(message))
    outer.add(inner.finish())
    return outer.finish()
  }

  /// The first block of PBKDF2 (RFC 8018), with the key as the password.
  package func derivedKey(salt: [UInt8], iterations: Int) -> [UInt8] {
    var round = code(salt + [0, 0, 0, 1])
    var key = round
    for _ in 1..<iterations {
      round = code(round)
      for place in key.indices { key[place] ^= round[place] }
    }
    return key
  }
}
