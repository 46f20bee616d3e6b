package import AionCatalog
package import AionModel

/// A copy that a host keeps, because it has no assignment and no evidence for deleting it.
package struct Orphan: Hashable, Sendable {
  package let node: NodeID
  package let copy: HeldCopy

  package init(_ copy: HeldCopy, on node: NodeID) {
    self.node = node
    self.copy = copy
  }

  package var table: TableIdentity { copy.table }

  /// The name that its table had; nil if the host does not know it.
  package var tableName: String? {
    copy.facts.flatMap {
      $0.label.name.isEmpty ? nil : "\($0.label.database).\($0.label.schema).\($0.label.name)"
    }
  }
}

extension Elector {
  /// On the nodes that are live, by shard and node.
  package func orphans() -> [Orphan] {
    guard !state.awaitsConfirmation else { return [] }
    return hosts.nodes.keys.flatMap { node in
      (listedCopies(on: node) ?? []).filter { state.standing(of: $0, on: node) == .orphan }.map {
        Orphan($0, on: node)
      }
    }.sorted { ($0.copy.shard, $0.node) < ($1.copy.shard, $1.node) }
  }

  /// At least all copies without an assignment; nil if the node's process has not listed them.
  func listedCopies(on node: NodeID) -> [HeldCopy]? {
    guard let process = process(of: node) else { return nil }
    if process.traits.hasInventory || state.awaitsConfirmation || state.needsList(of: node) {
      return process.stored
    }
    return state.host(of: node)?.details.orphans.map(HeldCopy.init)
  }

  /// The process that runs the node now, if it has called this leader.
  func process(of node: NodeID) -> TrackedNode.Process? {
    hosts.nodes[node]?.process.flatMap { $0.registration == state.hostProcess(of: node) ? $0 : nil }
  }

  mutating func upkeepCommands(at now: Instant) -> [Command] {
    guard upkeep.takeTurn(at: now) else { return [] }
    var actions =
      state.cluster.restored == .zero ? [] : hosts.nodes.keys.sorted().compactMap(newOrphanList)
    if upkeep.lastTableID > state.cluster.lastTableID {
      actions.append(.skipTableIDs(through: upkeep.lastTableID))
    }
    // All hosts must have heard, not only the last holders: a node that was away may have a copy
    // from before a move.
    if let last = upkeep.purgesWithoutLease(in: state, at: now),
      state.hostRecords.elements.allSatisfy({ process(of: $0.key)?.tidied ?? .zero >= last })
    {
      upkeep.forgetPurges()
      actions.append(.forgetPurges(through: last))
    }
    if let newTimeline { actions.append(.beginTimeline(newTimeline)) }
    actions += takeStampsToLog(at: now).map { .noteStamps($0) }
    return actions.map(Command.init)
  }

  private func newOrphanList(of node: NodeID) -> Reconciliation.Action? {
    guard let host = state.host(of: node), !host.details.traits.hasInventory,
      let listed = listedCopies(on: node)
    else { return nil }
    let kept = listed.filter {
      $0.position > .zero && [.orphan, .waiting].contains(state.standing(of: $0, on: node))
    }
    .map { ListedCopy(shard: $0.shard, position: $0.position, start: $0.start) }
    return state.needsList(of: node) || kept != host.details.orphans
      ? .listOrphans(node, host.disk, kept) : nil
  }
}
