package import AionModel

/// The work that the caller must do now, in the order of the properties.
///
/// 1. Save `hardState`, install `snapshot`, and append `entries`, which replace the log from their
///    first index on. Sync if `requiresSync` is set. `messages` may be sent before or meanwhile.
/// 2. Call `persisted(through: receipt)`, then send `messagesAfterSync`.
/// 3. Apply `committed`, call `applied(through:)`, and answer each of `reads` once its index is
///    applied.
///
/// A crash between any two of these steps is safe. Complete outputs in the order in which they were
/// taken.
package struct Output: Hashable, Sendable {
  /// Identifies this output in `persisted(through:)`.
  package let receipt: Receipt
  /// The current leader and this member's role, if either has changed.
  package var leadership: Leadership?
  /// The term, vote and commit index to save, if any of them has changed.
  package var hardState: HardState?
  /// Whether the term, the vote or entries must be durable before `persisted(through:)`. A new
  /// commit index alone needs no sync. A snapshot must always be installed durably.
  package var requiresSync = false
  /// The leader's snapshot, which replaces the state machine and the complete log.
  package var snapshot: SnapshotMetadata?
  /// The entries to append to the log.
  package var entries: [Entry] = []
  /// The messages that may be sent before the sync.
  package var messages: [Message] = []
  /// Votes and acknowledgements, which must wait for the sync.
  package var messagesAfterSync: [Message] = []
  /// The entries to apply, in order.
  package var committed: [Entry] = []
  /// The reads that are confirmed.
  package var reads: [SafeRead] = []
  /// A follower needs a snapshot, and the newest one does not exist or does not include the
  /// follower as a member. Take a snapshot and call `snapshotTaken(_:)`.
  package var wantsSnapshot = false

  /// Identifies an output until it is persisted.
  package struct Receipt: Hashable, Comparable, Sendable {
    let number: UInt64

    package static func < (left: Receipt, right: Receipt) -> Bool { left.number < right.number }
  }

  /// The leader that this member knows of, and this member's own role.
  package struct Leadership: Hashable, Sendable {
    /// Nil while this member knows no leader.
    package var leader: ReplicaID?
    /// The role of this member.
    package var role: RoleName

    /// The leadership as one member knows it.
    package init(leader: ReplicaID?, role: RoleName) {
      self.leader = leader
      self.role = role
    }
  }

  /// A read that is linearizable once the state machine has applied `index`.
  package struct SafeRead: Hashable, Sendable {
    /// The ID that the caller gave the read.
    package var read: ReadID
    /// The entry that must be applied before the answer.
    package var index: LogIndex

    /// The confirmation of one read.
    package init(read: ReadID, index: LogIndex) {
      self.read = read
      self.index = index
    }
  }

  /// Whether there is nothing to do.
  package var isEmpty: Bool {
    leadership == nil && hardState == nil && snapshot == nil && entries.isEmpty && messages.isEmpty
      && messagesAfterSync.isEmpty && committed.isEmpty && reads.isEmpty && !wantsSnapshot
  }
}
