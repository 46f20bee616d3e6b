import AionRPC
import Logging

extension ServerConfiguration {
  /// Refuses a policy under which nobody could administer the member, or relay to it.
  ///
  /// - Parameter namesUsers: Whether the system can say which user calls.
  package func checkAccess(namesUsers: Bool = LocalUser.canBeNamed) throws(ServerFault) {
    if policy.checksTokensOfMembers(under: security), policy.adminTokens.isEmpty {
      throw .configuration(
        "no token has the role admin, and beyond loopback members need one. Add the line "
          + "'admin TOKEN' to the tokens of every member, with the same token")
    }
    let trust = policy.localTrust(under: security)
    if namesUsers, LocalUser.isOwnUnmapped, trust == .group || trust == .ownUser {
      throw .configuration(
        "this process has the uid by which its user namespace shows all outside users, so it "
          + "cannot tell itself from them. Run it as another user, or use TLS")
    }
    guard !namesUsers, trust == .ownUser else { return }
    throw .configuration(
      "no token has the role admin, and this system cannot tell the member's own user from others. "
        + "Add the line 'admin TOKEN' to the tokens of every member, with the same token")
  }

  func warnOfAccess(to logger: Logger) {
    if let warning = policy.warningOfRepeatedToken { logger.warning("\(warning)") }
    switch policy.localTrust(under: security) {
    case .everybody:
      logger.warning("there are no tokens, so every caller that reaches this member is an admin")
    case .group where !LocalUser.canBeNamed: logger.notice("\(Self.warningOfUnnamedUsers)")
    case .group, .ownUser, .nobody, nil: break
    }
  }

  static let warningOfUnnamedUsers =
    "this system cannot say which user calls, so every user of this machine is an admin until you "
    + "configure tokens"

  /// Without a `joinToken`, those for relaying: the members of a group have them in common.
  var credentialsForJoining: MemberCredentials {
    var credentials = MemberCredentials(security, policy, joinToken: nil)
    if let joinToken { credentials.tokens = [joinToken] }
    return credentials
  }
}
