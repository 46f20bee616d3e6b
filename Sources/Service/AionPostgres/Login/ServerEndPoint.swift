import AionHash

/// The channel binding of SCRAM-SHA-256-PLUS: the hash of the server's certificate
/// (RFC 5929, section 4.1).
package enum ServerEndPoint {
  /// - Parameter certificate: In DER.
  /// - Returns: nil for a certificate whose signature has no single hash, or an unknown one.
  package static func binding(_ certificate: [UInt8]) -> [UInt8]? {
    switch signatureAlgorithm(of: certificate) ?? [] {
    // SHA-256 also stands for MD5 and SHA-1.
    case ecdsa + [2], rsa + [11], rsa + [4], rsa + [5]: SHA256.hash(certificate)
    case ecdsa + [3], rsa + [12]: SHA512.hash384(certificate)
    case ecdsa + [4], rsa + [13]: SHA512.hash(certificate)
    default: nil
    }
  }

  /// 1.2.840.10045.4.3 and 1.2.840.113549.1.1; the next number names the hash.
  private static let ecdsa: [UInt8] = [0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x04, 0x03]
  private static let rsa: [UInt8] = [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 0x01, 0x01]

  /// Certificate ::= SEQUENCE { tbsCertificate, signatureAlgorithm SEQUENCE { OID, … }, … }
  private static func signatureAlgorithm(of certificate: [UInt8]) -> [UInt8]? {
    guard let whole = element(certificate[...], tag: 0x30),
      let signed = element(whole.contents, tag: 0x30),
      let algorithm = element(signed.rest, tag: 0x30),
      let name = element(algorithm.contents, tag: 0x06)
    else { return nil }
    return Array(name.contents)
  }

  private static func element(
    _ bytes: ArraySlice<UInt8>, tag: UInt8
  ) -> (contents: ArraySlice<UInt8>, rest: ArraySlice<UInt8>)? {
    guard bytes.count >= 2, bytes.first == tag, let short = bytes.dropFirst().first else {
      return nil
    }
    var body = bytes.dropFirst(2)
    var length = Int(short)
    if short >= 0x80 {
      let count = Int(short & 0x7F)
      guard (1...4).contains(count), body.count >= count else { return nil }
      length = body.prefix(count).reduce(0) { $0 << 8 | Int($1) }
      body = body.dropFirst(count)
    }
    guard body.count >= length else { return nil }
    return (body.prefix(length), body.dropFirst(length))
  }
}
