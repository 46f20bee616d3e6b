public import AionModel

/// The position and the membership of a snapshot of the state machine.
@frozen
public struct SnapshotMetadata: Hashable, Sendable {
  /// The last entry that the snapshot includes.
  public var position: LogPosition
  /// The membership in force at that entry, which may be joint.
  public var membership: Membership

  @inlinable
  package init(position: LogPosition, membership: Membership) {
    self.position = position
    self.membership = membership
  }
}
