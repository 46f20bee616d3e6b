// What a client with the role `node` may do beyond a reader, and what it is not shown.

import AionCatalog
import AionModel

extension Operation {
  /// Whether the role `node` may send it for its own node.
  var isOpenToNodes: Bool {
    switch self {
    case .heartbeat: true
    // With a stamp, a node could use up the sequence numbers of another client's session.
    case .propose(let batch):
      batch.stamp == nil && !batch.commands.isEmpty
        && batch.commands.allSatisfy { if case .setNodeAttributes = $0 { true } else { false } }
    case .read, .snapshot, .changes, .status, .manage: false
    }
  }

  /// Whether its answer can have hashes of passwords.
  package var readsPasswords: Bool {
    switch self {
    case .read(.roles, _), .read(.roleNamed, _), .snapshot, .changes: true
    case .read, .propose, .status, .manage, .heartbeat: false
    }
  }
}

extension RemoteControlPlane {
  /// Stores the attributes of the client's own node, unless its registration has done that, as it
  /// does under a leader of release 0.6.0 or later.
  func storeOwnAttributes(
    _ attributes: [NodeAttributeConstraint], of node: NodeID
  ) async throws(ClusterError) {
    guard !attributes.isEmpty else { return }
    // An earlier release would answer the query with the complete state.
    let (level, needed) = (try await status().featureLevel, NodeAttributes.kind.level)
    guard level >= needed else { throw .needsFeatureLevel(needed, current: level) }
    let stored = try await ask(AttributeQuery(of: node)).first?.attributes ?? []
    if !attributes.allSatisfy(stored.contains) {
      try await setOwnAttributes(of: node, to: attributes)
    }
  }

  /// It has no session, which the role `node` cannot open. A repetition sets the same values.
  private func setOwnAttributes(
    of node: NodeID, to attributes: [NodeAttributeConstraint]
  ) async throws(ClusterError) {
    var batch = CommandBatch(.setNodeAttributes(node, to: attributes, removing: []))
    batch.origin = cause.map { ChangeOrigin(cause: $0) }
    try await timed { () async throws(ClusterError) in
      for attempt in 1... {
        do throws(ClusterError) {
          _ = try await self.link.propose(batch)
          return
        } catch {
          guard error.leavesChangeOpen || error.isWorthAnother,
            await self.link.pause(before: attempt)
          else { throw error }
        }
      }
    }
  }
}
