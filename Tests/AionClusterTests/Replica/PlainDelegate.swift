import AionCluster
import AionLog

/// The delegate of a process that supervises no hosts, and keeps no log.
protocol PlainDelegate: ReplicaDelegate {}

extension PlainDelegate {
  var keepsLastPassword: Bool { false }

  func contactsChanged(_ contacts: [GroupRecord.Contact]) {}
  func lostFiles(_ report: String) {}
  func noted(_ event: PlaneEvent) {}
  func askLeader(toExpire _: [MetadataRange]) {}
  func vet(_ batch: CommandBatch) {}
  func vetBackup(of state: ClusterSnapshot) {}
  func noteScheduledBackup(at time: WallTime, isNew: Bool) {}
}
