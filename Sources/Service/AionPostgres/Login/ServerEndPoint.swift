import AionRPC
import Crypto
import SwiftASN1

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// The channel binding of SCRAM-SHA-256-PLUS: the hash of the server's certificate
/// (RFC 5929, section 4.1).
package enum ServerEndPoint {
  /// - Parameter certificate: In DER.
  /// - Returns: nil for a certificate whose signature has no single hash, or an unknown one.
  package static func binding(_ certificate: [UInt8]) -> [UInt8]? {
    switch signatureAlgorithm(of: certificate)?.oidComponents ?? [] {
    // SHA-256 also stands for MD5 and SHA-1.
    case ecdsa + [2], rsa + [11], rsa + [4], rsa + [5]: Array(SHA256.hash(data: certificate))
    case ecdsa + [3], rsa + [12]: Array(SHA384.hash(data: certificate))
    case ecdsa + [4], rsa + [13]: Array(SHA512.hash(data: certificate))
    default: nil
    }
  }

  /// The next number of the object identifier names the hash.
  private static let ecdsa: [UInt] = [1, 2, 840, 10_045, 4, 3]
  private static let rsa: [UInt] = [1, 2, 840, 113_549, 1, 1]

  /// Certificate ::= SEQUENCE { tbsCertificate, signatureAlgorithm SEQUENCE { OID, … }, … }
  private static func signatureAlgorithm(of certificate: [UInt8]) -> ASN1ObjectIdentifier? {
    let algorithm = (try? BER.parse(certificate))?.children.dropFirst().first
    return algorithm?.children.first.flatMap { try? ASN1ObjectIdentifier(berEncoded: $0) }
  }
}
