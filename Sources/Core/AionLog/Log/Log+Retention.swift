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
    guard !limits.keepsAllFiles else { return }
    let history = LogHistory(of: self).snapshots
    try snapshots.removeOlder(than: index, damaged: damagedSnapshots, keeping: pinned + history)
  }

  /// Removes whole segments without entries at or after `index`, oldest first.
  ///
  /// Entries after the newest intact snapshot are always kept. To be able to fall back to an older
  /// snapshot, pass the index after the end of that one. The remaining segments repeat the hard
  /// state durably, so it is not lost. The history is kept too (`LogHistory`).
  ///
  /// - Returns: the names of the removed segments.
  @discardableResult
  package func removeSegments(below index: LogIndex) throws(LogFault) -> [String] {
    guard !limits.keepsAllFiles else { return [] }
    let unneeded = removableSegments.prefix {
      $0.last.index < index && $0.last.index <= snapshotIndex
    }
    let history = LogHistory(of: self).start
    return try remove(
      unneeded.prefix { segment in history.map { segment.last.index <= $0 } ?? true })
  }

  /// Removes the part of a recent history that has outlived its time, or no longer fits its
  /// allowance. It touches no file while nothing is due, so it can be called often.
  ///
  /// - Parameter pinned: As for `noteSnapshot`.
  package func trimHistory(keeping pinned: [LogIndex] = []) {
    guard limits.recentHistory != nil, let allowance = historyAllowance else { return }
    if let known = trimmedHistory, known.newest == snapshotIndex, known.size <= allowance.size,
      known.nextStartTime.map(isBeforeRecentHistory) != true
    {
      return
    }
    guard isSound, superseded == nil else { return }
    let history = LogHistory(of: self)
    // After a failure, the next snapshot tries again.
    _ = try? removeFiles(before: history.start ?? history.end, keeping: history.snapshots + pinned)
    trimmedHistory = history
  }

  /// Removes the history to make room on the disk.
  ///
  /// - Parameter pinned: As for `noteSnapshot`.
  /// - Returns: Whether there was any.
  package func removeHistory(keeping pinned: [LogIndex] = []) -> Bool {
    let history = LogHistory(of: self)
    // A recent history may have files beyond its allowance, which has just shrunk.
    guard history.start != nil || limits.recentHistory != nil else { return false }
    return (try? removeFiles(before: history.end, keeping: pinned)) == true
  }

  /// Removes what a replay from the snapshot at `start` does not need.
  ///
  /// - Returns: Whether there was any.
  private func removeFiles(
    before start: LogIndex, keeping kept: [LogIndex]
  ) throws(LogFault) -> Bool {
    guard start > .zero, !limits.keepsAllFiles else { return false }
    let hasSnapshots = try snapshots.indexes().contains { $0 < start && !kept.contains($0) }
    if hasSnapshots {
      try snapshots.removeOlder(than: snapshotIndex, damaged: damagedSnapshots, keeping: kept)
    }
    return try !remove(removableSegments.prefix { $0.last.index <= start }).isEmpty || hasSnapshots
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
