import AionModel
import AionRPC
import SwiftASN1
import X509

/// A certificate of a folder that is signed again with later dates.
///
/// The key stays. So one file changes, in one step, and no reader finds a key beside the wrong
/// certificate.
struct Renewal {
  /// The name of its file, without `.pem`.
  let name: String
  let old: AionRPC.Certificate
  private let contents: X509.Certificate
  private let folder: CertificateFolder

  var isAuthority: Bool { name == CertificateFolder.authorityName }

  /// - Throws: Why the authority does not renew this certificate, for any number of days.
  init(
    of name: String, in folder: CertificateFolder, by authority: Authority,
    revoked: Set<Lineage.Holder>
  ) throws(CertificateFault) {
    let isAuthority = name == CertificateFolder.authorityName
    let old =
      isAuthority ? authority.certificate : try CertificateFolder.read(folder.certificate(name))[0]
    guard isAuthority || !revoked.contains(old.lineage.holder) else { throw .revoked }
    guard old.lineage.names(issuer: authority.certificate.lineage) else {
      throw .ofAnotherAuthority
    }
    guard old.lineage.isRoot == isAuthority else { throw .copyOfAuthority }
    do { contents = try X509.Certificate(derEncoded: old.encoded) } catch {
      throw .unsupportedCertificate
    }
    // Names prove nothing, and all that the certificate claims is about to be signed.
    guard authority.key.publicKey.isValidSignature(contents.signature, for: contents) else {
      throw .ofAnotherAuthority
    }
    (self.name, self.old, self.folder) = (name, old, folder)
  }

  /// - Parameter days: nil: as many as the old certificate had.
  func validity(days: Int?, from now: WallTime) -> ClosedRange<WallTime> {
    let before = Int((old.notAfter.wholeSeconds - old.notBefore.wholeSeconds) / 86_400)
    let limits = Certificates.days
    return now.validity(days: days ?? min(max(before, limits.lowerBound), limits.upperBound))
  }

  /// The text of the file with the new certificate in place of the old one. Other blocks stay.
  func text(
    valid: ClosedRange<WallTime>, signedBy authority: Authority
  ) throws(CertificateFault) -> String {
    let file = try PEMFile(folder.certificate(name))
    guard let place = file.blocks.first(where: { $0.document.derBytes == old.encoded }) else {
      throw .unreadable(.notACertificate(file: folder.certificate(name)))
    }
    do {
      // Certificates may name their authority by its serial number (RFC 5280, 4.2.1.1).
      let new = try X509.Certificate(
        version: contents.version, serial: isAuthority ? contents.serialNumber : .random(),
        of: contents.subject, key: contents.publicKey, valid: valid,
        extensions: contents.extensions,
        issuer: contents.issuer, signedBy: authority.key)
      var text = file.text
      text.replaceSubrange(place.range, with: try new.serializeAsPEM().pemString)
      return text
    } catch {
      throw .notSigned(error)
    }
  }

  /// Replaces the file. The old certificate is recorded first, so that `revoke` never misses it.
  func write(_ text: String, at now: WallTime) throws(CertificateFault) {
    if !isAuthority {
      let kept = try folder.replaced(name).filter { $0.notAfter >= now && $0 != old } + [old]
      try CertificateFolder.replace(folder.replacedFile(name), by: kept.map(\.pem).joined())
    }
    try CertificateFolder.replace(folder.certificate(name), by: text)
  }
}
