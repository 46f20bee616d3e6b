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

/// The elector's memory for the records about purges, orphans and stamps.
struct CopyUpkeep: Sendable {
  var next: Elector.Instant
  var nextStamps: Elector.Instant
  /// The purges through this index have no lease left at this time.
  var purges: (through: LogIndex, leaseEnd: Elector.Instant)?
  /// The highest id of a listed table that the catalog's counter could reach.
  var lastTableID = RelationID(0)
  /// For each shard that awaits its first grant after a restore, the newest copy that is no
  /// replica.
  var lateCopies: [ShardKey: (node: NodeID, process: Registration, epoch: PlacementEpoch)] = [:]
}

extension Elector {
  /// On the nodes that are live, by shard and node.
  package func orphans() -> [Orphan] {
    guard state.keepsCopies, !state.awaitsConfirmation else { return [] }
    return nodes.keys.flatMap { node in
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
    nodes[node]?.process.flatMap { $0.registration == state.hostProcess(of: node) ? $0 : nil }
  }

  mutating func noteCopies(of request: HostRequest, in process: inout TrackedNode.Process) {
    process.traits = request.traits
    process.keepsLocalCopies = request.keepsLocalCopies
    process.longestLease = [process.longestLease, request.inventory?.mark?.longestLease].compactMap(
      \.self
    ).max()
    if let stored = request.stored, request.sequence >= process.sequence,
      request.inventory == nil || (listRound...round).contains(request.round)
    {
      process.stored = stored
      noteLateCopies(stored, on: request.node, by: process.registration)
      let reach = state.cluster.lastTableID.rawValue + 1 << 32
      for copy in stored
      where copy.shard.table.relation.rawValue < reach && state.run(of: copy.shard.table).isEmpty {
        upkeep.lastTableID = max(upkeep.lastTableID, copy.shard.table.relation)
      }
    }
    guard let unassigned = request.inventory?.unassigned else {
      process.tidied = process.known
      return
    }
    guard !state.awaitsConfirmation, request.known > state.cluster.restored,
      request.sequence >= process.sequence
    else { return }
    if unassigned == 0 { process.stored = [] }
    guard !state.purgeRecords.isEmpty, let stored = process.stored, stored.count == unassigned,
      !stored.contains(where: { state.standing(of: $0, on: request.node) == .garbage })
    else { return }
    process.tidied = max(process.tidied, request.known)
  }

  mutating func upkeepCommands(at now: Instant) -> [Command] {
    guard state.keepsCopies, now >= upkeep.next else { return [] }
    upkeep.next = now + ElectorTime.upkeep
    var actions =
      state.cluster.restored == .zero ? [] : nodes.keys.sorted().compactMap(newOrphanList)
    if upkeep.lastTableID > state.cluster.lastTableID {
      actions.append(.skipTableIDs(through: upkeep.lastTableID))
    }
    if let last = takeHeardPurges(at: now) { actions.append(.forgetPurges(through: last)) }
    if state.featureLevel >= .seesRollbacks {
      if let newTimeline { actions.append(.beginTimeline(newTimeline)) }
      actions += takeStampsToLog(at: now).map { .noteStamps($0) }
    }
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

  /// All hosts must have heard, not only the last holders: a node that was away may have a copy
  /// from before a move.
  private mutating func takeHeardPurges(at now: Instant) -> LogIndex? {
    guard let (last, leaseEnd) = upkeep.purges else {
      let purges = state.purgeRecords.elements.map(\.value.record)
      let lease = purges.compactMap(\.lease).max()?.duration ?? .zero
      upkeep.purges = purges.map(\.index).max().map { ($0, now + lease) }
      return nil
    }
    guard now >= leaseEnd,
      state.hostRecords.elements.allSatisfy({ process(of: $0.key)?.tidied ?? .zero >= last })
    else { return nil }
    upkeep.purges = nil
    return last
  }
}
