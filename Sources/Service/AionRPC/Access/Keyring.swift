package import AionModel
package import NIOSSL
import Synchronization

/// The process's certificate, the authorities that it trusts, and its access policy, as they are
/// now. Each new connection uses the current ones.
package final class Keyring: Sendable {
  /// The contents of the files at one time.
  package struct Keys: Sendable {
    /// nil without TLS.
    package var server: NIOSSLContext?
    var client: NIOSSLContext?
    /// The authorities by which both contexts verify.
    package var authorities = Authorities()
    /// Completed for the transport.
    package var policy: AccessPolicy
  }

  private let keys: Mutex<Keys>
  private let expiries = Mutex<[String: CertificateLife]>([:])

  package init(_ security: TransportSecurity, _ policy: AccessPolicy) throws(TLSFault) {
    keys = Mutex(try Keys(security, policy))
  }

  package var current: Keys { keys.withLock { $0 } }
  package var server: NIOSSLContext? { current.server }
  package var policy: AccessPolicy { current.policy }

  /// By the name of a node: that of the last certificate that it has shown.
  package var nodeExpiries: [String: CertificateLife] { expiries.withLock { $0 } }

  package func noteAccepted(_ certificate: Certificate?) {
    guard let certificate else { return }
    for node in certificate.claims.nodeNames {
      expiries.withLock { $0[node] = CertificateLife(of: certificate) }
    }
  }

  /// Reads the files again.
  ///
  /// - Throws: Why the files cannot be used; nothing has changed then.
  package func renew(
    _ security: TransportSecurity, _ policy: AccessPolicy
  ) throws(TLSFault) {
    let new = try Keys(security, policy)
    guard (new.server == nil) == (server == nil) else { throw .protectionChanged }
    keys.withLock { $0 = new }
  }

  /// The role that a certificate gives a client; nil: none.
  ///
  /// - Throws: As `Keys.check`.
  package func role(
    by shown: NIOSSLCertificate, verifiedBy earlier: Authorities
  ) throws(HelloRefusal) -> ClientRole? {
    let certificate = Certificate(shown)
    try current.check(certificate, verifiedBy: earlier, at: .now)
    return certificate.claims.clientRole
  }
}

extension Keyring.Keys {
  fileprivate init(_ security: TransportSecurity, _ policy: AccessPolicy) throws(TLSFault) {
    self.policy = try policy.completed(for: security)
    guard case .tls(let files) = security else { return }
    authorities = try Authorities(file: files.authority)
    server = try files.serverContext(authorities)
    client = try files.clientContext(authorities)
  }

  /// Checks that the certificate of a connection's other side still holds.
  ///
  /// - Parameter earlier: The authorities of the connection's handshake.
  /// - Throws: When it was revoked, its authority was removed, or it is a client's and has expired.
  package func check(
    _ certificate: Certificate?, verifiedBy earlier: Authorities, at now: WallTime
  ) throws(HelloRefusal) {
    guard let certificate else { return }
    let subject = "its certificate (\(certificate.claims), serial \(certificate.serial))"
    if policy.revoked.contains(certificate.serial) {
      throw .unauthenticated("\(subject) was revoked")
    }
    guard authorities.includes(issuersOf: certificate, among: earlier) else {
      throw .unauthenticated("an authority that may have signed \(subject) was removed")
    }
    // Members whose certificates have all expired are a group only by their open connections.
    if now > certificate.notAfter, !certificate.claims.isReplica {
      throw .unauthenticated("\(subject) has expired")
    }
  }

  /// Whether they refuse a certificate that the earlier keys may have accepted.
  package func distrustMore(than earlier: Self) -> Bool {
    !authorities.includes(earlier.authorities)
      || !policy.revoked.serials.isSubset(of: earlier.policy.revoked.serials)
  }
}
