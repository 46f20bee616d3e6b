package import AionLog
import AionRaft

extension Node {
  /// Looks for files that were deleted under the member, and writes them again. If that is not
  /// possible, the member fails, because its disk no longer has what it has acknowledged.
  ///
  /// - Parameter isReplaced: Whether the path of the directory leads to a copy of it now.
  /// - Returns: The files that were lost. Call it again after a snapshot that it has requested.
  package mutating func repairLostFiles(
    isReplaced: Bool = false, effects: inout Effects<Machine>
  ) -> LostFiles? {
    // A directory that cannot be listed now, for want of descriptors, has not lost anything.
    guard let lost = isReplaced ? .wholeDirectory : try? log.lostFiles() else { return nil }
    guard fault == nil else { return lost }
    if !lost.isRepairable || (try? log.rewrite(lost)) == nil {
      fail(.log(.file(FileError(.notFound, .write, path: path))), effects: &effects)
    } else if lost.needsSnapshot, snapshotPause == 0 || membership.members.count == 1 {
      _ = startSnapshot(effects: &effects)
    }
    return lost
  }
}
