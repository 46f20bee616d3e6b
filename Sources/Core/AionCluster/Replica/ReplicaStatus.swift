public import AionModel
package import AionNode
public import AionRaft

/// The state of one member, for operators.
public struct ReplicaStatus: Hashable, Sendable, Codable {
  /// The state of the log and of the catalog.
  public var storage: DurableStatus
  public var role: RoleName
  public var leader: ReplicaID?
  public var membership: Membership
  /// The leader's view of each member, by ascending id, as of the last tick; empty on followers.
  package var progress: [RaftStatus.Member]
  /// Whether all founders know this member. Until then it neither votes nor acknowledges.
  package var isIntroduced: Bool
  /// Envelopes from non-members: from other clusters, and from directories that belong to no
  /// member.
  package var refusedEnvelopes: Int
  /// Envelopes that were dropped because the inbound queue was full.
  package var droppedEnvelopes: Int
  /// Snapshots received from the leader and installed.
  package var installedSnapshots: Int
  /// Elections that this member won.
  package var wonElections: Int
  /// Other members whose disks have lost acknowledged data, until they are repaired.
  package var recoveringMembers: Set<ReplicaID>
  /// How long each member has lacked committed entries without receiving any; on the leader.
  package var stalls: [ReplicaID: Duration]
  /// The group's feature level.
  public var featureLevel: FeatureLevel
  /// The highest feature level that each member supports, by ascending id, as last reported.
  package var memberLevels: [MemberLevel]
  /// How long this member has handled no message and no write, because its disk does not answer or
  /// a large snapshot is being installed; nil while it works.
  package var ownStall: Duration?
  /// The progress of a snapshot from the leader, in words; nil while none arrives.
  package var snapshotProgress: String?
}

extension ReplicaStatus {
  /// Records that the member's thread has not reported for some time. After an election timeout the
  /// others follow another leader, and this member does not learn of it.
  ///
  /// - Parameter limit: The longest time that is no stall.
  package mutating func note(silence: Duration, limit: Duration) {
    guard silence > limit else { return }
    ownStall = silence
    (role, leader) = (.follower, nil)
    (progress, stalls) = ([], [:])
  }
}
