/// The users of this machine that a process trusts without a credential.
///
/// Loopback keeps other machines out, but not other users. The user `nobody` cannot read a member's
/// directory, so it must not get the same data from the member's port.
package enum LocalTrust: Hashable, Sendable {
  /// Its own user, its group and root. Where the system names nobody, that is everybody.
  case group
  /// There are tokens, but no admin's. Without this, members could not relay to each other.
  case ownUser
  /// There is an admin's token.
  case nobody

  package func includes(_ user: @autoclosure () -> LocalUser) -> Bool {
    switch self {
    case .group:
      switch user() {
      case .own, .associate, .unnamed: true
      case .stranger, .notFound: false
      }
    case .ownUser: user() == .own
    case .nobody: false
    }
  }

  /// Why the user is not included, and what to do.
  package func objection(to user: LocalUser) -> String {
    switch self {
    case .group:
      let (own, group) = (LocalUser.ownName, LocalUser.ownGroup)
      let users = own == "root" ? "root" : "root, the user \(own)"
      let rule = "without a credential, only \(users) and the group \(group) are admitted"
      guard case .stranger(let name) = user else {
        return "no process of this machine has the other end of the connection; \(rule)"
      }
      // That group would give the user far more than this member.
      guard group != "root" else {
        return "\(rule); give the user \(name) a credential, or run the member under another "
          + "group and add the user to that"
      }
      return "\(rule); add the user \(name) to that group: sudo usermod -aG \(group) \(name)"
    case .ownUser:
      return "tokens are configured, so show one; only the user \(LocalUser.ownName) needs none"
    case .nobody: return "tokens are configured, so show one"
    }
  }
}
