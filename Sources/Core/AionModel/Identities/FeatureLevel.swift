/// The new features that all members of a group have agreed to use. Earlier releases do not know
/// them: new commands, new fields of known commands, new rules, and new records in snapshots.
///
/// The level is part of the replicated state (Docs/Operating/Upgrading.md) and is never
/// lowered. A group can go back to an earlier release if that release knows the level.
@frozen
public struct FeatureLevel: Identity {
  public var rawValue: UInt32

  @inlinable
  public init(rawValue: UInt32) { self.rawValue = rawValue }

  /// The level that every release knows. Every log begins with it.
  public static let first: FeatureLevel = 0
  /// The lowest level at which a control plane runs. Lower levels occur only in stored data: a
  /// control plane raises them before it takes a write.
  package static let floor: FeatureLevel = 6
  /// The level of release 0.9.0, the oldest whose members and clients work with this one.
  package static let oldestCaller: FeatureLevel = 8
  /// The highest level that this release knows.
  public static let newest: FeatureLevel = 9

  /// From this level on, copies are deleted only on evidence (Docs/Internals/Safety.md).
  package static let keepsCopies: FeatureLevel = 3
  /// From this level on, the log has timelines, and disks have stamps (Docs/Shards/Restores.md).
  package static let seesRollbacks: FeatureLevel = 4
  /// From this level on, a batch can have conditions, and delete a prefix of the metadata.
  package static let checksConditions: FeatureLevel = 5
  /// From this level on, the leader of a group gives each new session a random id.
  package static let hasRandomSessions: FeatureLevel = 6
  /// From this level on, a condition can be about a range of keys, or about their number.
  package static let checksRanges: FeatureLevel = 6
  /// From this level on, the room for metadata is a setting in the log.
  package static let setsRoom: FeatureLevel = 6
  /// From this level on, the leader of a group keeps each idempotency key for a time.
  package static let timesKeys: FeatureLevel = 7
  /// From this level on, the drop of a database hides its keys, and copies none.
  package static let hidesKeys: FeatureLevel = 7
  /// From this level on, a key can have an expiry.
  package static let expiresKeys: FeatureLevel = 7
  /// From this level on, a command can add to the integer of a key.
  package static let addsToKeys: FeatureLevel = 7
  /// From this level on, a command can delete a range of keys.
  package static let deletesRanges: FeatureLevel = 7
  /// From this level on, there are sequences.
  package static let drawsNumbers: FeatureLevel = 7
  /// From this level on, an addition gives its expiry to any key that has none.
  package static let expiresCounters: FeatureLevel = 8
  /// From this level on, the store keeps indexes on the fields of values.
  package static let keepsIndexes: FeatureLevel = 8
  /// From this level on, members with tokens demand one of each other beyond loopback.
  package static let demandsTokens: FeatureLevel = 8
  /// From this level on, an index rejects a date that it cannot sort, a batch ends at the first
  /// flaw of an index, and an index can be dropped only if it is unfinished.
  package static let guardsIndexes: FeatureLevel = 9

  /// The features that the level adds, for people; nil for a level that this release does not know.
  public var summary: String? {
    switch rawValue {
    case 0: "everything that release 0.1.0 does"
    case 1: "single shards can be removed, and databases restored under the ids that they had"
    case 2: "tables by name, stored policies and attributes of nodes, and the engine's metadata"
    case 3: "drops can be undone, lost copies are noticed, and a restore keeps newer tables"
    case 4: "rollbacks of members and nodes are noticed, and routes follow shards after a restore"
    case 5: "transactions on metadata, conditions in a batch, and the deletion of a prefix"
    case 6: "conditions on ranges and counts, more room for metadata, and sessions with random ids"
    case 7: "counters, sequences, keys that expire, quick drops, and lasting idempotency keys"
    case 8: "indexes, an addition's TTL for any counter without one, and tokens between members"
    case 9: "stricter checks of indexes, and the atomic removal of one that could not be built"
    default: nil
    }
  }
}

/// The feature levels that a command needs.
@frozen
@_documentation(visibility: internal)
public struct CommandLevels: Hashable, Sendable {
  /// The level that the group must have reached before the command may be proposed.
  public var needed: FeatureLevel
  /// The level that a member must know to apply the command.
  public var known: FeatureLevel

  @inlinable
  public init(needed: FeatureLevel, known: FeatureLevel) {
    self.needed = needed
    self.known = known
  }

  /// The levels of a command that every release knows.
  public static let first = CommandLevels(needed: .first, known: .first)
}
