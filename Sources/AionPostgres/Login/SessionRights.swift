import AionCatalog
import AionModel
import AionRPC
import Synchronization

/// The rights of a session. Those of a role follow the catalog; those of a certificate or of an
/// anonymous client do not depend on it.
final class SessionRights: Sendable {
  /// The role as it was last seen.
  private struct Sighting {
    var password: PasswordHash?
    var index: LogIndex
  }

  private let admitted: SessionUser
  /// nil: the role was dropped.
  private let last: Mutex<Sighting?>

  /// - Parameter index: That of the version by which the client logged in.
  init(of user: SessionUser, password: PasswordHash?, at index: LogIndex) {
    admitted = user
    last = Mutex(Sighting(password: password, index: index))
  }

  /// The session's user at a version of the state.
  ///
  /// - Parameter state: nil: the newest version that this member has.
  /// - Throws: Once its role was dropped, also if another role has the name by now.
  func user(
    in state: ClusterSnapshot? = nil, _ source: any PostgresSource
  ) async throws(PostgresError) -> SessionUser {
    guard admitted.isRole else { return admitted }
    let state = if let state { state } else { try await source.state(.local(atLeast: .zero)) }
    guard let seen = last.withLock({ $0 }), let role = state.role(named: admitted.name),
      try await isSame(role, as: seen, state.applied, source)
    else {
      last.withLock { $0 = nil }
      throw PostgresError(
        .insufficientPrivilege, "role \"\(admitted.name)\" of this session was dropped",
        hint: "Connect again.")
    }
    last.withLock { $0 = Sighting(password: role.passwordHash, index: state.applied) }
    return SessionUser(role)
  }

  /// Refuses a user that may not follow changes, or no longer.
  func checkMayFollow(_ source: any PostgresSource) async throws(PostgresError) {
    guard try await user(source).reading == .everything else { throw .mayNotFollow }
  }

  /// Roles have no identity but their names. Only the log tells a new password from a new role.
  private func isSame(
    _ role: ClusterRoleDescriptor, as seen: Sighting, _ index: LogIndex,
    _ source: any PostgresSource
  ) async throws(PostgresError) -> Bool {
    guard role.passwordHash != seen.password else { return true }
    let changes: [Change]
    do throws(ClusterError) {
      changes = try await source.changes(from: seen.index.next, through: index)
    } catch {
      guard case .compacted = error else { throw PostgresError(error) }
      throw PostgresError(
        .invalidAuthorization, "terminating connection: role \"\(role.name)\" has another password",
        hint: "Connect again.", isFatal: true)
    }
    return !changes.lazy.flatMap(\.batch.commands).contains { command in
      if case .dropRole(let name) = command {
        FoldedName(name) == FoldedName(role.name)
      } else {
        false
      }
    }
  }
}

extension PostgresError {
  static let mayNotFollow = PostgresError(
    .insufficientPrivilege, "must be superuser to follow the control plane", isFatal: true)
}
