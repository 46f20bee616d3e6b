import AionModel
import AionRPC
import Crypto
import SwiftASN1
import X509

extension CertificateOrder {
  /// Makes the key and the certificate, and adds them to the folder.
  ///
  /// - Returns: The certificate, read back from its file.
  func make(in folder: CertificateFolder) throws(CertificateFault) -> AionRPC.Certificate {
    try folder.checkFree(fileName)
    let authority = isAuthority ? nil : try Authority(in: folder)
    if let end = authority?.certificate.notAfter, valid.upperBound > end {
      throw .outlivesAuthority(end: "\(end)")
    }
    let made: (certificate: String, key: String)
    do { made = try sign(by: authority) } catch { throw .notSigned(error) }
    if isAuthority { try folder.make() }
    try folder.add(fileName, certificate: made.certificate + "\n", key: made.key + "\n")
    if isAuthority { try folder.beginRevocationList() }
    return try CertificateFolder.read(folder.certificate(fileName))[0]
  }

  /// - Parameter authority: nil: the certificate is signed with its own key.
  /// - Returns: Both in PEM.
  private func sign(by authority: Authority?) throws -> (certificate: String, key: String) {
    let own =
      switch key {
      case .p256: X509.Certificate.PrivateKey(P256.Signing.PrivateKey())
      case .p384: X509.Certificate.PrivateKey(P384.Signing.PrivateKey())
      }
    let subject = try DistinguishedName { CommonName(name) }
    let lineage = authority?.certificate.lineage
    let certificate = try X509.Certificate(
      of: subject, key: own.publicKey, valid: valid,
      extensions: extensions(for: own.publicKey, issuerKeyID: lineage?.keyID),
      issuer: lineage.map { try DistinguishedName(derEncoded: DER.parse($0.holder.name)) }
        ?? subject,
      signedBy: authority?.key ?? own)
    return (try certificate.serializeAsPEM().pemString, try own.serializeAsPEM().pemString)
  }

  private func extensions(
    for key: X509.Certificate.PublicKey, issuerKeyID: [UInt8]?
  ) throws -> X509.Certificate.Extensions {
    let uses: [ExtendedKeyUsage.Usage]
    switch holder {
    case .authority:
      return try X509.Certificate.Extensions {
        Critical(BasicConstraints.isCertificateAuthority(maxPathLength: 0))
        Critical(KeyUsage(keyCertSign: true, cRLSign: true))
        SubjectKeyIdentifier(hash: key)
      }
    // Members and nodes are both clients and servers. With a client's certificate nobody can be a
    // server.
    case .replica, .node: uses = [.serverAuth, .clientAuth]
    case .client, .keys: uses = [.clientAuth]
    }
    let names: [GeneralName] =
      hosts.map { host in
        host.address.map { .ipAddress(ASN1OctetString(contentBytes: $0[...])) }
          ?? .dnsName(host.text)
      } + claims.uris.map { GeneralName.uniformResourceIdentifier($0) }
    return try X509.Certificate.Extensions {
      Critical(BasicConstraints.notCertificateAuthority)
      Critical(KeyUsage(digitalSignature: true))
      try ExtendedKeyUsage(uses)
      SubjectKeyIdentifier(hash: key)
      if let issuerKeyID { AuthorityKeyIdentifier(keyIdentifier: issuerKeyID[...]) }
      SubjectAlternativeNames(names)
    }
  }
}
