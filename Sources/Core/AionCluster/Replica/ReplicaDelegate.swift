public import AionLog
public import AionNode
public import AionRaft

/// The process around a member: it carries the member's messages and is notified of changes.
///
/// Called on the member's thread, which must not block.
public protocol ReplicaDelegate: Sendable {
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
}

extension ReplicaDelegate {
  /// Does nothing: for a process that gets the members' addresses elsewhere.
  public func contactsChanged(_ contacts: [GroupRecord.Contact]) {}

  /// Does nothing: the status has the report, too.
  public func lostFiles(_ report: String) {}

  /// Does nothing.
  public func noted(_ event: PlaneEvent) {}
}
