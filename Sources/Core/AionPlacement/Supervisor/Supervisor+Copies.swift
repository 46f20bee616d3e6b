import AionCatalog
import AionLeadership
import AionModel

extension Supervisor {
  /// For the jobs and adoptions that no client has asked for.
  static let ownRequest: RequestID = 0

  /// Adopts the withheld shards whose nodes have come, and purges what was kept long enough.
  mutating func keepUp() {
    nextUpkeep = now + .seconds(1)
    guard !state.awaitsConfirmation else { return }
    if restores.isEmpty, watch.elector.hasWithheldShards {
      beginRestore(Self.ownRequest, PendingRestore(confirms: true, scope: .withheld))
    }
    dropPolicyOfRestoreIfUnused()
    // The hosts first get the time to show that this catalog is an old copy.
    guard !state.keptRecords.isEmpty, let calendar,
      calendar.steadyFor >= state.longestLease?.duration ?? .zero
    else { return }
    let expired = state.keptObjects().compactMap { kept -> Command? in
      guard let target = kept.target, let until = kept.until, calendar.hasPassed(until) else {
        return nil
      }
      return Command(.expire(target, dropped: kept.dropped))
    }
    if let batch = expired.inBatches.first { propose(batch, for: .purge) }
  }

  /// An adoption makes the policy in one entry, and uses it in the next, so none may be under way.
  private mutating func dropPolicyOfRestoreIfUnused() {
    let name = PlacementPolicy.unknownName
    guard restores.isEmpty, state.policy(named: name) != nil, nextPolicyCheck <= now else { return }
    // The check goes through all tables.
    nextPolicyCheck = now + .seconds(10)
    // A kept table would come back without it, and could then be moved.
    guard !state.tables().contains(where: { $0.policy == name }),
      !state.keptRecords.elements.contains(where: { $0.value.record.table?.policy == name })
    else { return }
    let batch = CommandBatch(.dropPolicy(name: name))
    var future = ClusterState(state)
    if case .success = future.apply(batch, at: state.applied.next) { propose(batch, for: .purge) }
  }

  mutating func listOrphans(
    _ id: RequestID, of table: TableKey?, purging: Bool, by origin: ChangeOrigin?
  ) {
    guard !state.awaitsConfirmation else { return answer(id, .failure(Refusals.unconfirmed(()))) }
    let orphans = watch.elector.orphans().filter { table ?? $0.table.table == $0.table.table }
    guard purging, !orphans.isEmpty else { return answer(id, .success(.orphans(orphans))) }
    var batch = CommandBatch(Set(orphans.map(\.table)).sorted().map { Command(.purgeOrphans($0)) })
    batch.origin = origin
    promised[id] = .orphans(orphans)
    propose(batch, for: .request(id))
  }
}
