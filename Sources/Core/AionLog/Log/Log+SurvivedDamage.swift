import AionModel

// Damage that the opening has worked around stays in the directory until its file is deleted or
// replaced. Until then the state has one copy less.
extension Log {
  /// The files that still have such damage, relative to the data directory.
  package var damagedFiles: [String] {
    guard !survivedDamage.isEmpty else { return [] }
    let present = (try? snapshots.indexes()) ?? damagedSnapshots
    let snapshotFiles = damagedSnapshots.filter(present.contains).map(Self.path(ofSnapshot:))
    let segments = closed.map(\.number) + [current?.number].compactMap(\.self)
    let files = snapshotFiles + segments.map { logDirectoryName + "/" + $0.fileName }
    return files.filter(survivedDamage.contains)
  }

  func note(survived damage: [LogDamage]) {
    for found in damage {
      survivedDamage.insert(found.file)
      if found.file == Self.path(ofSnapshot: found.after), !damagedSnapshots.contains(found.after) {
        damagedSnapshots.append(found.after)
      }
    }
  }

  private static func path(ofSnapshot index: LogIndex) -> String {
    SnapshotStore<Directory>.directoryName + "/" + SnapshotStore<Directory>.fileName(index)
  }
}
