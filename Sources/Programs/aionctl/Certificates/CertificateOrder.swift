import AionCatalog
import AionModel
import AionRPC

/// A certificate to be made: its holder, names and validity.
struct CertificateOrder {
  enum Holder {
    case authority
    /// The member of the group with this name.
    case replica
    case client(Role)
    /// A client with the role `keys`.
    case keys(KeyRights)
    /// The node of the database with this name.
    case node(NodeRole)
  }

  enum Role: String, CaseIterable { case keys, monitor, reader, writer, admin }
  enum NodeRole: String, CaseIterable { case node, writer }

  var holder: Holder
  /// The subject's common name, by which members are known.
  var name: String
  var hosts: [CertificateHost] = []
  var key = KeyType.p256
  var valid: ClosedRange<WallTime>

  /// The kinds of keys that TLS 1.3 supports and that our servers accept by default.
  enum KeyType: String, CaseIterable {
    case p256, p384
  }

  var isAuthority: Bool { if case .authority = holder { true } else { false } }

  var claims: CertificateClaims {
    switch holder {
    case .authority: CertificateClaims()
    case .replica: CertificateClaims(replicaNames: [name])
    case .client(let role):
      CertificateClaims(
        role: ClientRole.allCases.first { "\($0)" == role.rawValue }, isMonitor: role == .monitor)
    case .keys(let rights): CertificateClaims(keys: rights)
    case .node(let role): CertificateClaims(nodeNames: [name], isNodeOnly: role == .node)
    }
  }

  /// The name of the files, without `.pem` and `.key`.
  var fileName: String {
    switch holder {
    case .authority: CertificateFolder.authorityName
    case .replica: "replica-\(name)"
    case .client, .keys: "client-\(name)"
    case .node: "node-\(name)"
    }
  }
}
