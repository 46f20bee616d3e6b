package import AionModel
import AionRaft

/// The point in a log before which everything is to be erased.
package struct ErasurePoint: Sendable {
  /// The newest entry before it. The erasure needs a snapshot that includes this entry.
  package let last: LogIndex
  /// The first segment after it.
  fileprivate let segment: SegmentNumber
}

// A compaction that leaves no earlier entry or state on the disk (Docs/Reference/LogFormat.md).
extension Log {
  /// Begins a new segment, because only whole segments can be removed.
  package func markErasurePoint() throws(LogFault) -> ErasurePoint {
    try checkNotPoisoned()
    try finishStartingOver()
    if currentSize != SegmentHeader.length {
      try sync()
      try rotate()
    }
    guard let current else { preconditionFailure("no segment after entry \(last.index)") }
    return ErasurePoint(last: last.index, segment: current.number)
  }

  /// Removes the segments before `point`, all older snapshots, a spare snapshot from before
  /// `point`, and the damaged files that recoveries have set aside.
  ///
  /// - Parameter reviewed: Its snapshot must be intact, and include `point.last`.
  /// - Returns: False if a segment before `point` stays, because the snapshot does not cover it.
  package func erase(
    before point: ErasurePoint, after reviewed: ReviewedFiles
  ) throws(LogFault) -> Bool {
    precondition(reviewed.index >= point.last, "snapshot \(reviewed.index) before \(point.last)")
    try checkNotPoisoned()
    try requireLock()
    try remove(fallback(before: reviewed.index))
    do throws(FileError) {
      if try root.names().contains(spareSnapshotName), spare.statedIndex ?? .zero < point.last {
        try root.remove(spareSnapshotName)
      }
      for folder in [directory, snapshots.directory] {
        for name in try folder.names() where SetAside.generation(of: name) != nil {
          try folder.remove(name)
        }
        try folder.sync()
      }
      try root.sync()
    } catch {
      throw .file(error)
    }
    return closed.allSatisfy { $0.number >= point.segment }
  }
}
