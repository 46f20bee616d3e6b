import AionCatalog
import AionCluster
import AionModel
import AionRPC
import Synchronization

/// Keeps the last password of the catalog.
///
/// On loopback without TLS, SQL logins need a password once any role has one. If the last password
/// went, every name would log in as a superuser again, also that of the role that was just dropped.
/// Released commands cannot gain a check, so the leader checks before the log. It takes such
/// batches one at a time, because of two that each drop one of two roles, only one may pass.
final class PasswordKeeper: Sendable {
  private typealias Turn = Task<Result<Applied, ClusterError>, Never>

  private let last = Mutex<Turn?>(nil)

  func propose(
    _ batch: CommandBatch, on plane: ReplicatedControlPlane
  ) async throws(ClusterError) -> Applied {
    let turn = last.withLock { last in
      let turn = Turn { [previous = last] in
        _ = await previous?.value
        do throws(ClusterError) {
          // This also settles an earlier batch whose caller has given up.
          try await plane.confirmRead()
          if let role = batch.roleLosingLastPassword(in: plane.snapshot()) {
            throw Refusals.lastPassword(role)
          }
          return .success(try await plane.proposeAsSupervisor(batch))
        } catch {
          return .failure(error)
        }
      }
      last = turn
      return turn
    }
    return try await withTaskCancellationHandler {
      await turn.value
    } onCancel: {
      turn.cancel()
    }.get()
  }
}

extension Switchboard {
  func propose(keepingLastPassword batch: CommandBatch) async throws(ClusterError) -> Applied {
    let plane = try leading().plane
    if let endpoint, endpoint.keys.policy.localClients == nil {
      return try await plane.proposeAsSupervisor(batch)
    }
    return try await passwords.propose(batch, on: plane)
  }
}

extension CommandBatch {
  /// A role that has a password now, if none has one after the batch.
  fileprivate func roleLosingLastPassword(in state: ClusterSnapshot) -> String? {
    guard !isRepeated(in: state) else { return nil }
    let holders = state.roles().filter { $0.passwordHash != nil }.map(\.name)
    var left = Set(holders.map { FoldedName($0) })
    for command in commands {
      if let name = command.roleLeftWithoutPassword {
        left.remove(FoldedName(name))
      } else if case .upsertRole(let role) = command {
        left.insert(FoldedName(role.name))
      }
    }
    return left.isEmpty ? holders.first : nil
  }
}
