// What a policy means where its owner has set nothing. `Keyring` applies this for every listener.

extension AccessPolicy {
  /// The policy with the rules that follow from the transport, and the revocations of its file.
  func completed(for security: TransportSecurity) throws(TLSFault) -> AccessPolicy {
    var policy = self
    switch security {
    case .tls(let files):
      policy.requiresReplicaCertificate = chosen.requiresReplicaCertificate ?? true
      policy.requiresNodeCertificate = chosen.requiresNodeCertificate ?? true
      for serial in try files.revocations().serials { policy.revoked.insert(serial) }
    case .plaintext(let beyondLoopback):
      policy.localClients = localTrust(under: security)
      if beyondLoopback { policy.memberTokens = adminTokens }
      // Event loops need these names for refusals, and must not wait for the database of users.
      _ = OwnAccount.atStart
    }
    policy.checksTokensOfMembers = checksTokensOfMembers(under: security)
    policy.checksUsersOfMembers = checksUsersOfMembers(under: security)
    return policy
  }

  /// A member can write anything, so a lower role for anonymous clients must not open this door.
  func checksUsersOfMembers(under security: TransportSecurity) -> Bool {
    guard case .plaintext(beyondLoopback: false) = security else { return false }
    return anonymousRole != .admin
  }

  /// Beyond loopback the system cannot name the caller, so only a token tells a member from others.
  package func checksTokensOfMembers(under security: TransportSecurity) -> Bool {
    guard case .plaintext(beyondLoopback: true) = security else { return false }
    return chosen.tokens != nil && anonymousRole != .admin
  }

  /// The users that are admins without a credential; nil if `anonymousRole` decides instead.
  package func localTrust(under security: TransportSecurity) -> LocalTrust? {
    guard case .plaintext(let beyondLoopback) = security, !chosen.isAnonymousRoleSet else {
      return nil
    }
    if beyondLoopback { return chosen.tokens == nil ? .everybody : .nobody }
    guard chosen.tokens != nil else { return .group }
    return adminTokens.isEmpty ? .ownUser : .nobody
  }

  /// The role of a client that shows nothing; nil if it has none.
  package func roleWithoutCredential(of user: @autoclosure () -> LocalUser) -> ClientRole? {
    guard let localClients else { return anonymousRole }
    return localClients.includes(user()) ? .admin : nil
  }

  /// Why the user's process is not taken for a member; nil if it is.
  func objection(toMemberOf user: @autoclosure () -> LocalUser) -> String? {
    guard checksUsersOfMembers, !LocalTrust.group.includes(user()) else { return nil }
    return LocalTrust.group.objection(to: user())
  }
}
