package import AionCatalog
import AionLog
package import AionModel

/// A `ReplicaDelegate` that knows more about the catalog than its member does.
package protocol BackupWitness: AnyObject, Sendable {
  /// - Throws: Why this state must not pass for the group's newest.
  func vetBackup(of state: ClusterSnapshot) async throws(ClusterError)
  /// - Parameter isNew: False for one that was found in the folder.
  func noteScheduledBackup(at time: WallTime, isNew: Bool)
}

extension OpenMember {
  /// Starts the schedule of backups, if there is one. Cancel the task to end it, and do not wait:
  /// its folder may hang.
  func keepBackups(
    _ storage: DurableConfiguration, post: @escaping @Sendable (PlaneEvent) -> Void,
    noteTime: @escaping @Sendable (WallTime, _ isNew: Bool) -> Void = { _, _ in },
    take: @escaping @Sendable () async throws(ClusterError) -> BackupKeeper.Source
  ) -> Task<Void, Never>? {
    guard let schedule = storage.backups else { return nil }
    let folder = BackupFolder(path: schedule.folder, dataDirectory: path, writer: identity.replica)
    let keeper = BackupKeeper(schedule, store: folder, take: take) { [board] report in
      switch report {
      case .saved(let file), .found(let file):
        board.post(backupAt: file.time)
        noteTime(file.time, report == .saved(file))
        guard report == .saved(file) else { return }
        post(PlaneEvent(.info, "saved a backup", ["file": "\(schedule.folder)/\(file.name)"]))
      case .failed(let reason):
        guard board.post(backupFailure: reason) else { return }
        post(PlaneEvent(.warning, "the scheduled backups fail", ["reason": reason]))
      }
    }
    return Task.detached {
      var keeper = keeper
      await keeper.run { if !storage.mustExist { folder.makeIfMissing() } }
    }
  }
}

extension ReplicatedControlPlane {
  func backupSource(
    vettedBy witness: (any BackupWitness)?
  ) async throws(ClusterError) -> BackupKeeper.Source {
    try await confirmRead()
    let backup = CatalogBackup(snapshot(), savedAt: now, cluster: identity.cluster)
    try await witness?.vetBackup(of: backup.snapshot)
    guard let foundingNumber else { throw .notLeader(leader: nil, address: nil) }
    return .init(backup: backup, founding: .init(of: identity.cluster, incarnation: foundingNumber))
  }
}
