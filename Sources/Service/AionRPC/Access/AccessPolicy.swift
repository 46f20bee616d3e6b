package import AionCatalog
package import AionModel

/// Decides which connections are accepted, and the role of each client.
///
/// What you do not set follows from the server's `TransportSecurity`:
///
/// - With TLS, every client shows a certificate or a token, and members and nodes show their own
///   certificates.
/// - On loopback without TLS, the process's own user, its group and root are admins, and other
///   users are refused. Only Linux can tell users apart; elsewhere all of them are admins.
/// - With plaintext beyond loopback, every client is an admin until `tokens` is set. Then clients
///   and members need a token, and one token must have the role admin.
///
/// The member reads Unix groups from the system's database of users, so a group that only the
/// client's process has, as by systemd's `SupplementaryGroups`, does not count. If the member runs
/// under the primary group of its user, and that group has another name than the user, such as
/// `users` or `nogroup`, the group gives no rights. A group that you have chosen for the member, as
/// with systemd's `Group=`, is trusted. Without TLS, each member must run as the user of the
/// others, as a user in their group, or as root.
public struct AccessPolicy: Sendable {
  /// Roles of clients by the token that they show. Compared in constant time.
  ///
  /// Once this is set, even to an empty list, clients on loopback need a token, too. While no token
  /// has the role admin, the process's own user needs none.
  public var tokens: [AccessToken] {
    get { chosen.tokens ?? [] }
    set { chosen.tokens = newValue }
  }
  /// The role of all clients without token or certificate. Set it to nil to refuse them all.
  public var anonymousRole: ClientRole? { didSet { chosen.isAnonymousRoleSet = true } }
  /// Whether members must show a member's certificate. Unless it is set, they must with TLS.
  public var requiresReplicaCertificate: Bool {
    get { chosen.requiresReplicaCertificate ?? false }
    set { chosen.requiresReplicaCertificate = newValue }
  }
  /// Whether only the node of that name, by its certificate, and admins speak for a node. Unless it
  /// is set, that holds with TLS.
  public var requiresNodeCertificate: Bool {
    get { chosen.requiresNodeCertificate ?? false }
    set { chosen.requiresNodeCertificate = newValue }
  }
  /// Certificates that are refused, beside those in `TLSFiles.revoked`.
  public var revoked = RevocationList()

  /// What the owner has set; nil for the rest.
  struct Choices {
    var tokens: [AccessToken]?
    var isAnonymousRoleSet = false
    var requiresReplicaCertificate: Bool?
    var requiresNodeCertificate: Bool?
  }

  private(set) var chosen = Choices()
  /// Set by `completed`. It replaces `anonymousRole`.
  package internal(set) var localClients: LocalTrust?
  /// Set by `completed`.
  var checksUsersOfMembers = false
  /// Set by `completed`.
  var checksTokensOfMembers = false
  /// The tokens that this process shows as a member, in turn. Set by `completed`.
  var memberTokens: [String] = []

  /// A policy in which everything follows from the server's `TransportSecurity`.
  public init() {}

  /// A policy that says who needs no credential.
  public init(
    tokens: [AccessToken] = [], anonymousRole: ClientRole?, requiresReplicaCertificate: Bool
  ) {
    self.anonymousRole = anonymousRole
    chosen = Choices(
      tokens: tokens, isAnonymousRoleSet: true,
      requiresReplicaCertificate: requiresReplicaCertificate)
  }

  /// Every caller is an admin, and may be a member. For a network whose users are all trusted.
  public static let trustful = AccessPolicy(
    anonymousRole: .admin, requiresReplicaCertificate: false)
}

/// A secret that gives its owner a role.
public struct AccessToken: Sendable {
  /// `reader` also for the roles `monitor` and `keys`, which have their own initializers.
  public var role: ClientRole
  /// The name that the log records as the author of changes. It is no secret.
  public var name: String?
  /// The token's line in its file, which the log records if there is no name.
  package var line: Int?
  let secret: [UInt8]
  /// As `ClientIdentity.isMonitor`.
  fileprivate var isMonitor = false
  fileprivate var keys: KeyRights?

  /// - Parameter secret: What the client sends, compared byte for byte in UTF-8.
  public init(_ secret: String, role: ClientRole) {
    self.secret = [UInt8](secret.utf8)
    self.role = role
  }

  /// A token with the role `monitor`: a reader that gets no hashes of passwords, and no backup.
  public init(monitor secret: String) {
    self.init(secret, role: .reader)
    isMonitor = true
  }

  /// A token with the role `keys`: it may use the cluster's own keys under these prefixes, and
  /// nothing else. Its `role` says `reader`. Give it a `name`, which keeps its sessions and
  /// idempotency keys apart from those of tokens with the same prefixes.
  ///
  /// Sessions and idempotency keys belong to the *holder*, which is the token's `name`, or a
  /// certificate's common name. So they survive when you rotate the credential or change its
  /// prefixes. Tokens without a name are one holder if they may write the same prefixes. A holder
  /// can have 1,024 sessions. Opening one more closes that holder's oldest session, never another
  /// holder's.
  ///
  /// - Parameters:
  ///   - readable: Prefixes that it may only read. An empty one gives no right.
  ///   - writable: Prefixes that it may read and write.
  public init(keys secret: String, reading readable: [String] = [], writing writable: [String] = [])
  {
    let rights = KeyRights(
      readable: readable.map { Array($0.utf8) }, writable: writable.map { Array($0.utf8) })
    self.init(secret, keys: rights)
  }

  package init(_ secret: String, keys: KeyRights) {
    self.init(secret, role: .reader)
    self.keys = keys
  }
}

extension AccessPolicy {
  /// The tokens with the role admin; any two members have one in common.
  package var adminTokens: [String] {
    tokens.filter { $0.role == .admin }.map { String(decoding: $0.secret, as: UTF8.self) }
      .filter { place(of: $0).map { tokens[$0].role } == .admin }
  }

  /// Names the first token that is listed twice, and not its secret; nil if there is none.
  package var warningOfRepeatedToken: String? {
    var lines: [[UInt8]: Int] = [:]
    for (place, token) in tokens.enumerated() {
      let line = token.line ?? place + 1
      guard let first = lines.updateValue(line, forKey: token.secret) else { continue }
      return "lines \(first) and \(line) of the tokens have the same token, and the last line "
        + "decides its role; keep one"
    }
    return nil
  }

  /// Whether a member that shows this token will be admitted from feature level 8 on.
  func accepts(memberToken token: String?) -> Bool {
    !checksTokensOfMembers || token.flatMap(place(of:)).map { tokens[$0].role } == .admin
  }

  /// The nodes that a client with this certificate or token may act for.
  func nodes(of role: ClientRole, certificate: CertificateClaims?) -> NodeRight {
    guard requiresNodeCertificate, role < .admin else { return .every }
    return .only(certificate?.nodeNames ?? [])
  }

  /// The role of the caller; nil for a member.
  ///
  /// - Parameter certificate: The claims in the caller's certificate; nil without one.
  func role(
    of caller: Hello.Caller, certificate: CertificateClaims?, at end: OtherEnd
  ) throws(HelloRefusal) -> ClientRole? {
    switch caller {
    case .replica(let peer, _):
      if let objection = objection(toMemberOf: end.user(for: .group)) {
        throw .unauthenticated(objection)
      }
      guard requiresReplicaCertificate else { return nil }
      guard let certificate else {
        throw .unauthenticated("a member must show a certificate here; it showed none")
      }
      if let doubt = certificate.doubt(that: peer.name) { throw .unauthenticated(doubt) }
      return nil
    case .client(_, let token):
      if let token {
        guard let place = place(of: token) else { throw .unauthenticated("unknown token") }
        return tokens[place].role
      }
      let roles = [certificate?.clientRole, roleWithoutCredential(of: end.user(for: localClients))]
      guard let role = roles.compactMap({ $0 }).max() else {
        throw .unauthenticated(
          localClients?.objection(to: end.user(for: localClients))
            ?? "show a client certificate, or a token")
      }
      return role
    }
  }

  func isMonitor(_ token: String) -> Bool { place(of: token).map { tokens[$0].isMonitor } == true }

  /// Nil unless the token has the role `keys`.
  func keyRights(of token: String) -> KeyRights? {
    place(of: token).flatMap { tokens[$0].keys?.held(by: tokens[$0].name) }
  }

  /// Words that tell a token from the others, and reveal nothing of its secret.
  func credential(of token: String) -> String {
    // The policy may have been renewed since the token was accepted.
    guard let place = place(of: token) else { return "token" }
    if let name = tokens[place].name { return "token \"\(name)\"" }
    return tokens[place].line.map { "token of line \($0)" } ?? "token number \(place + 1)"
  }

  private func place(of token: String) -> Int? {
    let shown = [UInt8](token.utf8)
    // Compares every token, whichever matches, so that the time taken reveals nothing.
    return tokens.indices.reduce(nil) { found, place in
      tokens[place].matches(shown) ? place : found
    }
  }
}

extension CertificateClaims {
  /// Why the certificate's owner is not the member of that name; nil: it is.
  func doubt(that name: String) -> String? {
    if isReplica(named: name) { return nil }
    return isReplica
      ? "its certificate is that of \(self), it calls itself \(name)"
      : "its certificate is not a replica's, but that of \(self)"
  }
}

extension CertificateClaims {
  /// Why its holder is not the node of that name; nil: it is.
  func doubt(thatNode name: String) -> String? {
    nodeNames.contains(name)
      ? nil : "its certificate is not that of node \(name), but that of \(self)"
  }
}

extension AccessToken {
  fileprivate func matches(_ shown: [UInt8]) -> Bool {
    guard shown.count == secret.count, !secret.isEmpty else { return false }
    var difference: UInt8 = 0
    for (left, right) in zip(shown, secret) { difference |= left ^ right }
    return difference == 0
  }
}

/// A client's rights; each role includes those before it.
public enum ClientRole: UInt8, Hashable, Sendable, CaseIterable, Comparable {
  /// Reads, changes, status.
  case reader = 1
  /// Proposals.
  case writer = 2
  /// Members, leadership, snapshots.
  case admin = 3

  public static func < (left: ClientRole, right: ClientRole) -> Bool {
    left.rawValue < right.rawValue
  }
}

/// The nodes of the database that a client may register and send heartbeats for.
package enum NodeRight: Hashable, Sendable {
  case every
  /// The nodes with these names.
  case only([String])

  /// Whether the node is one of them.
  package func covers(_ node: NodeID) -> Bool {
    switch self {
    case .every: true
    case .only(let names): names.contains(node.name)
    }
  }
}
