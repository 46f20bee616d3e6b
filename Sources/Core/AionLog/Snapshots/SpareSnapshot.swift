package import AionModel
import AionRaft

/// The name of the spare snapshot in a data directory. Releases before 0.5.0 ignore the file.
package let spareSnapshotName = "spare.snap"

/// A second copy of the state, for a member that has no peers to recover from.
///
/// It has the format of a snapshot, but stands outside `snapshots`. So it deletes no log, and an
/// opening reads it only if the other files are damaged. The history stays as long as without it.
package struct SpareSnapshot<Directory: LogDirectory>: Sendable {
  /// Each snapshot that is written here replaces the spare one.
  package let store: SnapshotStore<Directory>

  package init(in root: Directory, owner: SegmentHeader.Owner, limits: LogLimits = LogLimits()) {
    store = SnapshotStore(root, owner: owner, limits: limits, onlyName: spareSnapshotName)
  }

  /// Verifies only the header. Nil if there is no such file.
  package func read() throws(LogFault) -> SnapshotReader<Directory>? {
    do throws(LogFault) { return try SnapshotReader(spareIn: store) } catch {
      if case .file(let cause) = error, cause.kind == .notFound { return nil }
      throw error
    }
  }

  /// The last entry that it includes, according to its header.
  package var statedIndex: LogIndex? { try? read()?.description.metadata.position.index }

  /// The last entry that it includes, if every byte is intact.
  package func verifiedIndex() -> LogIndex? {
    guard var reader = try? read() else { return nil }
    while (try? reader.nextHeader()) != nil {}
    return reader.footer == nil ? nil : reader.description.metadata.position.index
  }

  /// - Returns: Whether there was one.
  @discardableResult
  package func remove() -> Bool { (try? store.directory.remove(spareSnapshotName)) != nil }

  /// Makes an ordinary snapshot of it, durably.
  package func copy(to snapshots: SnapshotStore<Directory>, at index: LogIndex) throws(FileError) {
    let name = SnapshotStore<Directory>.fileName(index)
    let temporary = name + Directory.temporaryExtension
    do throws(FileError) {
      let file = try store.directory.open(spareSnapshotName, for: .reading)
      try snapshots.directory.copy(file, upTo: try file.size(), as: temporary)
      try snapshots.directory.rename(temporary, to: name)
      try snapshots.directory.sync()
    } catch {
      try? snapshots.directory.remove(temporary)
      throw error
    }
  }
}

extension Log {
  package var spare: SpareSnapshot<Directory> {
    SpareSnapshot(in: root, owner: identity.owner, limits: limits)
  }

  /// Whether no write has failed, and no other process has taken the directory.
  package var isSound: Bool { poison == nil && root.isHeld(lock, lockName) }
}
