import AionRPC
import Logging

extension ServerConfiguration {
  /// Refuses a policy under which nobody could administer the member, or relay to it.
  ///
  /// - Parameter namesUsers: Whether the system can say which user calls.
  package func checkAccess(namesUsers: Bool = LocalUser.canBeNamed) throws(ServerFault) {
    guard !namesUsers, policy.localTrust(under: security) == .ownUser else { return }
    throw .configuration(
      "no token has the role admin, and this system cannot tell the member's own user from others. "
        + "Add the line 'admin TOKEN' to the tokens of every member, with the same token")
  }

  func warnOfAccess(to logger: Logger) {
    if let warning = policy.warningOfRepeatedToken { logger.warning("\(warning)") }
    guard policy.localTrust(under: security) == .group, !LocalUser.canBeNamed else { return }
    logger.notice(
      "this system cannot say which user calls, so every user of this machine is an admin")
  }

  /// Without a `joinToken`, those for relaying: the members of a group have them in common.
  var credentialsForJoining: MemberCredentials {
    var credentials = MemberCredentials(security, policy, joinToken: nil)
    if let joinToken { credentials.token = joinToken }
    return credentials
  }
}
