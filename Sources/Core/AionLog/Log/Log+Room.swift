package import AionModel

extension Log {
  /// Less than this is not worth the loss of the fallback, or a segment of its own.
  static var smallestGain: ByteCount { .mebibytes(1) }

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
  package func closeSegment() {
    guard superseded == nil, currentSize > SegmentHeader.length, (try? sync()) != nil else {
      return
    }
    try? rotate()
  }

  /// As `closeSegment`, unless the segment is small.
  package func rotateEarly() { if currentSize >= Self.smallestGain { closeSegment() } }

  /// Makes room on a disk that is nearly full. The first call removes the history. The next one
  /// removes the fallback: older snapshots, and the log that the newest one covers.
  ///
  /// - Returns: Whether anything was removed.
  package func removeOldFiles() -> Bool {
    guard isSound, superseded == nil, !limits.keepsAllFiles else { return false }
    if removeHistory() { return true }
    if last.index == snapshotIndex { rotateEarly() }
    let old = fallback(before: snapshotIndex)
    guard old.size >= Self.smallestGain, (try? snapshots.verify(at: snapshotIndex)) != nil else {
      return false
    }
    try? remove(old)
    return fallback(before: snapshotIndex).size < old.size
  }

  /// The files that give the state of a snapshot if that one is damaged.
  struct Fallback {
    let snapshots: [String]
    let segments: ArraySlice<ClosedSegment>
    let size: ByteCount
  }

  func fallback(before index: LogIndex) -> Fallback {
    let segments = removableSegments.prefix { $0.last.index <= index }
    let older = ((try? snapshots.indexes()) ?? []).filter { $0 < index }
      .map(SnapshotStore<Directory>.fileName)
    let total = older.reduce(size(of: segments)) { $0 + snapshots.directory.sizeOrZero(of: $1) }
    return Fallback(snapshots: older, segments: segments, size: total)
  }

  func size(of segments: ArraySlice<ClosedSegment>) -> ByteCount {
    segments.reduce(.zero) { $0 + directory.sizeOrZero(of: $1.number.fileName) }
  }

  func remove(_ fallback: Fallback) throws(LogFault) {
    _ = try remove(fallback.segments)
    do throws(FileError) {
      for name in fallback.snapshots { try snapshots.directory.remove(name) }
      try snapshots.directory.sync()
    } catch {
      throw .file(error)
    }
  }
}
