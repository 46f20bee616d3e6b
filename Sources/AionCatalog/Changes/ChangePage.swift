public import AionModel

/// Consecutive changes, and the last index that they cover.
public struct ChangePage: Hashable, Sendable {
  /// The changes, in the order of their indexes.
  public var changes: [Change]
  /// There are no further changes up to this index.
  public var through: LogIndex

  /// The most changes that a member returns at a time.
  package static var longest: Int { 256 }

  /// `through` must not be before the last of the changes; that is not checked.
  public init(changes: [Change], through: LogIndex) {
    self.changes = changes
    self.through = through
  }
}
