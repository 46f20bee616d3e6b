import AionModel
import AionRPC
import SwiftASN1
import X509

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// The authority of a folder, with its key.
struct Authority {
  /// Only its name, key and end are used: swift-certificates reads fewer kinds of certificates
  /// than TLS accepts, for instance none that is signed with RSA-PSS.
  let certificate: AionRPC.Certificate
  let key: X509.Certificate.PrivateKey

  init(in folder: CertificateFolder) throws(CertificateFault) {
    guard folder.hasAuthority else { throw .noAuthority(folder: folder.path) }
    let all = try CertificateFolder.read(folder.authority.certificate)
    let key = try Self.key(in: folder.authority.key)
    // While the authority is changed or prolonged, the file has several certificates.
    let own = all.filter {
      (try? X509.Certificate.PublicKey(derEncoded: $0.lineage.holder.publicKey)) == key.publicKey
    }
    guard let newest = own.max(by: { $0.notAfter < $1.notAfter }) else {
      throw .keyOfAnother(folder.authority)
    }
    (certificate, self.key) = (newest, key)
  }

  private static func key(in path: String) throws(CertificateFault) -> X509.Certificate.PrivateKey {
    let file = try PEMFile(path)
    let block = file.blocks.map(\.document).first { $0.discriminator.hasSuffix("PRIVATE KEY") }
    if let block, let key = try? X509.Certificate.PrivateKey(pemDocument: block) { return key }
    // The word is in the label of PKCS #8, and in a header of the traditional form.
    if file.text.contains("ENCRYPTED") { throw .encryptedKey(file: path) }
    throw block == nil ? .unreadable(.notAKey(file: path)) : .unsupportedKey(file: path)
  }
}

extension X509.Certificate {
  init(
    version: Version = .v3, serial: SerialNumber = .random(), of subject: DistinguishedName,
    key: PublicKey, valid: ClosedRange<WallTime>, extensions: Extensions, issuer: DistinguishedName,
    signedBy issuerKey: PrivateKey
  ) throws {
    func date(_ time: WallTime) -> Date { Date(timeIntervalSince1970: Double(time.wholeSeconds)) }
    try self.init(
      version: version, serialNumber: serial, publicKey: key,
      notValidBefore: date(valid.lowerBound), notValidAfter: date(valid.upperBound), issuer: issuer,
      subject: subject, extensions: extensions, issuerPrivateKey: issuerKey)
  }
}

extension X509.Certificate.SerialNumber {
  /// 127 random bits: a serial number is positive.
  static func random() -> Self {
    Self(bytes: withUnsafeBytes(of: Int128.random(in: 1 ... .max).bigEndian) { Array($0) })
  }
}
