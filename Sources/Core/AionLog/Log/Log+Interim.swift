// The file `interim-snapshot` is one line of four decimal numbers, in the order of the fields of
// `InterimSnapshot`. Releases before 0.6.0 ignore it. Without it the snapshot is an ordinary one.

package import AionModel

/// The newest snapshot, if it was only taken to shorten the next replay. It frees no log, and the
/// next snapshot takes its place. So the files reach back as far as they would without it.
package struct InterimSnapshot: Sendable {
  let index: LogIndex
  /// The newest ordinary snapshot; zero if there is none.
  package let base: LogIndex
  /// While the log begins with this segment, it still leads from `base` to `index`.
  let firstSegment: UInt64
  /// The encoded size of the commands between the two.
  package let logged: ByteCount

  static var fileName: String { "interim-snapshot" }

  fileprivate var line: String {
    "\(index.rawValue) \(base.rawValue) \(firstSegment) \(logged.bytes)\n"
  }
}

extension Log {
  /// Nil if the newest snapshot is an ordinary one, or if older files were deleted since.
  package var interimSnapshot: InterimSnapshot? {
    guard let bytes = try? root.smallFile(InterimSnapshot.fileName) else { return nil }
    let words = String(decoding: bytes.dropLast(), as: UTF8.self).split(separator: " ")
    let numbers = words.compactMap { UInt64($0) }
    guard numbers.count == 4, numbers[3] < 1 << 60 else { return nil }
    let noted = InterimSnapshot(
      index: LogIndex(numbers[0]), base: LogIndex(numbers[1]), firstSegment: numbers[2],
      logged: ByteCount(Int(numbers[3])))
    let starts = (firstSegment == 1 ? [.zero] : []) + ((try? snapshots.indexes()) ?? [])
    guard noted.index == snapshotIndex, noted.base < noted.index, starts.contains(noted.base),
      noted.firstSegment == firstSegment
    else { return nil }
    return noted
  }

  private var firstSegment: UInt64 { (closed.first?.number ?? current?.number)?.rawValue ?? 0 }

  /// Records a durable snapshot as an interim one.
  ///
  /// - Parameter pinned: As for `noteSnapshot`.
  package func noteInterimSnapshot(
    at index: LogIndex, logged: ByteCount, keeping pinned: [LogIndex]
  ) throws(LogFault) {
    guard index > snapshotIndex else { return }
    let base = retireInterimSnapshot(for: index, keeping: pinned)
    snapshotIndex = index
    damagedSnapshots.removeAll { $0 == index }
    let noted = InterimSnapshot(
      index: index, base: base, firstSegment: firstSegment, logged: logged)
    try root.writeAtomically(Array(noted.line.utf8), as: InterimSnapshot.fileName)
  }

  /// Deletes the interim snapshot, if there is one. Note the newer one next.
  ///
  /// - Returns: The snapshot to fall back on if the newer one gets damaged.
  package func retireInterimSnapshot(for newer: LogIndex, keeping pinned: [LogIndex]) -> LogIndex {
    guard newer > snapshotIndex, let interim = interimSnapshot else { return snapshotIndex }
    // A file that stays only takes space, until an ordinary snapshot removes it.
    if !pinned.contains(interim.index) {
      try? snapshots.directory.remove(SnapshotStore<Directory>.fileName(interim.index))
      try? snapshots.directory.sync()
    }
    return interim.base
  }
}
