package import AionModel

extension Log {
  /// Less than this is not worth the loss of the fallback, or a segment of its own.
  private static var smallestGain: ByteCount { .mebibytes(1) }

  /// The bytes in the segment that is being written.
  package var currentSize: ByteCount { current?.offset ?? .zero }

  /// The size of the newest snapshot or of the spare one, whichever is larger.
  package var snapshotSize: ByteCount {
    max(
      snapshots.directory.sizeOrZero(of: SnapshotStore<Directory>.fileName(snapshotIndex)),
      root.sizeOrZero(of: spareSnapshotName))
  }

  /// Closes the current segment before it is full, so that a snapshot can cover all of it. The next
  /// append reports a failure that matters.
  package func rotateEarly() {
    guard superseded == nil, currentSize >= Self.smallestGain, (try? sync()) != nil else { return }
    try? rotate()
  }

  /// Makes room on a disk that is nearly full. The first call removes the history. The next one
  /// removes the fallback: older snapshots, and the log that the newest one covers.
  ///
  /// - Returns: Whether anything was removed.
  package func removeOldFiles() -> Bool {
    guard isSound, superseded == nil else { return false }
    if removeHistory() { return true }
    if last.index == snapshotIndex { rotateEarly() }
    let segments = removableSegments.prefix { $0.last.index <= snapshotIndex }
    let older = ((try? snapshots.indexes()) ?? []).filter { $0 < snapshotIndex }
      .map(SnapshotStore<Directory>.fileName)
    let sizes =
      segments.map { directory.sizeOrZero(of: $0.number.fileName) }
      + older.map { snapshots.directory.sizeOrZero(of: $0) }
    guard sizes.reduce(.zero, +) >= Self.smallestGain,
      (try? snapshots.verify(at: snapshotIndex)) != nil
    else { return false }
    let removed = older.count { (try? snapshots.directory.remove($0)) != nil }
    return (try? remove(segments))?.isEmpty == false || removed > 0
  }
}
