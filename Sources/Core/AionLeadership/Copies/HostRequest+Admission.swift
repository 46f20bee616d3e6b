package import AionCatalog
public import AionModel

extension Refusals {
  /// The engine's directory has copies of shards, and the catalog does not know it for this node.
  public static let foreignDisk = NamedRefusal("ZA019") { (node: NodeID) in
    "the directory of node \(node) has replicas that this cluster does not know for it; check the "
      + "node's name and the control plane's address, or start with an empty directory"
  }

  /// A host has seen a later version than the log has. New grants would use old epochs again.
  public static let behindHosts = NamedRefusal("ZA024") { (_: Void) in
    "a host has seen a later version than the control plane's log has; start the control plane "
      + "on its newest directory, or found it anew from this one with aiond --restore"
  }
}

extension HostRequest {
  private var highest: LogIndex { max(known, inventory?.highest ?? .zero) }

  private func hasKnownDisk(in state: ClusterSnapshot) -> Bool {
    state.host(of: node).map { $0.disk == disk || $0.formerDisk == disk } ?? false
  }

  /// The command to apply first, if the request shows that the catalog went back in time. A host of
  /// another cluster must not stop this one.
  package func warning(to state: ClusterSnapshot, of cluster: ClusterID?) -> Command? {
    guard state.keepsCopies, !state.cluster.isBehindHosts else { return nil }
    let isMarked = cluster != nil && inventory?.mark?.cluster == cluster
    if highest > state.applied {
      return isMarked || hasKnownDisk(in: state) ? Command(.withhold(isBehindHosts: true)) : nil
    }
    // The backup was older than the first host.
    guard state.hostRecords.isEmpty || inventory?.mark?.cluster != nil && !hasKnownDisk(in: state),
      !state.awaitsConfirmation, state.applied.isOfRestoredLog, state.cluster.restored == .zero,
      !isMarked,
      inventory?.mark?.mayBelong(to: cluster) != false,
      highest > .zero || bringsReplicas && inventory?.mark == nil
    else { return nil }
    return Command(.withhold(isBehindHosts: false))
  }

  /// A catalog that is not the host's own must never give it assignments: they would overwrite its
  /// copies, and a host of release 0.3.0 drops all others.
  package func checkDisk(in state: ClusterSnapshot, of cluster: ClusterID?) throws(ClusterError) {
    guard highest <= state.applied else {
      throw hasKnownDisk(in: state) || state.cluster.isBehindHosts
        ? Refusals.behindHosts(()) : Refusals.foreignDisk(node)
    }
    let hasCopies =
      bringsReplicas || known > .zero && state.node(node) != nil && state.host(of: node) == nil
    guard hasCopies, !state.awaitsConfirmation, !hasKnownDisk(in: state) else { return }
    guard state.keepsCopies, inventory?.mark?.mayBelong(to: cluster) == true else {
      throw Refusals.foreignDisk(node)
    }
  }

  /// A command of feature level 3 makes clients of release 0.3.0 fetch the whole state, so an
  /// ordinary restart has none.
  package func introduction(in state: ClusterSnapshot) -> Command {
    var identity = identity
    let host = state.host(of: node)
    if state.keepsCopies, host?.details.traits ?? HostTraits() != traits || host?.formerDisk == disk
    {
      identity.traits = traits
    }
    return .registerHost(identity)
  }
}

extension ClusterMark {
  /// Also if the group was restored from the marked one, or both were restored from the same.
  fileprivate func mayBelong(to group: ClusterID?) -> Bool {
    guard let cluster, let group else { return true }
    return group.rawValue >> 64 == cluster.rawValue >> 64 || group.wasRestored(from: cluster)
  }
}
