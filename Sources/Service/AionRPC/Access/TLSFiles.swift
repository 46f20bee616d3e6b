import AionFiles
package import NIOSSL
import Synchronization

/// How connections of a process are protected.
public enum TransportSecurity: Sendable {
  /// No encryption. Unless `beyondLoopback` is set, a listener accepts loopback addresses only, and
  /// a client sends its token to no others.
  case plaintext(beyondLoopback: Bool = false)
  case tls(TLSFiles)
}

/// A process's certificate, its key, and the authority that it trusts; PEM files.
public struct TLSFiles: Hashable, Sendable {
  /// A certificate with its chain to the authority, and its key.
  public struct Identity: Hashable, Sendable {
    /// The file with the certificate, followed by the other certificates of its chain.
    public var certificate: String
    /// The key's file; it has no password.
    public var key: String
    /// All copies of this value share it.
    fileprivate let lastUsable = PairMemory()

    /// Reads nothing yet.
    public init(certificate: String, key: String) {
      self.certificate = certificate
      self.key = key
    }
  }

  /// The process's own certificate and key; nil for a client that shows a token instead.
  public var identity: Identity?
  /// The trusted authority, or several of them in one file.
  public var authority: String
  /// The list of revoked certificates (`RevocationList`), whose holders are refused; nil if there
  /// is none.
  public var revoked: String?

  /// For a server, or a client with a certificate.
  public init(certificate: String, key: String, authority: String) {
    self.init(identity: Identity(certificate: certificate, key: key), authority: authority)
  }

  /// For a client without a certificate, or with a list of revoked ones.
  public init(identity: Identity?, authority: String, revoked: String? = nil) {
    self.identity = identity
    self.authority = authority
    self.revoked = revoked
  }
}

extension TLSFiles {
  /// TLS 1.3; asks callers for a certificate, and refuses an invalid one.
  ///
  /// - Parameter authorities: The file `authority`, if it has been read.
  package func serverContext(_ authorities: Authorities? = nil) throws(TLSFault) -> NIOSSLContext {
    guard let pair = try identity?.pair() else { throw .noIdentity }
    var configuration = TLSConfiguration.makeServerConfiguration(
      certificateChain: pair.chain.map { .certificate($0) }, privateKey: .privateKey(pair.key))
    configuration.certificateVerification = .optionalVerification
    return try context(configuration, authorities)
  }

  /// TLS 1.3; the server must show a certificate for the host name that was dialled.
  package func clientContext(
    _ authorities: Authorities? = nil, checksName: Bool = true
  ) throws(TLSFault) -> NIOSSLContext {
    try clientContext(showing: try identity?.pair(), authorities, checksName: checksName)
  }

  /// As `clientContext`. While certificate and key are being replaced, or do not match, it shows
  /// the last pair that could be used.
  ///
  /// - Returns: Also the certificate that it shows.
  func contextForDialling(
    checksName: Bool
  ) throws(TLSFault) -> (context: NIOSSLContext, shown: NIOSSLCertificate?) {
    do throws(TLSFault) {
      let pair = try identity?.pair()
      return (try clientContext(showing: pair, nil, checksName: checksName), pair?.chain.first)
    } catch {
      guard let identity, let pair = identity.lastUsable.pair(of: identity.files) else {
        throw error
      }
      return (try clientContext(showing: pair, nil, checksName: checksName), pair.chain.first)
    }
  }

  private func clientContext(
    showing pair: KeyPair?, _ authorities: Authorities?, checksName: Bool
  ) throws(TLSFault) -> NIOSSLContext {
    var configuration = TLSConfiguration.makeClientConfiguration()
    configuration.certificateVerification = checksName ? .fullVerification : .noHostnameVerification
    if let pair {
      configuration.certificateChain = pair.chain.map { .certificate($0) }
      configuration.privateKey = .privateKey(pair.key)
    }
    let made = try context(configuration, authorities)
    if let pair { identity?.lastUsable.keep(pair) }
    return made
  }

  /// The revoked certificates, as the file has them now.
  func revocations() throws(TLSFault) -> RevocationList {
    guard let revoked else { return RevocationList() }
    return try RevocationList(file: revoked)
  }

  private func context(
    _ rest: TLSConfiguration, _ read: Authorities?
  ) throws(TLSFault) -> NIOSSLContext {
    var configuration = rest
    configuration.minimumTLSVersion = .tlsv13
    let authorities = if let read { read } else { try Authorities(file: authority) }
    configuration.trustRoots = .certificates(authorities.roots)
    do { return try NIOSSLContext(configuration: configuration) } catch {
      throw .unusable(
        "\(identity.map(\.files) ?? authority): \(error); does the key belong to the certificate?")
    }
  }
}

extension TLSFiles.Identity {
  /// The certificate in DER, without the rest of its chain.
  package func encodedCertificate() throws(TLSFault) -> [UInt8] {
    try Certificate(file: certificate).encoded
  }

  fileprivate var files: String { "\(certificate) and \(key)" }

  fileprivate func pair() throws(TLSFault) -> KeyPair {
    KeyPair(files: files, chain: try chain(), key: try privateKey())
  }

  private func chain() throws(TLSFault) -> [NIOSSLCertificate] {
    let certificates = try NIOSSLCertificate.all(in: certificate)
    if let kind = certificates[0].keyKind, !kind.isUsable {
      throw .unusable(
        "\(certificate) is for a key that TLS 1.3 is not spoken with here, \(kind); make a key on "
          + "P-256 or P-384, or for RSA one of 2,048 bits or more, and a certificate for it")
    }
    return certificates
  }

  private func privateKey() throws(TLSFault) -> NIOSSLPrivateKey {
    do { return try NIOSSLPrivateKey(bytes: try TextFile.pem(of: key), format: .pem) } catch {
      throw .notAKey(file: key)
    }
  }
}

private struct KeyPair {
  /// The paths that it was read from.
  let files: String
  let chain: [NIOSSLCertificate]
  let key: NIOSSLPrivateKey
}

/// It is no part of an identity's value, so all are equal.
private final class PairMemory: Hashable, Sendable {
  private let last = Mutex<KeyPair?>(nil)

  func keep(_ pair: KeyPair) { last.withLock { $0 = pair } }
  func pair(of files: String) -> KeyPair? { last.withLock { $0?.files == files ? $0 : nil } }

  static func == (left: PairMemory, right: PairMemory) -> Bool { true }
  func hash(into hasher: inout Hasher) {}
}

/// Why a process cannot speak TLS with the files that it was given.
public enum TLSFault: Error, Hashable, Sendable, CustomStringConvertible {
  case notACertificate(file: String)
  case notAKey(file: String)
  /// A revocation list with a fault; nil if it cannot be read.
  case notARevocationList(file: String, RevocationFault?)
  /// A server without a certificate and its key.
  case noIdentity
  /// A running process cannot change from plaintext to TLS, or back.
  case protectionChanged
  /// The key belongs to another certificate, or is of an unsupported kind. The text names the
  /// files.
  case unusable(String)

  /// For people, with the file and the fault.
  public var description: String {
    switch self {
    case .notACertificate(let file): Self.text(file, "it holds no certificate in PEM")
    case .notAKey(let file): Self.text(file, "it holds no key in PEM without a password")
    case .notARevocationList(let file, let fault?): "\(file): \(fault)"
    case .notARevocationList(let file, nil): "\(file), a list of what is revoked, cannot be read"
    case .noIdentity: "a server needs a certificate and its key"
    case .protectionChanged: "from plaintext to TLS, or back, takes a restart"
    case .unusable(let reason): reason
    }
  }

  /// Why the file cannot be read; if it can, what is wrong with its contents.
  private static func text(_ file: String, _ contents: String) -> String {
    do throws(TextFileFault) {
      _ = try TextFile.bytes(of: file, atMost: TextFile.listLimit)
      return "\(file) is of no use: \(contents)"
    } catch {
      return error.description
    }
  }
}
