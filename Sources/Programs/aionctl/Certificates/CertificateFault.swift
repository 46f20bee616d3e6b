import AionRPC

/// Why a certificate was not made, renewed or revoked.
enum CertificateFault: Error, CustomStringConvertible {
  /// No file is overwritten: a lost key cannot be restored.
  case exists(file: String)
  case noAuthority(folder: String)
  case outlivesAuthority(end: String)
  case system(String)
  case encryptedKey(file: String)
  case unsupportedKey(file: String)
  case keyOfAnother(TLSFiles.Identity)
  case notSigned(any Error)
  case unreadable(TLSFault)
  case authorityRevoked
  case notAList(file: String, RevocationFault)
  indirect case notRenewed(name: String, CertificateFault)
  case revoked
  case ofAnotherAuthority
  case copyOfAuthority
  case unsupportedCertificate
  case shortensAuthority(end: String)

  var description: String {
    switch self {
    case .exists(let file):
      "\(file) is there already, and is not overwritten; remove it, or choose another name or "
        + "--directory"
    case .noAuthority(let folder):
      "there is no authority in \(folder) (ca.pem and ca.key); make one with: "
        + "aionctl certs ca --directory \(folder)"
    case .outlivesAuthority(let end):
      "its authority ends on \(end), before it would; ask for fewer --days, or renew the "
        + "authority (aionctl certs renew ca)"
    case .system(let reason): reason
    case .unreadable(let fault): "\(fault)"
    case .authorityRevoked:
      "an authority is not revoked but forgotten: take it out of every process's authority file"
    case .notAList(let file, let fault): "\(file): \(fault)"
    case .encryptedKey(let file):
      "\(file) is encrypted, and aionctl asks for no password; use a --directory with a decrypted "
        + "copy (openssl pkey -in \(file))"
    case .unsupportedKey(let file):
      "\(file) is damaged, or of a kind that aionctl cannot sign with; an authority needs a key on "
        + "P-256, P-384 or P-521 by the curve's name, Ed25519, or RSA of 2,048 bits or more"
    case .keyOfAnother(let files):
      "\(files.key) is the key of no certificate in \(files.certificate); put the authority's own "
        + "key there"
    case .notSigned(let error): "the certificate cannot be signed: \(error)"
    case .notRenewed(let name, let fault): "\(name.shown) is not renewed: \(fault)"
    case .revoked: "it is revoked; remove its files, and make a certificate with a new key"
    case .ofAnotherAuthority:
      "ca.key has not signed it; renew it where its authority is, or make a new one here"
    case .copyOfAuthority: "it is a copy of the authority; renew ca, and copy that"
    case .unsupportedCertificate:
      "its signature or form is one that aionctl does not read, such as RSA-PSS; renew it with the "
        + "program that made it"
    case .shortensAuthority(let end): "it would end before \(end), its end now; ask for more --days"
    }
  }
}
