import AionLog
import AionModel
import AionNode

extension DurableStatus {
  init(of member: borrowing MemberRunner.Member, at path: String, disk: DiskUsage?) {
    let identity = member.identity
    self.init(
      path: path, clusterID: identity.cluster, replicaID: identity.replica,
      nodeName: identity.nodeName, health: .writable, recovery: nil, term: .zero,
      appliedIndex: .zero, committedIndex: .zero, lastIndex: .zero, snapshotIndex: .zero,
      isWritingSnapshot: false, sizeSinceSnapshot: .zero, disk: nil, catalogVersion: .zero,
      placementEpoch: .zero, queuedWrites: 0, syncedBatches: 0, syncedEntries: 0)
    lockWarning = (member.directoryLock as? PosixLock)?.warning
    corruptFiles = member.damagedFiles.isEmpty ? nil : member.damagedFiles
    update(member.status, versions: member.catalog.versions, disk: disk)
  }

  /// Sets everything that can change, except `queuedWrites`. Every round does this, so it copies
  /// nothing else.
  mutating func update(
    _ status: NodeStatus, versions: (CatalogVersion, PlacementEpoch), disk: DiskUsage?
  ) {
    health = Health(status)
    recovery = status.recovery?.damage
    term = status.term
    appliedIndex = status.applied
    committedIndex = status.committed
    lastIndex = status.last
    snapshotIndex = status.snapshot
    isWritingSnapshot = status.isWritingSnapshot
    sizeSinceSnapshot = status.sizeSinceSnapshot
    self.disk = disk
    (catalogVersion, placementEpoch) = versions
    syncedBatches = status.syncedBatches
    syncedEntries = status.syncedEntries
  }
}

extension DurableStatus.Health {
  fileprivate init(_ status: NodeStatus) {
    if let fault = status.fault {
      self = .readOnly(reason: "\(fault)")
    } else if status.isDiskFull {
      self = .diskFull
    } else {
      self = status.shortage.map { .readOnly(reason: "\($0)") } ?? .writable
    }
  }
}
