public import AionModel
package import AionRaft

/// Applies committed entries while a log is being opened, so that the log need not fit into memory.
package protocol LogReplay<Directory>: AnyObject {
  associatedtype Directory: LogDirectory

  /// How much of the log may stay in memory (`Entry.heldSize`). Once the log exceeds twice this
  /// size, its oldest committed entries are applied.
  var window: ByteCount { get }

  /// Begins the replay after the snapshot. An opening may begin again after it has set damage
  /// aside. Entries that were applied before are then void.
  ///
  /// - Parameters:
  ///   - snapshot: The newest intact snapshot; nil if there is none.
  ///   - group: The group record of the directory; nil if there is none.
  func begin(
    after snapshot: SnapshotDescription?, in store: SnapshotStore<Directory>, group: GroupRecord?)

  /// Applies entries. They follow the snapshot, and the entries applied before, without a gap.
  ///
  /// - Throws: To abort the opening.
  func apply(_ entries: ArraySlice<Entry>) throws(LogFault)

  /// Reports progress after each batch.
  ///
  /// - Throws: To abort the opening.
  func advanced(to progress: LogProgress) throws(LogFault)
}

/// The progress of reading a log.
public struct LogProgress: Hashable, Sendable {
  /// The newest entry read so far.
  public var last: LogIndex
  /// The number of segments begun so far, and the total number to read.
  public var segment: Int
  public var segments: Int

  package init(last: LogIndex, segment: Int, segments: Int) {
    self.last = last
    self.segment = segment
    self.segments = segments
  }
}
