import AionFiles
package import AionModel
import NIOCore
package import NIOSSL

/// The parts of a certificate that this project uses.
package struct Certificate: Hashable, Sendable {
  package var claims: CertificateClaims
  /// Names and addresses that its holder may be dialled at.
  package var hosts: [String]
  package var notBefore: WallTime
  package var notAfter: WallTime
  package var serial: CertificateSerial
  /// The common name of its holder, for people; empty when it has none.
  package var name: String
  /// All of it, in DER.
  package let encoded: [UInt8]
  package let lineage: Lineage

  /// Reads the first certificate in a PEM file, which is the holder's.
  ///
  /// - Throws: `TLSFault`, when there is none.
  package init(file: String) throws(TLSFault) {
    self.init(try NIOSSLCertificate.all(in: file)[0])
  }

  package init(_ certificate: NIOSSLCertificate) {
    claims = CertificateClaims(certificate)
    hosts = certificate._subjectAlternativeNames().compactMap(Self.host)
    notBefore = WallTime(secondsSince1970: certificate.notValidBefore)
    notAfter = WallTime(secondsSince1970: certificate.notValidAfter)
    serial = CertificateSerial(certificate.serialNumber)
    encoded = (try? certificate.toDERBytes()) ?? []
    lineage = Lineage(encoded)
    name = lineage.commonName
  }

  /// The certificates in a PEM file, of which there is at least one.
  package static func all(in file: String) throws(TLSFault) -> [Certificate] {
    try NIOSSLCertificate.all(in: file).map { Certificate($0) }
  }

  /// How the log names it as the author of a change.
  package var credential: String {
    "certificate \(name.isEmpty ? "" : "of \(name), ")\(serial) (\(claims))"
  }

  private static func host(_ name: _SubjectAlternativeName) -> String? {
    switch name.nameType {
    case .dnsName: String(decoding: name.contents, as: UTF8.self)
    case .ipAddress:
      try? SocketAddress(packedIPAddress: ByteBuffer(bytes: name.contents), port: 0).ipAddress
    default: nil
    }
  }
}

extension NIOSSLCertificate {
  /// The certificates in a PEM file, of which there is at least one.
  static func all(in file: String) throws(TLSFault) -> [NIOSSLCertificate] {
    let certificates = try? fromPEMBytes(try TextFile.pem(of: file))
    guard let certificates, !certificates.isEmpty else { throw .notACertificate(file: file) }
    return certificates
  }
}

extension WallTime {
  /// A time out of range becomes the latest or earliest one.
  fileprivate init(secondsSince1970 seconds: Int) {
    let (nanoseconds, overflows) = Int64(seconds).multipliedReportingOverflow(by: 1_000_000_000)
    self.init(
      nanosecondsSince1970: overflows ? (seconds < 0 ? .min : .max) : nanoseconds)
  }
}

/// A certificate's serial number, unique among those of its authority.
public struct CertificateSerial: Hashable, Sendable, CustomStringConvertible {
  /// Capital hexadecimal digits, without zeros before.
  private let digits: String

  /// nil unless it is 1 to 20 bytes in hexadecimal (RFC 5280, 4.1.2.2).
  ///
  /// Accepts the forms that OpenSSL prints: after `serial=` or `0x`, and with colons between the
  /// bytes.
  public init?(_ text: some StringProtocol) {
    var digits = String(text).uppercased()
    for mark in ["SERIAL=", "0X"] where digits.hasPrefix(mark) { digits.removeFirst(mark.count) }
    digits.removeAll { $0 == ":" }
    guard digits.wholeMatch(of: #/[0-9A-F]{1,40}/#) != nil else { return nil }
    let significant = digits.drop { $0 == "0" }
    self.digits = significant.isEmpty ? "0" : String(significant)
  }

  /// From the most significant byte on.
  init(_ bytes: [UInt8]) {
    let digits = bytes.hexadecimal.uppercased().drop { $0 == "0" }
    self.digits = digits.isEmpty ? "0" : String(digits)
  }

  /// The number that the digits are in decimal, as some authorities print it. Only for long
  /// numbers: a short one may be the serial number of another certificate.
  var asDecimal: CertificateSerial? {
    guard digits.count >= 16, digits.allSatisfy(\.isNumber) else { return nil }
    var bytes = [UInt8](repeating: 0, count: 20)
    for digit in digits.utf8 {
      var carry = Int(digit - UInt8(ascii: "0"))
      for place in bytes.indices.reversed() {
        carry += Int(bytes[place]) * 10
        bytes[place] = UInt8(carry & 0xff)
        carry >>= 8
      }
    }
    return CertificateSerial(bytes)
  }

  public var description: String { digits }
}
