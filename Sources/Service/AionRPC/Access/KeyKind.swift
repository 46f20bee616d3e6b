import NIOSSL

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
    var outside = DERReader(bytes[...])
    guard var information = outside.sequence(), var algorithm = information.sequence(),
      let identifier = algorithm.next(.objectIdentifier), let key = information.next(.bitString)
    else { return nil }
    switch Array(identifier) {
    case Self.rsaEncryption:
      // The first byte of a bit string is the number of unused bits in its last one.
      var inside = DERReader(key.dropFirst())
      guard var numbers = inside.sequence(), let modulus = numbers.next(.integer) else {
        return nil
      }
      let significant = modulus.drop { $0 == 0 }
      let unused = significant.first?.leadingZeroBitCount ?? 0
      self = .rsa(bits: significant.count * 8 - unused)
    case Self.ellipticCurve:
      guard let curve = algorithm.next(.objectIdentifier) else { return nil }
      self = Self.curves.first { $0.identifier == Array(curve) }?.kind ?? .other(Self.hex(curve))
    case Self.edwards: self = .ed25519
    default: self = .other(Self.hex(identifier))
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

  // 1.2.840.113549.1.1.1, 1.2.840.10045.2.1, 1.3.101.112
  private static let rsaEncryption: [UInt8] = [0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 1, 1, 1]
  private static let ellipticCurve: [UInt8] = [0x2a, 0x86, 0x48, 0xce, 0x3d, 2, 1]
  private static let edwards: [UInt8] = [0x2b, 0x65, 0x70]
  // 1.2.840.10045.3.1.7, 1.3.132.0.34, 1.3.132.0.35
  private static let curves: [(identifier: [UInt8], kind: KeyKind)] = [
    ([0x2a, 0x86, 0x48, 0xce, 0x3d, 3, 1, 7], .p256), ([0x2b, 0x81, 4, 0, 0x22], .p384),
    ([0x2b, 0x81, 4, 0, 0x23], .p521),
  ]

  private static func hex(_ bytes: ArraySlice<UInt8>) -> String {
    bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
  }
}

extension NIOSSLCertificate {
  /// nil when the library does not show it.
  var keyKind: KeyKind? {
    let key = try? extractPublicKey().toSPKIBytes()
    return key.flatMap { KeyKind(subjectPublicKeyInfo: $0) }
  }
}
