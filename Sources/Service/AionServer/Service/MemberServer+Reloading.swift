public import AionRPC
import Logging

extension MemberServer {
  /// Reloads certificates, tokens and revoked certificates with `read`, as `aiond` does at SIGHUP.
  ///
  /// If the files cannot be used, the previous ones stay in use. The log then has the reason;
  /// `/status` and `/metrics` show the failure until a later reload succeeds.
  public func reload(
    _ read: () async throws -> (security: TransportSecurity, policy: AccessPolicy)
  ) async {
    do {
      let files = try await read()
      try renew(files.security, files.policy)
      switchboard.reloads.noteSuccess()
    } catch {
      switchboard.reloads.noteFailure("\(error)")
      logger.error("reload failed, the previous files stay in use: \(error)")
    }
  }
}
