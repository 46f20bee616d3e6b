import AionCatalog
import AionLog
import AionModel
import AionNode

extension DurableStatus {
  init(of member: borrowing MemberRunner.Member, at path: String, disk: DiskUsage?) {
    let status = member.status
    let identity = member.identity
    let (version, epoch) = member.catalog.versions
    self.init(
      path: path, clusterID: identity.cluster, replicaID: identity.replica,
      nodeName: identity.nodeName, health: Health(status), recovery: status.recovery?.damage,
      term: status.term, appliedIndex: status.applied, committedIndex: status.committed,
      lastIndex: status.last, snapshotIndex: status.snapshot,
      isWritingSnapshot: status.isWritingSnapshot, sizeSinceSnapshot: status.sizeSinceSnapshot,
      disk: disk, catalogVersion: version, placementEpoch: epoch, queuedWrites: 0,
      syncedBatches: status.syncedBatches, syncedEntries: status.syncedEntries)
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
