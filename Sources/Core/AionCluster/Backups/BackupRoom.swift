package import AionModel

/// The file system of a folder of backups, and how much of it the backups may take.
package struct BackupRoom: Sendable {
  package var free: ByteCount
  package var sizes: [BackupFile: ByteCount]
  /// Whether the data directory is there, too. Else a full folder harms only the backups.
  package var isOfData: Bool

  package init(free: ByteCount, sizes: [BackupFile: ByteCount], isOfData: Bool) {
    self.free = free
    self.sizes = sizes
    self.isOfData = isOfData
  }

  func size(of files: some Sequence<BackupFile>) -> ByteCount {
    files.reduce(.zero) { $0 + (sizes[$1] ?? .zero) }
  }

  /// Whether a backup of this state would leave the log no room for its next snapshot.
  func isTooSmall(forStateOf size: ByteCount) -> Bool { isOfData && free < Self.least(for: size) }

  /// The oldest files that must go, so that the log can grow and the next backup fits.
  ///
  /// - Parameter logNeed: What the data directory may come to take. A smaller disk is no reason to
  ///   delete backups that hardly count, so they may always have a quarter of what the log leaves.
  func surplus(
    among files: [BackupFile], forStateOf state: ByteCount, logNeed: ByteCount
  ) -> [BackupFile] {
    guard isOfData else { return [] }
    let shared = free + size(of: files)
    let wanted = max(min(logNeed, ByteCount(shared.bytes / 4 * 3)), Self.least(for: state))
    var free = free
    return files.sorted().prefix { file in
      defer { free += size(of: [file]) }
      return free < wanted
    }
  }

  private static func least(for state: ByteCount) -> ByteCount {
    state + state + MemberRunner.segmentRoom
  }
}
