import NIOSSL
import SwiftASN1

/// The kind of a certificate's key.
package enum KeyKind: Equatable, Sendable, CustomStringConvertible {
  case rsa(bits: Int)
  case p256
  case p384
  case p521
  case ed25519
  /// Another kind, with its object identifier in hexadecimal.
  case other(String)

  /// Reads a certificate's SubjectPublicKeyInfo (RFC 5280, 4.1.2.7); nil for other bytes.
  package init?(subjectPublicKeyInfo bytes: [UInt8]) {
    guard let fields = (try? BER.parse(bytes))?.children, fields.count == 2,
      let key = fields[1].bytes(of: .bitString)
    else { return nil }
    // The curve follows the identifier of elliptic curves as its parameter.
    let algorithm = fields[0].children.drop {
      Self.identifier($0) == .AlgorithmIdentifier.idEcPublicKey
    }
    guard let kind = algorithm.first, let encoded = kind.bytes(of: .objectIdentifier) else {
      return nil
    }
    if Self.identifier(kind) == .AlgorithmIdentifier.rsaEncryption {
      // The first byte of a bit string is the number of unused bits in its last one.
      let numbers = (try? BER.parse(key.dropFirst()))?.children
      guard let modulus = numbers?.first?.bytes(of: .integer) else { return nil }
      let significant = modulus.drop { $0 == 0 }
      self = .rsa(bits: significant.count * 8 - (significant.first?.leadingZeroBitCount ?? 0))
    } else {
      self = Self.identifier(kind).flatMap { Self.curves[$0] } ?? .other(encoded.hexadecimal)
    }
  }

  /// Whether TLS 1.3 works with such a key, in the library that is used here and in others.
  package var isUsable: Bool {
    switch self {
    case .rsa(let bits): bits >= 2_048
    case .p256, .p384: true
    case .p521, .ed25519, .other: false
    }
  }

  package var description: String {
    switch self {
    case .rsa(let bits): "RSA of \(bits) bits"
    case .p256: "P-256"
    case .p384: "P-384"
    case .p521: "P-521"
    case .ed25519: "Ed25519"
    case .other(let identifier): "of an unknown kind (\(identifier))"
    }
  }

  private static let curves: [ASN1ObjectIdentifier: KeyKind] = [
    .NamedCurves.secp256r1: .p256, .NamedCurves.secp384r1: .p384, .NamedCurves.secp521r1: .p521,
    [1, 3, 101, 112]: .ed25519,
  ]

  private static func identifier(_ node: ASN1Node) -> ASN1ObjectIdentifier? {
    try? ASN1ObjectIdentifier(berEncoded: node)
  }
}

extension NIOSSLCertificate {
  /// nil when the library does not show it.
  var keyKind: KeyKind? {
    let key = try? extractPublicKey().toSPKIBytes()
    return key.flatMap { KeyKind(subjectPublicKeyInfo: $0) }
  }
}
