import AionModel
import NIOSSL

/// The authorities that a process trusts, and the chains that lead to them.
///
/// The TLS library checks signatures, but shows neither the chain that it has verified nor the one
/// that it was sent. So chains are followed here by names and identifiers of keys.
package struct Authorities: Sendable {
  /// As the TLS library takes them.
  let roots: [NIOSSLCertificate]
  private let trusted: [Certificate]

  /// None, as without TLS.
  package init() { (roots, trusted) = ([], []) }

  /// Reads a file in PEM. Of an authority that was prolonged only the newer certificate counts: the
  /// library would try the first one, and no other when that has expired.
  package init(file: String) throws(TLSFault) {
    let all = try NIOSSLCertificate.all(in: file).map { (root: $0, read: Certificate($0)) }
    let now = WallTime.now
    let kept = all.filter { one in !all.contains { $0.read.prolongs(one.read, at: now) } }
    (roots, trusted) = (kept.map(\.root), kept.map(\.read))
  }

  private var holders: Set<Lineage.Holder> { Set(trusted.map(\.lineage.holder)) }

  /// Whether it trusts every authority that the other one does.
  package func includes(_ other: Authorities) -> Bool { holders.isSuperset(of: other.holders) }

  /// Whether it trusts every authority by which the earlier ones may have verified a certificate.
  func includes(issuersOf certificate: Certificate, among earlier: Authorities) -> Bool {
    var issuers: Set<Lineage.Holder> = []
    var open = [certificate.lineage]
    while let next = open.popLast() {
      let candidates = earlier.trusted.map(\.lineage)
      // The library prefers a trusted issuer. Without one it has gone through a certificate that
      // the other side sent along, which any of the authorities may have signed.
      guard candidates.contains(where: next.names(issuer:)) else { return includes(earlier) }
      for issuer in candidates where next.allowsKey(of: issuer) {
        if issuers.insert(issuer.holder).inserted, !issuer.isRoot { open.append(issuer) }
      }
    }
    return holders.isSuperset(of: issuers)
  }

  /// The chain of the first certificate in a file, which may have intermediate ones after it.
  package func chain(ofFile file: String) throws(TLSFault) -> CertificateChain {
    let shown = try Certificate.all(in: file)
    var chain = CertificateChain(certificates: [shown[0]])
    while let last = chain.certificates.last, !last.lineage.isRoot {
      func issuer(among candidates: [Certificate]) -> Certificate? {
        candidates.filter { last.lineage.names(issuer: $0.lineage) }
          .filter { !chain.certificates.contains($0) }.max { $0.notAfter < $1.notAfter }
      }
      guard let issuer = issuer(among: trusted) ?? issuer(among: shown) else { break }
      chain.certificates.append(issuer)
    }
    chain.isTrusted = chain.certificates.contains(where: trusted.contains)
    return chain
  }
}

/// A certificate and its issuers.
package struct CertificateChain: Sendable {
  /// The holder's first.
  fileprivate var certificates: [Certificate]
  /// Whether it leads to a trusted authority.
  package fileprivate(set) var isTrusted = false

  /// The holder's certificate.
  package var leaf: Certificate { certificates[0] }

  /// The certificate that expires first, and the chain with it.
  package var firstToExpire: Certificate { certificates.min { $0.notAfter < $1.notAfter } ?? leaf }
}

extension Certificate {
  fileprivate func prolongs(_ other: Certificate, at now: WallTime) -> Bool {
    lineage.holder == other.lineage.holder && lineage.isRoot && other.lineage.isRoot
      && notAfter > other.notAfter && notBefore <= now
  }
}
