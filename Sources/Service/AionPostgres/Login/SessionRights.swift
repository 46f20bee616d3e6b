import AionCatalog
import AionModel
package import AionRPC
package import AionSQL
import Synchronization

/// The rights of a session. Those of a role follow the catalog; those of a certificate or of an
/// anonymous client do not depend on it.
final class SessionRights: Sendable {
  /// The role as it was last seen.
  private struct Sighting {
    var role: ClusterRoleDescriptor?
    var index: LogIndex
  }

  private let admitted: SessionUser
  /// The password that the client has proven.
  private let password: PasswordHash?
  private let drops: RoleDrops
  private let last: Mutex<Sighting>

  /// - Parameter index: That of the version by which the client logged in.
  init(of user: SessionUser, role: ClusterRoleDescriptor?, at index: LogIndex, _ drops: RoleDrops) {
    admitted = user
    password = role?.passwordHash
    self.drops = drops
    last = Mutex(Sighting(role: role, index: index))
  }

  /// The session's user at a version of the state.
  ///
  /// - Parameter state: nil: the newest version that this member has.
  /// - Throws: A fatal error once its role was dropped, also if another role has the name by now.
  func user(
    in state: ClusterSnapshot? = nil, _ source: any PostgresSource
  ) async throws(PostgresError) -> SessionUser {
    guard admitted.isRole else { return admitted }
    let state = if let state { state } else { try await source.state(.local(atLeast: .zero)) }
    let (name, seen) = (admitted.name, last.withLock { $0 })
    let isDropped = try await drops.contains(name, after: seen.index, in: state, source)
    guard isDropped != true, let role = state.role(named: name) else {
      throw PostgresError(
        .insufficientPrivilege, "role \"\(name)\" of this session was dropped",
        hint: "Connect again.", isFatal: true)
    }
    // Without the log it may be a new role: the session gets nothing that a login would not get.
    guard isDropped == false || role == seen.role && wouldAdmit(role) else {
      throw PostgresError(
        .invalidAuthorization, "terminating connection: role \"\(name)\" has changed",
        hint: "Connect again.", isFatal: true)
    }
    last.withLock {
      if state.applied > $0.index { $0 = Sighting(role: role, index: state.applied) }
    }
    return SessionUser(role)
  }

  private func wouldAdmit(_ role: ClusterRoleDescriptor) -> Bool {
    role.passwordHash == password && role.canLogin && role.validUntil.map { $0 > .now } != false
  }

  /// Refuses a user that may not follow changes, or no longer.
  func checkMayFollow(_ source: any PostgresSource) async throws(PostgresError) {
    guard try await user(source).reading == .everything else { throw .mayNotFollow }
  }

  /// Refuses a cursor that was opened with more rights than the user has now.
  func checkMayRead(_ cursor: QueryCursor, _ source: any PostgresSource) async throws(PostgresError)
  {
    guard try await user(source).reading == .owned, cursor.reading == .everything else { return }
    throw PostgresError(
      .insufficientPrivilege, "permission denied: the query began with the rights of a superuser",
      hint: "Run it again.")
  }
}

extension SessionUser {
  /// A user with the access that `AccessPolicy` grants to a certificate or an anonymous client.
  package init(_ name: String, as access: ClientRole) {
    self.init(name, mayWrite: access >= .writer)
  }
}

extension PostgresError {
  static let mayNotFollow = PostgresError(
    .insufficientPrivilege, "must be superuser to follow the control plane", isFatal: true)
}
