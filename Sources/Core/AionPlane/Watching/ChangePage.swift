public import AionCatalog
public import AionModel

/// Consecutive changes, and the last index that they cover.
public struct ChangePage: Hashable, Sendable {
  /// The changes, in the order of their indexes.
  public var changes: [Change]
  /// There are no further changes up to this index.
  public var through: LogIndex
  /// How current the member is that has sent the page. Nil for a page that has not come over the
  /// network.
  public var contact: MemberContact?
  /// For `Interest.entries`, in place of `changes`.
  package var entries: [MetadataChange] = []
  /// Whether its sender has applied the reader's interest.
  package var isFiltered = false

  package var isEmpty: Bool { changes.isEmpty && entries.isEmpty }

  /// The most changes that a member returns at a time.
  package static var longest: Int { 256 }

  /// `through` must not be before the last of the changes; that is not checked.
  public init(changes: [Change], through: LogIndex) {
    self.changes = changes
    self.through = through
  }
}

/// How current the state of a member is. Without it, a member that is cut off from its group looks
/// like one of a group in which nothing changes.
@_documentation(visibility: internal)
public struct MemberContact: Hashable, Sendable {
  /// The last entry that the member has applied. It may be before the first one that was asked for.
  public var applied: LogIndex
  /// The time since a leader last confirmed that the member had every acknowledged write; about a
  /// second at most if all is well. Nil if none has since the member started.
  public var age: Duration?

  package init(applied: LogIndex, age: Duration?) {
    self.applied = applied
    self.age = age
  }
}
