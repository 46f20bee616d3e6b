import AionModel
import AionOutput
import AionRPC
import Logging

/// The certificate of this process, checked before other processes see it.
struct OwnCertificate {
  let certificate: Certificate
  let expiry: CertificateExpiry
  private let key: String

  /// Nil without TLS.
  ///
  /// - Throws: A fault of the files, or the refusal of a certificate that other members would not
  ///   accept from a member of this name.
  init?(_ configuration: ServerConfiguration) throws(ServerFault) {
    guard case .tls(let files) = configuration.security else { return nil }
    guard let identity = files.identity else { throw .listen(.tls(.noIdentity)) }
    let chain: CertificateChain
    do throws(TLSFault) {
      // If several files are missing, this one is named.
      _ = try Certificate(file: identity.certificate)
      chain = try Authorities(file: files.authority).chain(ofFile: identity.certificate)
    } catch {
      throw .listen(.tls(error))
    }
    (certificate, expiry) = (chain.leaf, CertificateExpiry(chain))
    key = identity.key
    let claims = certificate.claims
    // A process that founds a group alone may use any certificate that clients accept.
    let mustBeMember = claims.isReplica || configuration.beginning != .alone
    guard mustBeMember, !claims.isReplica(named: configuration.name.name) else { return }
    throw .configuration(
      "tls: \(identity.certificate) is the certificate of \(claims), but this process is member "
        + "\(configuration.name); give it its own (aionctl certs replica \(configuration.name))")
  }

  /// Logs a warning if the certificate is invalid or expires soon, or if other users can read its
  /// key.
  func check(at now: WallTime, logger: Logger) {
    expiry.log(at: now, to: logger)
    if now < certificate.notBefore {
      logger.error(
        "this process's certificate is not valid yet",
        metadata: ["from": "\(certificate.notBefore)", "until": "\(certificate.notAfter)"])
    }
    if isKeyOpen { logger.warning("every user can read \(key): chmod 600 \(key)") }
  }

  private var isKeyOpen: Bool { (NamedFile.permissions(of: key) ?? 0) & 0o004 != 0 }
}
