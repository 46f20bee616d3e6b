/// What a member shows when it calls another as a client: to join, to relay, or to find a leader.
package struct MemberCredentials: Sendable {
  package let security: TransportSecurity
  /// In the order in which they are tried.
  package var tokens: [String] = []
  /// Whether the user that listens at the address must be one that may run a member.
  let checksUser: Bool

  /// With TLS, the member's certificate gives it the role admin. Without TLS, it uses a token if
  /// clients need one.
  package init(_ security: TransportSecurity, _ policy: AccessPolicy, joinToken: String?) {
    self.security = security
    checksUser = policy.checksUsersOfMembers(under: security)
    guard case .plaintext = security else { return }
    tokens = policy.adminTokens.isEmpty ? joinToken.map { [$0] } ?? [] : policy.adminTokens
  }
}
