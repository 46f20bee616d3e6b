package import AionCatalog
import AionModel

// The records by which `HostAdmission` sees that the log or a disk was rolled back.
extension Elector {
  func mark(for node: NodeID) -> ClusterMark {
    var mark = ClusterMark(cluster: tenure.cluster, longestLease: longestLease)
    mark.family = tenure.cluster.map(state.family)
    guard let timeline = state.lastTimeline, let termStart = tenure.termStart else { return mark }
    // Not the newest index: a host syncs each new mark, and most entries do not concern it.
    var index = max(state.assignmentVersion(of: node), timeline.key)
    if timeline.key < termStart { index = min(index, termStart.previous) }
    mark.point = HistoryPoint(timeline: timeline.id, index: index)
    return mark
  }

  /// Nil once this leadership has its timeline.
  var newTimeline: Timeline? {
    guard let termStart = tenure.termStart, let cluster = tenure.cluster,
      state.lastTimeline?.key ?? .zero < termStart,
      state.applied.next >= termStart
    else { return nil }
    return Timeline(from: termStart, id: timelineID, family: state.family(of: cluster))
  }

  /// Gives a new cluster its family, in the entry that registers its first host. So a catalog with
  /// hosts and without a family is of an earlier founding, and keeps the one that its id gives.
  package func founding(of catalog: ClusterSnapshot) -> [Command] {
    guard let termStart = tenure.termStart, let cluster = tenure.cluster,
      let foundingNumber = tenure.foundingNumber,
      catalog.hostRecords.isEmpty, catalog.lastTimeline == nil, !catalog.applied.isOfRestoredLog
    else { return [] }
    let family = catalog.family(of: cluster).founded(with: foundingNumber)
    return [Command(.beginTimeline(Timeline(from: termStart, id: timelineID, family: family)))]
  }

  /// A disk is mostly rolled back while its node is down, so those stamps are logged at once.
  mutating func takeStampsToLog(at now: Instant) -> [DiskEvidence] {
    let areAllDue = upkeep.takeTurnOfStamps(at: now)
    let removed = areAllDue ? state.diskRecords.elements.map(\.key) : []
    let changed = hosts.nodes.compactMap { node, tracked -> DiskEvidence? in
      guard areAllDue || !state.isLive(node), let disk = state.host(of: node)?.disk,
        let stamp = tracked.stamps[disk],
        state.diskEvidence(of: node).stamps[disk].map({ $0 < stamp }) ?? true
      else { return nil }
      return DiskEvidence(of: node, stamps: tracked.stamps)
    }
    return changed.sorted { $0.key < $1.key }
      + removed.filter { state.host(of: $0) == nil }.map { DiskEvidence(of: $0) }
  }
}

extension ClusterSnapshot {
  /// What to do while hosts have discredited the catalog.
  package var forkAdvice: String {
    guard !isEmpty else {
      return "the catalog is empty, so start aiond on its old directory, or run aiond restore"
    }
    // Hosts that this log has served would discredit the newest directory, too.
    let advice = "stop all members, and run aiond restore with the newest directory or backup"
    guard case let nodes = forkWitnesses, !nodes.isEmpty else { return advice }
    return "\(advice); if the fault is with \(nodes.names), mark those nodes down, and run aionctl "
      + "shards confirm --apply"
  }

  /// A backup from before the first timeline gives the same lineage as a later one.
  func family(of cluster: ClusterID) -> FamilyID {
    if let lastTimeline { return lastTimeline.family }
    let own = UInt64(truncatingIfNeeded: cluster.rawValue)
    return applied.isOfRestoredLog ? FamilyID(cluster.origin ?? own).withoutFounding : FamilyID(own)
  }
}
