package import AionCatalog
package import AionModel

/// A `ReplicaDelegate` that supervises hosts, and so can judge a client's batch before the log. A
/// control plane without one has no gate, because nothing could confirm its restore.
package protocol WriteGate: AnyObject, Sendable {
  /// - Throws: The refusal; `notLeader`.
  func vet(_ batch: CommandBatch) async throws(ClusterError)
  /// Proposes a batch that `mayRemovePassword`, unless SQL logins would need none afterwards.
  func propose(keepingLastPassword batch: CommandBatch) async throws(ClusterError) -> Applied
}

extension ReplicatedControlPlane {
  /// Whether the batch drops a role, or clears the password that a role has now.
  package func mayRemovePassword(_ batch: CommandBatch) -> Bool {
    for place in batch.commands.indices {
      guard let name = batch.commands[place].roleLeftWithoutPassword else { continue }
      guard case .upsertRole = batch.commands[place] else { return true }
      if catalog.read({ $0.role(named: name)?.passwordHash != nil }) { return true }
    }
    return false
  }
}

extension Command {
  /// The role that the command drops, or stores without a password.
  package var roleLeftWithoutPassword: String? {
    if case .dropRole(let name) = self { return name }
    if case .dropUnusedRole(let name) = self { return name }
    if case .upsertRole(let role) = self, role.passwordHash == nil { return role.name }
    return nil
  }
}
