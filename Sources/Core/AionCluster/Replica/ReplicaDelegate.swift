package import AionCatalog
package import AionLog
package import AionModel
package import AionNode
package import AionRaft

/// The process around a member: it carries the member's messages and is notified of changes.
///
/// Called on the member's thread, which must not block.
package protocol ReplicaDelegate: Sendable {
  /// Sends the envelopes, or drops them: Raft sends again what is still needed.
  func send(_ envelopes: [Envelope])
  /// This member's role, term or leader has changed.
  func leadershipChanged(_ leadership: NodeLeadership)
  /// The members have changed.
  func membershipChanged(_ membership: Membership)
  /// The log holds new names or addresses of members.
  func contactsChanged(_ contacts: [GroupRecord.Contact])
  /// This member refused another one's envelope, or another one refused this member's.
  func refused(_ refusal: Refused)
  /// A fault that did no harm.
  func warned(_ fault: LogFault)
  /// The member has stopped taking part. Reads of its own state still work.
  func failed(_ fault: NodeFault)
  /// Files were deleted under the member. The report is that of `DurableStatus.lostFiles`.
  func lostFiles(_ report: String)
  /// An event for the log that none of the other functions reports. Those about scheduled
  /// backups come from other threads.
  func noted(_ event: PlaneEvent)
  /// Has the leader delete the keys in these ranges that are overdue. Called in any task.
  func askLeader(toExpire ranges: [MetadataRange]) async throws(ClusterError)

  // The process knows what the hosts hold, and so more about the catalog than its member does.

  /// Judges a client's batch before the log.
  ///
  /// - Throws: The refusal; `notLeader`.
  func vet(_ batch: CommandBatch) async throws(ClusterError)
  /// Whether SQL logins would need no password once no role has one.
  var keepsLastPassword: Bool { get }
  /// - Throws: Why this state must not pass for the group's newest.
  func vetBackup(of state: ClusterSnapshot) async throws(ClusterError)
  /// - Parameter isNew: False for one that was found in the folder.
  func noteScheduledBackup(at time: WallTime, isNew: Bool)
}
