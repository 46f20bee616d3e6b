package import AionModel

extension Log {
  /// Records a snapshot that `SnapshotWriter.finish` has made durable.
  ///
  /// - Parameter pinned: Older snapshots to keep for now because they are being sent.
  /// - Throws: `file` if an older snapshot could not be removed.
  package func noteSnapshot(
    at index: LogIndex, keeping pinned: [LogIndex] = []
  ) throws(LogFault) {
    guard index > snapshotIndex else { return }
    snapshotIndex = index
    // The new snapshot may have replaced a damaged one of the same index.
    damagedSnapshots.removeAll { $0 == index }
    let history = LogHistory(of: self).snapshots
    try snapshots.removeOlder(than: index, damaged: damagedSnapshots, keeping: pinned + history)
  }

  /// Removes whole segments without entries at or after `index`, oldest first.
  ///
  /// Entries after the newest intact snapshot are always kept. To be able to fall back to an older
  /// snapshot, pass the index after the end of that one. The remaining segments repeat the hard
  /// state durably, so it is not lost. The history is kept too (`LogLimits.historySize`).
  ///
  /// - Returns: the names of the removed segments.
  @discardableResult
  package func removeSegments(below index: LogIndex) throws(LogFault) -> [String] {
    let unneeded = removableSegments.prefix {
      $0.last.index < index && $0.last.index <= snapshotIndex
    }
    let history = LogHistory(of: self).start
    return try remove(
      unneeded.prefix { segment in history.map { segment.last.index <= $0 } ?? true })
  }

  /// Removes the history to make room on the disk.
  ///
  /// - Returns: Whether there was any.
  func removeHistory() -> Bool {
    let history = LogHistory(of: self)
    guard history.start != nil else { return false }
    do throws(LogFault) {
      try snapshots.removeOlder(than: snapshotIndex, damaged: damagedSnapshots)
      return try !remove(removableSegments.prefix { $0.last.index <= history.end }).isEmpty
        || !history.snapshots.isEmpty
    } catch {
      return false
    }
  }

  /// Without a current segment, the next segment continues the newest closed one.
  var removableSegments: ArraySlice<ClosedSegment> {
    current == nil ? closed.dropLast() : closed[...]
  }

  func remove(_ segments: ArraySlice<ClosedSegment>) throws(LogFault) -> [String] {
    guard !segments.isEmpty else { return [] }
    do throws(FileError) {
      for segment in segments {
        try directory.remove(segment.number.fileName)
        closed.removeFirst()
      }
      try directory.sync()
    } catch {
      throw .file(error)
    }
    return segments.map(\.number.fileName)
  }
}
