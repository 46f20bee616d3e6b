public import AionLog
public import AionModel

/// The stage of the opening of a directory.
public enum OpeningStage: Hashable, Sendable {
  /// Reads the newest snapshot, which ends at this index.
  case readingSnapshot(LogIndex)
  /// Reads and applies the log after the snapshot.
  case replaying(LogProgress)
}

/// Receives the progress of an opening. It is called often, on the thread that opens the directory,
/// so it must return quickly.
///
/// - Returns: Whether to continue. If not, the opening ends with `NodeFault.cancelled`.
package typealias OpeningObserver = @Sendable (OpeningStage) -> Bool

extension LogFault {
  /// The caller has cancelled the opening (`ECANCELED`).
  static let cancelled = LogFault.file(FileError(.cancelled, .open, path: "the log"))
}

extension NodeFault {
  /// The caller has cancelled the opening.
  public static let cancelled = NodeFault.log(.cancelled)
}
