import AionCatalog
import AionModel
import AionRPC

extension PostgresSource {
  /// Executes a statement that changes the catalog; atomic.
  ///
  /// - Parameter salt: A fresh random salt, for a password sent in plain text.
  func perform(
    _ statement: ChangeStatement, with rights: SessionRights, _ origin: ChangeOrigin?, salt: [UInt8]
  ) async -> Session.Outcome {
    // Retries when the catalog changed in between; bounded, because it may keep changing.
    for _ in 1...10 {
      if let outcome = await attempt(statement, with: rights, origin, salt: salt) { return outcome }
    }
    return .failed(PostgresError("40001", "the catalog changes too fast", hint: "Try again."))
  }

  /// - Returns: nil when the catalog changed after the snapshot was taken.
  private func attempt(
    _ statement: ChangeStatement, with rights: SessionRights, _ origin: ChangeOrigin?, salt: [UInt8]
  ) async -> Session.Outcome? {
    let state: ClusterSnapshot
    let commands: [Command]
    do throws(PostgresError) {
      state = try await self.state(.linearizable)
      let user = try await rights.user(in: state, self)
      commands = try statement.commands(in: state, by: user, salt: salt, now: .now)
    } catch {
      // As in PostgreSQL, a dropped role's change is refused and its script goes on.
      var error = error
      if error.sqlState == .insufficientPrivilege { error.isFatal = false }
      return .failed(error)
    }
    if commands.isEmpty { return .changed }
    do throws(ClusterError) {
      var batch = CommandBatch(commands, expecting: state.catalogVersion)
      batch.origin = origin
      _ = try await propose(batch)
      return .changed
    } catch {
      if case .preconditionFailed = error { return nil }
      return .failed(PostgresError(error))
    }
  }
}
