import Crypto
import CryptoExtras

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// The functions H, HMAC and Hi of SCRAM-SHA-256 (RFC 5802, section 2.2).
package enum SCRAMHash {
  package static func digest(_ bytes: [UInt8]) -> [UInt8] { Array(SHA256.hash(data: bytes)) }

  package static func code(_ message: String, key: [UInt8]) -> [UInt8] {
    Array(HMAC<SHA256>.authenticationCode(for: Array(message.utf8), using: SymmetricKey(data: key)))
  }

  package static func salted(_ password: String, salt: [UInt8], iterations: Int) -> [UInt8] {
    do {
      // The library asks for 210,000 rounds or more; PostgreSQL's default is 4,096.
      return try KDF.Insecure.PBKDF2.deriveKey(
        from: Array(password.utf8), salt: salt, using: .sha256,
        outputByteCount: SHA256.byteCount, unsafeUncheckedRounds: iterations
      ).withUnsafeBytes { Array($0) }
    } catch {
      preconditionFailure("PBKDF2 failed with \(iterations) rounds: \(error)")
    }
  }
}
